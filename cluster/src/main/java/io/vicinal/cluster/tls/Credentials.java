package io.vicinal.cluster.tls;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** What is in the files of a node: a certificate with its key, and authorities if it has any. */
record Credentials(
    List<X509Certificate> certificate,
    PrivateKey key,
    Optional<List<X509Certificate>> authorities) {
  /**
   * Reads the files.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when one is not there, or not
   *     what it should be
   */
  static Credentials read(CertificateFiles files) {
    List<X509Certificate> certificate =
        read(
            "certificate",
            files.certificate(),
            Credentials::certificates,
            "certificates in PEM, that of the node first");
    PrivateKey key =
        read(
            "key",
            files.key(),
            bytes -> keyOf(certificate.get(0), bytes),
            "the private key of " + files.certificate() + " in PEM");
    Optional<List<X509Certificate>> authorities =
        files
            .authorities()
            .map(file ->
                read("authorities", file, Credentials::certificates, "certificates in PEM"));
    return new Credentials(certificate, key, authorities);
  }

  private interface Content<T> {
    T of(byte[] bytes) throws GeneralSecurityException;
  }

  private static <T> T read(String setting, Path file, Content<T> content, String expected) {
    try {
      return content.of(Files.readAllBytes(file));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      String found = e instanceof NoSuchFileException ? "there is no such file" : e.getMessage();
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "cannot use the files of TLS: "
              + (setting + " is " + file + ", but " + found)
              + ("; expected " + expected),
          e);
    }
  }

  private static List<X509Certificate> certificates(byte[] pem) throws GeneralSecurityException {
    List<X509Certificate> certificates =
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(pem))
            .stream()
            .map(X509Certificate.class::cast)
            .toList();
    if (certificates.isEmpty()) {
      throw new CertificateException("it has no certificate");
    }
    return certificates;
  }

  /** Refuses the key of another certificate, with which every handshake would fail. */
  private static PrivateKey keyOf(X509Certificate certificate, byte[] pem)
      throws GeneralSecurityException {
    String algorithm = certificate.getPublicKey().getAlgorithm();
    PrivateKey key = PrivateKeyPem.decode(pem, certificate.getPublicKey());
    String signature =
        switch (algorithm) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> algorithm;
        };
    byte[] text = certificate.getEncoded();
    Signature signing = Signature.getInstance(signature);
    signing.initSign(key);
    signing.update(text);
    Signature verifying = Signature.getInstance(signature);
    verifying.initVerify(certificate.getPublicKey());
    verifying.update(text);
    if (!verifying.verify(signing.sign())) {
      throw new InvalidKeyException("it is not that of the certificate");
    }
    return key;
  }
}
