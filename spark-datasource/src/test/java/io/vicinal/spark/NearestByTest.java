package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.spark.connection.Connections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Joins on the index against Spark's own cross product, which the switch brings back. */
@ExtendWith(SparkFixture.Extension.class)
final class NearestByTest {
  private static final String OURS = NearestTables.OURS;
  private static final String BY_DISTANCE = NearestTables.BY_DISTANCE;

  private final SparkFixture spark;

  NearestByTest(SparkFixture spark) {
    this.spark = spark;
  }

  @BeforeAll
  static void createCollections(SparkFixture spark) {
    Dialect.assume("4.2");
    NearestTables.create(spark);
  }

  @AfterEach
  void holdsNoMemoryOfBatches() {
    assertThat(Connections.allocatedBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "near_euclidean, DISTANCE, vector_l2_distance",
    "near_cosine, SIMILARITY, vector_cosine_similarity",
    "near_dot, SIMILARITY, vector_inner_product"
  })
  // findsNearlyAllThroughTheIndex has each metric, and NearestByPlansTest an exact join.
  @Tag("slow")
  void findsExactlyWhatTheCrossProductFinds(String table, String direction, String function) {
    String join =
        "SELECT q.id, q.kind, t.id, t.title FROM near_queries q JOIN (SELECT id, v, upper(kind) AS"
            + " title FROM vec.default."
            + table
            + ") t EXACT NEAREST 7 BY "
            + direction
            + " "
            + function
            + "(t.v, q.v)";
    assertThat(spark.plan(join)).contains(OURS, "exact", "collection " + table, "strategy: probe");
    assertSameRows(join);
  }

  @ParameterizedTest
  @CsvSource({
    "near_euclidean, DISTANCE, vector_l2_distance",
    "near_cosine, SIMILARITY, vector_cosine_similarity",
    "near_dot, SIMILARITY, vector_inner_product"
  })
  void findsNearlyAllThroughTheIndex(String table, String direction, String function) {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN vec.default."
            + table
            + " t APPROX NEAREST 10 BY "
            + direction
            + " "
            + function
            + "(q.v, t.v)";
    assertThat(spark.plan(join)).contains(OURS, "approximate", "collection " + table);
    Set<Row> found = new HashSet<>(spark.rows(join));
    Set<Row> expected = new HashSet<>(NearestTables.crossProduct(spark, join));
    expected.retainAll(found);
    assertThat(expected.size()).isGreaterThanOrEqualTo(380);
  }

