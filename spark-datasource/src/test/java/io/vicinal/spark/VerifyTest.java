package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.sync.DirectorySync;
import io.vicinal.spark.sync.SyncOptions;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The procedure {@code verify} finds what Spark's own joins find, and repairs only that. */
@ExtendWith(SparkFixture.Extension.class)
final class VerifyTest {
  private static final AtomicInteger TARGETS = new AtomicInteger();
  private static final String REPAIR = "'repair', 'true'";
  private static final CollectionSchema VERSIONED =
      new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("v", 1, Metric.DOT)),
              List.of(new Attribute("n", ScalarType.INT64)))
          .withVersionField("n");

  private final SparkFixture spark;
  private final SparkSession session;
  private final Path folder;
  private String target = "verified_" + TARGETS.incrementAndGet();

  enum Kind {
    COLLECTION,
    DIRECTORY
  }

  VerifyTest(SparkFixture spark, @TempDir Path folder) {
    this.spark = spark;
    this.session = spark.interpretingSession();
    this.folder = folder;
  }

  @AfterEach
  void drop() {
    if (!target.contains("/")) {
      session.sql("DROP TABLE IF EXISTS vec." + target);
    }
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  void findsAndRepairsAHundredDifferencesOfEachKind(Kind kind) {
    create(
        kind,
        "SELECT id, IF(id % 20 = 2, 'old', IF(id % 3 = 0, NULL, string(id))) AS title,"
            + " array(float(id), IF(id % 20 = 3, 2F, 1F)) AS v, -id AS own"
            + " FROM range(2000) WHERE id % 20 <> 0",
        Map.of("shards", "2"));
    session
        .sql(
            "SELECT int(id) AS ID, array(double(id), 1D) AS V, 0 AS other,"
                + " IF(id % 3 = 0, NULL, string(id)) AS title FROM range(2000) WHERE id % 20 <> 1")
        .createOrReplaceTempView("source");
    stored().createOrReplaceTempView("stored");
    List<Row> expected =
        rows(
            "SELECT * FROM (SELECT CASE WHEN t.id IS NULL THEN 'missing'"
                + " WHEN s.id IS NULL THEN 'extra' WHEN NOT s.title <=> t.title THEN 'differing'"
                + " WHEN s.v <> t.v THEN 'stale' END AS kind, string(coalesce(s.id, t.id))"
                + " FROM source s FULL JOIN stored t ON s.id = t.id) WHERE kind IS NOT NULL");

    assertThat(verify("source", "'report', 'drift'"))
        .isEqualTo("missing=100 extra=100 differing=100 stale=100");
    assertThat(rows("TABLE drift")).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(verify("source", REPAIR)).endsWith("stale=100 repaired=400");

    assertStored(
        "SELECT id, title, CAST(v AS ARRAY<FLOAT>), IF(id % 20 = 0, NULL, -id) FROM source");
    assertThat(verify("source", "'report', 'drift'")).isEmpty();
    assertThat(rows("TABLE drift")).isEmpty();
  }

  @Test
  @Tag("slow") // findsAndRepairsAHundredDifferencesOfEachKind also compares columns of other types.
  void comparesValuesAsAnInsertStoresThem() {
    session.sql(
        "CREATE TABLE vec."
            + target
            + " (doc STRING, part INT, v ARRAY<FLOAT>, code CHAR(3), price DECIMAL(9, 2),"
            + " place STRUCT<a: INT, b: STRING>, sizes MAP<STRING, ARRAY<INT>>, ok BOOLEAN,"
            + " x DOUBLE, at TIMESTAMP) TBLPROPERTIES ('primary-key' = 'doc,part',"
            + " 'vector.v.dimension' = '2', 'vector.v.precision' = 'float16')");
    // The optimizer of Spark 4.0 fails on a constant CHAR beside this map.
    String source =
        "SELECT 'd' AS doc, id AS part, array(0.1, id) AS v, IF(id < 0, '', 'a') AS code,"
            + " 1.005 AS price, named_struct('b', '', 'a', id) AS place,"
            + " map('k', array(1, NULL), 'l', NULL) AS sizes, true AS ok, double('NaN') AS x,"
            + " date'2024-01-01' AS at FROM range(3)";
    session.sql("INSERT INTO vec." + target + " BY NAME " + source);

    assertThat(verify(source, "")).isEmpty();
    spark.database().collection(target).flush();
    assertThat(
            verify(
                source.replace("'k', array(1, NULL), 'l', NULL", "'l', NULL, 'k', array(1, NULL)"),
                ""))
        .isEmpty();
    assertThatThrownBy(() -> verify(source.replace("'b', '', ", ""), REPAIR))
        .hasStackTraceContaining("lacks the field 'place.b'");
    String changed =
        source
            .replace("'b', ''", "'b', IF(id = 0, NULL, '')")
            .replace("array(1, NULL)", "IF(id = 1, array(NULL, 1), array(1, NULL))")
            .replace("true", "id <> 2");
    assertThat(verify(changed, REPAIR)).isEqualTo("differing=3 repaired=3");
    assertThat(verify(changed, "")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  // DocumentSyncTest.aRepairGivesTheChunksOfAFreshLoad also embeds no text twice in a repair.
  @Tag("slow")
  void embedsOnlyTheTextsThatARepairChanges(Kind kind) throws IOException {
    create(
        kind,
        "SELECT id, 'old' AS body, 0 AS n, IF(id = 3, NULL, array(9F, 9F, 9F)) AS v FROM range(4)",
        Map.of("vector.v.nullable", "true"));
    String source =
        "VALUES (0, 'old', 1), (1, 'new', 0), (2, NULL, 0), (3, 'old', 0), (4, 'more', 0),"
            + " (5, ' ', 0) AS t(id, body, n)";
    assertThatThrownBy(() -> verify(source, REPAIR))
        .hasStackTraceContaining("lacks the vectors [v]");
    assertThatThrownBy(() -> verify("SELECT id, 'old' AS body FROM range(5)", REPAIR))
        .hasStackTraceContaining("lacks the vectors [v]");

    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String options =
          REPAIR
              + ", 'embed', 'body=v', 'embed-model', '"
              + endpoint.folder(folder.resolve("model"))
              + "'";
      assertThat(verify(source, options)).isEqualTo("missing=2 differing=3 stale=1 repaired=6");
      assertThat(verify(source, options)).isEmpty();
      assertThat(endpoint.inputs().stream().flatMap(List::stream))
          .containsExactlyInAnyOrder("new", "old", "more");
    }
    assertThat(stored().orderBy("id").selectExpr("v[0]").collectAsList())
        .extracting(row -> row.get(0))
        .containsExactly(
            9F,
            MockEndpoint.vector("new")[0],
            null,
            MockEndpoint.vector("old")[0],
            MockEndpoint.vector("more")[0],
            null);
  }

  @Test
  @Tag("slow") // DocumentSyncTest also repairs a target with the model of its sync.
  void repairsASyncedDirectoryWithTheModelOfItsSync() throws IOException {
    target = folder.resolve("index").toString();
    MemoryLake lake = new MemoryLake(session);
    lake.commit("id, body", "(1L, 'one'), (2L, 'two')");
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model = endpoint.folder(folder.resolve("model")).toString();
      SyncOptions options =
          SyncOptions.ofDirectory(
              Map.of("embed", "body", "embed-model", model), CaseInsensitiveStringMap.empty());
      session.withActive(() -> DirectorySync.run(lake::open, target, options));
      lake.commit("id, body", "(1L, 'one'), (2L, 'other')");
      lake.latest().createOrReplaceTempView("source");

      assertThat(verify("source", REPAIR + ", 'embed-model', '" + model + "'"))
          .isEqualTo("differing=1 repaired=1");
      assertThat(endpoint.inputs()).last().isEqualTo(List.of("other"));
      assertThat(session.withActive(() -> DirectorySync.run(lake::open, target, options)).action())
          .isEqualTo("update");
    }
  }

  @Test
  // PartitionedTableTest.mergeThatChangesTheTenantIsAnUpdateInTheChangeFeed also moves records.
  @Tag("slow")
  void movesARecordWhosePartitionKeyDiffers() {
    create(
        Kind.COLLECTION,
        "SELECT id, id AS tenant, array(1F, float(id)) AS v FROM range(9)",
        Map.of("shards", "2", "partition-key", "tenant"));

    assertThat(verify("SELECT id, id + 1 AS tenant FROM range(9)", REPAIR))
        .isEqualTo("differing=9 repaired=9");
    assertStored("SELECT id, id + 1, array(1F, float(id)) FROM range(9)");
  }

  @Test
  void keepsWhatAStreamWritesMeanwhile() {
    spark
        .database()
        .createCollection(new CollectionSpec(target, VERSIONED, 3))
        .upsert(List.of(at(1, 1), at(2, 1), at(4, 9), at(5, 9), at(7, 1), at(8, 1)));
    ConnectionSettings node = new ConnectionSettings(spark.uri(), null, 30, 10);
    String name = target;
    // While the source is read, the stream writes a differing, an extra, a missing and a new key.
    // The source loses the row 6 by the time that the repair has inserted it.
    UDF1<Integer, Boolean> streaming =
        id -> {
          RemoteCollection collection = Connections.to(node).collection(name);
          collection.upsert(List.of(at(1, 3), at(2, 2), at(3, 3), at(9, 1)));
          return id != 6 || collection.get(List.of(RecordId.of(6)), Projection.ID_ONLY).isEmpty();
        };
    session.udf().register("streaming", streaming, DataTypes.BooleanType);
    String source =
        "SELECT id, array(1F) AS v, 2 AS n FROM VALUES 1, 3, 4, 6, 7 AS t(id) WHERE streaming(id)";

    assertThat(verify(source, REPAIR))
        .isEqualTo("missing=2 extra=2 differing=2 newer=2 repaired=2 undone=1");
    assertStored(
        "SELECT col1, array(1F), col2"
            + " FROM VALUES (1, 3), (2, 2), (3, 3), (4, 9), (5, 9), (7, 2), (9, 1)");
  }

  @Test
  @Tag("slow") // keepsWhatAStreamWritesMeanwhile also undoes an insert.
  void undoesOnlyItsOwnInsertsAndWithinTheLimit() {
    spark.database().createCollection(CollectionSpec.of(target, VERSIONED));
    ConnectionSettings node = new ConnectionSettings(spark.uri(), null, 30, 10);
    String name = target;
    // The stream inserts the row 1. The source is empty once the repair has inserted the row 2.
    UDF1<Integer, Boolean> vanishing =
        id -> {
          RemoteCollection collection = Connections.to(node).collection(name);
          collection.upsert(List.of(at(1, 2)));
          return collection.get(List.of(RecordId.of(2)), Projection.ID_ONLY).isEmpty();
        };
    session.udf().register("vanishing", vanishing, DataTypes.BooleanType);
    String source =
        "SELECT id, array(1F) AS v, 2 AS n FROM VALUES 1, 2 AS t(id) WHERE vanishing(id)";

    assertThat(verify(source, REPAIR)).isEqualTo("missing=2 repaired=1 undone=1");
    assertStored("SELECT 1, array(1F), 2");
    assertThatThrownBy(() -> verify(source, REPAIR + ", 'max-deletes', '0'"))
        .hasStackTraceContaining("would exceed max-deletes");
    assertThat(stored().count()).isEqualTo(2);
  }

  @Test
  void repairsARecordWithoutAVersionOnlyIfWritersAreStopped() {
    spark
        .database()
        .createCollection(CollectionSpec.of(target, VERSIONED))
        .upsert(List.of(VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1))));
    String source = "SELECT 1 AS id, array(1F) AS v, 2 AS n";

    assertThatThrownBy(() -> verify(source, REPAIR)).hasStackTraceContaining("lacks the version");
    assertThat(verify(source, REPAIR + ", 'writers-stopped', 'true'"))
        .isEqualTo("differing=1 repaired=1");
  }

  @ParameterizedTest
  @EnumSource(names = "COLLECTION")
  @FullRunSource("DIRECTORY")
  @Tag("slow") // This is a rare case of a repair that embeds, which DocumentSyncTest also runs.
  void keepsAVectorThatNeverHadAText(Kind kind) {
    create(
        kind,
        "SELECT id, string(NULL) AS body, 0 AS n, array(9F, 9F) AS v FROM range(2)",
        Map.of("vector.v.nullable", "false", "refused-placeholder", "?"));
    String source = "SELECT id, string(NULL) AS body, id AS n FROM range(2)";
    String options = REPAIR + ", 'embed', 'body=v'";

    assertThatThrownBy(() -> verify(source.replace("NULL", "'?'"), ""))
        .hasStackTraceContaining("placeholder '?'");
    assertThatThrownBy(() -> verify(source.replace("2", "3"), options))
        .hasStackTraceContaining(kind == Kind.COLLECTION ? "row 2 has no 'body'" : "'v'");
    assertThat(verify(source, options)).isEqualTo("differing=1 repaired=1");
    assertStored("SELECT id, NULL, id, array(9F, 9F) FROM range(2)");
  }

  private static VectorRecord at(long id, long version) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1))
        .withAttributes(Map.of("n", version));
  }

  @Test
  void refusesBadInputBeforeAnythingChanges() {
    String all = "SELECT id, array(1F, 2F) AS v FROM range(10)";
    create(Kind.COLLECTION, all, Map.of());
    Map.of(
            all + " WHERE false",
            "would delete 10 of its 10 records",
            all + " WHERE id < 4",
            "max-deletes set to 6",
            "SELECT id FROM range(1, 11)",
            "need the columns [v]",
            "SELECT 1 AS key",
            "primary key [id]",
            "SELECT 1 AS id, array(1F) AS v",
            "dimension 1; expected 2",
            "DROP TABLE vec." + target,
            "PARSE_SYNTAX_ERROR")
        .forEach((source, message) ->
            assertThatThrownBy(() -> verify(source, REPAIR)).hasStackTraceContaining(message));
    assertThatThrownBy(() -> verify(all, "'repiar', 'true'"))
        .hasStackTraceContaining("'repiar' of verify is unknown");
    assertThatThrownBy(() -> verify(all, "'embed', 'id=v'"))
        .hasStackTraceContaining("string columns");
    assertThat(verify(all + " UNION ALL SELECT 1, array(5F, 5F)", REPAIR)).isEqualTo("duplicate=1");
    assertStored(all);
    assertThat(spark.database().collection(target).snapshots()).isEmpty();

    assertThat(verify(all + " WHERE id < 4", REPAIR + ", 'max-deletes', '6'"))
        .isEqualTo("extra=6 repaired=6");
  }

  private void create(Kind kind, String query, Map<String, String> options) {
    DataFrameWriter<Row> writer = session.sql(query).write().format("vicinal").options(options);
    if (kind == Kind.DIRECTORY) {
      target = folder.resolve("index").toString();
      writer.save(target);
    } else {
      writer.saveAsTable("vec." + target);
    }
  }

  private Dataset<Row> stored() {
    return target.contains("/")
        ? session.read().format("vicinal").load(target)
        : session.table("vec." + target);
  }

  private void assertStored(String query) {
    assertThat(stored().collectAsList()).containsExactlyInAnyOrderElementsOf(rows(query));
  }

  private List<Row> rows(String query) {
    return session.sql(Dialect.statement(spark, query)).collectAsList();
  }

  /** The counts of differences and repairs that are not zero. */
  private String verify(String source, String options) {
    Row result =
        rows("CALL vec.system.verify(\"%s\", '%s'%s)"
                .formatted(source, target, options.isEmpty() ? "" : ", map(" + options + ")"))
            .get(0);
    return IntStream.rangeClosed(result.fieldIndex("missing"), result.fieldIndex("undone"))
        .filter(i -> result.getLong(i) > 0)
        .mapToObj(i -> result.schema().fieldNames()[i] + "=" + result.getLong(i))
        .collect(Collectors.joining(" "));
  }
}
