package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.sync.CollectionSync;
import io.vicinal.spark.sync.SyncOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sparse fields as columns; what Spark writes is read with the Java client. */
@ExtendWith(SparkFixture.Extension.class)
final class SparseVectorsTest {
  private static final AtomicInteger TABLES = new AtomicInteger();
  private static final String TYPE = "STRUCT<indices: ARRAY<INT>, values: ARRAY<FLOAT>>";

  private final SparkFixture spark;
  private final SparkSession session;
  private final String name = "sparse_" + TABLES.incrementAndGet();
  private final String table = "vec." + name;

  SparseVectorsTest(SparkFixture spark) {
    this.spark = spark;
    this.session = spark.interpretingSession();
  }

  @AfterEach
  void dropTable() {
    sql("DROP TABLE IF EXISTS $t");
  }

  @ParameterizedTest
  @ValueSource(strings = {"atomic", "direct"})
  void writesBothArraysByTheirNamesAndReadsThemSorted(String mode) throws Exception {
    create();
    sql("""
    SELECT id, CASE id
      WHEN 1 THEN named_struct('VALUES', array(0.5, 2), 'indices', array(30L, 7))
      WHEN 3 THEN named_struct('VALUES', array(), 'indices', array()) END AS Words,
      array(1f) AS v FROM range(1, 4)
    """)
        .writeTo(table)
        .option("write-mode", mode)
        .option("write-batch-rows", "1")
        .append();

    assertThat(stored("words"))
        .isEqualTo(
            Map.of(
                1L,
                SparseVector.of(new int[] {7, 30}, new float[] {2, 0.5f}),
                3L,
                SparseVector.of(new int[0], new float[0])));
    assertThat(text("SELECT to_json(words) FROM $t ORDER BY id"))
        .isEqualTo(
            "[[{\"indices\":[7,30],\"values\":[2.0,0.5]}], [null],"
                + " [{\"indices\":[],\"values\":[]}]]");
    assertThat(text("SELECT id, words.values[0] FROM $t WHERE array_contains(words.indices, 30)"))
        .isEqualTo("[[1,2.0]]");
    assertThat(text("SELECT count(words) FROM $t")).isEqualTo("[[2]]");
    assertThat(text("SELECT id FROM $t WHERE words IS NULL")).isEqualTo("[[2]]");
    assertThat(collection().search(SearchRequest.nearest("words", vector(7, 3), 5)).neighbors())
        .singleElement()
        .matches(found -> found.distance() == -6);
  }

  @Test
  void updatesAndMergesKeepAndChangeThemAndTheChangeFeedShowsThem() {
    create();
    sql("INSERT INTO $t VALUES (1, sparse(1), array(1f), 0), (2, sparse(2), array(1f), 0)");
    collection().createSnapshot("before", Optional.empty());

    sql("UPDATE $t SET n = 5 WHERE id = 1");
    sql(
        """
        MERGE INTO $t t USING (SELECT id, sparse(9) AS words, array(1f) AS v, 1 AS n
          FROM range(2, 4)) s ON t.id = s.id
        WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *
        """);
    collection().createSnapshot("after", Optional.empty());

    assertThat(stored("words"))
        .isEqualTo(Map.of(1L, vector(1, 1), 2L, vector(9, 1), 3L, vector(9, 1)));
    assertThat(
            text(
                "SELECT id, words.indices[0] FROM vicinal_changes('$t', 'before', 'after')"
                    + " ORDER BY 1, 2"))
        .isEqualTo("[[1,1], [1,1], [2,2], [2,9], [3,9]]");
  }

  @Test
  void theFieldsOfOtherClientsAreColumnsOnlyOnRequest() {
    List<VectorField> dense = List.of(VectorField.of("v", 1, Metric.DOT));
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, dense, List.of(new SparseField("words")), List.of());
    spark.database().createCollection(CollectionSpec.of(name, schema));
    collection().createSnapshot("before", Optional.empty());
    Map<String, DenseVector> vectors = Map.of("v", DenseVector.of(1));
    Map<String, SparseVector> words = Map.of("words", vector(7, 1));
    collection().upsert(List.of(new VectorRecord(RecordId.of(1), vectors, words, Map.of())));
    collection().createSnapshot("after", Optional.empty());

