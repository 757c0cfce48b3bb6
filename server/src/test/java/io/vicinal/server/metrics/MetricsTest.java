package io.vicinal.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.search.SearchMessage;
import io.vicinal.server.TestNode;
import io.vicinal.server.config.NodeVersion;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.Result;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Prometheus sees after a few requests over both protocols. */
class MetricsTest {
  private static TestNode node;
  private static List<String> lines = List.of();

  @BeforeAll
  static void ask(@TempDir Path data) {
    node = TestNode.start(data);
    node.post(
        "/v1/collections",
        "{'name': 'points', 'vectors': {'v': {'dimension': 2, 'metric': 'euclidean'}}}");
    node.post(
        "/v1/collections/points/records",
        "{'records': [{'id': 1, 'vectors': {'v': [1, 1]}}, {'id': 2, 'vectors': {'v': [2, 2]}}]}");
    node.post("/v1/collections/points/records/delete", "{'ids': [1]}");
    node.post("/v1/collections/points/search", "{'vector': [1], 'k': 1}");
    node.get("/v1/invented/" + "x".repeat(40));
    try (RemoteDatabase remote = node.connect()) {
      RemoteCollection points = remote.collection("points");
      points.staging().stage(List.of(new Mutation.Delete(RecordId.of(2))), Duration.ofHours(1));
      points.search(SearchRequest.nearest("v", DenseVector.of(1, 1), 1));
      try (var cursor = points.scan(ScanRequest.ALL)) {
        cursor.forEachRemaining(record -> {});
      }
    }
    // Rows are linked, and requests counted, after their clients have the answer.
    await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> {
          lines = node.get("/metrics").body().lines().toList();
          assertThat(lines)
              .contains(
                  "vicinal_unindexed_rows 0.0",
                  "vicinal_operations_in_flight{operation=\"scan\"} 0.0",
                  "vicinal_rest_requests_in_flight 1.0")
              .anyMatch(line -> line.contains("method=\"DO_GET\""));
        });
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void namesFollowTheRules() {
    Map<String, String> types = new TreeMap<>();
    lines.stream()
        .filter(line -> line.startsWith("# TYPE "))
        .map(line -> line.split(" ", -1))
        .forEach(parts -> types.put(parts[2], parts[3]));

    assertThat(types).hasSizeGreaterThan(30);
    types.forEach((name, type) -> {
      assertThat(name).matches("(vicinal|jvm|process)_[a-z0-9_]+");
      assertThat(type).as(name).isIn("counter", "gauge", "histogram", "summary");
      assertThat(name.endsWith("_total")).as(name).isEqualTo(type.equals("counter"));
      if (type.equals("histogram")) {
        assertThat(name).endsWith("_seconds");
      }
      assertThat(name).doesNotContainPattern("_(ms|millis|micros|kb|mb|percent)(_|$)");
    });
    Set<String> explained =
        lines.stream()
            .filter(line -> line.startsWith("# HELP "))
            .map(line -> line.split(" ", 4)[2])
            .collect(Collectors.toSet());
    assertThat(explained).containsAll(types.keySet());
  }

  @Test
  void saysWhatRecordsTakeOfTheMemory() {
    assertThat(value("vicinal_memory_bytes{part=\"growing\"}")).isPositive();
    assertThat(value("vicinal_memory_bytes{part=\"indexes\"}")).isZero();
    assertThat(value("vicinal_memory_bytes{part=\"snapshots\"}")).isZero();
    double caches = value("vicinal_memory_budget_limit_bytes{part=\"caches\"}");
    assertThat(value("vicinal_snapshot_memory_limit_bytes")).isBetween(1.0, caches / 2);
    assertThat(value("vicinal_filter_memory_limit_bytes")).isBetween(1.0, caches / 4);
    assertThat(value("vicinal_memory_budget_used_bytes{part=\"growing\"}")).isPositive();
    assertThat(value("vicinal_memory_budget_used_bytes{part=\"merges\"}")).isZero();
    assertThat(value("vicinal_memory_required_bytes")).isZero();
  }

