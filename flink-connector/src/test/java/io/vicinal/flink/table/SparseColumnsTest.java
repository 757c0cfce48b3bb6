package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sparse vectors through SQL, compared with what the Java client reads. */
final class SparseColumnsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String SPARSE = "ROW<indices ARRAY<INT>, `values` ARRAY<FLOAT>>";
  private static final String CREATE =
      """
      CREATE TABLE %s (id BIGINT PRIMARY KEY NOT ENFORCED, words %s, v ARRAY<FLOAT>)
      WITH ('vector.v.dimension' = '1', 'vector.words.sparse' = 'true' %s)\
      """;

  private static TestNode node;
  private StreamExecutionEnvironment env;
  private StreamTableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void declareCatalogs() {
    env = StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    sql = StreamTableEnvironment.create(env);
    String catalog = "CREATE CATALOG %s WITH ('type' = 'vicinal', 'uri' = '%s' %s)";
    sql.executeSql(catalog.formatted("plain", node.uri(), ""));
    sql.executeSql(catalog.formatted("vec", node.uri(), ", 'sparse-vectors' = 'shown'"));
    sql.useCatalog("vec");
  }

  @Test
  void writesScansAndLooksUpSparseVectors() throws Exception {
    sql.executeSql(CREATE.formatted("notes", SPARSE, ""));
    insert(
        "notes",
        "",
        Row.of(1L, Row.of(ints(30, 7), floats(2f, 0.5f))),
        Row.of(2L, null),
        Row.of(3L, Row.of(ints(), floats())));

    assertThat(stored("notes"))
        .containsOnlyKeys("1", "3")
        .containsEntry("1", SparseVector.of(new int[] {7, 30}, new float[] {0.5f, 2}))
        .containsEntry("3", SparseVector.of(new int[0], new float[0]));
    assertThat(rows("SELECT id, words FROM notes WHERE words IS NULL OR words.indices[1] = 7"))
        .containsExactlyInAnyOrder(
            Row.of(1L, Row.of(ints(7, 30), floats(0.5f, 2f))), Row.of(2L, null));

    sql.executeSql(
        """
        CREATE TEMPORARY TABLE turned (
          words ROW<`values` ARRAY<DOUBLE>, indices ARRAY<INT>>, id BIGINT PRIMARY KEY NOT ENFORCED)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'notes',
          'sink.write-mode' = 'patch')\
        """
            .formatted(node.uri()));
    sql.executeSql("INSERT INTO turned SELECT ROW(ARRAY[0.25], ARRAY[9]), 2").await();
    assertThat(
            rows(
                """
                SELECT t.words
                FROM (SELECT *, PROCTIME() AS arrived FROM (VALUES 2) AS given (n)) AS q
                JOIN turned FOR SYSTEM_TIME AS OF q.arrived AS t ON t.id = q.n\
                """))
        .containsExactly(Row.of(Row.of(new Double[] {0.25}, ints(9))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"patch", "merge"})
  void aNullAndARetractionClearASparseVector(String mode) throws Exception {
    sql.executeSql(CREATE.formatted(mode + "d", SPARSE, ", 'vector.v.nullable' = 'true'"));
    Row words = Row.of(ints(4), floats(1f));
    insert(mode + "d", "", Row.of(1L, words), Row.of(2L, words), Row.of(3L, null));
    sql.getConfig().set("table.exec.sink.upsert-materialize", "NONE");
    sql.getConfig().set("table.exec.sink.require-on-conflict", "false");

    insert(
        mode + "d",
        "/*+ OPTIONS('sink.write-mode' = '%s') */".formatted(mode),
        Row.of(1L, null),
        Row.ofKind(RowKind.DELETE, 2L, words),
        Row.of(3L, words));

    assertThat(node.records(mode + "d")).containsOnlyKeys("1", "2", "3");
    assertThat(stored(mode + "d")).containsOnlyKeys("3");
  }

  @Test
  void aCatalogOfAnEarlierProgramKeepsItsColumns() throws Exception {
    node.create(
        CollectionSpec.of(
            "earlier",
            new CollectionSchema(
                IdType.INT64,
                List.of(VectorField.of("v", 1, Metric.DOT)),
                List.of(new SparseField("words")),
                List.of())));
    assertThat(sql.from("earlier").getResolvedSchema().getColumnNames())
        .containsExactly("id", "v", "words");
    sql.useCatalog("plain");

    sql.executeSql("INSERT INTO earlier VALUES (1, ARRAY[2.0])").await();

    assertThat(rows("SELECT * FROM earlier")).containsExactly(Row.of(1L, floats(2f)));
    assertThatThrownBy(() -> sql.executeSql(CREATE.formatted("unseen", SPARSE, "")))
        .hasStackTraceContaining("'sparse-vectors' = 'shown'");
  }

  @Test
  void addsRenamesAndDropsASparseField() {
    sql.executeSql(CREATE.formatted("altered", SPARSE, ""));
    sql.executeSql("ALTER TABLE altered SET ('vector.terms.sparse' = 'true')");
    assertThatThrownBy(
            () -> sql.executeSql("ALTER TABLE plain.`default`.altered ADD terms " + SPARSE))
        .hasStackTraceContaining("'sparse-vectors' = 'shown'");

    sql.executeSql("ALTER TABLE altered ADD terms " + SPARSE);
    sql.executeSql("ALTER TABLE altered RENAME terms TO tokens");
    sql.executeSql("ALTER TABLE altered DROP words");

    CollectionSchema schema = node.collection("altered").schema();
    assertThat(schema.sparseFields()).containsExactly(new SparseField("tokens"));
    assertThat(schema.layout().properties()).isEmpty();
  }

  @Test
  void refusesOtherTypesAndOptions() {
    assertThatThrownBy(() -> sql.executeSql(CREATE.formatted("wrong", "MAP<INT, FLOAT>", "")))
        .hasStackTraceContaining("expected ROW<`indices` ARRAY<INT>, `values` ARRAY<FLOAT>>");
    assertThatThrownBy(() ->
            sql.executeSql(CREATE.formatted("wrong", SPARSE, ", 'vector.words.dimension' = '9'")))
        .hasStackTraceContaining("expected only {vector.words.sparse=true}");
  }

  @Test
  void invalidSparseVectorsBecomeDeadLetters(@TempDir Path letters) throws Exception {
    sql.executeSql(CREATE.formatted("checked", SPARSE, ""));
    String hint =
        "/*+ OPTIONS('sink.invalid-records' = 'dead-letter', 'sink.dead-letter.path' = '%s') */"
            .formatted(letters);

    insert(
        "checked",
        hint,
        Row.of(1L, Row.of(ints(5, 5), floats(1f, 2f))),
        Row.of(2L, Row.of(ints(5), floats(1f, 2f))),
        Row.of(3L, Row.of(new Integer[1], floats(1f))),
        Row.of(4L, Row.of(ints(5), new Float[1])),
        Row.of(5L, Row.of(ints(5), null)),
        Row.of(6L, Row.of(ints(5), floats(Float.NaN))),
        Row.of(7L, Row.of(ints(5), floats(1f))));

    assertThat(node.records("checked")).containsOnlyKeys("7");
    try (Stream<Path> files = Files.walk(letters)) {
      assertThat(Files.readString(files.filter(Files::isRegularFile).findAny().orElseThrow()))
          .contains(
              "record 1, sparse vector field 'words': a sparse vector with index 5 is there twice",
              "1 indices and 2 values",
              "null at position 0 of 'indices'",
              "null at position 0 of 'values'",
              "null in place of an array",
              "value NaN of index 5");
    }
  }

  /** Writes pairs of an id and a sparse vector. */
  private void insert(String table, String hint, Row... changes) throws Exception {
    var rows =
        env.fromData(
            List.of(changes),
            Types.ROW(
                Types.LONG,
                Types.ROW(Types.OBJECT_ARRAY(Types.INT), Types.OBJECT_ARRAY(Types.FLOAT))));
    boolean inserts = Stream.of(changes).allMatch(row -> row.getKind() == RowKind.INSERT);
    sql.dropTemporaryView("changes");
    sql.createTemporaryView(
        "changes", inserts ? sql.fromDataStream(rows) : sql.fromChangelogStream(rows));
    sql.executeSql(
            "INSERT INTO %s %s SELECT f0, f1, ARRAY[1.0] FROM changes".formatted(table, hint))
        .await();
  }

  private static Map<String, SparseVector> stored(String collection) {
    Map<String, SparseVector> vectors = new TreeMap<>();
    node.records(collection)
        .forEach((id, record) ->
            record.sparseVectors().values().forEach(vector -> vectors.put(id, vector)));
    return vectors;
  }

  private List<Row> rows(String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  private static Integer[] ints(Integer... values) {
    return values;
  }

  private static Float[] floats(Float... values) {
    return values;
  }
}