    sql(
        """
        MERGE INTO $t t USING (SELECT 2L AS id, array(2f) AS v) s ON t.id = s.id
        WHEN NOT MATCHED THEN INSERT *
        """);
    assertThat(text("SELECT * FROM $t UNION ALL SELECT 3, array(3f) ORDER BY id"))
        .isEqualTo(text("SELECT id, array(float(id)) FROM range(1, 4)"));
    Dataset<Row> changes = sql("SELECT * FROM vicinal_changes('$t', 'before', 'after')");
    assertThat(changes.columns()).startsWith("id", "v").doesNotContain("words");
    assertThat(changes.collectAsList()).hasSize(1);
    assertThat(text("SHOW TBLPROPERTIES $t")).doesNotContain("words");
    assertThatThrownBy(() -> sql("UPDATE $t SET v = array(0f)"))
        .hasMessageContaining("'sparse-vectors'");

    Map<String, String> shown =
        Map.of("uri", spark.uri(), "collection", name, "sparse-vectors", "shown");
    assertThat(session.read().format("vicinal").options(shown).load().columns())
        .containsExactly("id", "v", "words");
    sql("ALTER TABLE $t SET TBLPROPERTIES ('spark.sparse-vectors' = 'shown')");
    assertThat(text("SELECT words.indices[0] FROM $t WHERE id = 1")).isEqualTo("[[7]]");
  }

  @Test
  void aWriteMayLeaveTheColumnOut() {
    create();
    sql("INSERT INTO $t VALUES (1, sparse(1), array(1f), 1)");

    try (Warnings warnings = Warnings.of(CollectionHandle.class)) {
      sql("INSERT INTO $t VALUES (2, array(2f), 2)");
      assertThat(warnings.messages()).singleElement().asString().contains("sparse fields [words]");
    }
    sql("SELECT 3 AS n, array(3f) AS v, 3 AS id")
        .write()
        .mode("append")
        .format("vicinal")
        .option("uri", spark.uri())
        .option("collection", name)
        .save();
    sql(
        """
        MERGE INTO $t t USING (SELECT id, array(4f) AS v, 4 AS n FROM range(1, 5)) s ON t.id = s.id
        WHEN NOT MATCHED THEN INSERT *
        """);
    sql("SELECT 5, array(5f), 5, 'new' AS note")
        .write()
        .option("mergeSchema", true)
        .insertInto(table);

    assertThat(text("SELECT id, n, note FROM $t WHERE id = v[0] ORDER BY id"))
        .isEqualTo("[[1,1,null], [2,2,null], [3,3,null], [4,4,null], [5,5,new]]");
    assertThat(stored("words")).isEqualTo(Map.of(1L, vector(1, 1)));
  }

  @Test
  void aPropertyDeclaresOneInNewTablesNewColumnsAndDirectories(@TempDir Path folder) {
    Dataset<Row> rows =
        sql("SELECT 1L AS id, sparse(1) AS words, sparse(2) AS plain, array(1f) AS v");
    String path = folder.toString();
    rows.write().option("vector.WORDS.sparse", true).saveAsTable(table);
    rows.write().format("vicinal").option("vector.words.sparse", true).mode("append").save(path);
    rows.withColumn("id", functions.lit(2L)).write().format("vicinal").mode("append").save(path);

    spark.sql("CALL vec.system.load('" + name + "', '" + path + "')");
    sql("ALTER TABLE $t SET TBLPROPERTIES ('vector.more.sparse' = 'true')");
    sql("ALTER TABLE $t ADD COLUMN more " + TYPE + " FIRST");
    sql("ALTER TABLE $t RENAME COLUMN words TO terms");
    sql("UPDATE $t SET more = plain WHERE id = 2");
    sql("SELECT *, 7 AS n FROM $t").write().mode("overwrite").saveAsTable(table);

    assertThat(stored("terms")).isEqualTo(Map.of(1L, vector(1, 1), 2L, vector(1, 1)));
    assertThat(stored("more")).isEqualTo(Map.of(2L, vector(2, 1)));
    assertThat(collection().schema().findAttribute("plain")).isPresent();
    assertThat(session.read().format("vicinal").load(path).select("words").collectAsList())
        .containsExactly(rows.select("words").first(), rows.select("words").first());
  }

  @Test
  void aSyncCopiesThemAlsoIntoANewColumn() {
    MemoryLake lake = new MemoryLake(session);
    lake.commit("id, v, words", expanded("(1, array(1f), sparse(1)), (2, array(1f), sparse(2))"));
    assertThat(sync(lake, Map.of("vector.words.sparse", "true"))).isEqualTo("load");

    lake.commit(
        "id, v, words, more",
        expanded("(1, array(1f), sparse(1), NULL), (2, array(1f), sparse(3), sparse(4))"));

    assertThat(sync(lake, Map.of("vector.more.sparse", "true"))).isEqualTo("update");
    assertThat(stored("words")).isEqualTo(Map.of(1L, vector(1, 1), 2L, vector(3, 1)));
    assertThat(stored("more")).isEqualTo(Map.of(2L, vector(4, 1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          array(1, 1)         | array(1, 2)            | index 1 is there twice
          array(1, 2)         | array(1)               | 2 indices and 1 values
          array(4294967297L)  | array(1)               | index 4294967297
          array(1)            | array(double('1e300')) | value Infinity of index 1
          array(1, NULL)      | array(1, 2)            | a null among its indices
          """)
  void namesTheRecordOfAnInvalidVector(String indices, String values, String message) {
    create();
    String insert =
        "INSERT INTO $t VALUES (8, named_struct('indices', %s, 'values', %s), array(1f), 0)"
            .formatted(indices, values);

    assertThatThrownBy(() -> sql(insert))
        .hasStackTraceContaining("record 8, column 'words': a sparse vector with " + message);
  }

  private void create() {
    sql(
        "CREATE TABLE $t (id BIGINT, words "
            + TYPE
            + ", v ARRAY<FLOAT>, n INT) TBLPROPERTIES"
            + " ('vector.v.dimension' = '1', 'vector.words.sparse' = 'true')");
  }

  private String sync(MemoryLake lake, Map<String, String> options) {
    return CollectionSync.run(
            lake::open,
            new ConnectionSettings(spark.uri(), null, 30, 10),
            name,
            SyncOptions.of(options, CaseInsensitiveStringMap.empty()))
        .action()
        .toString();
  }

  private Dataset<Row> sql(String statement) {
    return session.sql(expanded(statement));
  }

  private String text(String query) {
    return sql(query).collectAsList().toString();
  }

  /** With the table for {@code $t}, and a vector of one index for {@code sparse(INDEX)}. */
  private String expanded(String sql) {
    return sql.replace("$t", table)
        .replaceAll("sparse\\((\\d)\\)", "named_struct('indices', array($1), 'values', array(1f))");
  }

  private static SparseVector vector(int index, float value) {
    return SparseVector.of(new int[] {index}, new float[] {value});
  }

  private RemoteCollection collection() {
    return spark.database().collection(name);
  }

  private Map<Long, SparseVector> stored(String field) {
    Map<Long, SparseVector> vectors = new TreeMap<>();
    for (VectorRecord record :
        collection()
            .get(
                LongStream.range(0, 9).mapToObj(RecordId::of).map(RecordId.class::cast).toList(),
                Projection.ALL)) {
      if (record.sparseVectors().containsKey(field)) {
        vectors.put(Long.valueOf(record.id().toString()), record.sparseVectors().get(field));
      }
    }
    return vectors;
  }
}
