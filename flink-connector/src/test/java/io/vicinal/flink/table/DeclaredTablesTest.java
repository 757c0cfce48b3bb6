package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ElementType;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.Variants;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import io.vicinal.flink.compat.FlinkRelease;
import io.vicinal.flink.search.VicinalSearch;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CloseableIterator;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tables of any key, order and types come back as they went in, to Flink and to the client. */
final class DeclaredTablesTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  /** A column: its type in Flink and in a collection, and one value in SQL and in the api. */
  private record Sample(String name, String sql, String type, String literal, Object value) {}

  private static final FlinkRelease FLINK = FlinkRelease.running();

  /** The bytes that Spark's parse_json makes of {"b":1.5,"a":"x"}. */
  private static final Variant VARIANT =
      Variant.of(
          HexFormat.of().parseHex("01020001026261"),
          HexFormat.of().parseHex("020201000600082001" + "0f000000" + "0578"));

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("_op", "TINYINT", "int8", "-128", (byte) -128),
          new Sample("a.b c", "SMALLINT", "int16", "300", (short) 300),
          new Sample("price", "DECIMAL(9, 2)", "decimal(9,2)", "0.1", new BigDecimal("0.10")),
          new Sample(
              "huge",
              "DECIMAL(38, 0)",
              "decimal(38,0)",
              "'" + "9".repeat(38) + "'",
              new BigDecimal("9".repeat(38))),
          new Sample(
              "wall",
              "TIMESTAMP(6)",
              "timestamp_ntz",
              "'1969-12-31 23:59:59.000001'",
              LocalDateTime.parse("1969-12-31T23:59:59.000001")),
          new Sample(
              "seen",
              "TIMESTAMP_LTZ(6)",
              "timestamp",
              "'2026-01-02 12:00:00'",
              Instant.parse("2026-01-02T11:00:00Z")),
          new Sample(
              "t", "TIME(3)", "time", "TIME '23:59:59.999'", LocalTime.parse("23:59:59.999")),
          new Sample("code", "CHAR(2)", "char(2)", "'dé'", "dé"),
          new Sample("name", "VARCHAR(3)", "varchar(3)", "'ab'", "ab"),
          new Sample("bits", "BYTES", "binary", "x'ff00'", ByteBuffer.wrap(new byte[] {-1, 0})),
          new Sample(
              "grid",
              "ARRAY<ARRAY<INT>>",
              "list<list<int32 nullable> nullable>",
              "ARRAY[ARRAY[1, CAST(NULL AS INT)]]",
              List.of(Arrays.asList(1, null))),
          new Sample(
              "m",
              "MAP<STRING, DECIMAL(3, 1)>",
              "map<string, decimal(3,1)>",
              "MAP['k', 1.5]",
              Map.of("k", new BigDecimal("1.5"))),
          new Sample(
              "r",
              "ROW<n INT, tags ARRAY<STRING>>",
              "struct<n: int32, tags: list<string nullable>>",
              "ROW(1, ARRAY['x'])",
              Map.of("n", 1, "tags", List.of("x"))),
          variant());

  private static Sample variant() {
    if (!FLINK.isAtLeast(2, 2)) {
      return new Sample("doc", "STRING", "string", "'{}'", "{}");
    }
    return new Sample(
        "doc", "VARIANT", "variant", "TRY_PARSE_JSON('{\"b\":1.5,\"a\":\"x\"}')", VARIANT);
  }

  private static TestNode node;
  private TableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void useCatalog() {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("parallelism.default", "1");
    sql.getConfig().set("table.local-time-zone", "Europe/Berlin");
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    sql.executeSql("USE CATALOG vec");
    sql.createTemporarySystemFunction("vicinal_search", VicinalSearch.class);
  }

  private void run(String statement) throws Exception {
    sql.executeSql(statement).await();
  }

  private List<Row> select(String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  private void connect(String table, String collection, String columns, String more) {
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE %s (%s)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = '%s' %s)\
        """
            .formatted(table, columns, node.uri(), collection, more));
  }

  private static String each(String format) {
    return SAMPLES.stream()
        .map(s ->
            format
                .replace("$name", s.name())
                .replace("$sql", s.sql())
                .replace("$literal", s.literal()))
        .collect(Collectors.joining(", "));
  }

  private static VectorRecord typed(int id) {
    return Objects.requireNonNull(node.records("typed").get(Integer.toString(id)));
  }

  @Test
  @Tag("layer")
  void everyTypeComesBackAsItWentIn() throws Exception {
    String columns = each("`$name` $sql") + ", v ARRAY<DOUBLE>, Id INT NOT NULL";
    run(
        "CREATE TABLE typed (%s) WITH ('vector.v.dimension' = '2', 'vector.v.nullable' = 'true')"
            .formatted(columns));
    connect("declared", "typed", columns, "");
    connect("bare", "typed", "Id INT", "");
    // Flink casts nothing to a variant.
    String row =
        "SELECT %s, ARRAY[0.5e0, -1e0], 1"
            .formatted(each("CAST($literal AS $sql)"))
            .replaceAll("CAST\\((TRY_PARSE_JSON\\(.*?\\)) AS VARIANT\\)", "$1");
    run("INSERT INTO declared " + row);
    run("INSERT INTO bare VALUES (2)");

    CollectionSchema schema = node.collection("typed").schema();
    for (Sample sample : SAMPLES) {
      assertThat(schema.attribute(sample.name()).type()).isEqualTo(TypeText.parse(sample.type()));
      assertThat(typed(1).attributes()).containsEntry(sample.name(), sample.value());
    }
    assertThat(typed(2)).isEqualTo(new VectorRecord(RecordId.of(2), Map.of(), Map.of("Id", 2)));
    assertThat(schema.vectorField("v").elementType()).isEqualTo(ElementType.FLOAT64);
    // Flink 1.20 forgets the digits of a declared TIME.
    assertThat(sql.from("typed").getResolvedSchema().getColumns())
        .hasToString(
            sql.from("declared")
                .getResolvedSchema()
                .getColumns()
                .toString()
                .replace("TIME(0)", "TIME(3)"));
    Row nulls = new Row(SAMPLES.size() + 2);
    nulls.setField(SAMPLES.size() + 1, 2);
    assertThat(select("SELECT * FROM declared"))
        .containsExactlyInAnyOrder(select(row).get(0), nulls);

    // Patches do not take the short way into a batch.
    run(
        """
        INSERT INTO typed /*+ OPTIONS('sink.write-mode' = 'patch') */
        SELECT %s, v, 3 - Id FROM typed\
        """
            .formatted(each("`$name`")));
    VectorRecord swapped = typed(2);
    assertThat(swapped.vectors()).isEqualTo(Map.of("v", DenseVector.of(0.5f, -1)));
    SAMPLES.forEach(s -> assertThat(swapped.attributes()).containsEntry(s.name(), s.value()));
    assertThat(typed(1).vectors()).isEmpty();
  }

  @Test
  @SuppressWarnings("try") // Flink's iterator may throw any exception when it is closed
  @Tag("layer")
  void aCompositeKeyIsWrittenReadJoinedAndSearched() throws Exception {
    run(
        """
        CREATE TABLE chunks (chunk INT, hits BIGINT, v ARRAY<DOUBLE>, doc STRING,
          PRIMARY KEY (doc, chunk) NOT ENFORCED)
        WITH ('vector.v.dimension' = '2', 'vector.v.metric' = 'euclidean', 'shards' = '2')\
        """);
    // A chunk leaves when it is seen the second time.
    run(
        """
        INSERT INTO chunks
          /*+ OPTIONS('sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = 'c') */
        SELECT chunk, COUNT(*), ARRAY[CAST(chunk AS DOUBLE), 0e0], doc
        FROM (VALUES ('a', 1), ('a', 2), ('b', 1), ('b', 1), ('b', 3)) AS seen (doc, chunk)
        GROUP BY doc, chunk HAVING COUNT(*) < 2\
        """);
    assertThat(node.records("chunks")).containsOnlyKeys("[\"a\",1]", "[\"a\",2]", "[\"b\",3]");

    sql.executeSql(
        """
        CREATE TEMPORARY VIEW asked AS SELECT *, PROCTIME() AS moment,
          ARRAY[CAST(n AS DOUBLE), 0e0] AS q,
          ARRAY[CAST(n AS FLOAT), CAST(0 AS FLOAT)] AS f
        FROM (VALUES ('a', 2), ('b', 1), ('b', 3)) AS keys (d, n)\
        """);
    String lookup = "FROM asked JOIN chunks FOR SYSTEM_TIME AS OF moment ON n = chunk AND d = doc";
    assertThat(select("SELECT doc, chunk " + lookup + " WHERE hits > 0"))
        .containsExactlyInAnyOrder(Row.of("a", 2), Row.of("b", 3));
    for (String query : List.of("q", "f")) {
      assertThat(
              select("SELECT n, doc, chunk FROM asked, LATERAL TABLE(" + nearestChunk(query) + ")"))
          .containsExactlyInAnyOrder(Row.of(2, "a", 2), Row.of(1, "a", 1), Row.of(3, "b", 3));
    }

    String follow = "/*+ OPTIONS('scan.mode' = 'changelog', 'scan.poll-interval' = '20 ms') */";
    try (CloseableIterator<Row> changes =
        sql.executeSql("SELECT doc, chunk FROM chunks " + follow + " WHERE chunk > 2").collect()) {
      assertThat(changes.next()).hasToString("+I[b, 3]");
      node.collection("chunks").write(List.of(new Mutation.Delete(RecordId.of("[\"b\",3]"))));
      assertThat(changes.next()).hasToString("-D[b, 3]");
    }
  }

  private static String nearestChunk(String query) {
    return FLINK.isAtLeast(2, 2)
        ? "VECTOR_SEARCH(TABLE chunks, DESCRIPTOR(v), %s, 1)".formatted(query)
        : """
        vicinal_search('{"uri": "%s", "collection": "chunks", "field": "v",
          "columns": "chunk INT, doc STRING"}', CAST(%s AS ARRAY<FLOAT>), 1)\
        """
            .formatted(node.uri(), query);
  }

  @Test
  void textHoldsAVariantAsJson() throws Exception {
    create("variants", new Attribute("j", TypeText.parse("variant")));
    VectorRecord record = VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1));
    node.collection("variants").upsert(List.of(record.withAttributes(Map.of("j", VARIANT))));
    connect(
        "texts",
        "variants",
        "id BIGINT, v ARRAY<FLOAT>, j STRING",
        ", 'sink.invalid-records' = 'skip'");
    run(
        """
        INSERT INTO texts SELECT id, ARRAY[1.0], j
        FROM (VALUES (2, CAST('null' AS STRING)), (3, '[1, "é"]'), (4, '{'), (5, '7')) AS t (id, j)
        """);

    assertThat(select("SELECT id, j FROM texts WHERE j IS NOT NULL AND j <> '7'"))
        .containsExactlyInAnyOrder(
            Row.of(1L, "{\"a\":\"x\",\"b\":1.5}"), Row.of(2L, "null"), Row.of(3L, "[1,\"é\"]"));
  }

  @Test
  void aRowWithARefusedPlaceholderOrWithoutAVersionTakesEffectOnceItIsSentWhole() throws Exception {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 1, Metric.DOT)),
            List.of(
                new Attribute("body", TypeText.parse("string")),
                new Attribute("rev", TypeText.parse("int32"))));
    schema =
        schema.withLayout(schema.layout().withProperties(Map.of("refused-placeholder", "n/a")));
    node.create(CollectionSpec.of("guarded", schema.withVersionField("rev")));
    connect(
        "lacking",
        "guarded",
        "id BIGINT, v ARRAY<FLOAT>, body STRING, rev INT",
        ", 'sink.invalid-records' = 'skip', 'sink.parallelism' = '1'");

    try (Warnings warnings = Warnings.of("io.vicinal")) {
      run(
          """
          INSERT INTO lacking SELECT id, ARRAY[1.0], body, NULLIF(rev, 0) FROM (VALUES
            (1, 'old', 1), (1, 'n/a', 2), (1, 'new', 0),
            (2, 'old', 1), (2, 'n/a', 2), (2, 'new', 0), (2, 'new', 3)) AS t (id, body, rev)\
          """);

      assertThat(warnings.containing("record 1 has the placeholder 'n/a' in 'body'")).isNotEmpty();
      assertThat(warnings.containing("send the updates that had no effect again")).isNotEmpty();
    }
    assertThat(node.records("guarded").values())
        .map(record -> record.attributes().get("body"))
        .containsExactly("old", "new");
  }

  @Test
  void aSinkCreatesTextWithoutTheLengthsThatFlinkDoesNotEnforce() throws Exception {
    create(
        "origin",
        new Attribute("name", TypeText.parse("string")),
        new Attribute("code", TypeText.parse("string")),
        new Attribute("tags", TypeText.parse("list<string>")));
    Map<String, Object> values = Map.of("name", "long", "code", "longer", "tags", List.of("abc"));
    VectorRecord record = VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1));
    node.collection("origin").write(List.of(new Mutation.Upsert(record.withAttributes(values))));
    // A cast would cut the text; between columns of one type there is none.
    String columns = "name VARCHAR(2), v ARRAY<FLOAT>, code CHAR(2), tags ARRAY<VARCHAR(2)>";
    connect("feed", "origin", "id BIGINT, " + columns, "");
    connect(
        "brief",
        "lengthy",
        columns,
        ", 'sink.create-collection' = 'true', 'vector.v.dimension' = '1', 'primary-key' = 'name'");
    run("INSERT INTO brief SELECT name, v, code, tags FROM feed");

    assertThat(node.records("lengthy").values())
        .containsExactly(
            VectorRecord.of(RecordId.of("long"), "v", DenseVector.of(1))
                .withAttributes(Map.of("code", "longer", "tags", List.of("abc"))));
    assertThat(node.collection("lengthy").schema().key().isDerived()).isFalse();
  }

  @Test
  @Tag("slow") // aCompositeKeyIsWrittenReadJoinedAndSearched also looks up a declared key.
  void aLookupNeedsAllDigitsOfATimestampKey() throws Exception {
    run("CREATE TABLE ticks (id TIMESTAMP(6), v ARRAY<FLOAT>) WITH ('vector.v.dimension' = '1')");
    run("INSERT INTO ticks SELECT TIMESTAMP '2026-01-02 03:04:05.678', ARRAY[CAST(1 AS FLOAT)]");
    connect("coarse", "ticks", "id TIMESTAMP(3)", "");
    String lookup =
        """
        SELECT id FROM (SELECT t, PROCTIME() AS moment FROM (VALUES
          (TIMESTAMP '2026-01-02 03:04:05.678'), (TIMESTAMP '2026-01-02 03:04:05.679')) AS a (t))
        JOIN %s FOR SYSTEM_TIME AS OF moment ON id = t\
        """;

    assertThat(select(lookup.formatted("ticks")))
        .containsExactly(Row.of(LocalDateTime.parse("2026-01-02T03:04:05.678")));
    assertThatThrownBy(() -> sql.explainSql(lookup.formatted("coarse")))
        .hasStackTraceContaining("would miss records with more digits; declare it as TIMESTAMP(6)");
  }

  @Test
  // anAtomicCreateTableAsShowsAllRowsOrChangesNothing also creates a table from a query.
  @Tag("slow")
  void createTableAsKeepsTheOrderOfItsQuery() throws Exception {
    run(
        """
        CREATE TABLE copied WITH ('vector.v.dimension' = '1', 'primary-key' = 'n') AS
        SELECT tenant, ARRAY[CAST(n AS FLOAT)] AS v, n
        FROM (VALUES (CAST(7 AS BIGINT), CAST(1 AS BIGINT)), (7, 2)) AS t (tenant, n)\
        """);

    assertThat(select("SELECT * FROM copied"))
        .containsExactlyInAnyOrder(
            Row.of(7L, new Float[] {1f}, 1L), Row.of(7L, new Float[] {2f}, 2L));
    assertThat(node.collection("copied").schema().attribute("tenant").nullable()).isFalse();
  }

  @Test
  void anAtomicCreateTableAsShowsAllRowsOrChangesNothing() throws Exception {
    sql.getConfig().set("table.rtas-ctas.atomicity-enabled", "true");
    String as =
        " whole WITH ('vector.v.dimension' = '1', 'vector.v.metric' = 'L2') AS"
            + " SELECT id, CAST(v AS ARRAY<FLOAT>) AS v FROM (VALUES %s) AS t (id, v)";
    String failing = as.formatted("(1, ARRAY[1]), (2, ARRAY[1, 2])");

    assertThatThrownBy(() -> run("CREATE TABLE" + failing)).hasStackTraceContaining("dimension 2");
    assertThat(sql.listTables()).doesNotContain("whole");
    run("CREATE TABLE" + as.formatted("(3, ARRAY[3])"));
    assertThatThrownBy(() -> run("CREATE TABLE" + failing)).hasMessageContaining("exists already");
    assertThatThrownBy(() -> run("REPLACE TABLE" + failing)).hasStackTraceContaining("dimension 2");
    run("CREATE TABLE IF NOT EXISTS" + as.formatted("(4, ARRAY[4])"));
    run(
        "CREATE OR REPLACE TABLE whole WITH ('vector.v.dimension' = '1')"
            + " AS SELECT id * 2 AS id, v FROM whole");

    assertThat(select("SELECT * FROM whole")).containsExactly(Row.of(6, new Float[] {3f}));
  }

  @Test
  void uuidsAreWrittenInEitherCase() throws Exception {
    String uuid = "123e4567-e89b-12d3-a456-426614174abc";
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", TypeText.parse("uuid"), false),
                VectorField.of("v", 1, Metric.DOT)),
            List.of("id"));
    node.create(CollectionSpec.of("capitals", schema));

    run("INSERT INTO capitals SELECT UPPER('" + uuid + "'), ARRAY[1.0]");

    assertThat(node.records("capitals").keySet()).containsExactly(uuid);
  }

  @Test
  void theCatalogKeepsCommentsAndPropertiesAndAddsColumns() throws Exception {
    run(
        """
        CREATE TABLE noted (title STRING COMMENT 'as printed', v ARRAY<FLOAT>, ID BIGINT)
        COMMENT 'books'
        WITH ('vector.v.dimension' = '1', 'owner' = 'ann', 'property.uri' = 'elsewhere')\
        """);
    run("ALTER TABLE noted ADD (price DECIMAL(5, 2) COMMENT 'in euros' AFTER title, n INT)");
    run("ALTER TABLE noted SET ('vector.w.dimension' = '2', 'team' = 'search')");
    assertThatThrownBy(() -> run("ALTER TABLE noted ADD ww ARRAY<DOUBLE>"))
        .hasStackTraceContaining("the options [vector.w.dimension] wait for another column");
    run("ALTER TABLE noted ADD w ARRAY<DOUBLE>");
    run("CREATE TEMPORARY TABLE alike LIKE noted");

    CollectionSchema schema = node.collection("noted").schema();
    assertThat(schema.layout().properties())
        .isEqualTo(
            Map.of("comment", "books", "owner", "ann", "uri", "elsewhere", "team", "search"));
    assertThat(schema.vectorField("w").nullable()).isTrue();
    ResolvedSchema shown = sql.from("noted").getResolvedSchema();
    assertThat(shown.getColumnNames()).containsExactly("title", "price", "v", "ID", "n", "w");
    assertThat(select("SHOW CREATE TABLE noted").get(0).<String>getFieldAs(0))
        .contains("COMMENT 'as printed'", "COMMENT 'in euros'", "COMMENT 'books'")
        .contains("PRIMARY KEY (`ID`)", "'owner' = 'ann'", "'property.uri' = 'elsewhere'");
    assertThat(sql.explainSql("SELECT * FROM alike")).contains("alike");
    assertThatThrownBy(() -> sql.explainSql("SELECT * FROM noted /*+ OPTIONS('ownr' = 'x') */"))
        .hasStackTraceContaining("Unsupported options");
    assertThatThrownBy(() -> run("ALTER TABLE noted ADD (a INT NOT NULL, b INT NOT NULL, c INT)"))
        .hasStackTraceContaining("Cannot add 'a' as NOT NULL")
        .hasStackTraceContaining("Cannot add 'b' as NOT NULL");
    assertThatThrownBy(() -> run("ALTER TABLE noted ADD twice AS n * 2"))
        .hasStackTraceContaining("a collection cannot follow");
    assertThat(node.collection("noted").schema()).isEqualTo(schema);
  }

  @Test
  void theCatalogDropsRenamesAndWidensWhileSnapshotsKeepTheirColumns() throws Exception {
    run(
        """
        CREATE TABLE draft (id BIGINT, v ARRAY<FLOAT>, w ARRAY<FLOAT>, n INT NOT NULL, gone STRING,
          r ARRAY<ROW<a INT, b STRING, c INT>>)
        WITH ('vector.v.dimension' = '1', 'vector.w.dimension' = '1')\
        """);
    run("INSERT INTO draft SELECT 1, ARRAY[1.0], ARRAY[2.0], 7, 'old', ARRAY[ROW(1, 'b', 3)]");
    node.collection("draft").createSnapshot("before", Optional.empty());
    Map.of(
            "MODIFY n SMALLINT", "not every value would fit",
            "MODIFY gone STRING NOT NULL", "Cannot make column 'gone' NOT NULL",
            "MODIFY r ARRAY<ROW<a INT, b STRING, z INT>>", "a rename would look the same",
            "DROP (v, w)", "it is the last vector")
        .forEach((change, reason) ->
            assertThatThrownBy(() -> run("ALTER TABLE draft " + change))
                .hasStackTraceContaining(reason));
    assertThat(node.collection("draft").schemaId()).isZero();

    for (String change :
        List.of(
            "DROP (w, gone)",
            "ADD gone STRING",
            "MODIFY (n BIGINT COMMENT 'wide' FIRST, v ARRAY<DOUBLE>)",
            "MODIFY r ARRAY<ROW<c BIGINT, a INT>>",
            "MODIFY r ARRAY<ROW<c BIGINT, b STRING, a INT>>",
            "SET ('vector.v.nullable' = 'true')",
            "RENAME v TO embedding",
            "RENAME id TO doc",
            "RENAME TO edited")) {
      run("ALTER TABLE draft " + change);
    }

    assertThat(sql.listTables()).contains("edited").doesNotContain("draft");
    CollectionSchema schema = node.collection("edited").schema();
    assertThat(schema.layout().comments()).isEqualTo(Map.of("n", "wide"));
    assertThat(List.of(schema.attribute("n"), schema.vectorField("embedding")))
        .allMatch(TableColumn::nullable);
    assertThat(select("SELECT * FROM edited"))
        .map(Row::toString)
        .containsExactly("+I[7, 1, [1.0], [+I[3, null, 1]], null]");
    connect("earlier", "edited", "id BIGINT, n INT, gone STRING", ", 'scan.snapshot' = 'before'");
    assertThat(select("SELECT * FROM earlier")).containsExactly(Row.of(1L, 7, "old"));
  }

  private static void create(String name, Attribute... attributes) {
    List<VectorField> vectors = List.of(VectorField.of("v", 1, Metric.DOT));
    node.create(
        CollectionSpec.of(name, new CollectionSchema(IdType.INT64, vectors, List.of(attributes))));
  }

  @Test
  void keysGoByAnyNameAndWidthAndFieldsOfRowsByTheirNames() throws Exception {
    create("plain", new Attribute("r", TypeText.parse("struct<a: int32, b: int32>")));
    connect(
        "narrow",
        "plain",
        "r ROW<b INT, a INT>, k INT PRIMARY KEY NOT ENFORCED, v ARRAY<DOUBLE>",
        "");
    run("INSERT INTO narrow SELECT ROW(2, 1), 5, ARRAY[0.1e0]");

    VectorRecord record = VectorRecord.of(RecordId.of(5), "v", DenseVector.of(0.1f));
    assertThat(node.records("plain").values())
        .containsExactly(record.withAttributes(Map.of("r", Map.of("a", 1, "b", 2))));
    node.collection("plain")
        .write(
            List.of(
                new Mutation.Upsert(
                    VectorRecord.of(RecordId.of(1L << 32), "v", DenseVector.of(1)))));
    assertThatThrownBy(() -> select("SELECT k FROM narrow"))
        .hasStackTraceContaining("column 'k' INT NOT NULL: 4294967296; expected a wider type");
  }

  /** The types and properties that Spark stores and Flink has no declaration for. */
  private static CollectionSchema sparkTable() {
    String mllib = "org.apache.spark.ml.linalg.VectorUDT";
    String sparse =
        "struct<type: int8 not null, size: int32, indices: list<int32>, values: list<float64>>";
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("doc", TypeText.parse("string collate UTF8_LCASE"), false),
                new Attribute("code", TypeText.parse("varchar(3) collate UNICODE_CI")),
                VectorField.of("v", 1, Metric.DOT).with(ElementType.FLOAT64),
                new Attribute("counts", TypeText.parse(sparse)),
                new Attribute("r", TypeText.parse("struct<n: int64 not null comment \"pages\">")),
                new Attribute("m", TypeText.parse("map<date, time not null>")),
                new Attribute("j", TypeText.parse("variant"))),
            List.of("doc"));
    return schema.withLayout(
        schema
            .layout()
            .withProperties(Map.of("spark.udt.v", mllib, "spark.udt.counts", mllib, "owner", "a")));
  }

  @Test
  @Tag("layer")
  @Tag("slow") // everyTypeComesBackAsItWentIn also reads and writes nested types.
  void aTableAsSparkStoresItIsReadAndWrittenBack() throws Exception {
    CollectionSchema schema = sparkTable();
    node.create(CollectionSpec.of("sparks", schema));
    node.create(CollectionSpec.of("sparks_copy", schema));
    Map<String, Object> counts =
        Map.of("type", (byte) 0, "size", 9, "indices", List.of(4), "values", List.of(0.5));
    Map<String, Object> full =
        Map.ofEntries(
            Map.entry("doc", "A"),
            Map.entry("code", "dé"),
            Map.entry("counts", counts),
            Map.entry("r", Map.of("n", 7L)),
            Map.entry("m", Map.of(LocalDate.EPOCH, LocalTime.parse("12:00:00.001"))),
            // Through JSON text a variant keeps its value, but not the order of its bytes.
            Map.entry("j", FLINK.isAtLeast(2, 2) ? VARIANT : Variants.encode(VARIANT)));
    List<VectorRecord> records =
        List.of(
            VectorRecord.of(RecordId.of("A"), "v", DenseVector.of(1)).withAttributes(full),
            VectorRecord.of(RecordId.of("a"), "v", DenseVector.of(2))
                .withAttributes(Map.of("doc", "a")));
    node.collection("sparks").write(records.stream().<Mutation>map(Mutation.Upsert::new).toList());

    run("INSERT INTO sparks_copy SELECT * FROM sparks");

    assertThat(node.records("sparks_copy").values()).containsExactlyInAnyOrderElementsOf(records);
    assertThat(select("SELECT doc, r.n, counts.`size` FROM sparks"))
        .containsExactlyInAnyOrder(Row.of("A", 7L, 9), Row.of("a", null, null));
    assertThat(select("SHOW CREATE TABLE sparks").get(0).<String>getFieldAs(0))
        .contains("`doc` VARCHAR(2147483647) NOT NULL", "'pages'", "'spark.udt.v'");
  }

  @Test
  void aPatchNeedsEveryFieldOfAStruct() {
    create(
        "nested",
        new Attribute("meta", TypeText.parse("struct<a: int32, b: int32>")),
        new Attribute("deep", TypeText.parse("map<string, list<struct<c: struct<d: date>>>>")),
        new Attribute("rows", TypeText.parse("list<struct<e: struct<f: int32, g: int32>>>")));
    connect(
        "part",
        "nested",
        """
        id BIGINT, v ARRAY<FLOAT>, meta ROW<a INT>, deep MAP<STRING, ARRAY<ROW<c ROW<d DATE>>>>,
        `rows` ARRAY<ROW<e ROW<g INT>>>\
        """,
        "");
    String insert = "INSERT INTO part /*+ OPTIONS('sink.write-mode' = '%s') */ SELECT * FROM part";

    assertThat(sql.explainSql(insert.formatted("upsert"))).contains("part");
    assertThatThrownBy(() -> sql.explainSql(insert.formatted("patch")))
        .hasMessageContainingAll("[meta.b], which a patch would clear", "[rows.e.f]")
        .hasMessageNotContaining("'deep'");
  }

  @Test
  void namesAllColumnsThatDoNotFitAtOnce() {
    create(
        "strict",
        new Attribute("n", TypeText.parse("int32"), false),
        new Attribute("price", TypeText.parse("decimal(5,2)")));
    connect("wrong", "strict", "id STRING, v ARRAY<FLOAT>, price DECIMAL(5, 1), colour INT", "");
    connect("keyless", "strict", "id BIGINT, v ARRAY<FLOAT>, n INT", "");

    assertThatThrownBy(() -> sql.explainSql("INSERT INTO wrong (id) VALUES ('a')"))
        .hasMessageContainingAll(
            "primary key 'id' STRING; expected BIGINT",
            "expected DECIMAL(5, 2)",
            "column 'colour' INT has no field",
            "no column for the NOT NULL attribute 'n'");
    if (FLINK.isAtLeast(2, 3)) {
      assertThatThrownBy(() -> run("CREATE TABLE odd (id INT, bits BITMAP, sets ARRAY<BITMAP>)"))
          .rootCause()
          .hasMessageContainingAll(
              "'bits' BITMAP has a type that no attribute holds",
              "'sets' ARRAY<BITMAP> has a type",
              "needs 'vector.<column>.dimension'");
    }
    String updates = "(id, n) SELECT COUNT(*), n FROM (VALUES (1), (2)) AS t (n) GROUP BY n";
    assertThatThrownBy(() -> sql.explainSql("INSERT INTO keyless " + updates))
        .hasStackTraceContaining("expected PRIMARY KEY (id) NOT ENFORCED");
  }

  @Test
  void aValueThatWouldLoseSomethingIsRefusedByName(@TempDir Path letters) throws Exception {
    create(
        "exact",
        new Attribute("n", TypeText.parse("int32"), false),
        new Attribute("wall", TypeText.parse("timestamp_ntz")),
        new Attribute("r", TypeText.parse("struct<code: varchar(2)>")));
    connect(
        "loose",
        "exact",
        "id BIGINT, v ARRAY<DOUBLE>, n INT, wall TIMESTAMP(9), r ROW<code STRING>",
        ", 'sink.invalid-records' = 'dead-letter', 'sink.dead-letter.path' = '" + letters + "'");
    run(
        """
        INSERT INTO loose
        SELECT id, ARRAY[x], NULLIF(n, 0), CAST(wall AS TIMESTAMP(9)), ROW(code) FROM (VALUES
          (1, 1e0, 1, '2026-01-02 03:04:05.000001000', 'ab'),
          (2, 1e0, 1, '2026-01-02 03:04:05.000000001', 'ab'),
          (3, 1e0, 0, '2026-01-02 03:04:05.000000000', 'ab'),
          (4, 1e0, 1, '2026-01-02 03:04:05.000000000', CAST('abc' AS STRING)),
          (5, 1e300, 1, '2026-01-02 03:04:05.000000000', 'ab')) AS t (id, x, n, wall, code)\
        """);

    assertThat(node.records("exact")).containsOnlyKeys("1");
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(letters)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        lines.addAll(Files.readAllLines(file));
      }
    }
    assertThat(String.join("\n", lines))
        .contains(
            "record 2, attribute 'wall': LocalDateTime '2026-01-02T03:04:05.000000001'",
            "record 3, attribute 'n': null",
            "record 4, attribute 'r': field 'code': String 'abc'",
            "\"r\":{\"code\":\"abc\"}",
            "record 5, vector field 'v': component 0 is Infinity");
  }

  @Test
  void partitionedByIsThePartitionKeyWhichRowsAndPatchesMayChange() throws Exception {
    run(
        """
        CREATE TABLE tenants (id BIGINT, v ARRAY<FLOAT>, tenant INT) PARTITIONED BY (tenant)
        WITH ('vector.v.dimension' = '1', 'shards' = '3')\
        """);
    // Rows with arrays would be planned as a union, which has no order.
    run(
        """
        INSERT INTO tenants SELECT id, ARRAY[1.0], tenant
        FROM (VALUES (1, 0), (2, 0), (1, 1)) AS t (id, tenant)\
        """);
    run(
        """
        INSERT INTO tenants /*+ OPTIONS('sink.write-mode' = 'patch') */ PARTITION (tenant = 1) (id)
        VALUES (2)\
        """);

    assertThat(select("SHOW CREATE TABLE tenants").toString())
        .contains("PARTITIONED BY (`tenant`)");
    sql = TableEnvironment.create(EnvironmentSettings.inBatchMode());
    sql.getConfig().set("parallelism.default", "1");
    run("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    assertThat(select("SELECT id, tenant FROM vec.`default`.tenants WHERE tenant < 2"))
        .containsExactlyInAnyOrder(Row.of(1L, 1), Row.of(2L, 1));
  }
}
