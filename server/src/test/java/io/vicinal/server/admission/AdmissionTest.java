package io.vicinal.server.admission;

import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.Reservation;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.TestNode;
import io.vicinal.server.TestNode.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with 8 MiB for requests. After each test all of that must be free again. */
class AdmissionTest {
  private static final String WIDE = "/v1/collections/wide";
  private static final int RECORDS = 20;
  private static final String TEXT = "x".repeat(50_000);
  private static final MemoryBudget BUDGET = MemoryBudget.ofHeap(36 << 20);

  private static TestNode node;
  private static RemoteDatabase database;
  private static VectorCollection wide;

  @BeforeAll
  static void start(@TempDir Path data) {
    node = TestNode.start(data, BUDGET);
    node.post(
        "/v1/collections",
        """
        {'name': 'wide', 'attributes': {'text': 'string', 'extra': 'json'},
         'vectors': {'v': {'dimension': 2, 'metric': 'manhattan'},
                     'rare': {'dimension': 1024, 'metric': 'manhattan', 'nullable': true}}}
        """);
    database = node.connect();
    wide = database.collection("wide");
    wide.upsert(IntStream.range(0, RECORDS).mapToObj(id -> record(id, TEXT)).toList());
  }

  @AfterEach
  void everythingWasGivenBack() {
    until(() -> BUDGET.used(REQUESTS) == 0);
  }

  @AfterAll
  static void stop() {
    database.close();
    node.close();
  }

