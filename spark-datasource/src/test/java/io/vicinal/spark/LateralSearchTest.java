package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.spark.connection.Connections;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On every release, {@code LATERAL vector_search} does what NEAREST BY does since Spark 4.2. */
@ExtendWith(SparkFixture.Extension.class)
final class LateralSearchTest {
  private static final String TABLE = "vec.default.near_euclidean";
  private static final String FEW = "(SELECT * FROM near_queries WHERE id < 10)";
  private static final String L2 = "vector_l2_distance(q.v, t.v)";
  private static final String DOT =
      "aggregate(zip_with(q.v, t.v, (a, b) -> a * b), 0d, (sum, x) -> sum + x)";
  private static final String NORM = "sqrt(aggregate(t.v, 0d, (sum, x) -> sum + x * x))";

  private final SparkFixture spark;

  LateralSearchTest(SparkFixture spark) {
    this.spark = spark;
  }

  @BeforeAll
  static void createCollections(SparkFixture spark) {
    NearestTables.create(spark);
  }

  @AfterEach
  void holdsNoMemoryOfBatches() {
    assertThat(Connections.allocatedBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"euclidean |" + L2, "dot | -" + DOT, "cosine | -" + DOT + " / " + NORM})
  void findsWhatTheCrossProductFinds(String metric, String distance) {
    String table = "vec.default.near_" + metric;
    List<Row> expected = crossProduct(table, distance, 10);
    String approximate = join("q.id, t.id", FEW, table, "10, ef => 123");

    assertThat(spark.rows(join("q.id, t.id", FEW, table, "10, exact => true")))
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(spark.plan(approximate)).contains("approximate", "ef = 123");
    assertThat(spark.rows(approximate)).filteredOn(expected::contains).hasSizeGreaterThan(94);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "id + 1 AS id, v FROM vec.near_euclidean WHERE kind = 'verb' | pre-filter: kind = 'verb'",
        "* FROM vec.near_cosine | vector field 'v' has metric cosine",
        "* FROM vec.near_euclidean WHERE length(kind) = 4 | the store cannot evaluate",
        "id, reverse(v) AS v FROM vec.near_euclidean | no plain read",
        "* FROM vec.near_euclidean ORDER BY id LIMIT 10 | no plain read"
      })
  void searchesAViewOnTheIndexOrSaysWhyNot(String view, String planned) {
    spark.sql("CREATE OR REPLACE TEMP VIEW searched AS SELECT " + view);
    String join = join("q.id, t.id", FEW, "searched", "3, exact => true, distance_type => 'l2'");

    assertThat(spark.plan(join)).contains(planned);
    assertThat(spark.rows(join))
        .containsExactlyInAnyOrderElementsOf(crossProduct("searched", L2, 3));
  }

  /** Queries 2 and 4 have nulls, and 5 is the zero vector. */
  @ParameterizedTest
  @CsvSource({
    "INNER, euclidean, 1:300 3:300 5:300",
    "LEFT, euclidean, 1:300 2:0 3:300 4:0 5:300",
    "LEFT, cosine, 1:300 2:0 3:300 4:0 5:0",
    "LEFT, empty, 1:0 2:0 3:0 4:0 5:0"
  })
  void keepsQueriesWithoutNeighborsOnlyInOuterJoins(String type, String table, String counts) {
    String join =
        """
        SELECT q.n, count(t.id) FROM odd_queries q
        %s JOIN LATERAL vector_search('vec.near_%s', q.v, 5000) t GROUP BY q.n
        """
            .formatted(type, table);

    assertThat(spark.rows(join))
        .map(row -> row.mkString(":"))
        .containsExactlyInAnyOrder(counts.split(" "));
  }

  @Test
  void searchesOnlyForTheQueriesAndColumnsThatAreWanted() {
    Dataset<Row> joined =
        spark.sql(join("q.id, t.kind", "near_queries", TABLE, "3") + " WHERE q.id < 10");

    assertThat(joined.collectAsList()).hasSize(30);
    assertThat(SparkFixture.plan(joined)).containsPattern("columns \\[kind#\\d+\\]");
    assertThat(NearestTables.metric(joined, "numQueries")).isEqualTo(10);
    assertThat(joined.limit(2).collectAsList()).hasSize(2);
  }

  @Test
  void choosesByCost() {
    String many = "(SELECT array_repeat(float(id), 24) AS v FROM range(1000000))";

    assertThat(spark.plan(join("t.id", "near_queries", TABLE, "2, exact => true")))
        .contains("strategy: probe (by cost", "about 40 queries and about 300 targets");
    assertThat(spark.plan(join("t.id", many, TABLE, "2, exact => true")))
        .contains("strategy: scan (by cost");
  }

  @Test
  void joinsACollectionAndThenTheResultWithItself() {
    Dataset<Row> joined =
        spark.sql(join("q.id, t._distance AS far, " + L2 + " AS l2", TABLE, TABLE, "2"));
    Dataset<Row> pairs =
        joined.as("a").join(joined.as("b"), functions.expr("a.id = b.id AND a.far < b.far"));

    assertThat(pairs.where("abs(b.far - b.l2) < 1e-4").count()).isEqualTo(300);
  }

  @Test
  void tellsJoinsApartThatBringDifferentColumns() {
    spark.sql("CREATE TABLE vec.lateral_twins AS SELECT id, v, 'a' AS a, 'b' AS b FROM " + FEW);
    String counts = join("t.%s, count(*)", FEW, "vec.lateral_twins", "1") + " GROUP BY 1";

    assertThat(spark.rows(counts.formatted("a") + " UNION ALL " + counts.formatted("b")))
        .map(Row::toString)
        .containsExactlyInAnyOrder("[a,10]", "[b,10]");
  }

  @Test
  void refusesQueriesThatAreNoVectorsOfTheField() {
    assertThatThrownBy(() -> spark.rows(join("t.id", "(SELECT array(0f) AS v)", TABLE, "2")))
        .hasStackTraceContaining("dimension 1; expected 24");
  }

  private static String join(String columns, String queries, String targets, String arguments) {
    return "SELECT %s FROM %s q, LATERAL vector_search('%s', q.v, %s) t"
        .formatted(columns, queries, targets, arguments);
  }

  private List<Row> crossProduct(String targets, String distance, int k) {
    String ranked =
        """
        SELECT id, target FROM (
          SELECT q.id, t.id AS target, row_number() OVER (PARTITION BY q.id ORDER BY %s) AS rank
          FROM %s q, %s t)
        WHERE rank <= %s
        """
            .formatted(distance, FEW, targets, k);
    return NearestTables.crossProduct(spark, ranked);
  }
}
