package io.vicinal.flink.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.compat.FlinkRelease;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.StatementSet;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs queries through an endpoint that never gives a text the same vector twice. */
final class RetractionsTest {
  // Each job has a Flink of its own, so that those which fail at once cannot keep its slots.

  private static final String STRATEGY = "table.optimizer.non-deterministic-update.strategy";
  private static final String REMEDY = "SET '" + STRATEGY + "' = 'TRY_RESOLVE'";
  private static final String CHECK_CONDITIONS = "vicinal.embed.check-conditions";
  private static final String WAIVER = "SET '" + CHECK_CONDITIONS + "' = 'false'";
  private static final String FLINKS_REFUSAL = "can not satisfy the determinism requirement";
  private static final String INSERTS = "(VALUES (1, 'a'), (2, 'b')) AS inserts (id, body)";
  private static final String PLAIN_JOIN =
      "SELECT e.id, v FROM (%s) e JOIN (VALUES (1), (2)) AS wanted (id) ON e.id = wanted.id";

  /** Operators that look for the row of a retraction by its values. */
  enum Operator {
    /** The count changes after the delete, and so meets whatever the join has kept. */
    JOIN("SELECT id, v FROM (%1$s) JOIN (SELECT COUNT(v) AS n FROM (%1$s)) ON id <= n + 1"),
    RANK(
        """
        SELECT id, v FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY id ORDER BY body) AS n
          FROM (%s)) WHERE n <= 2\
        """),
    AGGREGATION("SELECT id, v FROM (%s) GROUP BY id, v");

    private final String query;

    Operator(String query) {
      this.query = query;
    }
  }

  private static TestNode node;
  private static int tables;

