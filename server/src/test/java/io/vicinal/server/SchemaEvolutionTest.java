package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeCounts;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Precision;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.client.BatchStream;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.ChangeFollower;
import io.vicinal.client.NeighborStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.SharedWriters;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.collection.AlterationRequest;
import io.vicinal.protocol.json.Json;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.Result;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changes columns and names on one node, under handles, streams and clients that predate that. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SchemaEvolutionTest {
  private static final List<RecordId> ONE = List.of(RecordId.of(1));
  private static final DenseVector QUERY = DenseVector.of(1, 0);
  private static final List<SchemaChange> SWAP =
      List.of(
          new SchemaChange.Rename("a", "x"),
          new SchemaChange.Rename("b", "a"),
          new SchemaChange.Rename("x", "b"));

  @SuppressWarnings("NullAway.Init") // Set before the tests.
  private TestNode node;

  @SuppressWarnings("NullAway.Init") // Set before the tests.
  private RemoteDatabase database;

  @BeforeAll
  void start(@TempDir Path data) {
    node = TestNode.start(data);
    database = node.connect();
  }

  @AfterAll
  void stop() {
    database.close();
    node.close();
  }

  @Test
  void everyWriteOfAnOldHandleReachesTheColumnsThatItMeans() {
    RemoteCollection old = create("writes");
    try (BatchWriter open = old.openWriter()) {
      open.append(upsert(2)).join();
      StagedPart before = old.staging().stage(upsert(3), Duration.ofHours(1));
      database.updateSchema("writes", SWAP);
      database.updateSchema(
          "writes",
          List.of(
              new SchemaChange.Drop("n"),
              new SchemaChange.Add(new Attribute("n", ScalarType.STRING))));

      open.append(upsert(4)).join();
      old.write(upsert(5));
      RemoteCollection restarted = database.collection("writes").atSchema(0);
      assertThat(restarted.knownUuid()).isEqualTo(old.uuid());
      StagedPart after = restarted.staging().stage(upsert(6), Duration.ofHours(1));
      new SharedWriters("job").commit(restarted, List.of(before, after), CommitMode.APPEND);
    }

    assertThat(attributes(database.collection("writes")))
        .hasSize(6)
        .containsOnly(Map.of("a", "B", "b", "A"));
  }

  @Test
  void theFilterOfAnOldHandleMeansItsOwnColumns() {
    RemoteCollection old = create("filters");
    database.updateSchema("filters", SWAP);

    assertThat(old.deleteWhere(FilterParser.parse("a = 'B'")).deleted()).isZero();
    assertThat(old.deleteWhere(FilterParser.parse("a = 'A'")).deleted()).isOne();
  }

  @Test
  void anOldHandleReadsNoColumnThatItsWritesWouldMiss() {
    RemoteCollection old = create("reused");
    old.write(upsert(1));
    database.updateSchema("reused", SWAP);

    assertRefused(ErrorCode.UNKNOWN_FIELD, () -> attributes(old), "'a'", "another column");
    assertThat(old.get(ONE, Projection.of("n"))).hasSize(1);
    RemoteCollection swapped = old.reopen();
    assertThat(old.nameReusedIn(swapped)).contains("a");
    assertThat(swapped.columnIds()).containsEntry(List.of("b"), old.columnIds().get(List.of("a")));
    assertThat(swapped.nameReusedIn(swapped)).isEmpty();

    RemoteCollection alike =
        database.updateSchema(
            "reused",
            List.of(
                new SchemaChange.Drop("n"),
                new SchemaChange.Add(new Attribute("n", ScalarType.INT32))));
    assertThat(alike.schema()).isEqualTo(swapped.schema());
    assertThat(swapped.nameReusedIn(alike)).contains("n");
  }

  @Test
  void aWriteToAReplacedCollectionGoesByName() {
    create("replaced");
    RemoteCollection old = database.updateSchema("replaced", SWAP);
    database.dropCollection("replaced");
    create("replaced");

    old.write(upsert(2));

    assertThat(attributes(database.collection("replaced")))
        .hasSize(2)
        .containsOnly(Map.of("a", "A", "b", "B", "n", 7));
    assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> old.atSchema(0), "was replaced");
  }

  @Test
  void anOldHandleReadsUntouchedColumnsAndRefusesTheOthers() {
    List<List<SchemaChange>> cases =
        List.of(
            List.of(new SchemaChange.Drop("n")),
            List.of(new SchemaChange.Rename("n", "m")),
            List.of(new SchemaChange.Widen("n", ScalarType.INT64)),
            List.of(new SchemaChange.Drop("n"), new SchemaChange.Rename("b", "n")));
    for (int i = 0; i < cases.size(); i++) {
      RemoteCollection old = create("reads" + i);
      database.updateSchema(old.name(), cases.get(i));

      for (Function<String, Object> read : reads(old)) {
        assertThat(read.apply("a")).isEqualTo("A");
        assertRefused(ErrorCode.UNKNOWN_FIELD, () -> read.apply("n"), "'n'");
      }
      assertRefused(
          ErrorCode.UNKNOWN_FIELD, () -> old.get(ONE, Projection.ALL), "ask the database");
    }
  }

  /** Each returns the value that the only record has in a column. */
  private static List<Function<String, Object>> reads(RemoteCollection from) {
    Function<String, SearchRequest> search =
        column -> SearchRequest.nearest("v", QUERY, 1).returning(Projection.of(column));
    return List.of(
        column -> from.get(ONE, Projection.of(column)).get(0).attributes().get(column),
        column -> {
          try (RecordCursor all = from.scan(ScanRequest.ALL.returning(Projection.of(column)))) {
            return all.next().attributes().get(column);
          }
        },
        column -> first(from.search(search.apply(column)), column),
        column -> first(from.searchEach(search.apply(column), List.of(QUERY)).get(0), column),
        column ->
            from.facets(new FacetRequest(List.of(column), Optional.empty(), 1))
                .facets()
                .get(0)
                .values()
                .get(0)
                .value());
  }

  private static Object first(SearchResult result, String column) {
    return Objects.requireNonNull(result.neighbors().get(0).record().attributes().get(column));
  }

  @Test
  void aSnapshotAtItsOwnSchemaHasJustItsColumnsOnAnyConnection() {
    create("past");
    int id = database.updateSchema("past", SWAP).createSnapshot("s", Optional.empty()).schemaId();
    database.updateSchema(
        "past",
        List.of(
            new SchemaChange.Drop("a"), new SchemaChange.Add(new Attribute("z", ScalarType.DATE))));

    RemoteCollection exact = database.collection("past@s").atSchema(id);

    assertThat(id).isOne();
    assertThat(attributes(exact)).containsExactly(Map.of("a", "B", "b", "A", "n", 7));
    assertThat(columns(exact)).containsExactly("id", "v", "b", "a", "n");
    assertThat(columns(database.collection("past@s"))).contains("a", "z");
  }

  private List<String> columns(RemoteCollection collection) {
    try (BatchStream batches = database.openScan(collection.planScan(ScanRequest.ALL).get(0))) {
      return batches.schema().getFields().stream().map(Field::getName).toList();
    }
  }

  /** Java clients and the command line of 0.2.0 refuse keys that they do not know. */
  @Test
  @SuppressWarnings("try") // FlightClient.close() can be interrupted.
  void callersWithoutTheHeaderGetNoNewKeys() throws Exception {
    create("old");
    database.updateSchema("old", SWAP).createSnapshot("s", Optional.empty());
    try (BufferAllocator memory = new RootAllocator();
        FlightClient plain =
            FlightClient.builder(memory, new Location(URI.create(node.node().flightUri())))
                .build()) {
      for (String type :
          List.of("describe-collection", "collection-definition", "list-snapshots")) {
        byte[] body = Json.write(Map.of("collection", "old"));
        Iterator<Result> results = plain.doAction(new Action(type, body));
        assertThat(new String(results.next().getBody(), StandardCharsets.UTF_8))
            .doesNotContain("schemaId", "uuid");
        assertThat(results.hasNext()).isFalse();
      }
    }
    assertThat(node.get("/v1/collections/old").body()).doesNotContain("schemaId", "uuid");
    assertThat(node.get("/v1/collections/old/snapshots").body()).doesNotContain("schemaId");
  }

  @Test
  @SuppressWarnings("try") // FlightClient.close() can be interrupted.
  void callersWithoutTheHeaderNeitherSeeNorChangeAnIndexOrAPrecision() throws Exception {
    VectorField field = VectorField.of("v", 2, Metric.DOT);
    CollectionSchema seen = new CollectionSchema(IdType.INT64, List.of(field), List.of());
    CollectionSchema half =
        new CollectionSchema(
            IdType.INT64, List.of(field.with(Precision.FLOAT16).with(IndexType.IVF)), List.of());
    database.createCollection(CollectionSpec.of("half", half));
    List<Attribute> added = List.of(new Attribute("n", ScalarType.INT32));
    byte[] name = Json.write(Map.of("collection", "half"));
    byte[] alteration = Json.write(AlterationRequest.of("half", seen, seen.withAttributes(added)));
    try (BufferAllocator memory = new RootAllocator();
        FlightClient plain =
            FlightClient.builder(memory, new Location(URI.create(node.node().flightUri())))
                .build()) {
      for (Action action :
          List.of(
              new Action("describe-collection", name),
              new Action("collection-definition", name),
              new Action("alter-collection", alteration))) {
        Iterator<Result> results = plain.doAction(action);
        assertThat(new String(results.next().getBody(), StandardCharsets.UTF_8))
            .contains("dimension")
            .doesNotContain("precision", "ivf");
        assertThat(results.hasNext()).isFalse();
      }
    }
    assertThat(database.collection("half").schema()).isEqualTo(half.withAttributes(added));
  }

  @Test
  void restMakesChangesOnceUnderACompareAndSet() {
    create("rest");
    String path = "/v1/collections/rest/schema";
    String again =
        "{'schemaId': 0, 'changes': [{'op': 'drop', 'path': ['n']}, {'op':"
            + " 'add', 'path': ['n'], 'type': 'int32'}]}";

    assertThat(node.post(path, again).json().path("schemaId").asInt()).isOne();
    assertThat(node.post(path, again).body()).contains("CONDITION_FAILED", "schema 1, not 0");
    Map.of(
            "{'op': 'delete', 'path': ['a']}", "Unknown op 'delete'",
            "{'op': 'drop'}", "'path' is missing",
            "{'op': 'add', 'path': [], 'type': 'date'}", "empty path",
            "{'op': 'move', 'path': ['a'], 'name': 'b'}", "key 'name' with op 'move'",
            "{'op': 'drop', 'path': ['a']}, {'op': 'drop', 'path': ['id']}", "'id'")
        .forEach((changes, message) ->
            assertThat(node.post(path, "{'changes': [" + changes + "]}").body())
                .contains("INVALID_ARGUMENT", message));
    assertThat(node.get(path).json().path("schemaId").asInt()).isOne();
  }

  @Test
  void aPlanIsRunAgainIfAnotherChangeComesFirst() {
    create("plans");
    List<Boolean> sawOther = new ArrayList<>();

    database.updateSchema(
        "plans",
        present -> {
          sawOther.add(present.layout().properties().containsKey("other"));
          if (sawOther.size() == 1) {
            database.updateSchema(
                "plans", List.of(new SchemaChange.SetProperty("other", Optional.of("1"))));
          }
          return SWAP;
        });

    assertThat(sawOther).containsExactly(false, true);
    assertThat(attributes(database.collection("plans")))
        .containsExactly(Map.of("a", "B", "b", "A", "n", 7));
  }

  @Test
  void anOpenSearchStreamKeepsItsColumns() {
    RemoteCollection old = create("stream");
    SearchOptions options =
        SearchOptions.of(SearchRequest.nearest("v", QUERY, 1).returning(Projection.of("a")));
    try (NeighborStream stream = old.nearest(options)) {
      assertThat(nextValue(stream, old)).isEqualTo("A");
      database.updateSchema("stream", SWAP);
      assertThat(nextValue(stream, old)).isEqualTo("A");
      database.updateSchema("stream", List.of(new SchemaChange.Drop("n")));
      assertThat(nextValue(stream, old)).isEqualTo("A");
    }
  }

  private static String nextValue(NeighborStream stream, RemoteCollection collection) {
    try (VectorSchemaRoot query =
        VectorSchemaRoot.create(stream.querySchema(), collection.allocator())) {
      ColumnValues.writeVector(query.getVector(0), 0, QUERY);
      query.setRowCount(1);
      stream.send(query);
      assertThat(stream.loadNext()).isTrue();
      return stream.root().getVector("a").getObject(0).toString();
    }
  }

  @Test
  void aFollowerGoesOnThroughAChange() {
    RemoteCollection old = create("followed");
    ChangeFollower follower = old.changes().follower("f", Duration.ofHours(1));
    String position = follower.mark();
    database.updateSchema("followed", List.of(new SchemaChange.Drop("n")));
    old.write(upsert(2));

    assertThat(follower.next(position).orElseThrow().counts()).isEqualTo(new ChangeCounts(1, 0, 0));
  }

  @Test
  void aVectorThatRoundsToTheStoredOneIsNoChange() {
    VectorField field = VectorField.of("v", 2, Metric.DOT).with(Precision.FLOAT16);
    RemoteCollection halves =
        database.createCollection(
            CollectionSpec.of(
                "rounded", new CollectionSchema(IdType.INT64, List.of(field), List.of())));
    BiFunction<Integer, Float, VectorRecord> record =
        (id, y) -> VectorRecord.of(RecordId.of(id), "v", DenseVector.of(0.1f, y));
    halves.upsert(List.of(record.apply(1, 2049f), record.apply(2, 2049f), record.apply(3, 2049f)));
    halves.flush();
    ChangeFollower follower = halves.changes().follower("f", Duration.ofHours(1));
    String position = follower.mark();

    halves.upsert(List.of(record.apply(3, 2049f), record.apply(2, 2050f), record.apply(1, 2048f)));

    assertThat(follower.next(position).orElseThrow().counts()).isEqualTo(new ChangeCounts(0, 1, 0));
  }

  private RemoteCollection create(String name) {
    node.post(
        "/v1/collections",
        "{'name': '"
            + name
            + "', 'shards': 2, 'vectors': {'v': {'dimension': 2, 'metric': 'dot'}},"
            + " 'attributes': {'a': 'string', 'b': 'string', 'n': 'int32'}}");
    RemoteCollection collection = database.collection(name);
    collection.write(upsert(1));
    return collection;
  }

  private static List<Mutation> upsert(long id) {
    return List.of(
        new Mutation.Upsert(
            new VectorRecord(
                RecordId.of(id), Map.of("v", QUERY), Map.of("a", "A", "b", "B", "n", 7))));
  }

  private static List<Map<String, Object>> attributes(RemoteCollection collection) {
    List<Map<String, Object>> all = new ArrayList<>();
    try (RecordCursor records = collection.scan(ScanRequest.ALL)) {
      records.forEachRemaining(each -> all.add(each.attributes()));
    }
    return all;
  }
}