  @Test
  void filtersTheTargetBeforeNeighborsAreCounted() {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN (SELECT * FROM vec.default.near_euclidean"
            + " WHERE kind = 'noun' AND size BETWEEN 2 AND 6) t EXACT NEAREST 5"
            + BY_DISTANCE;
    assertThat(spark.plan(join))
        .contains(OURS, "pre-filter: kind = 'noun' AND size >= 2 AND size <= 6");
    assertSameRows(join);
  }

  @Test
  void filtersTheResultAfterNeighborsAreCounted() {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN vec.default.near_euclidean t EXACT NEAREST 5"
            + BY_DISTANCE
            + " WHERE t.kind = 'noun' AND q.size > 4";
    assertThat(spark.plan(join)).contains(OURS, "pre-filter: none");
    assertSameRows(join);
  }

  @Test
  // scansComputedColumnsAndTellsTheirDistance and NearestByPlansTest also have outer joins.
  @Tag("slow")
  void keepsQueriesWithoutNeighborsInOuterJoins() {
    String join =
        "SELECT q.n, t.id, t.label FROM odd_queries q LEFT OUTER JOIN (SELECT id, v,"
            + " coalesce(kind, 'none') AS label FROM vec.default.near_euclidean) t"
            + " EXACT NEAREST 2"
            + BY_DISTANCE;
    assertThat(spark.plan(join)).contains(OURS + " LeftOuter");
    assertSameRows(join);
    assertThat(spark.rows(join)).filteredOn(row -> row.getInt(0) == 2).hasSize(1);
  }

  @Test
  @Tag("slow") // returnsAllRecordsWhereKIsLarger also drops these queries.
  void dropsQueriesWithoutNeighborsInInnerJoins() {
    String join =
        "SELECT q.n, t.id FROM odd_queries q JOIN vec.default.near_euclidean t EXACT NEAREST 2"
            + BY_DISTANCE;
    assertThat(spark.plan(join)).contains(OURS + " Inner");
    assertSameRows(join);
  }

  @Test
  // LateralSearchTest.keepsQueriesWithoutNeighborsOnlyInOuterJoins also has the zero vector.
  @Tag("slow")
  void findsNothingForTheZeroVectorUnderCosine() {
    String join =
        "SELECT q.n, t.id FROM odd_queries q LEFT JOIN vec.default.near_cosine t EXACT NEAREST 2"
            + " BY SIMILARITY vector_cosine_similarity(q.v, t.v)";
    assertThat(spark.plan(join)).contains(OURS);
    assertSameRows(join);
  }

  @Test
  void returnsAllRecordsWhereKIsLarger() {
    String join =
        "SELECT q.n, count(*) FROM odd_queries q JOIN vec.default.near_euclidean t APPROX NEAREST"
            + " 5000"
            + BY_DISTANCE
            + " GROUP BY q.n";
    assertThat(spark.plan(join)).contains(OURS);
    assertThat(spark.rows(join).stream().map(Row::toString))
        .containsExactlyInAnyOrder("[1,300]", "[3,300]", "[5,300]");
  }

  @Test
  @Tag("slow") // filtersTheTargetBeforeNeighborsAreCounted also takes the filter of a subquery.
  void joinsACommonTableAndATemporaryView() {
    String common =
        "WITH nouns AS (SELECT id AS number, v AS vector FROM vec.default.near_euclidean WHERE kind"
            + " = 'noun') SELECT q.id, n.number FROM near_queries q JOIN nouns n EXACT NEAREST 3 BY"
            + " DISTANCE vector_l2_distance(q.v, n.vector)";
    assertThat(spark.plan(common)).contains(OURS, "pre-filter: kind = 'noun'");
    assertSameRows(common);
    spark.sql(
        "CREATE OR REPLACE TEMP VIEW verbs AS SELECT * FROM vec.default.near_euclidean WHERE kind ="
            + " 'verb'");
    String view =
        "SELECT q.id, t.id FROM near_queries q JOIN verbs t EXACT NEAREST 3" + BY_DISTANCE;
    assertThat(spark.plan(view)).contains(OURS, "pre-filter: kind = 'verb'");
    assertSameRows(view);
  }

  @Test
  @Tag("slow") // LateralSearchTest.joinsACollectionAndThenTheResultWithItself has the same joins.
  void joinsACollectionWithItself() {
    String join =
        "SELECT q.id, t.id FROM vec.default.near_euclidean q JOIN vec.default.near_euclidean t"
            + " EXACT NEAREST 2"
            + BY_DISTANCE
            + " WHERE q.id < 20";
    assertThat(spark.plan(join)).contains(OURS);
    assertSameRows(join);
    Dataset<Row> joined = spark.sql(join).toDF("a", "b");
    List<Row> rows = joined.collectAsList();
    long pairs =
        rows.stream()
            .mapToLong(x -> rows.stream().filter(y -> x.getLong(0) == y.getLong(1)).count())
            .sum();
    assertThat(joined.as("x").join(joined.as("y"), functions.expr("x.a = y.b")).count())
        .isEqualTo(pairs);
  }

  @Test
  void searchesWithAComputedQuery() {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN vec.default.near_euclidean t EXACT NEAREST 2 BY"
            + " DISTANCE vector_l2_distance(vector_normalize(q.v), t.v)";
    assertThat(spark.plan(join)).contains(OURS);
    assertSameRows(join);
  }

  @Test
  void tellsTheDistance() {
    String join =
        "SELECT q.n, t._distance, vector_l2_distance(q.v, t.v) FROM odd_queries q JOIN"
            + " vec.default.near_euclidean t EXACT NEAREST 4"
            + BY_DISTANCE;
    assertThat(spark.plan(join)).contains(OURS);
    List<Row> rows = spark.rows(join);
    assertThat(rows).hasSize(12);
    assertThat(rows)
        .allSatisfy(
            row -> assertThat(row.getFloat(1)).isCloseTo(row.getFloat(2), Offset.offset(1e-4f)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "vec.default.near_cosine | t.v | vector field 'v' has metric cosine",
        "(SELECT * FROM vec.default.near_euclidean WHERE length(kind) = 4) | t.v | the store cannot"
            + " evaluate",
        "vec.default.near_euclidean | vector_normalize(t.v) | no plain read",
        "(SELECT * FROM vec.default.near_euclidean ORDER BY id LIMIT 10) | t.v | no plain read",
        "odd_queries | t.v | no plain read",
      })
  // LateralSearchTest.searchesAViewOnTheIndexOrSaysWhyNot has the same reasons for a scan.
  @Tag("slow")
  void scansWhereTheIndexCannotAnswer(String target, String vector, String reason) {
    String join =
        "SELECT q.id, t.v FROM near_queries q JOIN "
            + target
            + " t APPROX NEAREST 2 BY DISTANCE vector_l2_distance(q.v, "
            + vector
            + ")";

    assertThat(spark.plan(join)).contains("strategy: scan (no index, for ", reason);
    assertSameRows(join);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SIMILARITY vector_l2_distance(q.v, t.v)",
        "DISTANCE abs(q.size - t.size)",
        "DISTANCE vector_l2_distance(q.v, if(q.size > 1, t.v, q.v))"
      })
  void leavesToSparkWhatIsNoOrderOfAMetric(String ranking) {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN vec.default.near_euclidean t APPROX NEAREST 2"
            + " BY "
            + ranking;

    assertThat(spark.plan(join)).doesNotContain(OURS);
  }

  @Test
  void ranksByTheFunctionsOfTheCatalog() {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN vec.default.near_cosine t EXACT NEAREST 3 BY"
            + " DISTANCE vec.system.cosine_distance(q.v, t.v)";

    assertThat(spark.plan(join)).contains("strategy: probe");
    assertSameRows(join);
  }

  @Test
  void scansComputedColumnsAndTellsTheirDistance() {
    String join =
        "SELECT /*+ KNN_SCAN */ q.n, t.label, t.far - vector_l2_distance(q.v, t.v) FROM odd_queries"
            + " q LEFT JOIN (SELECT v, coalesce(kind, 'none') AS label, _distance AS far FROM"
            + " vec.default.near_euclidean) t EXACT NEAREST 2"
            + BY_DISTANCE;

    assertThat(spark.plan(join)).contains("strategy: scan (by the hint KNN_SCAN)");
    List<Row> rows = spark.rows(join);
    assertThat(rows)
        .filteredOn(row -> row.isNullAt(1))
        .map(Row::toString)
        .containsExactlyInAnyOrder("[2,null,null]", "[4,null,null]");
    assertThat(rows)
        .filteredOn(row -> !row.isNullAt(1))
        .hasSize(6)
        .allMatch(row -> Math.abs(row.getFloat(2)) < 1e-4);
  }

  /** Both were taken for one plan, whose shuffle was used twice. */
  @Test
  @Tag("slow") // LateralSearchTest has a test of the same name.
  void tellsJoinsApartThatBringDifferentColumns() {
    spark.sql(
        "CREATE TABLE vec.twins TBLPROPERTIES ('vector.v.dimension' = '24', 'vector.v.metric' ="
            + " 'euclidean') AS SELECT id, v, 'a' AS a, 'b' AS b FROM near_queries");
    String counts =
        "SELECT t.%s, count(*) FROM near_queries q JOIN vec.twins t APPROX NEAREST 1"
            + BY_DISTANCE
            + " GROUP BY 1";

    assertThat(spark.rows(counts.formatted("a") + " UNION ALL " + counts.formatted("b")))
        .map(Row::toString)
        .containsExactlyInAnyOrder("[a,40]", "[b,40]");
  }

  @Test
  void refusesPlainVectorsOfTwoDimensions() {
    String join =
        "SELECT t.id FROM near_queries q JOIN (SELECT 7 AS id, array_repeat(0f, 3) AS v) t EXACT"
            + " NEAREST 2"
            + BY_DISTANCE;

    assertThatThrownBy(() -> spark.rows(join))
        .hasStackTraceContaining(
            "k-NN join, target with id = 7, vector 'v': dimension 3; expected 24");
  }

  @Test
  void refusesQueriesThatAreNoVectorsOfTheField() {
    String join = " q JOIN vec.default.near_euclidean t APPROX NEAREST 2" + BY_DISTANCE;
    assertThatThrownBy(
            () -> spark.rows("SELECT t.id FROM (SELECT array_repeat(0f, 3) AS v)" + join))
        .hasStackTraceContaining("k-NN join, query, vector 'v': dimension 3; expected 24");
    assertThatThrownBy(() ->
            spark.rows("SELECT t.id FROM (SELECT array_repeat(float('NaN'), 24) AS v)" + join))
        .hasStackTraceContaining("component 0 is NaN; expected a finite number");
  }

  @Test
  void stopsWhenNoMoreRowsAreWanted() {
    String join =
        "SELECT q.id, t.id FROM near_queries q JOIN vec.default.near_euclidean t APPROX NEAREST 50"
            + BY_DISTANCE
            + " LIMIT 3";
    assertThat(spark.rows(join)).hasSize(3);
  }

  private void assertSameRows(String join) {
    assertThat(spark.rows(join))
        .containsExactlyInAnyOrderElementsOf(NearestTables.crossProduct(spark, join));
  }
}
