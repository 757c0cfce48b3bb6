package io.vicinal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.access.Role;
import io.vicinal.server.access.Caller;
import io.vicinal.server.access.Gate;
import io.vicinal.server.audit.ClientRequest;
import io.vicinal.server.metrics.NodeMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarmUpTest {
  private static final DenseVector ORIGIN = DenseVector.of(0, 0);

  private static void fill(Path data, int records) {
    VectorField field = new VectorField("v", 2, Metric.EUCLIDEAN, HnswParameters.of(2, 2, 10));
    try (TestNode node = TestNode.start(data);
        RemoteDatabase database = node.connect()) {
      database
          .createCollection(
              new CollectionSpec(
                  "points", new CollectionSchema(IdType.INT64, List.of(field), List.of()), 1))
          .upsert(
              IntStream.range(0, records)
                  .mapToObj(
                      id -> VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id, 1)))
                  .toList());
    }
  }

  @Test
  void takesTheLargestCollectionsUnlessTheNodeHasLittleData() {
    assertThat(WarmUpSearches.choose(Map.of("a", 40_000L, "b", 9_999L))).isEmpty();
    assertThat(WarmUpSearches.choose(Map.of("a", 1L, "b", 40_000L, "c", 2L, "d", 10_000L)))
        .containsExactly("b", "d", "c");
  }

  @Test
  void searchesUnseenByTheMetricsOfRequestsUntilTheNodeIsToldToStop(@TempDir Path data)
      throws IOException {
    fill(data, WarmUpSearches.LEAST_RECORDS);
    CompletableFuture<Void> start;
    try (Node node = Node.of(TestNode.configuration(data, "search.warm-up=1h"))) {
      start = CompletableFuture.runAsync(node::open);
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(metrics(node))
                      .containsPattern("vicinal_search_cache_misses_total [1-9]\\d\\d"));
      assertThat(metrics(node))
          .contains("vicinal_distance_computations_total 0.0")
          .doesNotContain("/search", "DO_ACTION");
    }
    await().atMost(Duration.ofMinutes(2)).until(start::isDone);

    try (TestNode node = TestNode.start(data, "search.warm-up=1ms");
        RemoteDatabase database = node.connect()) {
      assertThat(
              database
                  .collection("points")
                  .search(SearchRequest.nearest("v", ORIGIN, 3))
                  .neighbors())
          .hasSize(3);
    }
  }

  @Test
  void itsListenersTakeOnlyItsKeyAndOnlyForReading() {
    Gate gate =
        Gate.ofReader(
            "secret", NodeMetrics.create("0", Optional::empty, List::of).observeAccess(List::of));
    assertThat(identify(gate, "Bearer secret").may(Role.READ, "points")).isTrue();
    assertThat(identify(gate, "Bearer secret").may(Role.WRITE, "points")).isFalse();
    assertThatThrownBy(() -> identify(gate, null)).hasMessageContaining("no API key");
    assertThatThrownBy(() -> identify(gate, "Bearer other"))
        .hasMessageContaining("the node itself");
  }

  private static Caller identify(Gate gate, @Nullable String authorization) {
    return gate.identify(
        new ClientRequest(ClientRequest.Kind.READ, "GET", "/", "1", () -> "", authorization));
  }

  private static String metrics(Node node) throws IOException {
    try (InputStream page = URI.create(node.restUri() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
