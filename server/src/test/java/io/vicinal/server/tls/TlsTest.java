package io.vicinal.server.tls;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.server.TestNode;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsTest {
  private static final String KEY = "0123456789abcdef".repeat(4);

  private final Path folder;
  private final TestCertificate identity;

  TlsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.identity = TestCertificate.create(folder, "node");
    Files.writeString(folder.resolve("admin"), KEY);
  }

  /** It was a day, during which a client came back whose authority had been taken out. */
  @Test
  void sessionsOfRestAreAsShortAsThoseOfFlight() {
    NodeConfiguration.Tls files =
        new NodeConfiguration.Tls(
            Optional.of(identity.certificate()), Optional.of(identity.key()), Optional.empty());
    try (TlsIdentity tls = TlsIdentity.open(files)) {
      assertThat(tls.forRest().getServerSessionContext().getSessionTimeout()).isEqualTo(600);
    }
  }

  @Test
  void servesFlightAndRestToWhoeverTrustsItsCertificate() {
    // An address that other machines reach, too.
    try (TestNode node = start("rest.host=0.0.0.0", "flight.host=0.0.0.0")) {
      assertThat(node.node().restUri()).startsWith("https://");
      assertThat(node.node().flightUri()).startsWith("grpc+tls://");
      assertThat(names(node, "?authorities=" + identity.certificate())).isEmpty();
      assertRefused(
          ErrorCode.UNAVAILABLE, () -> names(node, ""), "no connection over TLS to grpc+tls://");
      TestCertificate other = TestCertificate.create(folder, "other");
      assertRefused(
          ErrorCode.UNAVAILABLE, () -> names(node, "?authorities=" + other.certificate()));
      String byNumber = "grpc+tls://127.0.0.1:" + port(node.node().flightUri()) + "?authorities=";
      assertRefused(
          ErrorCode.UNAVAILABLE,
          () -> RemoteDatabase.connect(options(byNumber + identity.certificate())),
          "127.0.0.1");
      assertThatThrownBy(() ->
              RemoteDatabase.connect(options("grpc://localhost:" + port(node.node().flightUri()))))
          .isInstanceOf(VicinalException.class);
    }
  }

  @Test
  void letsInWhoShowsACertificateThatItKnowsWhereItAsksForOne() {
    TestCertificate client = TestCertificate.create(folder, "client");
    String trust = "?authorities=" + identity.certificate();
    try (TestNode node = start("tls.client-authorities=" + client.certificate())) {
      assertThatThrownBy(() -> names(node, trust)).isInstanceOf(VicinalException.class);
      assertThatThrownBy(() -> names(node, trust + files(identity)))
          .isInstanceOf(VicinalException.class);
      assertThat(names(node, trust + files(client))).isEmpty();
    }
  }

  @Test
  void showsANewCertificateWithoutARestart() throws IOException {
    TestCertificate next = TestCertificate.create(folder, "next");
    try (TestNode node = start()) {
      assertThat(names(node, "?authorities=" + identity.certificate())).isEmpty();
      Path trusted = Files.copy(next.certificate(), folder.resolve("trusted.pem"));
      Files.move(next.key(), identity.key(), StandardCopyOption.REPLACE_EXISTING);
      Files.move(next.certificate(), identity.certificate(), StandardCopyOption.REPLACE_EXISTING);
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(names(node, "?authorities=" + trusted)).isEmpty());
    }
  }

  @Test
  void refusesFilesThatAreNone() throws IOException {
    TestCertificate other = TestCertificate.create(folder, "other");
    Files.copy(other.key(), identity.key(), StandardCopyOption.REPLACE_EXISTING);
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION, () -> start().close(), "is not that of the certificate");
    Files.writeString(identity.key(), "no key");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION, () -> start().close(), "cannot use the files of TLS");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> TestNode.start(folder.resolve("data"), "tls.key=" + identity.key()),
        "tls.certificate is not set");
  }

  private TestNode start(String... more) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "tls.certificate=" + identity.certificate(),
                "tls.key=" + identity.key(),
                "access.admin-key-file=" + folder.resolve("admin")));
    settings.addAll(List.of(more));
    return TestNode.start(folder.resolve("data"), settings.toArray(String[]::new));
  }

  private static List<String> names(TestNode node, String query) {
    String uri = "grpc+tls://localhost:" + port(node.node().flightUri()) + query;
    try (RemoteDatabase database = RemoteDatabase.connect(options(uri))) {
      return database.collectionNames();
    }
  }

  private static ConnectionOptions options(String uri) {
    return ConnectionOptions.of(uri).withApiKey(KEY).withRetry(RetryPolicy.NONE);
  }

  private static String files(TestCertificate client) {
    return "&certificate=" + client.certificate() + "&key=" + client.key();
  }

  private static String port(String uri) {
    return uri.substring(uri.lastIndexOf(':') + 1);
  }
}