  static Stream<Arguments> smallInputsThatBecomeLarge() {
    String search = WIDE + "/search";
    String query = "{'field': 'v', 'k': 1, 'vector': [1, 1], ";
    String record = "{'records': [{'id': 99, 'vectors': {'v': [1, 1]}, 'attributes': ";
    List<String> attributes =
        IntStream.range(0, 100).mapToObj(i -> "'a" + i + "': 'int64'").toList();
    return Stream.of(
        Arguments.of(search, "{'k': 1, 'vectors': " + nCopies(60_000, "[1,1]") + "}", "queries"),
        Arguments.of(search, query + "'filter': 'id IN (1" + ",1".repeat(90_000) + ")'}", "filter"),
        Arguments.of(
            WIDE + "/records", record + "{'extra': " + nCopies(40_000, "{}") + "}}]}", "records"),
        Arguments.of(
            WIDE + "/records", record + "{'text': '" + TEXT.repeat(40) + "'}}]}", "shorten"),
        Arguments.of(WIDE + "/records/get", "{'ids': " + nCopies(200, 1) + "}", "ids"),
        Arguments.of(WIDE + "/records/delete", "{'ids': " + nCopies(200_000, 1) + "}", "ids"),
        Arguments.of(
            "/v1/collections",
            "{'name': 'c', 'shards': 1024, 'vectors': {}, 'attributes': {%s}}"
                .formatted(String.join(",", attributes)),
            "shards"));
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("smallInputsThatBecomeLarge")
  void saysHowToDivideWhatCanNeverFit(String path, String body, String remedy) {
    Answer answer = node.post(path, body);

    assertThat(answer.status()).as(answer.body()).isEqualTo(413);
    assertThat(answer.body()).contains("TOO_LARGE", "one request may take", remedy);
    assertThat(wide.statistics().records()).isEqualTo(RECORDS);
  }

  @Test
  void streamsPagesAndWritesByFilterButRefusesFacetsThatCanNeverFit() {
    VectorCollection big = database.createCollection(wide.spec().named("big"));
    for (int from = 0; from < 200; from += 10) {
      big.upsert(IntStream.range(from, from + 10).mapToObj(id -> record(id, id + TEXT)).toList());
    }

    assertThat(node.post("/v1/collections/big/scan", "{}").json().at("/records")).hasSize(200);
    assertRefused(ErrorCode.TOO_LARGE, () -> big.facets(FacetRequest.of("text")));
    everythingWasGivenBack();
    assertRefused(ErrorCode.TOO_LARGE, () -> big.page(PageRequest.first(200)));
    everythingWasGivenBack();
    assertThat(
            big.patchWhere(FilterParser.parse("TRUE"), RecordPatch.setting(Map.of("text", TEXT)))
                .upserted())
        .isEqualTo(200);
    assertThat(big.facets(FacetRequest.of("text")).facets().get(0).distinct()).isEqualTo(1);
    database.dropCollection("big");
  }

  @Test
  void refusesCallsThatCanNeverFitAndKeepsTheConnection() {
    List<RecordId> longIds = nCopies(200_000, RecordId.of(Long.MAX_VALUE));

    assertRefused(ErrorCode.TOO_LARGE, () -> wide.get(longIds, Projection.ID_ONLY));
    assertRefused(
        ErrorCode.TOO_LARGE, () -> wide.get(nCopies(200, RecordId.of(1)), Projection.ALL));
    assertRefused(ErrorCode.TOO_LARGE, () -> wide.upsert(List.of(record(99, TEXT.repeat(160)))));
    assertThat(wide.statistics().records()).isEqualTo(RECORDS);
  }

  @Test
  void refusesAtOnceWhileOthersHoldTheMemoryAndServesAfterwards() {
    String ids = "{'ids': [1, 2, 3]}";
    try (Reservation others = BUDGET.charge(REQUESTS, new Admission(BUDGET).largeBytes())) {
      Answer refused = node.post(WIDE + "/records/get", ids);

      assertThat(refused.status()).isEqualTo(429);
      assertThat(refused.header("Retry-After")).isEqualTo("1");
      assertRefused(ErrorCode.OVERLOADED, () -> wide.upsert(List.of(record(99, TEXT.repeat(4)))));
      assertRefused(ErrorCode.OVERLOADED, () -> wide.scan(ScanRequest.ALL).close());
      assertThat(node.post(WIDE + "/search", search(1, "id")).status()).isEqualTo(200);

      others.set(2 * BUDGET.limit(REQUESTS));
      assertThat(node.get("/livez").status()).isEqualTo(200);
      assertThat(node.get("/metrics").status()).isEqualTo(200);
    }
    assertThat(node.post(WIDE + "/records/get", ids).json().get("records")).hasSize(3);
    try (RecordCursor records = wide.scan(ScanRequest.ALL)) {
      assertThat(records).toIterable().hasSize(RECORDS);
    }
  }

  /** With room for their vectors, these ids would take twenty times the memory of all requests. */
  @ParameterizedTest
  @ValueSource(strings = {"'shards': 1", "'shards': 2, 'versionField': 'at'"})
  void chargesDeletesForTheirIdsOnly(String options) {
    String path = "/v1/collections/deleted";
    Answer created =
        node.post(
            "/v1/collections",
            """
            {'name': 'deleted', %s, 'attributes': {'at': 'int64'},
             'vectors': {'v': {'dimension': 8192, 'metric': 'manhattan'}}}
            """
                .formatted(options));
    assertThat(created.status()).as(created.body()).isEqualTo(201);
    VectorCollection collection = database.collection("deleted");
    DenseVector vector = DenseVector.of(new float[8192]);
    collection.upsert(
        IntStream.of(7, 4_999, 5_000)
            .mapToObj(id -> VectorRecord.of(RecordId.of(id), "v", vector))
            .toList());
    List<Integer> ids = IntStream.range(0, 5_000).boxed().toList();

    Answer answer = node.post(path + "/records/delete", "{'ids': " + ids + "}");

    assertThat(answer.json().path("deleted").asInt()).as(answer.body()).isEqualTo(2);
    assertThat(collection.statistics().records()).isEqualTo(1);
    List<RecordId> overFlight = ids.stream().map(id -> RecordId.of(id + 1)).toList();
    assertThat(collection.delete(overFlight).deleted()).isEqualTo(1);
    database.dropCollection("deleted");
  }

  /** Both batches have 800 kB. Indexed, the first takes 9 MB of the heap, and the second 1 MB. */
  @Test
  void chargesAWriteForTheListsOfItsSparseVectors() {
    node.post(
        "/v1/collections",
        """
        {'name': 'terms', 'sparse': {'w': {}},
         'vectors': {'v': {'dimension': 2, 'metric': 'manhattan'}}}
        """);
    VectorCollection terms = database.collection("terms");

    assertRefused(ErrorCode.TOO_LARGE, () -> terms.upsert(sparseRecords(1_000)));
    assertThat(terms.upsert(sparseRecords(0)).upserted()).isEqualTo(100);
    database.dropCollection("terms");
  }

  /** A hundred, of a thousand indices each, which begin so much further for each record. */
  private static List<VectorRecord> sparseRecords(int step) {
    List<VectorRecord> records = new ArrayList<>();
    float[] values = new float[1_000];
    Arrays.fill(values, 1);
    for (int id = 0; id < 100; id++) {
      int[] indices = IntStream.range(id * step, id * step + values.length).toArray();
      records.add(
          VectorRecord.of(RecordId.of(id), "v", DenseVector.of(id, 0))
              .withSparseVectors(Map.of("w", SparseVector.of(indices, values))));
    }
    return records;
  }

  /** Each scan has a quarter of the memory to send: shared rows, or copies of those that pass. */
  @Test
  void servesSixteenScansAndAWriteAtOnce() {
    node.post(
        "/v1/collections",
        """
        {'name': 'long', 'attributes': {'title': 'string', 'tags': 'list<string>'},
         'vectors': {'v': {'dimension': 768, 'metric': 'manhattan'}}}
        """);
    VectorCollection collection = database.collection("long");
    List<VectorRecord> stored = IntStream.range(0, 600).mapToObj(id -> longRecord(id)).toList();
    for (int from = 0; from < stored.size(); from += 100) {
      collection.upsert(stored.subList(from, from + 100));
    }
    collection.flush();

    List<RecordCursor> scans = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      scans.add(
          collection.scan(
              i % 2 == 0 ? ScanRequest.ALL : ScanRequest.ALL.where(FilterParser.parse("id > 0"))));
    }
    collection.upsert(stored.subList(0, 50));

    for (int i = 0; i < scans.size(); i++) {
      try (RecordCursor scan = scans.get(i)) {
        assertThat(scan).toIterable().containsExactlyElementsOf(stored.subList(i % 2, 600));
      }
    }
    database.dropCollection("long");
  }

