package io.vicinal.gcs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.SegmentStoreContract;
import io.vicinal.core.remote.StoreProvider;
import io.vicinal.testkit.StoreEmulator;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs against gcp-storage-emulator, and against a mock for the refusals that it never sends. */
class GcsStoreIT extends SegmentStoreContract {
  private static Path folder;
  private static StoreEmulator emulator;

  private final List<String> authorizations = new CopyOnWriteArrayList<>();
  private HttpServer mock;
  private volatile int status;
  private volatile boolean isKeyRevoked;
  private volatile String message = "";

  @BeforeAll
  static void start(@TempDir Path files) throws IOException, InterruptedException {
    folder = files;
    emulator = StoreEmulator.start("gcs", folder);
  }

  @AfterAll
  static void stop() {
    emulator.close();
  }

  @BeforeEach
  void startMock() throws IOException {
    mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext(
        "/",
        exchange -> {
          authorizations.add("" + exchange.getRequestHeaders().getFirst("Authorization"));
          answer(exchange, status, message);
        });
    mock.createContext(
        "/token",
        exchange -> {
          String token = "{\"access_token\": \"granted\", \"expires_in\": 3600}";
          answer(exchange, isKeyRevoked ? 400 : 200, isKeyRevoked ? message : token);
        });
    mock.start();
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    exchange.getRequestBody().readAllBytes();
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @AfterEach
  void stopMock() {
    mock.stop(0);
  }

  private static SegmentStore open(int port, Optional<Path> key) {
    return open(StoreEmulator.NAME, port, key);
  }

  private static SegmentStore open(String bucket, int port, Optional<Path> key) {
    Optional<URI> endpoint = Optional.of(URI.create("http://127.0.0.1:" + port + "/"));
    return new GcsProvider()
        .open(new StoreProvider.Access(bucket, key, endpoint, 2, Duration.ofSeconds(60)));
  }

  @Override
  protected SegmentStore open() {
    return open(emulator.endpoint().getPort(), Optional.empty());
  }

  @Override
  protected boolean listsUploads() {
    return false;
  }

  @Test
  void takesAMissingBucketNeitherForAnEmptyOneNorForDamage() {
    try (SegmentStore none = open("none", emulator.endpoint().getPort(), Optional.empty())) {
      assertThatThrownBy(() -> none.get("file")).hasMessageContaining("create the bucket");
      assertThatThrownBy(() -> none.list("a/")).hasMessageContaining("create the bucket");
      assertThatThrownBy(() -> none.reader().read("file", 0, new byte[1]))
          .hasMessageContaining("create the bucket");
    }
  }

  @Test
  void isUnavailableWhileTheStoreIsDownOrOverloaded() throws IOException {
    try (SegmentStore down = open(TestPorts.reserve(), Optional.empty())) {
      assertUnavailable(down);
    }
    status = 503;
    try (SegmentStore overloaded = open(mock.getAddress().getPort(), Optional.empty())) {
      assertUnavailable(overloaded);
    }
    assertThat(authorizations)
        .as("two attempts of seven requests")
        .hasSize(14)
        .containsOnly("null");
  }

  @Test
  void givesUpADownloadThatAlwaysBreaksOff() {
    AtomicInteger downloads = new AtomicInteger();
    mock.createContext(
        "/download",
        exchange -> {
          downloads.incrementAndGet();
          exchange.sendResponseHeaders(206, 100);
          exchange.close();
        });
    try (SegmentStore breaking = open(mock.getAddress().getPort(), Optional.empty())) {
      assertThatThrownBy(() -> breaking.reader().read("file", 0, new byte[100]))
          .hasMessageContaining("repeat this when the store answers");
    }
    assertThat(downloads).hasValue(2);
  }

  @Test
  void explainsABadKeyWithoutQuotingItAndReadsTheFileAgain()
      throws IOException, GeneralSecurityException {
    Path file = Files.writeString(folder.resolve("key"), "{\"type\": \"c2VjcmV0\"}");
    status = 403;
    message = "c2VjcmV0";
    try (SegmentStore refusing = open(mock.getAddress().getPort(), Optional.of(file))) {
      assertThatThrownBy(() -> refusing.get("file"))
          .hasMessageContaining("the JSON key of a service account in " + file)
          .hasMessageNotContaining("c2VjcmV0");

      Files.writeString(file, serviceAccountKey());
      isKeyRevoked = true;
      assertThatThrownBy(() -> refusing.get("file"))
          .hasMessageContainingAll("status 400", "the credentials from " + file)
          .hasMessageNotContaining("c2VjcmV0");

      isKeyRevoked = false;
      assertThatThrownBy(() -> refusing.get("file"))
          .hasNoCause()
          .hasMessageContaining("status 403; check the credentials from " + file)
          .hasMessageNotContaining("c2VjcmV0");
    }
    assertThat(authorizations).containsOnly("Bearer granted");
  }

  private String serviceAccountKey() throws GeneralSecurityException {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
    keys.initialize(2048);
    String key =
        Base64.getEncoder().encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
    return """
    {"type": "service_account", "client_id": "1", "client_email": "node@example.com",
     "token_uri": "http://127.0.0.1:%d/token", "private_key_id": "1",
     "private_key": "-----BEGIN PRIVATE KEY-----\\n%s\\n-----END PRIVATE KEY-----\\n"}
    """
        .formatted(mock.getAddress().getPort(), key);
  }
}
