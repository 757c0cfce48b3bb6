package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.cluster.node.Futures;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.KeyReference;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three nodes that are under different encryption keys, as release 0.2.0 could leave them. */
class SplitKeysIT {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final String ADMIN = "0123456789abcdef".repeat(2);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();
  private final String members =
      NAMES.stream()
          .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
          .collect(Collectors.joining(","));
  private final Path folder;

  SplitKeysIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    Files.writeString(folder.resolve("admin"), ADMIN);
    for (String digit : List.of("1", "2", "a", "b", "c")) {
      Files.writeString(folder.resolve("key-" + digit), digit.repeat(64));
    }
  }

  @AfterEach
  void stop() {
    onAll(name -> Optional.ofNullable(nodes.remove(name)).ifPresent(TestNode::close));
  }

  @Test
  void aNodeThatCannotDecryptIsNotReadyAndTrustsNoStoredKeyUntilAllShareOne() {
    onAll(name -> start(name, "1", "1"));
    ask(
        "a",
        ADMIN,
        "POST",
        "/v1/collections",
        "{'name': 'books', 'vectors': {'v': {'dimension': 1, 'metric': 'dot'}}}");
    String leaked =
        ask("a", ADMIN, "POST", "/v1/keys", "{'name': 'app', 'role': 'write'}")
            .json()
            .path("key")
            .asText();
    stop();
    onAll(name ->
        Encryption.under(key(name))
            .insteadOf(key("1"))
            .open(FileSystemDirectory.open(folder.resolve(name))));
    onAll(name -> start(name, name, "1"));
    awaitReady();

    String leader = get("a", ADMIN, "/v1/cluster").json().at("/logs/0/leader").asText();
    String follower = leader.equals("a") ? "b" : "a";
    assertRefusedAfterRevocation(leaked, leader, follower);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(get(follower, leaked, "/metrics").body())
                .contains("vicinal_logs_failed 1", "vicinal_ready 0"));
    assertThat(get(follower, ADMIN, "/v1/cluster").body()).contains("Cannot decrypt");

    stop();
    onAll(name -> start(name, "2", name));
    awaitReady();
    onAll(name -> assertThat(get(name, leaked, "/v1/collections").status()).isEqualTo(401));
  }

  private void assertRefusedAfterRevocation(String key, String leader, String follower) {
    ConnectionOptions options =
        ConnectionOptions.of(node(follower).node().flightUri())
            .withApiKey(key)
            .withRetry(RetryPolicy.NONE);
    try (RemoteDatabase client = RemoteDatabase.connect(options)) {
      BatchWriter stream = client.collection("books").openWriter();
      stream.await(stream.append(List.of()));
      assertThat(ask(leader, ADMIN, "DELETE", "/v1/keys/app", "").status()).isEqualTo(200);
      await().atMost(TIMEOUT).until(() -> node(follower).get("/readyz").status() == 503);

      assertThat(get(follower, key, "/v1/collections").status()).isEqualTo(503);
      assertRefused(ErrorCode.UNAVAILABLE, client::collectionNames, "missed a revocation");
      assertThatThrownBy(() -> stream.await(stream.append(List.of())))
          .hasMessageContaining("missed a revocation");
      stream.abort();
    }
  }

  @Test
  @Tag("slow") // It starts a second cluster.
  void aNewNodeJoinsOnlyUnderTheKeyOfTheMembers() {
    onAll(name -> start(name, "1", "1"));
    node("c").close();
    String empty = "data.directory=" + folder.resolve("empty");

    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> start("c", "2", "2", empty),
        "Cannot join the cluster: node 'a' uses key '" + key("1").id());
    start("c", "2", "1", empty);
    assertThat(folder.resolve("empty/keys.json"))
        .content()
        .contains(key("1").id())
        .doesNotContain(key("2").id());
  }

  private void start(String name, String key, String former, String... more) {
    Stream<String> usual =
        Stream.of(
            "cluster.node=" + name,
            "cluster.members=" + members,
            "access.admin-key-file=" + folder.resolve("admin"),
            "encryption.key=" + source(key),
            "encryption.former-key=" + source(former));
    nodes.put(
        name,
        TestNode.start(
            folder.resolve(name), Stream.concat(usual, Stream.of(more)).toArray(String[]::new)));
  }

  private void awaitReady() {
    onAll(name ->
        await().atMost(TIMEOUT).until(() -> node(name).get("/readyz?strict").status() == 200));
  }

  private KeyReference source(String key) {
    return new KeyReference("file", folder.resolve("key-" + key).toString());
  }

  private KeyEncryptionKey key(String name) {
    return source(name).resolve(Map.of());
  }

  private TestNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private TestNode.Answer get(String name, String key, String path) {
    return ask(name, key, "GET", path, "");
  }

  private TestNode.Answer ask(String name, String key, String method, String path, String body) {
    return node(name)
        .send(
            node(name)
                .request(method, path, body.replace('\'', '"'))
                .header("Authorization", "Bearer " + key)
                .build());
  }

  /** At the same time, since nodes wait for each other. */
  private static void onAll(Consumer<String> step) {
    Futures.forEach(NAMES, step, task -> new Thread(task).start());
  }
}
