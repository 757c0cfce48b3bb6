package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.cluster.node.Futures;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four nodes with three replicas of each shard, of which one goes away. */
@Tag("slow") // It starts a cluster; ReplacementPlanTest is the quick test.
class ReplicaReplacementIT {

  private static final List<String> NAMES = List.of("a", "b", "c", "d");
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Executor THREADS = task -> new Thread(task).start();
  private static final int RECORDS = 40;

  private final Path folder;
  private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();
  private final String members =
      NAMES.stream()
          .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
          .collect(Collectors.joining(",", "cluster.members=", ""));

  ReplicaReplacementIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void stopAll() {
    Futures.forEach(List.copyOf(nodes.keySet()), this::stop, THREADS);
  }

  @Test
  void aRollingRestartMovesNoShardAndRepairsNone() {
    JsonNode placed = startCluster("30m");

    for (String name : NAMES) {
      requireNoRepair(node(name));
      stop(name);
      // The metadata's leader, old or new, has noticed the absence.
      await().atMost(PATIENCE).until(() -> secondsWithout(name) >= 2);
      start(name, "30m");
      awaitReady();
      assertThat(shards()).isEqualTo(placed);
    }

    nodes.values().forEach(ReplicaReplacementIT::requireNoRepair);
    nodes.values().forEach(ReplicaReplacementIT::awaitRecords);
  }

  /** Since the node's start, and after a pass of its scrub. */
  private static void requireNoRepair(TestNode node) {
    JsonNode scrub =
        await()
            .atMost(PATIENCE)
            .until(() -> node.get("/v1/cluster/scrub").json(), now -> now.hasNonNull("lastPass"));
    assertThat(scrub.get("repaired").asLong()).isZero();
    assertThat(scrub.get("damaged")).isEmpty();
    assertThat(scrub.at("/lastPass/damage")).isEmpty();
  }

  @Test
  void replicasStayDuringMaintenanceAndAreReplacedAfterIt() throws IOException {
    JsonNode placed = startCluster("4s");
    List<String> runbook = runbook();
    assertThat(runbook).hasSize(3);
    Outcome.succeed(node("b"), runbook.get(0));
    assertThat(Outcome.succeed(node("b"), "cluster status").out()).contains("under maintenance");
    stop("a");
    await().atMost(PATIENCE).until(() -> secondsWithout("a") >= 7);
    assertThat(shards()).isEqualTo(placed);

    Outcome.succeed(node("b"), runbook.get(1));
    await().atMost(PATIENCE).until(() -> !shards().toString().contains("\"a\""));
    assertThat(shards()).hasSize(4).allMatch(shard -> shard.get("nodes").size() == 3);
    nodes.values().forEach(ReplicaReplacementIT::awaitRecords);

    assertThat(manifestsOfA()).isPositive();
    start("a", "4s");
    await().atMost(PATIENCE).ignoreExceptions().until(() -> manifestsOfA() == 0);
    Outcome.succeed(node("b"), runbook.get(2));
    assertThat(shards().toString()).contains("\"a\"");
    nodes.values().forEach(ReplicaReplacementIT::awaitRecords);
  }

  private static List<String> runbook() throws IOException {
    return Files.readAllLines(Path.of("../docs/operations/runbooks.md")).stream()
        .dropWhile(line -> !line.equals("## A node is down for long"))
        .dropWhile(line -> !line.equals("```bash"))
        .skip(1)
        .takeWhile(line -> !line.equals("```"))
        .map(line -> line.replaceAll("^vicinal | +#.*", ""))
        .toList();
  }

  /** Returns where the shards are. */
  private JsonNode startCluster(String after) {
    Futures.forEach(NAMES, name -> start(name, after), THREADS);
    Outcome.succeed(node("b"), "collections create books --vector=v:1:dot --shards=4");
    String records =
        IntStream.range(0, RECORDS)
            .mapToObj(id -> "{'id': %d, 'vectors': {'v': [%d]}}".formatted(id, id))
            .collect(Collectors.joining(",", "{'records': [", "]}"));
    assertThat(node("b").post("/v1/collections/books/records", records).status()).isEqualTo(200);
    Outcome.succeed(node("b"), "cluster balance --wait");
    awaitReady();
    return shards();
  }

  private static void awaitRecords(TestNode node) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(node.post("/v1/collections/books/scan", "{}").json().path("records"))
                .map(record -> record.get("id").asInt())
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, RECORDS).boxed().toList()));
  }

  private void awaitReady() {
    await()
        .atMost(PATIENCE)
        .until(() ->
            nodes.values().stream().allMatch(node -> node.get("/readyz?strict").status() == 200));
  }

  /** As the metadata's leader has it. */
  private long secondsWithout(String name) {
    String silence = "/nodes/" + NAMES.indexOf(name) + "/heardSecondsAgo";
    return nodes.values().stream()
        .mapToLong(node -> node.get("/v1/cluster").json().at(silence).asLong())
        .max()
        .orElseThrow();
  }

  private JsonNode shards() {
    return node("b").get("/v1/cluster?consistency=linearizable").json().get("shards");
  }

  private long manifestsOfA() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("a"))) {
      return files.filter(file -> ManifestStore.isName(file.getFileName().toString())).count();
    }
  }

  private void start(String name, String after) {
    nodes.put(
        name,
        TestNode.start(
            folder.resolve(name),
            "cluster.node=" + name,
            members,
            "cluster.replicas=3",
            "scrub.period=1s",
            "cluster.replacement.after=" + after));
  }

  private void stop(String name) {
    Objects.requireNonNull(nodes.remove(name)).close();
  }

  private TestNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }
}
