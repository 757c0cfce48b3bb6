package io.vicinal.formats.registry;

import static io.vicinal.formats.options.RegistryOptions.KEYSTORE;
import static io.vicinal.formats.options.RegistryOptions.KEYSTORE_PASSWORD;
import static io.vicinal.formats.options.RegistryOptions.KEY_PASSWORD;
import static io.vicinal.formats.options.RegistryOptions.TRUSTSTORE;
import static io.vicinal.formats.options.RegistryOptions.TRUSTSTORE_PASSWORD;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.RegistryOptions;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collections;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Loads the trust store and the key store of a registry's client. */
final class RegistryTls {
  private RegistryTls() {}

  /** Reads the files that the options name; empty if the JVM's defaults serve. */
  static Optional<SSLContext> context(RegistryOptions options) {
    Optional<TrustManager[]> trust = options.text(TRUSTSTORE).map(f -> trust(new File(f), options));
    Optional<KeyManager[]> keys = options.text(KEYSTORE).map(f -> keys(new File(f), options));
    if (trust.isEmpty() && keys.isEmpty()) {
      return Optional.empty();
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.orElse(null), trust.orElse(null), null);
      return Optional.of(context);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has TLS", e);
    }
  }

  private static TrustManager[] trust(File file, RegistryOptions options) {
    try {
      byte[] bytes = Files.readAllBytes(file.toPath());
      char[] password = options.text(TRUSTSTORE_PASSWORD).map(String::toCharArray).orElse(null);
      KeyStore store =
          new String(bytes, StandardCharsets.ISO_8859_1).contains("-----BEGIN CERTIFICATE-----")
              ? fromPem(bytes)
              : KeyStore.getInstance(file, password);
      // PKCS #12 hides its certificates from whoever has no password.
      if (!hasCertificate(store)) {
        throw new KeyStoreException("no certificate");
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw unreadable(
          TRUSTSTORE,
          file,
          e,
          "certificates in PEM, or PKCS #12 or JKS with " + TRUSTSTORE_PASSWORD);
    }
  }

  private static KeyStore fromPem(byte[] pem) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    CertificateFactory certificates = CertificateFactory.getInstance("X.509");
    for (Certificate each : certificates.generateCertificates(new ByteArrayInputStream(pem))) {
      store.setCertificateEntry("certificate-" + store.size(), each);
    }
    return store;
  }

  private static boolean hasCertificate(KeyStore store) throws KeyStoreException {
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificate(alias) != null) {
        return true;
      }
    }
    return false;
  }

  private static KeyManager[] keys(File file, RegistryOptions options) {
    String password = options.text(KEYSTORE_PASSWORD).orElseThrow();
    try {
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(
          KeyStore.getInstance(file, password.toCharArray()),
          options.text(KEY_PASSWORD).orElse(password).toCharArray());
      return factory.getKeyManagers();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw unreadable(KEYSTORE, file, e, "a key in PKCS #12 or JKS with " + KEYSTORE_PASSWORD);
    }
  }

  private static VicinalException unreadable(
      String option, File file, Exception cause, String expected) {
    return FormatOptions.refused(
        option, "is '%s', which cannot be read (%s); expected %s".formatted(file, cause, expected));
  }
}
