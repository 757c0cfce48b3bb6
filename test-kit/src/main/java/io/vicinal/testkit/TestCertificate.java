package io.vicinal.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate, made by the JDK's keytool.
 *
 * @param certificate in PEM, followed by those who signed it
 * @param key in PEM
 */
public record TestCertificate(Path certificate, Path key) {
  private static final String PASSWORD = "password";

  /**
   * One for {@code localhost}, but not {@code 127.0.0.1}, that signed itself and may sign others.
   *
   * @param name with which its files begin
   */
  public static TestCertificate create(Path folder, String name) {
    return create(folder.resolve(name + ".p12"), name, "localhost", List.of("-ext", "bc=ca:true"));
  }

  /** One for {@code localhost} that this one signed, in files beside those of this one. */
  public TestCertificate sign(String name) {
    return sign(name, "localhost");
  }

  /** One for another host. */
  public TestCertificate sign(String name, String host) {
    return sign(name, host, List.of());
  }

  private TestCertificate sign(String name, String host, List<String> more) {
    String self = certificate.getFileName().toString().replace(".pem", "");
    Path store = certificate.resolveSibling(self + ".p12");
    return create(
        store, name, host, Stream.concat(Stream.of("-signer", self), more.stream()).toList());
  }

  /** One for {@code localhost} that expired yesterday. */
  public TestCertificate signExpired(String name) {
    return sign(name, "localhost", List.of("-startdate", "-2d", "-validity", "1"));
  }

  /** One for {@code localhost} with an extended key usage, such as {@code serverAuth}. */
  public TestCertificate signFor(String name, String usage) {
    return sign(name, "localhost", List.of("-ext", "EKU=" + usage));
  }

  /** The Flight address of a node of this machine that has this certificate. */
  public String flightUri(int port) {
    return "grpc+tls://localhost:" + port + "?authorities=" + certificate;
  }

  /** For a client that believes this certificate, and no other. */
  SSLContext trustedByClient() {
    try (InputStream in = Files.newInputStream(certificate)) {
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      trusted.setCertificateEntry(
          "node", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static TestCertificate create(Path store, String name, String host, List<String> more) {
    TestCertificate made =
        new TestCertificate(
            store.resolveSibling(name + ".pem"), store.resolveSibling(name + "-key.pem"));
    try {
      keytool(store, name, host, more);
      KeyStore keys = KeyStore.getInstance("PKCS12");
      try (InputStream in = Files.newInputStream(store)) {
        keys.load(in, PASSWORD.toCharArray());
      }
      StringBuilder chain = new StringBuilder();
      for (Certificate each : keys.getCertificateChain(name)) {
        chain.append(pem("CERTIFICATE", each.getEncoded()));
      }
      Files.writeString(made.certificate(), chain);
      Files.writeString(
          made.key(), pem("PRIVATE KEY", keys.getKey(name, PASSWORD.toCharArray()).getEncoded()));
      return made;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void keytool(Path store, String name, String host, List<String> more)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    // The password is no secret, so its keys need not be slow to derive.
    for (String use : List.of("keyPbe", "certPbe", "mac")) {
      command.add("-J-Dkeystore.pkcs12." + use + "IterationCount=1");
    }
    command.addAll(List.of("-genkeypair", "-alias", name, "-keyalg", "EC", "-dname", "CN=" + name));
    command.addAll(List.of("-ext", "SAN=dns:" + host, "-storetype", "PKCS12"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    command.addAll(more);
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
    if (keytool.onExit().join().exitValue() != 0) {
      throw new IllegalStateException("keytool failed: " + output);
    }
  }

  private static String pem(String kind, byte[] bytes) {
    String text = Base64.getMimeEncoder().encodeToString(bytes);
    return "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n";
  }
}
