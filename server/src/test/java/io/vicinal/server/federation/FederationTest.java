package io.vicinal.server.federation;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FederationMember;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Highlight;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SortField;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.protocol.access.NewKey;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.TestNode;
import io.vicinal.server.flight.FlightOptions;
import io.vicinal.server.flight.FlightService;
import io.vicinal.server.flight.call.CallObserver;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.Pages;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A node that federates two clusters: one with TLS and keys, one that the test can stall. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FederationTest {
  private static final String KEY = "0123456789abcdef0123456789abcdef";
  private static final Duration PATIENT = FederationMember.MAX_TIMEOUT;
  private static final SearchRequest NEAR =
      SearchRequest.nearest("v", DenseVector.of(7.3f, 1.1f), 5).in(SearchMode.EXACT);
  private static final List<FederationMember> MEMBERS =
      List.of(member("east", "even"), member("west", "odd"));

  private final BufferAllocator allocator = new RootAllocator();
  private final ExactDatabase west = new ExactDatabase();
  private final Path folder;
  private final Path clusters;
  private final FlightService westService;
  private final TestNode east;
  private final String eastUri;
  private final TestNode node;
  private final RemoteDatabase client;
  private volatile CompletableFuture<Void> westAwake = CompletableFuture.completedFuture(null);

  FederationTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    TestCertificate identity = TestCertificate.create(folder, "east");
    Path key = Files.writeString(folder.resolve("key"), KEY);
    this.east =
        TestNode.start(
            folder.resolve("east"),
            "tls.certificate=" + identity.certificate(),
            "tls.key=" + identity.key(),
            "access.admin-key-file=" + key);
    this.eastUri =
        east.node().flightUri().replace("127.0.0.1", "localhost")
            + "?authorities="
            + identity.certificate();
    try (RemoteDatabase loader =
        RemoteDatabase.connect(ConnectionOptions.of(eastUri).withApiKey(KEY))) {
      fill(loader, "even", id -> id % 2 == 0);
    }
    fill(west, "odd", id -> id % 2 == 1);
    fill(west, "whole", id -> true);
    this.westService =
        FlightService.start(
            request -> {
              westAwake.join();
              return BatchDatabase.ofRecords(west);
            },
            FlightOptions.loopback(0),
            allocator,
            CallObserver.NONE);
    // Nothing listens at the first address of west.
    this.clusters =
        Files.write(
            folder.resolve("clusters.yaml"),
            List.of(
                "east:",
                "  addresses: " + eastUri,
                "  api-key-file: " + key,
                "keyless.addresses: " + eastUri,
                "west.addresses: grpc://127.0.0.1:1, " + westService.uri()));
    this.node = TestNode.start(folder.resolve("node"), "federation.clusters-file=" + clusters);
    this.client = node.connect();
    client.createFederation("all", MEMBERS);
  }

  @AfterAll
  void stop() {
    client.close();
    node.close();
    east.close();
    westService.close();
    allocator.close();
  }

  private static FederationMember member(String cluster, String collection) {
    return new FederationMember(cluster, collection, PATIENT);
  }

  private static CollectionSpec spec(String name, Metric metric) {
    return CollectionSpec.of(
        name,
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 2, metric)),
            List.of(new Attribute("n", ScalarType.INT64))));
  }

  private static void fill(VectorDatabase database, String name, IntPredicate ids) {
    database
        .createCollection(spec(name, Metric.EUCLIDEAN))
        .upsert(
            IntStream.range(0, 40)
                .filter(ids)
                .mapToObj(id ->
                    new VectorRecord(
                        RecordId.of(id),
                        Map.of("v", DenseVector.of(id, id * id % 7)),
                        Map.of("n", id % 3L)))
                .toList());
  }

  private static List<VectorRecord> records(SearchResult result) {
    return result.neighbors().stream().map(Neighbor::record).toList();
  }

  @Test
  void highlightsAndFiltersTheTextsOfItsMembers() {
    CollectionSchema schema =
        spec("any", Metric.EUCLIDEAN)
            .schema()
            .withAttributes(List.of(new Attribute("body", ScalarType.STRING)))
            .withTextField(TextField.of("body", TextAnalyzer.ENGLISH));
    Map<String, DenseVector> vectors = Map.of("v", NEAR.vector());
    try (RemoteDatabase loader =
        RemoteDatabase.connect(ConnectionOptions.of(eastUri).withApiKey(KEY))) {
      loader
          .createCollection(CollectionSpec.of("texts", schema))
          .upsert(List.of(new VectorRecord(RecordId.of(1), vectors, Map.of("body", "red foxes"))));
    }
    VectorCollection texts = client.createFederation("texts", List.of(member("east", "texts")));
    MatchQuery fox = MatchQuery.of("fox").highlighted();
    Map<String, List<Highlight>> marked = Map.of("body", List.of(new Highlight(4, 9)));
    FusedRequest hybrid =
        FusedRequest.of(1, FusedBranch.of("v", NEAR.vector(), 1), FusedBranch.of("body", fox, 1));

    assertThat(texts.search(SearchRequest.nearest("body", fox, 1)).neighbors())
        .map(Neighbor::highlights)
        .containsExactly(marked);
    assertThat(texts.searchFused(hybrid.where(FilterParser.parse("body MATCH 'red'"))).neighbors())
        .map(FusedNeighbor::highlights)
        .containsExactly(marked);
    client.dropCollection("texts");
  }

  @Test
  void pagesAndCountsTheRecordsOfAllMembersEvenIfTheyShareIds() {
    PageRequest first = PageRequest.first(7).orderedBy(SortField.descending("n"));
    assertThat(Pages.all(client.collection("all"), first))
        .isEqualTo(Pages.all(west.collection("whole"), first));

    VectorCollection both =
        client.createFederation("both", List.of(member("east", "even"), member("west", "whole")));
    assertThat(Pages.all(both, PageRequest.first(7))).hasSize(60);
    assertThat(both.count(Optional.of(FilterParser.parse("id < 10")))).isEqualTo(15);
    assertThat(both.facets(FacetRequest.of("n")).count()).isEqualTo(60);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> both.deleteWhere(FilterParser.parse("id < 0")),
        "read-only");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> client.renameCollection("both", "two"), "federation");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> client.updateSchema("both", List.of(new SchemaChange.Drop("n"))),
        "federation");
    client.createCollection(spec("own", Metric.DOT));
    assertRefused(
        ErrorCode.COLLECTION_EXISTS, () -> client.renameCollection("own", "both"), "'both'");
    client.dropCollection("own");
    client.dropCollection("both");
  }

  @Test
  void answersAsOneCollectionWithAllTheRecords() {
    VectorCollection all = client.collection("all");
    VectorCollection whole = west.collection("whole");
    for (SearchRequest request :
        List.of(
            NEAR.explain(),
            NEAR.offset(3).returning(Projection.ALL),
            NEAR.within(2),
            NEAR.where(FilterParser.parse("n = 1")),
            NEAR.mmr(0.4, 15))) {
      assertThat(records(all.search(request)))
          .as("%s", request)
          .isNotEmpty()
          .isEqualTo(records(whole.search(request)));
    }
    List<DenseVector> queries = List.of(DenseVector.of(0.1f, 0), DenseVector.of(30.2f, 2));
    assertThat(all.searchEach(NEAR, queries))
        .map(FederationTest::records)
        .isEqualTo(whole.searchEach(NEAR, queries).stream().map(FederationTest::records).toList());
    FusedRequest fused =
        FusedRequest.of(
            8, FusedBranch.of("v", queries.get(0), 9), FusedBranch.of("v", NEAR.vector(), 9));
    assertThat(all.searchFused(fused).neighbors())
        .map(FusedNeighbor::record)
        .isEqualTo(
            whole.searchFused(fused).neighbors().stream().map(FusedNeighbor::record).toList());
    List<RecordId> ids = List.of(RecordId.of(3), RecordId.of(99), RecordId.of(2));
    assertThat(all.get(ids, Projection.ALL)).isEqualTo(whole.get(ids, Projection.ALL));
    assertThat(all.statistics().records()).isEqualTo(40);
    assertThat(node.post("/v1/collections/all/scan", "{}").json().at("/records")).hasSize(40);
    try (RecordCursor cursor = all.scan(ScanRequest.ALL.limit(25))) {
      assertThat((Iterator<VectorRecord>) cursor).toIterable().hasSize(25);
    }
    VectorCollection overlapping =
        client.createFederation("twice", List.of(member("west", "odd"), member("west", "whole")));
    assertThat(records(overlapping.search(NEAR))).isEqualTo(records(whole.search(NEAR)));
  }

  @Test
  void aClusterThatHangsFailsTheSearchOrIsNamedAsMissing() {
    VectorCollection hasty =
        client.createFederation(
            "hasty",
            List.of(MEMBERS.get(0), new FederationMember("west", "odd", Duration.ofMillis(50))));
    westAwake = new CompletableFuture<>();
    try {
      assertRefused(ErrorCode.UNAVAILABLE, () -> hasty.search(NEAR), "west/odd", "within 50 ms");
      SearchResult partial =
          client.collection("hasty", ReadOptions.DEFAULT.allowingPartial()).search(NEAR.withK(40));
      assertThat(partial.neighbors()).hasSize(20);
      assertThat(partial.statistics().read().orElseThrow().missing()).containsExactly(1);
      assertThat(
              node.post("/v1/collections/hasty/search?partial=true", "{'vector': [1, 0], 'k': 1}")
                  .json()
                  .at("/results/0/read/missing"))
          .hasToString("[1]");
      assertThat(node.get("/metrics").body()).containsPattern("partial_searches_total [1-9]");
    } finally {
      westAwake.complete(null);
    }
    assertThat(client.collection("all").search(NEAR.withK(40)).neighbors()).hasSize(40);
  }

  @Test
  void aMemberWithAnotherSchemaIsRefusedAlsoWhenItChangesLater() {
    fill(west, "changing", id -> true);
    VectorCollection view = client.createFederation("view", List.of(member("west", "changing")));
    west.dropCollection("changing");
    west.createCollection(spec("changing", Metric.DOT));

    assertRefused(
        ErrorCode.UNAVAILABLE,
        () -> view.reading(ReadOptions.DEFAULT.allowingPartial()).search(NEAR),
        "it has [v:2:dot]; expected [v:2:euclidean]");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> client.createFederation("mixed", List.of(MEMBERS.get(0), member("west", "changing"))),
        "schema differs");
  }

  @Test
  void refusesWritesGroupsAndNamesThatAreTaken() {
    VectorCollection all = client.collection("all");
    client.createCollection(spec("local", Metric.DOT));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> all.delete(List.of(RecordId.of(1))), "read-only");
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> all.search(NEAR.groupBy("n", 1)), "groupBy");
    assertRefused(
        ErrorCode.COLLECTION_EXISTS, () -> client.createCollection(spec("all", Metric.DOT)));
    assertRefused(ErrorCode.COLLECTION_EXISTS, () -> client.createFederation("all", MEMBERS));
    assertRefused(ErrorCode.COLLECTION_EXISTS, () -> client.createFederation("local", MEMBERS));
  }

  @Test
  void reachesConfiguredClustersOnlyAndTellsNoSecrets() throws IOException {
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> client.createFederation("x", List.of(member(westService.uri(), "odd"))),
        "knows no cluster");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> client.createFederation("x", List.of(member("keyless", "even"))),
        "UNAUTHENTICATED");
    assertThat(
            node.post(
                    "/v1/federations",
                    "{'name': 'x', 'members': [{'cluster': 'west', 'collection': 'none'}]}")
                .body())
        .contains("UNKNOWN_COLLECTION")
        .doesNotContain("whole");
    assertThat(
            List.of(
                node.get("/v1/collections/all").body(),
                Files.readString(folder.resolve("node/catalog.json"))))
        .allSatisfy(text -> assertThat(text).contains("east").doesNotContain(KEY, "grpc"));
    Path plain =
        Files.write(
            folder.resolve("plain.yaml"),
            List.of(
                "far.addresses: grpc://192.0.2.1:8741",
                "far.api-key-file: " + folder.resolve("key")));
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> RemoteClusters.read(Optional.of(plain)),
        "far.addresses",
        "clear text");
  }

  @Test
  void outlastsARestartIsNeverNestedAndTakesAnAdministratorOfEverything() throws IOException {
    String setting =
        "federation.clusters-file="
            + Files.writeString(
                folder.resolve("more.yaml"),
                Files.readString(clusters) + "hub.addresses: " + node.node().flightUri());
    try (TestNode other = TestNode.start(folder.resolve("other"), setting);
        RemoteDatabase database = other.connect()) {
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database.createFederation("x", List.of(member("hub", "all"))),
          "loop");
      database.createFederation("kept", MEMBERS);
      database.createFederation("dropped", MEMBERS);
      database.dropCollection("dropped");
    }
    try (TestNode other =
        TestNode.start(
            folder.resolve("other"), setting, "access.admin-key-file=" + folder.resolve("key"))) {
      String wanted =
          Json.writeString(new NewKey("some", "admin", List.of("k*", "d*"), null, null));
      String key =
          other
              .send(
                  other
                      .request("POST", "/v1/keys", wanted)
                      .header("Authorization", "Bearer " + KEY)
                      .build())
              .json()
              .get("key")
              .asText();
      try (RemoteDatabase database =
          RemoteDatabase.connect(ConnectionOptions.of(other.node().flightUri()).withApiKey(key))) {
        assertThat(database.collectionNames()).containsExactly("kept");
        assertThat(database.collection("kept").members()).isEqualTo(MEMBERS);
        assertRefused(ErrorCode.FORBIDDEN, () -> database.createFederation("k2", MEMBERS));
        assertRefused(ErrorCode.FORBIDDEN, () -> database.dropCollection("kept"));
        assertRefused(ErrorCode.FORBIDDEN, () -> database.dropCollectionPermanently("kept"));
        HttpRequest drop =
            other
                .request("DELETE", "/v1/collections/kept", "")
                .header("Authorization", "Bearer " + key)
                .build();
        assertThat(other.send(drop).status()).isEqualTo(403);
        assertThat(database.collectionNames()).containsExactly("kept");
      }
    }
  }
}
