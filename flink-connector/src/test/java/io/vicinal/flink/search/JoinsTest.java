package io.vicinal.flink.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.api.VectorCollection;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.compat.FlinkRelease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.functions.ScalarFunction;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches and lookups through SQL, against a node in the same process. */
public final class JoinsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final boolean HAS_VECTOR_SEARCH = FlinkRelease.running().isAtLeast(2, 2);
  private static final boolean SHOWS_MAPS = FlinkRelease.running().isAtLeast(2, 3);

  private static TestNode node;

  private TableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
    Points.create(node, "points");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void declare() {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("parallelism.default", "1");
    sql.executeSql("CREATE FUNCTION search_now AS '" + VicinalSearch.class.getName() + "'");
    sql.executeSql("CREATE FUNCTION search_later AS '" + VicinalAsyncSearch.class.getName() + "'");
    sql.executeSql(
        """
        CREATE TABLE points (owner STRING, name STRING PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>,
          x DOUBLE) WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'points')\
        """
            .formatted(node.uri()));
    sql.executeSql(
        """
        CREATE VIEW q AS SELECT *, PROCTIME() AS arrived FROM (VALUES
          (1, CAST(ARRAY[0, 0] AS ARRAY<FLOAT>), 'O''Hara', 'two'),
          (2, CAST(ARRAY[9, 0] AS ARRAY<FLOAT>), 'Ann', 'four'),
          (3, CAST(NULL AS ARRAY<FLOAT>), 'Ann', 'one'),
          (4, CAST(ARRAY[1, 0] AS ARRAY<FLOAT>), CAST(NULL AS STRING), ''))
          AS given (n, v, owner, name)\
        """);
  }

  private List<Row> rows(String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  /** The first argument of the functions, with further keys and values. */
  private static String map(String... more) {
    return SHOWS_MAPS ? "MAP[" + entries("'%s', '%s'", more) + "]" : json(more);
  }

  private static String json(String... more) {
    return "'{" + entries("\"%s\": \"%s\"", more) + "}'";
  }

  private static String entries(String format, String... more) {
    List<String> words = new ArrayList<>(List.of("uri", node.uri(), "collection", "points"));
    words.addAll(List.of("field", "v", "columns", "name STRING, x DOUBLE"));
    words.addAll(List.of(more));
    return String.join(", ", Collections.nCopies(words.size() / 2, format))
        .formatted(words.toArray());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void vectorSearchFiltersBeforeItCountsAndScoresByDistance(boolean async) {
    assumeTrue(HAS_VECTOR_SEARCH);
    assertThat(
            rows(
                """
                SELECT n, x, score FROM q LEFT JOIN LATERAL TABLE(VECTOR_SEARCH(
                  TABLE points, DESCRIPTOR(v), q.v, 2,
                  MAP['async', '%s', 'filter', 'x <> 2', 'max-distance', '5.5', 'ef', '10']
                )) ON TRUE\
                """
                    .formatted(async)))
        .containsExactlyInAnyOrderElementsOf(nearestTwoWithinReach());
  }

  @Test
  @Tag("slow") // eachRowHasItsOwnFilterBesideThatOfAll also searches with the function.
  void theFunctionEqualsVectorSearch() {
    assertThat(
            rows(
                """
                SELECT n, x, score
                FROM q LEFT JOIN LATERAL TABLE(search_now(%s, q.v, 2)) AS p ON TRUE\
                """
                    .formatted(json("filter", "x <> 2", "max-distance", "5.5", "ef", "10"))))
        .containsExactlyInAnyOrderElementsOf(nearestTwoWithinReach());
  }

  private static List<Row> nearestTwoWithinReach() {
    return List.of(
        Row.of(1, 1.0, 1.0),
        Row.of(1, 3.0, 3.0),
        Row.of(2, 4.0, 5.0),
        Row.of(3, null, null),
        Row.of(4, 1.0, 0.0),
        Row.of(4, 3.0, 2.0));
  }

  @Test
  void vectorSearchSeesTheSnapshotThatItIsPinnedTo() {
    assumeTrue(HAS_VECTOR_SEARCH);
    assertThat(
            rows(
                """
                SELECT * FROM TABLE(VECTOR_SEARCH(TABLE points, DESCRIPTOR(v),
                  CAST(ARRAY[0, 0] AS ARRAY<FLOAT>), 1, MAP['snapshot', 'early']))\
                """))
        .containsExactly(Row.of("O'Hara", "two", new Float[] {2f, 0f}, 2.0, 2.0));
  }

  @Test
  @Tag("slow") // lookupsKeepToPushedConditionsAndToEveryEquality also has two lookups of one table.
  void twoLookupsThatDifferInAPushedConditionAreNotTakenForOne() {
    String lookup =
        """
        SELECT p.x FROM q JOIN points FOR SYSTEM_TIME AS OF q.arrived AS p
        ON p.name = q.name AND p.owner %s 'Ann'
        """;
    assertThat(rows(lookup.formatted("=") + " UNION ALL " + lookup.formatted("<>")))
        .containsExactlyInAnyOrder(Row.of(1.0), Row.of(2.0), Row.of(4.0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ARRAY[9, 0]", "ARRAY[0.1, 0.2]"})
  void aQueryOfOtherNumbersIsNotReadAsFloats(String query) {
    assumeTrue(HAS_VECTOR_SEARCH);
    assertThatThrownBy(() ->
            rows(
                "SELECT x FROM TABLE(VECTOR_SEARCH(TABLE points, DESCRIPTOR(v), %s, 1))"
                    .formatted(query)))
        .hasStackTraceContaining("expected CAST(… AS ARRAY<FLOAT>)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"search_now", "search_later"})
  void eachRowHasItsOwnFilterBesideThatOfAll(String function) {
    assumeTrue(HAS_VECTOR_SEARCH || function.equals("search_now"));
    assertThat(
            rows(
                """
                SELECT n, p.name, p.x, p.score
                FROM q, LATERAL TABLE(%s(%s, q.v, 2, 'owner = ? AND x >= ?', q.owner, q.n)) AS p\
                """
                    .formatted(function, map("filter", "x < 4"))))
        .containsExactlyInAnyOrder(Row.of(1, "two", 2.0, 2.0), Row.of(2, "three", 3.0, 6.0));
  }

  @Test
  @Tag("slow") // eachRowHasItsOwnFilterBesideThatOfAll also filters by each row.
  void theFilterMayBeAColumnOrLeftOut() {
    assertThat(
            rows(
                """
                SELECT n, own.name, plain.name
                FROM (SELECT *, CASE n WHEN 1 THEN 'x > 2' WHEN 2 THEN 'x > 9' END AS f FROM q) AS r
                LEFT JOIN LATERAL TABLE(search_now(%1$s, r.v, 1, r.f)) AS own ON TRUE
                LEFT JOIN LATERAL TABLE(search_now(%1$s, r.v, 1)) AS plain ON TRUE\
                """
                    .formatted(map())))
        .containsExactlyInAnyOrder(
            Row.of(1, "three", "one"),
            Row.of(2, null, "four"),
            Row.of(3, null, null),
            Row.of(4, null, "one"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lookupsKeepToPushedConditionsAndToEveryEquality(boolean async) {
    String query =
        """
        SELECT /*+ LOOKUP('table'='a', 'async'='%1$s'), LOOKUP('table'='b', 'async'='%1$s') */
          n, a.x, b.x
        FROM q
        LEFT JOIN points FOR SYSTEM_TIME AS OF q.arrived AS a
          ON a.name = q.name AND a.owner <> 'Ann'
        LEFT JOIN points FOR SYSTEM_TIME AS OF q.arrived AS b
          ON b.name = q.name AND b.owner = q.owner\
        """
            .formatted(async);

    String plan = sql.explainSql(query);
    assertThat(plan.contains("async=[ORDERED")).as(plan).isEqualTo(async);
    assertThat(rows(query))
        .containsExactlyInAnyOrder(
            Row.of(1, 2.0, 2.0), Row.of(2, 4.0, null), Row.of(3, null, 1.0), Row.of(4, null, null));
  }

  @Test
  void aCachedLookupDoesNotSeeWhatWasWrittenSince() {
    Points.create(node, "moving");
    sql.createTemporaryFunction("move_one", MoveOne.class);
    assertThat(
            rows(
                """
                SELECT /*+ LOOKUP('table'='p', 'async'='false') */ p.x, move_one(p.x)
                FROM (SELECT *, PROCTIME() AS arrived FROM (VALUES 'one', 'one') AS t (name)) AS r
                JOIN points /*+ OPTIONS('collection' = 'moving', 'lookup.cache' = 'PARTIAL',
                  'lookup.partial-cache.max-rows' = '10') */
                FOR SYSTEM_TIME AS OF r.arrived AS p ON p.name = r.name\
                """))
        .containsExactly(Row.of(1.0, true), Row.of(1.0, true));
    assertThat(node.records("moving").values()).contains(Points.point("one", 2, "Ann"));
  }

  /** Writes the record that was looked up, before the next row is. */
  public static final class MoveOne extends ScalarFunction {
    private static final long serialVersionUID = 1L;

    public boolean eval(Double x) {
      VectorCollection moving = node.collection("moving");
      moving.upsert(List.of(Points.point("one", x.floatValue() + 1, "Ann")));
      return true;
    }
  }

  @Test
  void refusesWhatCannotWorkWhenItIsPlanned() {
    if (HAS_VECTOR_SEARCH) {
      refused(
          "unknown keys [filter-column]",
          """
          q, LATERAL TABLE(VECTOR_SEARCH(
            TABLE points, DESCRIPTOR(v), q.v, 1, MAP['filter-column', 'owner']))\
          """);
    } else {
      refused(
          "needs Flink 2.2 or later; use " + VicinalSearch.class.getName(),
          "q, LATERAL TABLE(search_later(%s, q.v, 1))".formatted(map()));
    }
    refused(
        "unknown keys [api-key]",
        "q, LATERAL TABLE(search_now(%s, q.v, 1))".formatted(map("api-key", "secret")));
    refused(
        "value 1 of a filter is of type ARRAY<FLOAT>",
        "q, LATERAL TABLE(search_now(%s, q.v, 1, 'x = ?', q.v))".formatted(map()));
    refused("no key 'columns'", "q, LATERAL TABLE(search_now('{\"ef\": 9}', q.v, 1))");
    refused("expected a JSON object", "q, LATERAL TABLE(search_now('{\"filter\": null}', q.v, 1))");
    refused(
        SHOWS_MAPS ? "no key 'columns'" : "as a JSON literal",
        "q, LATERAL TABLE(search_now(MAP['field', 'v'], q.v, 1))");
    refused(
        "expected an equality with the primary key 'name'",
        "q JOIN points FOR SYSTEM_TIME AS OF q.arrived AS p ON p.owner = q.owner");
    refused(
        "expected NONE or PARTIAL",
        """
        q JOIN points /*+ OPTIONS('lookup.cache' = 'FULL') */
        FOR SYSTEM_TIME AS OF q.arrived AS p ON p.name = q.name\
        """);
  }

  private void refused(String error, String from) {
    assertThatThrownBy(() -> sql.explainSql("SELECT * FROM " + from))
        .hasStackTraceContaining(error);
  }
}