  @Test
  void countsOperationsOfBothProtocols() {
    assertThat(value("vicinal_records_upserted_total")).isEqualTo(2);
    assertThat(value("vicinal_records_deleted_total")).isEqualTo(1);
    assertThat(value("vicinal_records_scanned_total")).isEqualTo(1);
    assertThat(value("vicinal_operation_duration_seconds_count{operation=\"write\"}")).isEqualTo(2);
    assertThat(value("vicinal_operation_duration_seconds_count{operation=\"search\"}"))
        .isEqualTo(1);
    assertThat(value("vicinal_operation_duration_seconds_count{operation=\"scan\"}")).isEqualTo(1);
    assertThat(value("vicinal_operations_in_flight{operation=\"scan\"}")).isZero();
    assertThat(value("vicinal_search_call_duration_seconds_count")).isEqualTo(1);
    assertThat(value("vicinal_distance_computations_total")).isEqualTo(1);
  }

  @Test
  void countsRequestsByRouteAndCallsByMethod() {
    assertThat(
            value(
                "vicinal_rest_request_duration_seconds_count{method=\"POST\","
                    + "route=\"/v1/collections/{name}/search\",status=\"400\"}"))
        .isEqualTo(1);
    assertThat(
            value(
                "vicinal_rest_request_duration_seconds_count{method=\"GET\",route=\"none\","
                    + "status=\"404\"}"))
        .isEqualTo(1);
    assertThat(value("vicinal_flight_call_duration_seconds_count{method=\"DO_GET\",status=\"OK\"}"))
        .isEqualTo(1);
    assertThat(value("vicinal_rest_requests_in_flight")).isEqualTo(1);
    assertThat(lines).noneMatch(line -> line.contains("invented"));
  }

  @Test
  void showsCollectionsAndBuild() {
    assertThat(value("vicinal_collection_records{collection=\"points\"}")).isEqualTo(1);
    assertThat(value("vicinal_collection_deleted_rows{collection=\"points\"}")).isEqualTo(1);
    assertThat(value("vicinal_collection_deleted_ratio{collection=\"points\"}")).isEqualTo(0.5);
    assertThat(value("vicinal_collection_segments{collection=\"points\"}")).isPositive();
    String memory = "vicinal_collection_index_memory_bytes{collection=\"points\",field=\"v\",part=";
    assertThat(value(memory + "\"vectors\"}")).isPositive();
    assertThat(value(memory + "\"codes\"}")).isZero();
    assertThat(value(memory + "\"graph\"}")).isPositive();
    assertThat(lines)
        .anyMatch(line ->
            line.startsWith("vicinal_build_info{")
                && line.contains("version=\"" + NodeVersion.current() + "\""));
    assertThat(lines).anyMatch(line -> line.startsWith("jvm_memory_used_bytes{"));
  }

  @Test
  void showsStagedParts() {
    String label = "{collection=\"points\"}";

    assertThat(value("vicinal_collection_staged_parts" + label)).isOne();
    assertThat(value("vicinal_collection_staged_bytes" + label)).isGreaterThan(100);
    assertThat(value("vicinal_collection_staged_oldest_age_seconds" + label)).isNotNegative();
  }

  @Test
  void showsWhatTheLogsNeedOfTheDisk() {
    String log = "{log=\"collection 'points', shard 0\"";
    assertThat(value("vicinal_log_size_bytes" + log + "}")).isPositive();
    assertThat(value("vicinal_log_sync_duration_seconds_count" + log + "}")).isPositive();
    assertThat(value("vicinal_log_sync_duration_seconds" + log + ",quantile=\"0.99\"}"))
        .isGreaterThanOrEqualTo(
            value("vicinal_log_sync_duration_seconds" + log + ",quantile=\"0.5\"}"));
    assertThat(value("vicinal_log_size_bytes{log=\"the cluster's metadata\"}")).isPositive();
  }

  @Test
  void showsTheRecallThatWasTriedWhenASegmentWasSealed() {
    node.post(
        "/v1/collections",
        "{'name': 'many', 'vectors': {'v': {'dimension': 2, 'metric': 'euclidean'}}}");
    try (RemoteDatabase remote = node.connect()) {
      RemoteCollection many = remote.collection("many");
      many.upsert(
          IntStream.range(0, 2100)
              .mapToObj(i -> VectorRecord.of(RecordId.of(i), "v", DenseVector.of(i % 47, i % 53)))
              .toList());
      many.flush();
    }
    String recall = "vicinal_collection_tried_recall{collection=\"%s\",field=\"v\"}";

    assertThat(value(recall.formatted("points"))).isNaN();
    assertThat(value(recall.formatted("many"), node.get("/metrics").body().lines().toList()))
        .isBetween(0.95, 1.0);
  }

