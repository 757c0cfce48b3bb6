package io.vicinal.flink.table;

import static io.vicinal.flink.Manuals.assertHas;
import static io.vicinal.flink.Manuals.chunk;
import static io.vicinal.flink.Manuals.paragraph;
import static io.vicinal.flink.Manuals.text;
import static org.apache.flink.types.RowKind.DELETE;
import static org.apache.flink.types.RowKind.UPDATE_AFTER;
import static org.apache.flink.types.RowKind.UPDATE_BEFORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.TableColumn;
import io.vicinal.flink.Manuals;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Documents, and rows that list their chunks, in SQL. */
final class DocumentTablesTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String EXACTLY_ONCE =
      ", 'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = 'sql'";

  private static TestNode node;
  private static MockEndpoint endpoint;
  private static Path model;

  private StreamExecutionEnvironment env;
  private StreamTableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    node = TestNode.start(directory.resolve("node"));
    endpoint = MockEndpoint.start();
    model = endpoint.folder(directory.resolve("model"));
  }

  @AfterAll
  static void stop() {
    endpoint.close();
    node.close();
  }

  @BeforeEach
  void useTheCatalog() {
    env = StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    sql = StreamTableEnvironment.create(env);
    sql.executeSql(
        "CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '%s')".formatted(node.uri()));
    sql.useCatalog("vec");
  }

  /** A view {@code changes} of the columns f0 to f2, whose key is the first. */
  private void changes(TypeInformation<?> last, List<Row> rows) {
    sql.createTemporaryView(
        "changes",
        sql.fromChangelogStream(
            env.fromData(rows, Types.ROW(Types.STRING, Types.STRING, last)),
            Schema.newBuilder()
                .column("f0", "STRING NOT NULL")
                .column("f1", "STRING")
                .column("f2", DataTypes.of(last))
                .primaryKey("f0")
                .build()));
  }

  private static String hint(String more) {
    return " /*+ OPTIONS('sink.embedding-model' = '%s'%s) */ ".formatted(model, more);
  }

  private void declare(String collection, String columns, String options) {
    sql.executeSql("DROP TEMPORARY TABLE IF EXISTS target");
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE target (%s) WITH ('connector' = 'vicinal', 'uri' = '%s',
          'collection' = '%s', 'sink.embedding-model' = '%s'%s)\
        """
            .formatted(columns, node.uri(), collection, model, options));
  }

  @Test
  void theGuidesTableTakesDocumentsAndShowsChunks() throws Exception {
    String page = Files.readString(Path.of("../docs/flink/documents.md"));
    int start = page.indexOf("CREATE TABLE");
    String[] guide = page.substring(start, page.indexOf("```", start)).split(";", -1);
    sql.executeSql(
        """
        CREATE TEMPORARY VIEW pages AS SELECT * FROM (VALUES
          ('m-7', 'Pumps', 'A man is eating food.'), ('m-8', 'Empty', ''))
          AS t(id, title, body)\
        """);

    sql.executeSql(guide[0]);
    sql.executeSql(guide[1]).await();

    assertThat(CollectionUtil.iteratorToList(sql.executeSql(guide[2]).collect()))
        .containsExactly(Row.of("m-7", 0, "A man is eating food."));
    // The first component by Python's sentence-transformers.
    assertThat(node.records("manuals").values())
        .flatMap(record -> record.vectors().values())
        .singleElement()
        .satisfies(vector -> assertThat(vector.toArray()[0]).isBetween(0.0332f, 0.0333f));
  }

  @Test
  @Tag("layer")
  void followsUpdatesDeletesAndKeyChangesInOrderAtAnotherParallelism() throws Exception {
    node.create(new CollectionSpec("edited", Manuals.SCHEMA, 2));
    String three = text(IntStream.of(1, 2, 3));
    List<Row> rows = new ArrayList<>();
    List.of("a", "b", "c").forEach(doc -> rows.add(Row.of(doc, "t", three)));
    IntStream.range(0, 41).forEach(n -> rows.add(Row.ofKind(UPDATE_AFTER, "a", "t", paragraph(n))));
    rows.add(Row.ofKind(DELETE, "b", "t", three));
    rows.add(Row.ofKind(DELETE, "c", "t", three));
    rows.add(Row.of("d", "t", "moved"));
    changes(Types.STRING, rows);

    String options = hint(EXACTLY_ONCE + ", 'sink.parallelism' = '2'");
    sql.executeSql("INSERT INTO edited$documents" + options + "SELECT * FROM changes").await();

    assertHas(node, "edited", chunk("a", 0, "t", paragraph(40)), chunk("d", 0, "t", "moved"));
  }

  @Test
  void removesTheChunksOfAKeyThatAnUpdateChanges() throws Exception {
    node.create(CollectionSpec.of("retitled", Manuals.SCHEMA));
    String two = text(IntStream.of(1, 2));
    changes(
        Types.STRING,
        List.of(
            Row.of("a", "old", two),
            Row.ofKind(UPDATE_BEFORE, "a", "old", two),
            Row.ofKind(UPDATE_AFTER, "a", "new", "text")));

    // Only Flink 2.3 knows the clause ON CONFLICT.
    sql.getConfig().set("table.exec.sink.require-on-conflict", "false");
    sql.executeSql("INSERT INTO retitled$documents" + hint("") + "SELECT f1, f0, f2 FROM changes")
        .await();

    assertHas(node, "retitled", chunk("new", 0, "a", "text"));
  }

  @Test
  void removesAMergedDocumentWhoseTextIsRequired() throws Exception {
    List<TableColumn> columns = new ArrayList<>(Manuals.SCHEMA.columns());
    columns.set(3, Manuals.SCHEMA.attribute("body").notNull());
    CollectionSchema required =
        CollectionSchema.ofTable(columns, List.of("doc", "chunk"))
            .withLayout(Manuals.SCHEMA.layout());
    node.create(CollectionSpec.of("merged", required));
    changes(
        Types.STRING,
        List.of(
            Row.of("a", "t", "gone"),
            Row.of("b", "t", "kept"),
            Row.ofKind(DELETE, "a", "t", "gone")));

    sql.executeSql(
            "INSERT INTO merged$documents"
                + hint(", 'sink.write-mode' = 'merge'")
                + "SELECT * FROM changes")
        .await();

    assertHas(node, "merged", chunk("b", 0, "t", "kept"));
  }

  @Test
  void patchesDocumentsAtLeastOnceAndRefusesToDoSoExactlyOnce() throws Exception {
    node.create(CollectionSpec.of("patched", Manuals.SCHEMA));
    sql.executeSql("INSERT INTO patched$documents" + hint("") + "VALUES ('a', 'old', 'ab')")
        .await();
    String patch = "INSERT INTO patched$documents %s (doc, title) VALUES ('a', 'new')";
    String mode = ", 'sink.write-mode' = 'patch'";

    sql.executeSql(patch.formatted(hint(mode))).await();

    sql.executeSql("INSERT INTO patched VALUES ('b', 4, 'single', 'ab', ARRAY[1, 2, 105], 0)")
        .await();

    assertHas(node, "patched", chunk("a", 0, "new", "ab"), chunk("b", 4, "single", "ab"));
    assertThatThrownBy(() -> sql.explainSql(patch.formatted(hint(mode + EXACTLY_ONCE))))
        .hasStackTraceContaining("Cannot patch or merge documents of collection 'patched'");
    assertThatThrownBy(() -> sql.explainSql("SELECT * FROM patched$documents"))
        .hasStackTraceContaining("keeps only their chunks");
  }

  @Test
  @Tag("layer")
  void replacesDocumentsByTheChunksThatTheirRowsList() throws Exception {
    node.create(CollectionSpec.of("listed", Manuals.SCHEMA));
    Row[] four = IntStream.range(0, 4).mapToObj(n -> Row.of("p" + n, 10L * n)).toArray(Row[]::new);
    List<Row> rows = new ArrayList<>();
    List.of("a", "b", "c", "d").forEach(doc -> rows.add(Row.of(doc, "t", four)));
    rows.add(Row.ofKind(UPDATE_AFTER, "a", "t", new Row[] {four[2]}));
    rows.add(Row.ofKind(DELETE, "b", "t", four));
    rows.add(Row.ofKind(UPDATE_AFTER, "c", "t", null));
    rows.add(Row.ofKind(UPDATE_AFTER, "d", "t", new Row[0]));
    rows.add(Row.of("null", "t", new Row[] {four[0], null}));
    rows.add(Row.of("twice", "t", new Row[] {four[0], four[0]}));
    changes(Types.OBJECT_ARRAY(Types.ROW(Types.STRING, Types.LONG)), rows);
    declare(
        "listed",
        """
        doc STRING PRIMARY KEY NOT ENFORCED, title STRING,
        parts ARRAY<ROW<body STRING, chunk BIGINT>>\
        """,
        ", 'sink.chunks-column' = 'parts', 'sink.invalid-records' = 'skip'");

    sql.executeSql("INSERT INTO target SELECT * FROM changes").await();

    assertHas(node, "listed", chunk("a", 20, "t", "p2"));
  }

  @Test
  void numbersListedChunksThatAreTextsOrBringTheirVectors() throws Exception {
    node.create(CollectionSpec.of("texts", Manuals.SCHEMA));
    node.create(CollectionSpec.of("vectors", Manuals.UNCHUNKED));
    String columns = "parts ARRAY<%s>, title STRING, doc STRING PRIMARY KEY NOT ENFORCED";
    String option = ", 'sink.chunks-column' = 'parts'";

    declare("texts", columns.formatted("STRING"), option);
    sql.executeSql("INSERT INTO target VALUES (ARRAY['ab', 'ac'], 't', 'a')").await();
    declare(
        "vectors", columns.formatted("ROW<v ARRAY<FLOAT>, body STRING>"), option + EXACTLY_ONCE);
    sql.executeSql(
            """
            INSERT INTO target
            VALUES (ARRAY[ROW(ARRAY[1, 2, 105], 'ab'), ROW(ARRAY[1, 2, 106], 'ac')], 't', 'a')\
            """)
        .await();

    for (String collection : List.of("texts", "vectors")) {
      assertHas(node, collection, chunk("a", 0, "t", "ab"), chunk("a", 1, "t", "ac"));
    }
    Map.of(
            "STRING", "expected a collection with the property 'chunking.text'",
            "INT", "expected an ARRAY<ROW",
            "ROW<body STRING>", "no column for the vector field 'v'",
            "ROW<title STRING>", "column 'title', which each chunk in 'parts' has too")
        .forEach((element, error) -> {
          declare("vectors", columns.formatted(element), option);
          String none =
              "INSERT INTO target VALUES (CAST(NULL AS ARRAY<%s>), 't', 'a')".formatted(element);
          assertThatThrownBy(() -> sql.explainSql(none)).hasStackTraceContaining(error);
        });
    assertThatThrownBy(() -> sql.explainSql("INSERT INTO vectors$documents VALUES ('a', '', '')"))
        .hasStackTraceContaining("expected the table option 'chunking.text'");
  }

  @Test
  void decodesMessagesAsDocuments() throws Exception {
    node.create(CollectionSpec.of("messages", Manuals.SCHEMA));
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE topic (`topic` STRING, `partition` INT, `offset` BIGINT,
          `key` BYTES, `value` BYTES, `headers` MAP<STRING, BYTES>)
        WITH ('connector' = 'vicinal-messages', 'uri' = '%s', 'collection' = 'messages')\
        """
            .formatted(node.uri()));
    String json = "{\"title\": \"t\", \"body\": \"%s\"}";
    String two = json.formatted(paragraph(1) + "\\n\\n" + paragraph(2));
    List<Row> rows =
        List.of(
            Row.of("a", "", two),
            Row.of("b", "", two),
            Row.of("a", "", json.formatted("short")),
            Row.of("b", "", null));
    sql.createTemporaryView(
        "texts", env.fromData(rows, Types.ROW(Types.STRING, Types.STRING, Types.STRING)));
    String insert =
        """
        INSERT INTO topic %s SELECT 'docs', 0, 0, CAST(f0 AS BYTES), CAST(f2 AS BYTES),
          CAST(NULL AS MAP<STRING, BYTES>) FROM texts\
        """;

    sql.executeSql(insert.formatted(hint(""))).await();

    assertHas(node, "messages", chunk("a", 0, "t", "short"));
    String patches = hint(EXACTLY_ONCE + ", 'format.write-mode' = 'patch'");
    assertThatThrownBy(() -> sql.explainSql(insert.formatted(patches)))
        .hasStackTraceContaining("Cannot patch or merge documents of collection 'messages'");
  }
}
