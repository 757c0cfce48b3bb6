package io.vicinal.server.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.DenseVector;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.IndexType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.Tracing;
import io.vicinal.server.TestNode;
import io.vicinal.server.lake.TestDirectory;
import io.vicinal.testkit.TestPorts;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Four nodes and one shard with three replicas: the node without one must ask the others. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TracedClusterTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "d");
  private static final String SPAN = "00f067aa0ba902b7";
  private static final DenseVector QUERY = DenseVector.of(1, 1);

  private final JsonLog log = JsonLog.of("access", "peer", "slow");
  private final Path lake;
  private final List<TestNode> nodes;
  private final TestNode coordinator;
  private final RemoteDatabase client;

  TracedClusterTest(@TempDir Path folder) {
    lake = folder.resolve("lake");
    String members =
        NAMES.stream()
            .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
            .collect(Collectors.joining(","));
    nodes =
        together(
            NAMES,
            name ->
                TestNode.start(
                    folder.resolve(name),
                    "cluster.node=" + name,
                    "cluster.members=" + members,
                    "cluster.replicas=3",
                    "lake.locations=file:" + lake,
                    "log.slow-search=0s"));
    TestNode first = nodes.get(0);
    // Any request may meet an election, and is then repeated.
    eventually(() -> {
      first.post(
          "/v1/collections",
          "{'name': 'points', 'vectors': {'v': {'dimension': 2, 'metric': 'dot'}}}");
      String records = "{'records': [{'id': 1, 'vectors': {'v': [1, 1]}}]}";
      assertThat(first.post("/v1/collections/points/records", records).status()).isEqualTo(200);
    });
    String replicas = first.get("/v1/cluster").json().at("/shards/0/nodes").toString();
    String without =
        NAMES.stream().filter(name -> !replicas.contains(name)).findAny().orElseThrow();
    coordinator = nodes.get(NAMES.indexOf(without));
    client = coordinator.connect();
  }

  @AfterAll
  void stop() {
    client.close();
    together(
        nodes,
        node -> {
          node.close();
          return node;
        });
    log.close();
  }

  private static <T> List<TestNode> together(List<T> all, Function<T, TestNode> step) {
    Executor ownThread = task -> new Thread(task).start();
    List<CompletableFuture<TestNode>> steps =
        all.stream()
            .map(each -> CompletableFuture.supplyAsync(() -> step.apply(each), ownThread))
            .toList();
    return steps.stream().map(CompletableFuture::join).toList();
  }

  private static void eventually(Runnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .dontCatchUncaughtExceptions()
        .ignoreExceptionsInstanceOf(VicinalException.class)
        .untilAsserted(assertion::run);
  }

  private static String traceparent(String digit, String flags) {
    return String.join("-", "00", digit.repeat(32), SPAN, flags);
  }

  private List<String> logged(String digit, String field) {
    return log.values(field, line -> line.path("trace.id").asText().equals(digit.repeat(32)));
  }

  private void search(String traceparent, String id) {
    String path = "/v1/collections/points/search?consistency=linearizable&cache=false";
    HttpRequest request =
        coordinator
            .request("POST", path, "{\"vector\": [1, 1], \"k\": 1}")
            .header("traceparent", traceparent)
            .header("x-request-id", id)
            .build();
    eventually(() -> assertThat(coordinator.send(request).status()).isEqualTo(200));
  }

  private void call(String digit, Consumer<VectorCollection> call) {
    eventually(() ->
        Tracing.run(traceparent(digit, "01"), () -> call.accept(client.collection("points"))));
  }

  @Test
  void everyNodeServesADirectoryThatOneHasAttached() {
    TestDirectory directory = new TestDirectory(lake, TestDirectory.books(IndexType.HNSW));
    directory.publish(directory.segment(TestDirectory.books(0, 10)));
    String path = "/v1/collections/books";
    eventually(() -> {
      coordinator.post("/v1/attachments", "{'name': 'books', 'location': 'file:" + lake + "'}");
      nodes.forEach(node -> assertThat(node.get(path).body()).contains("\"records\":10"));
    });

    directory.publish(directory.segment(TestDirectory.books(0, 3)));

    for (TestNode node : nodes) {
      assertThat(
              node.post(path + "/count?consistency=linearizable", "{}")
                  .json()
                  .path("count")
                  .asInt())
          .isEqualTo(3);
    }
    eventually(() -> {
      nodes.get(0).ask("DELETE", path, "");
      nodes.forEach(node -> assertThat(node.get("/metrics").body()).doesNotContain("\"books\""));
    });
  }

  @Test
  void followsARestSearchToThePeerAndTheSlowLog() {
    search(traceparent("1", "01"), "one");

    assertThat(logged("1", "log.logger"))
        .contains("io.vicinal.access", "io.vicinal.peer", "io.vicinal.slow");
    assertThat(logged("1", "rpc.method")).containsAnyOf("SEARCH", "READ_SHARD");
    assertThat(logged("1", "span.id")).containsOnly(SPAN);
    assertThat(logged("1", "http.request.id")).containsOnly("one");
    assertThat(logged("1", "vicinal.search.plan")).anyMatch(plan -> plan.contains("of 1 rows"));
  }

  @Test
  void followsWritesAndStreamsOfTheJavaClient() {
    FusedBranch branch = FusedBranch.of("v", QUERY, 1);
    call("2", points -> points.upsert(List.of(VectorRecord.of(RecordId.of(1), "v", QUERY))));
    call("3", points -> points.searchFused(FusedRequest.of(1, branch, branch)));

    // A Flight call is logged after its client has the answer.
    eventually(() -> {
      assertThat(logged("2", "rpc.method"))
          .contains("DO_ACTION", "DO_PUT")
          .containsAnyOf("WRITE", "WRITE_ALL");
      assertThat(logged("3", "rpc.method")).contains("DO_GET");
      assertThat(logged("3", "vicinal.collection")).contains("points");
    });
  }

  @Test
  void peersWriteNoLineForATraceThatIsNotSampled() {
    search(traceparent("4", "00"), "four");

    assertThat(logged("4", "log.logger")).containsOnly("io.vicinal.access", "io.vicinal.slow");
  }

  @Test
  void nodeAndClientIgnoreAMalformedHeader() {
    search(traceparent("5", "01\""), "five");

    assertThat(log.values("http.request.id", line -> line.has("trace.id"))).doesNotContain("five");
    assertThat(Tracing.call("abc", client::collectionNames)).containsExactly("points");
  }

  @Test
  void reportsTheClusterInItsMetrics() {
    eventually(() ->
        assertThat(coordinator.get("/metrics").body())
            .contains(
                "vicinal_cluster_nodes 4.0",
                "vicinal_ready 1.0",
                "vicinal_logs_failed 0.0",
                "vicinal_peer_silence_seconds{peer=")
            .containsPattern("vicinal_disk_available_bytes [1-9]"));
  }
}