  private MockEndpoint endpoint;
  private Path folder;
  private StreamTableEnvironment sql;
  private String table;

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  /** In the views {@code texts} and {@code keyed}, row 1 is deleted and row 2 stays. */
  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    endpoint = MockEndpoint.start().jitters();
    folder = endpoint.folder(directory, "'max_texts': 1");
    StreamExecutionEnvironment env =
        StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    sql = StreamTableEnvironment.create(env);
    sql.getConfig().set("table.exec.sink.require-on-conflict", "false");
    useCatalog(sql);
    var changes =
        env.fromData(
            List.of(Row.of(1, "a"), Row.of(2, "b"), Row.ofKind(RowKind.DELETE, 1, "a")),
            Types.ROW_NAMED(new String[] {"id", "body"}, Types.INT, Types.STRING));
    Schema.Builder columns = Schema.newBuilder().column("id", "INT NOT NULL");
    columns.column("body", "STRING");
    sql.createTemporaryView("texts", sql.fromChangelogStream(changes, columns.build()));
    sql.createTemporaryView(
        "keyed", sql.fromChangelogStream(changes, columns.primaryKey("id").build()));
    table = "vectors" + tables++;
    sql.executeSql(
        """
        CREATE TABLE %s (id INT PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>)
        WITH ('vector.v.dimension' = '3')\
        """
            .formatted(table));
  }

  @AfterEach
  void stop() {
    endpoint.close();
  }

  @ParameterizedTest
  @EnumSource(names = "JOIN")
  @FullRunSource({"RANK", "AGGREGATION"})
  @Tag("layer")
  void refusesAnOperatorThatWouldMissADelete(Operator operator) {
    // Or the materializer would be a reason to refuse, whatever precedes it.
    sql.getConfig().set("table.exec.sink.upsert-materialize", "NONE");
    for (String function : List.of("embed", "embed_async")) {
      String query = operator.query.formatted(embedded(function, "texts"));

      sql.getConfig().set(STRATEGY, "IGNORE");
      assertRefused(query, REMEDY);
      sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
      assertRefused(query, FLINKS_REFUSAL);
    }
  }

  @Test
  @Tag("slow") // refusesAnOperatorThatWouldMissADelete has the same refusal with a sink of Vicinal.
  void refusesItAlsoWithoutASinkOfVicinal() {
    String query = PLAIN_JOIN.formatted(embedded("embed", "texts"));

    assertThatThrownBy(() -> select(sql, query)).hasStackTraceContaining(REMEDY);
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    assertThatThrownBy(() -> select(sql, query)).hasStackTraceContaining(FLINKS_REFUSAL);
    assertThat(endpoint.requests()).isEmpty();
  }

  @Test
  @Tag("slow") // refusesAnEndpointBeforeTheUpsertMaterializer also refuses a computed model.
  void refusesAnEndpointThatThePlannerCannotRecognize() {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    for (String computed : List.of("IF(id > 0, '%s', body)", "TRIM(' %s')")) {
      String embedded = "SELECT *, embed(body, " + computed.formatted(folder) + ") AS v FROM texts";

      assertRefused(PLAIN_JOIN.formatted(embedded), "by a literal");
    }
  }

  @Test
  @Tag("layer")
  void refusesAThresholdThatARowMayPassAndItsDeleteNot() {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    sql.getConfig().set("table.exec.sink.upsert-materialize", "NONE");
    // The endpoint adds one ulp with each request, and the delete is the third.
    String near = "e.v[1] < " + (1 + 2.5 * Math.ulp(1f));
    String filter = "SELECT id, v FROM (%s) e WHERE " + near;
    String join = "SELECT e.id, v FROM keyed k JOIN (%s) e ON e.id = k.id AND (k.body = '' OR %s)";

    assertRefused(filter.formatted(embedded("embed", "keyed")), "filter or join by (ITEM(v, 1) <");
    assertRefused(filter.formatted(embedded("embed_async", "keyed")), "filter or join by");
    assertRefused(join.formatted(embedded("embed", "keyed"), near), "filter or join by");
    String flagged =
        "SELECT *, IF(%s, 1, 0) AS near FROM (%s) e".formatted(near, embedded("embed", "keyed"));
    assertRefused(join.formatted(flagged, "e.near = 1"), "filter or join by");
    String exploded =
        "SELECT id, ARRAY[x, x, x] FROM (%s), UNNEST(v) AS components (x)"
            .formatted(embedded("embed", "keyed"));
    assertRefused(exploded, "UNNEST");
    sql.getConfig().set("table.optimizer.multi-join.enabled", "true");
    assertRefused(join.formatted(embedded("embed", "keyed"), near), "filter or join by");
  }

  @Test
  // refusesAThresholdThatARowMayPassAndItsDeleteNot has this threshold before Vicinal's sink.
  @Tag("slow")
  void refusesAThresholdBeforeAnotherConnectorsSink() {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    String query = "SELECT id FROM (%s) e WHERE e.v[1] < " + (1 + 2.5 * Math.ulp(1f));

    assertThatThrownBy(() -> select(sql, query.formatted(embedded("embed", "keyed"))))
        .hasStackTraceContaining(WAIVER);
    assertThat(endpoint.requests()).isEmpty();
  }

  @Test
  @Tag("slow") // refusesAThresholdThatARowMayPassAndItsDeleteNot has the same refusal.
  void refusesAThresholdBeforeATopicThatSharesItsCallWithVicinal() throws Exception {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    sql.getConfig().set("table.optimizer.reuse-optimize-block-with-digest-enabled", "true");
    // The job is refused before it would look for a broker.
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE near (id INT PRIMARY KEY NOT ENFORCED) WITH (
          'connector' = 'upsert-kafka', 'topic' = 'near', 'key.format' = 'raw',
          'value.format' = 'raw', 'properties.bootstrap.servers' = '127.0.0.1:%d')\
        """
            .formatted(TestPorts.reserve()));
    String shared = embedded("embed", "keyed");
    StatementSet both =
        sql.createStatementSet()
            .addInsertSql("INSERT INTO %s SELECT id, v FROM (%s)".formatted(table, shared))
            .addInsertSql("INSERT INTO near SELECT id FROM (%s) WHERE v[1] < 2".formatted(shared));

    assertThatThrownBy(both::explain)
        .hasStackTraceContaining("filter or join by (ITEM(v, 1) <")
        .hasStackTraceContaining("write the vectors to a table and query that");

    // The deleted row passes this threshold and its delete, which is the third request, does not.
    String stored = "SELECT id FROM %s WHERE v[1] < %s".formatted(table, 1 + 2.5 * Math.ulp(1f));
    assertThat(write("SELECT id, v FROM (" + shared + ")")).containsOnly("2");
    assertThat(sql.explainSql("INSERT INTO near " + stored)).contains("near");
    assertThat(select(sql, stored)).containsExactly(Row.of(2));

    sql.getConfig().set(CHECK_CONDITIONS, "false");
    assertThat(both.explain()).contains("Reused");
  }

  @Test
  @Tag("slow") // needsNoSettingForInsertsIntoVicinal also accepts a stream of inserts.
  void searchesWithTheVectorsOfQuestionsThatOnlyInsert() throws Exception {
    assumeTrue(FlinkRelease.running().isAtLeast(2, 2), "VECTOR_SEARCH");
    write("VALUES (7, ARRAY[1, 1, 97])");
    String query =
        """
        SELECT question, id FROM (
          SELECT id AS question, %s(body, '%s') AS asked FROM %s
        ) q, LATERAL TABLE(VECTOR_SEARCH(TABLE %s, DESCRIPTOR(v), q.asked, 1))\
        """
            .formatted("embed_query_async", folder, INSERTS, table);

    assertThat(select(sql, query)).containsExactlyInAnyOrder(Row.of(1, 7), Row.of(2, 7));
    String counts =
        "SELECT id, ARRAY[CAST(COUNT(*) AS FLOAT), 1, 1] FROM (%s) GROUP BY id".formatted(query);
    assertThat(sql.explainSql("INSERT INTO " + table + " " + counts)).contains("GroupAggregate");
  }

  @Test
  void takesTheWordOfAUserThatOnlyInsertsReachTheCall() {
    assertThatThrownBy(() -> select(sql, embedded("embed", INSERTS)))
        .hasStackTraceContaining("SET 'vicinal.embed.insert-only' = 'true'");
    sql.getConfig().set("vicinal.embed.insert-only", "true");
    assertThat(select(sql, embedded("embed", INSERTS))).hasSize(2);

    // Removing the key would not do: a job has copied it into the execution environment.
    sql.getConfig().set("vicinal.embed.insert-only", "false");
    assertThatThrownBy(() -> write(PLAIN_JOIN.formatted(embedded("embed", "texts"))))
        .hasStackTraceContaining("set it to 'false' after the statement");
    assertThat(node.records(table)).isEmpty();
  }

  @Test
  @Tag("slow") // refusesAThresholdThatARowMayPassAndItsDeleteNot has the same refusal.
  void refusesAThresholdBeforeAWindowThatMakesInsertsOfUpdates() {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    sql.createTemporaryView(
        "timed",
        sql.fromChangelogStream(
            sql.toChangelogStream(sql.from("keyed")),
            Schema.newBuilder()
                .column("id", "INT NOT NULL")
                .column("body", "STRING")
                .columnByExpression("t", "TO_TIMESTAMP_LTZ(id, 3)")
                .watermark("t", "t")
                .primaryKey("id")
                .build()));
    String query =
        """
        SELECT id, ARRAY[CAST(COUNT(*) AS FLOAT), 1, 1]
        FROM (SELECT id, t, embed_async(body, '%s') AS v FROM timed) WHERE v[1] < 2
        GROUP BY id, TUMBLE(t, INTERVAL '1' SECOND)\
        """
            .formatted(folder);

    assertRefused(query, "filter or join by");
  }

  @Test
  @Tag("slow") // The tests of endpoints in EmbedFunctionsTest select with the same setting.
  void leavesTheConditionsToAUserWhoSaysSo() {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    sql.getConfig().set(CHECK_CONDITIONS, "false");

    assertThat(select(sql, embedded("embed", INSERTS))).hasSize(2);
  }

  @Test
  @Tag("slow") // followsAChangelogOfTheSinksKeyThroughAnEndpoint also deletes by key.
  void deletesByKeyThroughAFilterOfTheSameSelect() throws Exception {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    String query =
        "SELECT id, embed_async(body, '%s') FROM keyed WHERE id * 0.5 < 9".formatted(folder);

    assertThat(write(query)).containsOnly("2");
  }

  @Test
  @Tag("slow") // One more job that deletes by key.
  void deletesByKeyAfterAnAggregationThatComesFirst() throws Exception {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    String texts = "(SELECT id, MAX(body) AS body FROM texts GROUP BY id)";

    assertThat(write("SELECT id, v FROM (" + embedded("embed", texts) + ")")).containsOnly("2");
  }

  @Test
  @Tag("slow") // One more job that deletes by key.
  void deletesByKeyAfterAJoinOfKeys() throws Exception {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    sql.getConfig().set(CHECK_CONDITIONS, "false");
    String query =
        "SELECT e.id, v FROM (%s) e JOIN keyed ON e.id = keyed.id AND e.body <> ''"
            .formatted(embedded("embed", "keyed"));

    assertThat(write(query)).containsOnly("2");
  }

  @Test
  void needsNoSettingForInsertsIntoVicinal() throws Exception {
    String query =
        """
        SELECT id, embed_async(body, '%1$s') FROM %2$s
        UNION ALL SELECT id + 2, embed(body, IF(id > 0, '%1$s', body)) FROM %2$s\
        """
            .formatted(folder, INSERTS);

    assertThat(write(query)).containsOnly("1", "2", "3", "4");
  }

  @Test
  @Tag("slow") // needsNoSettingForInsertsIntoVicinal also accepts a query without retractions.
  void needsNoSettingInBatchMode() {
    TableEnvironment batch = TableEnvironment.create(EnvironmentSettings.inBatchMode());
    batch.getConfig().set("parallelism.default", "1");
    useCatalog(batch);

    assertThat(select(batch, PLAIN_JOIN.formatted(embedded("embed", INSERTS)))).hasSize(2);
  }

  @Test
  void leavesALocalModelDeterministicBesideAnEndpoint() {
    sql.getConfig().set(STRATEGY, "TRY_RESOLVE");
    String local = "SELECT *, embed(body, '" + SentenceEmbedder.BUILT_IN + "') AS v FROM texts";
    String query =
        "SELECT id, v FROM (%s) UNION ALL (%s)"
            .formatted(embedded("embed", INSERTS), PLAIN_JOIN.formatted(local));

    assertThat(sql.explainSql(query)).contains(SentenceEmbedder.BUILT_IN);
  }

  private String embedded(String function, String source) {
    return "SELECT id, body, %s(body, '%s') AS v FROM %s".formatted(function, folder, source);
  }

  private void assertRefused(String query, String reason) {
    assertThatThrownBy(() -> assertThat(write(query)).containsOnly("2"))
        .hasStackTraceContaining(reason);
    assertThat(endpoint.requests()).isEmpty();
  }

  /** The ids that the collection has in the end. */
  private Set<String> write(String query) throws Exception {
    sql.executeSql("INSERT INTO " + table + " " + query).await();
    return node.records(table).keySet();
  }

  private static List<Row> select(TableEnvironment sql, String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  private static void useCatalog(TableEnvironment sql) {
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    sql.executeSql("USE CATALOG vec");
  }
}