  @Test
  void tellsObservedFromCalibratedRecallButNotToReleasedClients() throws InterruptedException {
    node.post(
        "/v1/collections",
        "{'name': 'asked', 'vectors': {'v': {'dimension': 2, 'metric': 'euclidean',"
            + " 'recallTarget': 0.9}}}");
    String path = "/v1/collections/asked";
    String search = "{'vector': [1, 1], 'k': 10, 'explain': true}";
    String gauge = "vicinal_collection_observed_recall{collection=\"asked\",field=\"v\"}";
    SearchRequest near = SearchRequest.nearest("v", DenseVector.of(1, 1), 10);
    try (RemoteDatabase remote = node.connect()) {
      RemoteCollection asked = remote.collection("asked");
      asked.upsert(
          IntStream.range(0, 2100)
              .mapToObj(i -> VectorRecord.of(RecordId.of(i), "v", DenseVector.of(i % 47, i % 53)))
              .toList());
      asked.flush();
      assertThat(node.post(path + "/search", search).body())
          .contains("\"recall\"")
          .doesNotContain("observedRecall");
      assertThat(node.get(path + "/recall").body()).isEqualTo("{\"observedRecall\":{}}");
      assertThat(node.get("/metrics").body()).doesNotContain(gauge);

      asked.searchEach(
          near, IntStream.range(0, 40).mapToObj(i -> DenseVector.of(i / 3f, 7.3f)).toList());
      await().until(() -> node.get("/metrics").body().contains(gauge));

      double observed = value(gauge, node.get("/metrics").body().lines().toList());
      assertThat(node.get(path + "/recall").json().at("/observedRecall/v").asDouble())
          .isEqualTo(observed);
      assertThat(node.post(path + "/search", search).json().findValue("observedRecall").asDouble())
          .isEqualTo(observed);
      SearchExplanation told =
          asked.search(near.explain()).statistics().explanation().orElseThrow();
      assertThat(told.segments().get(0).plan().width().orElseThrow().observedRecall())
          .hasValue(observed);
      Instant at = told.segments().get(0).plan().width().orElseThrow().observedAt().orElseThrow();
      assertThat(node.get(path + "/recall").json().at("/observedAt/v").asText())
          .isEqualTo(at.toString());
      assertThat(
              value(
                  gauge.replace("{", "_timestamp_seconds{"),
                  node.get("/metrics").body().lines().toList()))
          .isEqualTo(at.toEpochMilli() / 1e3);
      SearchResult streamed =
          asked.searchEach(near.explain(), List.of(DenseVector.of(1, 1))).get(0);
      assertThat(streamed.statistics().explanation().orElseThrow().segments().get(0).plan())
          .isEqualTo(told.segments().get(0).plan());
    }
    assertThat(searchWithoutHeaders("asked", near.explain()))
        .contains("\"recall\"")
        .doesNotContain("observed");
  }

  /** The answer as a released client gets it, for the query (0, 0). */
  @SuppressWarnings("try") // Flight's close() may throw InterruptedException, which is passed on.
  private static String searchWithoutHeaders(String collection, SearchRequest request)
      throws InterruptedException {
    Map<String, Object> command =
        Map.of("collection", collection, "search", SearchOptions.of(request));
    byte[] body = SearchMessage.encode(command, ByteBuffer.allocate(2 * Float.BYTES));
    Location location = new Location(URI.create(node.node().flightUri()));
    try (BufferAllocator allocator = new RootAllocator();
        FlightClient client = FlightClient.builder(allocator, location).build()) {
      Iterator<Result> results = client.doAction(new Action(Actions.SEARCH, body));
      byte[] answer = SearchMessage.of(results.next().getBody()).document();
      assertThat(results.hasNext()).isFalse();
      return new String(answer, StandardCharsets.UTF_8);
    }
  }

  @Test
  void speaksOpenMetricsToThoseWhoAsk() {
    var answer =
        node.send(
            node.request("GET", "/metrics", "")
                .header("Accept", "application/openmetrics-text; version=1.0.0")
                .build());

    assertThat(answer.header("Content-Type")).startsWith("application/openmetrics-text");
    assertThat(answer.body()).endsWith("# EOF\n");
  }

  private static double value(String series) {
    return value(series, lines);
  }

  private static double value(String series, List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + series + " in " + lines));
  }
}
