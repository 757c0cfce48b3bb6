package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(SparkFixture.Extension.class)
final class VectorSearchTest {
  private static final String TABLE = "'vec.default.near_euclidean'";

  private final SparkFixture spark;

  VectorSearchTest(SparkFixture spark) {
    this.spark = spark;
  }

  @BeforeAll
  static void createCollections(SparkFixture spark) {
    NearestTables.create(spark);
  }

  @Test
  void findsTheNearestToAConstant() {
    Dataset<Row> found =
        spark.sql(
            "SELECT * FROM vector_search(table => "
                + TABLE
                + ", query_vector => array_repeat(0.25, 24), num_results => 5, filter => 'size <"
                + " 4', exact => true)");

    assertThat(found.columns()).containsExactly("id", "v", "kind", "size", "_distance");
    assertThat(SparkFixture.plan(found)).contains("strategy: probe", "pre-filter: size < 4");
    assertThat(found.select("id").collectAsList())
        .isEqualTo(
            spark.rows(
                "SELECT id FROM vec.default.near_euclidean WHERE size < 4 ORDER BY"
                    + " vector_l2_distance(v, array_repeat(0.25f, 24)) LIMIT 5"));
  }

  @Test
  void joinsLaterallyWithAFilterForEachRow() {
    String lateral =
        "SELECT q.id, n.id FROM near_queries q, LATERAL vector_search("
            + TABLE
            + ", q.v, 3, filter => 'kind = q.kind AND id <> q.id', exact => true) n";
    Dataset<Row> joined =
        KnnJoin.of(spark.session().table("near_queries").as("q"), "v")
            .with(spark.session().table("vec.default.near_euclidean").as("t"), "v")
            .where("t.kind = q.kind AND t.id <> q.id")
            .k(3)
            .join()
            .hint("knn_scan");

    assertThat(spark.plan(lateral)).contains("strategy: probe");
    assertThat(spark.rows(lateral))
        .hasSize(120)
        .containsExactlyInAnyOrderElementsOf(joined.selectExpr("q.id", "t.id").collectAsList());
  }

  @Test
  void keepsWhatALateralSubqueryDoesToTheNeighbors() {
    String lateral =
        "WITH few AS (SELECT * FROM near_queries WHERE id < 9) SELECT q.id, n.sum FROM few q JOIN"
            + " LATERAL (SELECT id + q.id AS sum, kind FROM vector_search("
            + TABLE
            + ", q.v, 6, exact => true) WHERE size > q.size) n ON n.kind = 'verb'";
    String ranked =
        "SELECT id, total FROM (SELECT q.id, t.id + q.id AS total, t.size > q.size AS larger,"
            + " t.kind, row_number() OVER (PARTITION BY q.id ORDER BY vector_l2_distance(q.v, t.v))"
            + " AS rank FROM near_queries q, vec.default.near_euclidean t WHERE q.id < 9)"
            + " WHERE rank <= 6 AND larger AND kind = 'verb'";

    assertThat(spark.rows(lateral))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(NearestTables.crossProduct(spark, ranked));
  }

  @Test
  void searchesAViewForItsOwnRowsInAnOuterJoin() {
    String lateral =
        "SELECT q.n, t.n FROM odd_queries q LEFT JOIN LATERAL vector_search('odd_queries', q.v, 5,"
            + " distance_type => 'l2', max_distance => 0.5, filter => 'n > q.n') t";

    assertThat(spark.rows(lateral))
        .map(Row::toString)
        .containsExactlyInAnyOrder("[1,3]", "[2,null]", "[3,null]", "[4,null]", "[5,null]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "q.v, k => 3 | argument 'k' of vector_search is unknown; expected one of [table,",
        "num_results => 3 | argument 'query_vector' of vector_search is missing",
        "q.id | has type BIGINT; expected an array of numbers",
        "q.v, q.size | expected an INT that is a constant",
        "q.v, 0 | k is 0; expected 1..100000",
        "q.v, vector_column => 'kind' | is 'kind'; expected one of the table's columns of type",
        "q.v, distance_type => 'hamming' | is 'hamming'; expected one of [",
        "q.v, filter => 'size <' | argument 'filter' of vector_search:",
        "q.v, filter => 'weight < 3' | weight"
      })
  void saysWhatIsWrongWithAnArgument(String arguments, String message) {
    assertThatThrownBy(() ->
            spark.sql(
                "SELECT * FROM near_queries q, LATERAL vector_search("
                    + TABLE
                    + ", "
                    + arguments
                    + ")"))
        .hasMessageContaining(message);
  }

  @Test
  void refusesASubqueryThatNoJoinCanBe() {
    assertThatThrownBy(() ->
            spark.sql(
                "SELECT * FROM near_queries q, LATERAL (SELECT max(id) FROM vector_search("
                    + TABLE
                    + ", q.v))"))
        .hasMessageContaining("expected LATERAL vector_search(…) or");
  }
}
