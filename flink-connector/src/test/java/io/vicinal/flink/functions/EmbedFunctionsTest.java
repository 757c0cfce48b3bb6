package io.vicinal.flink.functions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.VectorRecord;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.embedding.SharedEmbedder;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.MockEndpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Expected components are those of Python's sentence-transformers. */
final class EmbedFunctionsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final float[] EATING = {0.033242f, 0.004406f, -0.006277f, 0.048379f};
  private static final float[] MEAL = {0.000321f, 0.034467f, -0.011603f, 0.013067f};
  private static final String TEXTS =
      """
      (VALUES (0, 'Someone eats a meal.'), (2, ' '), (1, 'A man is eating food.'),
        (3, CAST(NULL AS STRING)), (4, 'Someone eats a meal.')) AS texts(id, body)\
      """;

  private static final String INSERT_CHUNKS =
      "INSERT INTO %s SELECT f0, n, %s FROM docs CROSS JOIN UNNEST(f1) AS parts (n, body)";

  private static TestNode node;

  /** Keeps the model loaded from one job to the next. */
  private static SharedEmbedder loaded;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
    loaded = SharedEmbedder.open(SentenceEmbedder.BUILT_IN, 1);
  }

  @AfterAll
  static void stop() {
    loaded.close();
    node.close();
  }

  @Test
  void fillsAFieldAndNamesItsModel() throws Exception {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    create(sql, "articles", "");

    sql.executeSql(
            "INSERT INTO articles SELECT id, embed_async(body, 'articles', 'v') FROM " + TEXTS)
        .await();

    Map<String, VectorRecord> records = node.records("articles");
    assertThat(records).containsOnlyKeys("0", "1", "2", "3", "4");
    assertStartsWith(requireNonNull(vectors(records, "1").get("v")).toArray(), EATING);
    assertStartsWith(requireNonNull(vectors(records, "4").get("v")).toArray(), MEAL);
    assertThat(vectors(records, "2")).isEmpty();
    assertThat(vectors(records, "3")).isEmpty();
    assertThat(EmbeddingModel.nameIn(node.collection("articles").schema(), "v"))
        .contains("all-MiniLM-L6-v2");
    assertThat(select(sql, "SHOW CREATE TABLE articles").toString())
        .contains("'embedding.v.model' = 'all-MiniLM-L6-v2'");
  }

  /** {@code -Dvicinal.model=FOLDER} tries another model of 384 dimensions, such as an int8 one. */
  @Test
  void deletesTheChunksOfDocumentsThatShrinkOrAreDeleted() throws Exception {
    TableEnvironment sql = documentsAndChunks("chunks", 384);
    String model = System.getProperty("vicinal.model", SentenceEmbedder.BUILT_IN);

    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      sql.executeSql(INSERT_CHUNKS.formatted("chunks", "embed_async(body, '" + model + "')"))
          .await();

      assertOneChunkIsLeft("chunks");
      assertThat(warnings.containing("TRY_RESOLVE")).hasSize(1);
    }
  }

  @Test
  @Tag("layer")
  void refusesAnEndpointBeforeTheUpsertMaterializer(@TempDir Path folder) throws Exception {
    TableEnvironment sql = documentsAndChunks("remote", MockEndpoint.DIMENSION);
    try (MockEndpoint endpoint = MockEndpoint.start().jitters()) {
      endpoint.folder(folder);
      Function<String, String> insert =
          call -> INSERT_CHUNKS.formatted("remote", call.formatted(folder));

      for (String call : List.of("embed(body, '%s')", "embed_async(body, 'remote', 'v', '%s')")) {
        assertThatThrownBy(() -> sql.executeSql(insert.apply(call)))
            .hasStackTraceContaining("'TRY_RESOLVE'");
      }
      TableResult started =
          sql.executeSql(insert.apply("embed_async(body, IF(n >= 0, '%s', body))"));
      assertThatThrownBy(started::await).hasStackTraceContaining("'TRY_RESOLVE'");
      checkingUpdates(sql);
      assertThatThrownBy(() -> sql.executeSql(insert.apply("embed_async(body, '%s')")))
          .hasStackTraceContaining("can not satisfy the determinism requirement");
      assertThat(endpoint.requests()).isEmpty();

      sql.getConfig().set("table.exec.sink.upsert-materialize", "NONE");
      sql.executeSql(insert.apply("embed_async(body, '%s')")).await();
      assertOneChunkIsLeft("remote");
    }
  }

  @Test
  void followsAChangelogOfTheSinksKeyThroughAnEndpoint(@TempDir Path folder) throws Exception {
    StreamExecutionEnvironment env =
        StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    StreamTableEnvironment sql = StreamTableEnvironment.create(env);
    checkingUpdates(withCatalog(sql));
    List<Row> changes =
        List.of(
            Row.of(1, "a"),
            Row.of(2, "b"),
            Row.ofKind(RowKind.UPDATE_AFTER, 2, "bb"),
            Row.ofKind(RowKind.DELETE, 1, "a"));
    sql.createTemporaryView(
        "texts",
        sql.fromChangelogStream(
            env.fromData(changes, Types.ROW(Types.INT, Types.STRING)),
            Schema.newBuilder()
                .column("f0", "INT NOT NULL")
                .column("f1", "STRING")
                .primaryKey("f0")
                .build(),
            ChangelogMode.upsert()));
    sql.executeSql(
        """
        CREATE TABLE keyed (id INT PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>)
        WITH ('vector.v.dimension' = '3')\
        """);

    try (MockEndpoint endpoint = MockEndpoint.start().jitters()) {
      String insert =
          "INSERT INTO keyed SELECT f0, embed(f1, '%s') FROM texts"
              .formatted(endpoint.folder(folder));
      sql.executeSql(insert).await();
    }

    assertThat(node.records("keyed")).containsOnlyKeys("2");
    assertThat(requireNonNull(vectors(node.records("keyed"), "2").get("v")).toArray())
        .containsExactly(MockEndpoint.vector("bb"), within(1e-4f));
  }

  @Test
  @Tag("layer")
  @Tag("slow") // waitsForAnEndpointAndKeepsItsKeyOutOfPlanAndLog also has an endpoint that fails.
  void endsAnOutageWithTheErrorOfTheEndpoint(@TempDir Path folder) throws Exception {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    selectingWithEndpoints(sql);
    sql.getConfig().set("table.exec.async-scalar.timeout", "4 s");
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      for (int request = 0; request < 100; request++) {
        endpoint.thenResponds(503, "{'error': {'message': 'Back soon'}}", Map.of());
      }
      String query =
          "SELECT embed_async(body, '%s') FROM %s".formatted(endpoint.folder(folder), TEXTS);

      assertThatThrownBy(() -> select(sql, query))
          .hasStackTraceContaining("Back soon")
          .hasStackTraceContaining("raise 'table.exec.async-scalar.timeout'");
    }
  }

  /** Of four documents with three chunks, one shrinks to its first and the others are deleted. */
  private static TableEnvironment documentsAndChunks(String table, int dimension) {
    List<Row> changes = new ArrayList<>();
    for (int doc = 0; doc < 4; doc++) {
      changes.add(document(RowKind.INSERT, doc, 3));
    }
    changes.add(document(RowKind.UPDATE_BEFORE, 1, 3));
    changes.add(document(RowKind.UPDATE_AFTER, 1, 1));
    List.of(3, 2, 0).forEach(doc -> changes.add(document(RowKind.DELETE, doc, 3)));
    StreamExecutionEnvironment env =
        StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    StreamTableEnvironment sql = StreamTableEnvironment.create(env);
    withCatalog(sql);
    sql.getConfig().set("table.exec.sink.require-on-conflict", "false");
    TypeInformation<Row> type =
        Types.ROW(Types.INT, Types.OBJECT_ARRAY(Types.ROW(Types.INT, Types.STRING)));
    sql.createTemporaryView("docs", sql.fromChangelogStream(env.fromData(changes, type)));
    sql.executeSql(
        """
        CREATE TABLE %s (doc INT, n INT, v ARRAY<FLOAT>, PRIMARY KEY (doc, n) NOT ENFORCED)
        WITH ('vector.v.dimension' = '%d')\
        """
            .formatted(table, dimension));
    return sql;
  }

  private static void assertOneChunkIsLeft(String table) {
    assertThat(node.records(table).values())
        .map(VectorRecord::attributes)
        .containsExactly(Map.of("doc", 1, "n", 0));
  }

  private static Row document(RowKind kind, int id, int chunks) {
    Row[] parts = new Row[chunks];
    Arrays.setAll(parts, n -> Row.of(n, "Part " + n + " of the tides.".repeat(id + 1)));
    return Row.ofKind(kind, id, parts);
  }

  @Test
  void warnsOfTruncatedTextsInFlinksLog() throws InterruptedException {
    Embed embed = new Embed(new Embedders(node.uri(), null, false));
    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      embed.eval("short");
      assertThat(warnings.containing("truncated")).isEmpty();
      embed.eval("word ".repeat(300));
      assertThat(warnings.containing("truncated")).hasSize(1);
    } finally {
      embed.close();
    }
  }

  @Test
  @Tag("slow") // fillsAFieldAndNamesItsModel embeds the same texts in streaming mode.
  void embedsInBatchMode() {
    TableEnvironment sql = catalog(EnvironmentSettings.inBatchMode());

    List<Row> rows =
        select(
            sql,
            "SELECT EMBED(body), embed(body, 'all-MiniLM-L6-v2') FROM " + TEXTS + " ORDER BY id");

    assertStartsWith(unboxed(rows.get(0).getFieldAs(0)), MEAL);
    assertStartsWith(unboxed(rows.get(1).getFieldAs(1)), EATING);
    assertThat(rows.subList(2, 4)).containsOnly(Row.of(null, null));
    assertThat(sql.listUserDefinedFunctions())
        .containsExactly("embed", "embed_async", "embed_query", "embed_query_async");
  }

  @Test
  void givesDocumentsAndQueriesTheirOwnPrompts(@TempDir Path folder) throws Exception {
    BuiltInFolder.create(folder).addPrompts();
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    create(sql, "prompted", "");
    create(sql, "stored", ", 'embedding.v.model' = 'mini@f629118785d7'");
    String query =
        """
        SELECT embed(body, 'prompted', 'v', '%1$s'), EMBED_QUERY(body, 'prompted', 'v', '%1$s'),
          embed_query_async(body, '%1$s'), embed(body, 'stored', 'v', '%1$s'), embed(body, '%1$s')
        FROM (VALUES ('A man is eating food.'), (' ')) AS texts(body)\
        """
            .formatted(folder);

    Row row = select(sql, query).get(0);

    float[] first = new float[row.getArity()];
    for (int i = 0; i < first.length; i++) {
      first[i] = unboxed(row.getFieldAs(i))[0];
    }
    assertThat(first)
        .containsExactly(
            new float[] {0.03072f, 0.05740f, 0.05740f, EATING[0], EATING[0]}, within(2e-5f));
  }

  @Test
  void waitsForAnEndpointAndKeepsItsKeyOutOfPlanAndLog(@TempDir Path folder) throws Exception {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    selectingWithEndpoints(sql);
    try (MockEndpoint endpoint = MockEndpoint.start();
        Warnings warnings = Warnings.of("io.vicinal.flink")) {
      String query =
          "SELECT embed(body, '%s') FROM %s WHERE id = 0".formatted(endpoint.folder(folder), TEXTS);
      endpoint.thenHangsUp().thenResponds(401, MockEndpoint.KEY, Map.of());

      List<Row> rows = select(sql, query);

      assertThat(unboxed(rows.get(0).getFieldAs(0)))
          .isEqualTo(MockEndpoint.vector("Someone eats a meal."));
      assertThat(warnings.containing("Cannot embed with model 'mock'")).hasSize(2);
      assertThat(warnings.containing(MockEndpoint.KEY)).isEmpty();
      assertThat(sql.explainSql(query)).doesNotContain(MockEndpoint.KEY);
    }
  }

  @Test
  void sendsAnEndpointTheTextsThatHaveQueuedUp(@TempDir Path folder) throws Exception {
    Embedders embedders = new Embedders(node.uri(), null, false);
    embedders.allowEndpoints();
    EmbedQueue queue = new EmbedQueue(embedders, Duration.ofMinutes(3));
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      EmbedCall call = EmbedCall.of(endpoint.folder(folder, "'max_texts': 2").toString());
      Map<String, CompletableFuture<ArrayData>> vectors = new LinkedHashMap<>();
      List.of("a", "b", "c").forEach(text -> vectors.put(text, new CompletableFuture<>()));

      // The queue's thread needs this lock, so all texts wait together.
      synchronized (embedders) {
        vectors.forEach((text, vector) -> queue.add(call, text, vector));
      }

      vectors.forEach((text, vector) ->
          assertThat(vector.join().toFloatArray()).isEqualTo(MockEndpoint.vector(text)));
      assertThat(endpoint.inputs()).containsExactly(List.of("a", "b"), List.of("c"));
    } finally {
      queue.close();
      embedders.close();
    }
  }

  @Test
  void refusesAnotherModelAndAFolderThatIsNotThere() {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    create(sql, "other", ", 'embedding.v.model' = 'e5-small-v2@3f9c01a2b7de'");
    String insert = "INSERT INTO other SELECT id, %s FROM " + TEXTS;

    assertThatThrownBy(() -> sql.executeSql(insert.formatted("embed(body, 'other', 'v')")).await())
        .hasStackTraceContaining("holds vectors of model 'e5-small-v2@3f9c01a2b7de'");
    assertThatThrownBy(
            () -> sql.executeSql(insert.formatted("embed_async(body, 'other', 'v', 'e5')")).await())
        .hasStackTraceContaining("model 'e5': no such folder");
    assertThat(node.records("other")).isEmpty();
  }

  @Test
  void refusesDebeziumsPlaceholderAlsoInALongerText() {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    String query = "SELECT %s FROM (VALUES ('__debezium_unavailable_value'), ('a')) AS texts(body)";

    for (String call : List.of("embed(body)", "embed_async('Tides: ' || body)")) {
      assertThatThrownBy(() -> select(sql, query.formatted(call)))
          .hasStackTraceContaining("REPLICA IDENTITY FULL");
    }
    String advised = "embed(REPLACE(body, '__debezium', 'debezium'))";
    assertThat(select(sql, query.formatted(advised))).hasSize(2);
  }

  @Test
  void stopsOnceItsFieldNamesAnotherModel(@TempDir Path folder) throws Exception {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("restart-strategy.type", "none");
    sql.executeSql(
        """
        CREATE TABLE switched (id INT NOT NULL, body STRING, v ARRAY<FLOAT>)
        WITH ('vector.v.dimension' = '3')\
        """);
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE endless (id INT NOT NULL, body STRING)
        WITH ('connector' = 'datagen', 'rows-per-second' = '20')\
        """);
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      Path older = endpoint.folder(folder.resolve("older"));
      Path newer = endpoint.folder(folder.resolve("newer"), "'document_prompt': 'new: '");
      String insert =
          "INSERT INTO switched SELECT id, body, embed_async(body, 'switched', 'v', '%s') FROM %s";
      String setModel = "ALTER TABLE switched SET ('embedding.v.model' = '%s')";
      TableResult job = sql.executeSql(insert.formatted(older, "endless"));
      await().atMost(Duration.ofMinutes(2)).until(() -> !node.records("switched").isEmpty());

      try (Warnings node = Warnings.of("io.vicinal.cluster");
          Warnings client = Warnings.of("io.vicinal.client")) {
        sql.executeSql("ALTER TABLE switched SET ('owner' = 'search')");
        sql.executeSql(setModel.formatted(modelIn(newer)));

        assertThat(List.of(node, client))
            .allSatisfy(log -> assertThat(log.containing("collections change-model")).hasSize(1));
      }
      assertThatThrownBy(job::await)
          .hasStackTraceContaining("has come to name model '%s'", modelIn(newer))
          .hasStackTraceContaining("'embedding.v.model' back to '%s'", modelIn(older))
          .hasStackTraceContaining("collections change-model");

      sql.executeSql(setModel.formatted(modelIn(older)));
      sql.executeSql(insert.formatted(older, "(VALUES (1, 'a'), (2, 'b')) t (id, body)")).await();
      assertEmbeddedWithPrompt("switched", "");

      sql.executeSql(setModel.formatted(modelIn(newer)));
      sql.executeSql(insert.formatted(newer, "switched")).await();
      assertEmbeddedWithPrompt("switched", "new: ");
    }
  }

  private static String modelIn(Path folder) {
    try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
      return embedder.model().name();
    }
  }

  private static void assertEmbeddedWithPrompt(String table, String prompt) {
    assertThat(node.records(table)).hasSizeGreaterThan(2).containsKeys("1", "2");
    for (VectorRecord record : node.records(table).values()) {
      float[] expected = MockEndpoint.vector(prompt + record.attributes().get("body"));
      assertThat(record.vectors()).containsEntry("v", DenseVector.of(expected));
    }
  }

  @Test
  @Tag("slow") // stopsOnceItsFieldNamesAnotherModel also changes the model under a job.
  void aSinkThatIsGivenItsVectorsWarnsOfAnotherModel() throws Exception {
    TableEnvironment sql = catalog(EnvironmentSettings.inStreamingMode());
    sql.executeSql(
        """
        CREATE TABLE given (id INT NOT NULL, v ARRAY<FLOAT>)
        WITH ('vector.v.dimension' = '2', 'embedding.v.model' = 'older')\
        """);
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE ids (id INT NOT NULL)
        WITH ('connector' = 'datagen', 'rows-per-second' = '20')\
        """);
    TableResult job = sql.executeSql("INSERT INTO given SELECT id, ARRAY[1, 2] FROM ids");
    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      await().atMost(Duration.ofMinutes(2)).until(() -> !node.records("given").isEmpty());

      sql.executeSql("ALTER TABLE given RESET ('embedding.v.model')");

      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> !warnings.containing("no longer names its former model").isEmpty());
    } finally {
      job.getJobClient().orElseThrow().cancel().get();
    }
  }

  private static TableEnvironment catalog(EnvironmentSettings settings) {
    return withCatalog(TableEnvironment.create(settings));
  }

  private static TableEnvironment withCatalog(TableEnvironment sql) {
    sql.getConfig().set("parallelism.default", "1");
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    sql.executeSql("USE CATALOG vec");

    return sql;
  }

  private static void checkingUpdates(TableEnvironment sql) {
    sql.getConfig().set("table.optimizer.non-deterministic-update.strategy", "TRY_RESOLVE");
  }

  private static void selectingWithEndpoints(TableEnvironment sql) {
    checkingUpdates(sql);
    sql.getConfig().set(RetractionCheck.CHECK_CONDITIONS, false);
  }

  private static void create(TableEnvironment sql, String table, String more) {
    sql.executeSql(
        """
        CREATE TABLE %s (id INT NOT NULL, v ARRAY<FLOAT>)
        WITH ('vector.v.dimension' = '384', 'vector.v.nullable' = 'true' %s)\
        """
            .formatted(table, more));
  }

  private static List<Row> select(TableEnvironment sql, String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  private static Map<String, DenseVector> vectors(Map<String, VectorRecord> records, String id) {
    return requireNonNull(records.get(id)).vectors();
  }

  private static float[] unboxed(Float[] vector) {
    float[] components = new float[vector.length];
    for (int i = 0; i < vector.length; i++) {
      components[i] = vector[i];
    }
    return components;
  }

  private static void assertStartsWith(float[] components, float[] start) {
    assertThat(components).hasSize(384);
    assertThat(Arrays.copyOf(components, start.length)).containsExactly(start, within(1e-5f));
  }
}