  private static VectorRecord longRecord(int id) {
    float[] components = new float[768];
    components[id] = 1;
    VectorRecord record = VectorRecord.of(RecordId.of(id), "v", DenseVector.of(components));
    return id % 5 == 0
        ? record
        : record.withAttributes(Map.of("title", "t" + id, "tags", nCopies(id % 3, "tag " + id)));
  }

  @Test
  void streamsAnAnswerThatIsLargerThanTheMemory() throws Exception {
    var request =
        node.request("POST", WIDE + "/search", search(10, "all")).header("Accept-Encoding", "gzip");

    InputStream packed =
        HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofInputStream()).body();

    try (InputStream plain = new GZIPInputStream(packed)) {
      byte[] answer = plain.readAllBytes();
      JsonNode results = Json.readTree(answer, "answer").get("results");
      assertThat((long) answer.length).isGreaterThan(BUDGET.limit(REQUESTS));
      assertThat(results).hasSize(10);
      assertThat(results.at("/9/neighbors/19/attributes/text").textValue()).isEqualTo(TEXT);
    }
  }

  @Test
  void dividesABatchOfQueriesWhoseNeighboursDoNotFitTogether() {
    DenseVector query = DenseVector.of(0, 0);
    SearchRequest request = SearchRequest.nearest("v", query, RECORDS).returning(Projection.ALL);

    assertThat(wide.searchEach(request, nCopies(12, query)))
        .hasSize(12)
        .allSatisfy(result -> assertThat(result.neighbors()).hasSize(RECORDS));
  }

  /** The whole answer would have 10 GB. */
  @Test
  void chargesAClientThatDoesNotReadAndStopsWhenItLeaves() throws IOException {
    try (Socket client = post(WIDE + "/search", search(10_000, "all"))) {
      assertThat(client.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 200");
      // Until the network is full, the node frees one group of results to search for the next.
      until(() -> BUDGET.used(REQUESTS) > (long) RECORDS * TEXT.length());
    }
  }

  /** Nothing has been sent that could fail: the node must look at the connection. */
  @Test
  void stopsASearchWhoseClientHasLeftBeforeTheAnswerBegan() throws IOException {
    String slow = "text = 'a'" + " OR text = 'a'".repeat(10_000);
    String body = search(10_000, "id").replace("{", "{\"filter\": \"" + slow + "\", ");
    try (Socket client = post(WIDE + "/search", body)) {
      client.shutdownOutput();

      assertThat(client.getInputStream().readAllBytes())
          .asString(UTF_8)
          .startsWith("HTTP/1.1 503")
          .contains("the client has closed its connection");
    }
  }

  private static Socket post(String path, String body) throws IOException {
    Socket client = new Socket(InetAddress.getLoopbackAddress(), node.restPort());
    String head =
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %s\r\n\r\n"
            .formatted(path, body.length());
    client.getOutputStream().write((head + body).getBytes(UTF_8));
    return client;
  }

  private static String search(int queries, String fields) {
    return "{\"field\": \"v\", \"k\": %s, \"fields\": \"%s\", \"vectors\": %s}"
        .formatted(RECORDS, fields, nCopies(queries, "[0,0]"));
  }

  private static VectorRecord record(int id, String text) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(id, 0))
        .withAttributes(Map.of("text", text));
  }

  /** The node frees the memory of a call a moment after its client has heard the end. */
  private static void assertRefused(ErrorCode code, ThrowingCallable call) {
    long before = BUDGET.used(REQUESTS);
    assertThatThrownBy(call)
        .hasMessageContaining("memory")
        .isInstanceOfSatisfying(VicinalException.class, e -> assertThat(e.code()).isEqualTo(code));
    until(() -> BUDGET.used(REQUESTS) <= before);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).until(condition);
  }
}
