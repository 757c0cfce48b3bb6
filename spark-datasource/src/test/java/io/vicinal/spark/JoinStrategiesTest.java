package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Metric;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.join.NearestSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every strategy, and every kind of condition, against the nearest of all pairs that pass. */
@ExtendWith(SparkFixture.Extension.class)
final class JoinStrategiesTest {
  private static final int K = 4;

  private static String directory = "";

  private final SparkFixture spark;
  private final Dataset<Row> queries;

  JoinStrategiesTest(SparkFixture spark) {
    this.spark = spark;
    this.queries = spark.session().table("asking").as("q");
  }

  @BeforeAll
  static void createTargets(SparkFixture spark, @TempDir Path folder) {
    NearestTables.create(spark);
    directory = folder.resolve("segments").toString();
    spark
        .session()
        .table("vec.default.near_euclidean")
        .write()
        .format("vicinal")
        .option("vector.v.dimension", VectorTable.DIMENSION)
        .option("vector.v.metric", "euclidean")
        .option("shards", 3)
        .mode("overwrite")
        .save(directory);
    // Some queries have no vector, or nulls, and some are there three times.
    Dataset<Row> asking =
        spark.sql(
            """
            SELECT id, if(id % 9 = 0, NULL, v) AS v, if(id % 7 = 0, NULL, kind) AS kind,
              if(id % 8 = 0, NULL, size) AS size,
              CASE id % 5 WHEN 0 THEN NULL WHEN 1 THEN array() WHEN 2 THEN array(id, NULL)
                ELSE sequence(id, id + 150) END AS seen
            FROM near_queries, range(3) copies(copy) WHERE copy = 0 OR id < 4
            """);
    spark
        .session()
        .createDataFrame(asking.collectAsList(), asking.schema())
        .createOrReplaceTempView("asking");
  }

  @AfterEach
  void holdsNoMemoryOfBatches() {
    assertThat(Connections.allocatedBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"probe", "segments", "partitioned segments", "scan", "partitioned scan"})
  void findsTheNearestThatPass(String strategy) {
    Dataset<Row> targets = targetsFor(strategy).where("size > 0").as("t");
    String condition = "t.kind = q.kind AND t.id <> q.id AND t.size < 9";

    assertThat(pairs(join(targets).where(condition).within(4.4).leftOuter(), strategy))
        .containsExactlyInAnyOrderElementsOf(
            expected(
                condition + " AND t.size > 0 AND vector_l2_distance(q.v, t.v) <= 4.4", "left"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t.ID <> q.id AND t.id <> q.size",
        "t.kind <=> q.kind AND t.size BETWEEN q.size - 1 AND q.id",
        "NOT array_contains(q.seen, t.id)",
        "array_contains(q.seen, t.id) OR (q.size > 7 AND t.kind = 'noun')",
        "NOT (q.size >= t.size OR startswith(t.kind, q.kind) OR q.id = 3)"
      })
  void evaluatesAConditionForEachQuery(String condition) {
    List<String> expected = expected(condition, "inner");
    KnnJoin join = join(collection().as("t")).where(condition);

    assertThat(expected).isNotEmpty();
    assertThat(pairs(join, "probe")).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(pairs(join, "scan")).containsExactlyInAnyOrderElementsOf(expected);
  }

  /** After a lost shuffle file, Spark would mix the neighbours of two replicas or two states. */
  @ParameterizedTest
  @ValueSource(strings = {"probe", "segments", "scan"})
  void tellsSparkThatARetriedProbeMayFindOtherNeighbors(String strategy) {
    Dataset<Row> joined = join(targetsFor(strategy)).join().hint(hint(strategy));

    assertThat(NearestTables.isIndeterminate(joined)).isEqualTo(strategy.equals("probe"));
  }

  @Test
  void scansForAConditionThatTheStoreCannotEvaluate() {
    String condition = "(t.id + q.id) % 5 = 0";
    Dataset<Row> joined = join(collection().as("t")).where(condition).join();

    assertThat(SparkFixture.plan(joined))
        .containsPattern("cannot evaluate .*q.id.* for each query");
    assertThat(pairs(joined)).containsExactlyInAnyOrderElementsOf(expected(condition, "inner"));
  }

  /** Adaptive execution took the rows of the queries' shuffle for those of the join. */
  @ParameterizedTest
  @ValueSource(strings = {"segments", "scan", "partitioned scan"})
  void keepsLimitsAndDistinctAboveOneQuery(String strategy) {
    Dataset<Row> joined =
        KnnJoin.of(queries.where("id = 10"), "v")
            .with(targetsFor(strategy), "v")
            .k(50)
            .join()
            .hint(hint(strategy))
            .toDF("a", "b", "c", "d", "e", "id", "v", "kind", "size");

    assertThat(joined.limit(5).collectAsList()).hasSize(5);
    assertThat(joined.select("kind").distinct().collectAsList()).hasSize(2);
  }

  @Test
  void takesSubqueriesInConditionsOnTheTargetsOnly() {
    KnnJoin join = join(collection().as("t"));

    assertThat(pairs(join.where("t.id IN (SELECT id FROM range(9))").join()))
        .containsExactlyInAnyOrderElementsOf(expected("t.id < 9", "inner"));
    assertThatThrownBy(() -> join.where("t.id + q.id IN (SELECT id FROM range(9))").join())
        .hasMessageContaining("depends on the query; expected such a one without a subquery");
  }

  @Test
  void findsKOfEachGroup() {
    List<String> expected = new ArrayList<>(expected("t.kind = 'noun'", "inner"));
    expected.addAll(expected("t.kind = 'verb'", "inner"));
    KnnJoin join = join(collection().as("t")).perGroup("kind");

    assertThat(pairs(join, "probe")).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(pairs(join, "scan")).containsExactlyInAnyOrderElementsOf(expected);
    Dataset<Row> none = collection().where("size < 0");
    assertThat(join(none).perGroup("kind").leftOuter().join().select(none.col("id")).count())
        .isEqualTo(48);
  }

  @ParameterizedTest
  @ValueSource(strings = {"scan", "partitioned scan"})
  void keepsQueriesWhereThereAreNoTargets(String strategy) {
    Dataset<Row> none = queries.where("false").as("t");

    assertThat(pairs(join(none).by(Metric.DOT).leftOuter(), strategy))
        .hasSize(48)
        .allMatch(pair -> pair.endsWith("null]"));
  }

  @Test
  void holdsNoMoreThanABlockOfQueries() {
    Dataset<Row> points =
        spark.sql("SELECT id, array(float(id), float(id % 2)) AS v FROM range(3000)");
    Dataset<Row> joined =
        KnnJoin.of(points.as("q"), "v")
            .with(points.as("t"), "v")
            .by(Metric.EUCLIDEAN)
            .where("t.id > q.id")
            .k(20)
            .join()
            .selectExpr("count(*)", "max(t.id - q.id)");
    spark.session().conf().set(NearestSettings.BLOCK, 1);
    spark.session().conf().set(NearestSettings.TASKS, 1);
    try {
      assertThat(joined.collectAsList()).containsExactly(RowFactory.create(3000L * 20 - 210, 20L));
    } finally {
      spark.session().conf().unset(NearestSettings.BLOCK);
      spark.session().conf().unset(NearestSettings.TASKS);
    }
    assertThat(NearestTables.metric(joined, "peakMemory")).isBetween(500L << 10, 1200L << 10);
    assertThat(NearestTables.metric(joined, "numDistanceComputations")).isEqualTo(3000L * 3000);
  }

  private Dataset<Row> targetsFor(String strategy) {
    return strategy.endsWith("segments")
        ? spark.session().read().format("vicinal").load(directory)
        : collection();
  }

  private Dataset<Row> collection() {
    return spark.session().table("vec.default.near_euclidean");
  }

  private KnnJoin join(Dataset<Row> targets) {
    return KnnJoin.of(queries, "v").with(targets, "v").k(K).exact();
  }

  private static String hint(String strategy) {
    return "knn_" + strategy.replace(' ', '_');
  }

  private static List<String> pairs(KnnJoin join, String strategy) {
    Dataset<Row> hinted = join.join().hint(hint(strategy));
    assertThat(SparkFixture.plan(hinted)).contains("strategy: " + strategy + " (by the hint");
    return pairs(hinted);
  }

  private static List<String> pairs(Dataset<Row> joined) {
    return joined.selectExpr("q.id", "t.id", "t.kind").collectAsList().stream()
        .map(Row::toString)
        .toList();
  }

  /** By a plain join, and sorted here. */
  private List<String> expected(String condition, String joinType) {
    List<Row> all =
        queries
            .withColumn("row", functions.monotonically_increasing_id())
            .join(
                collection().as("t"),
                functions.expr("q.v IS NOT NULL AND (" + condition + ")"),
                joinType)
            .selectExpr(
                "row",
                "nvl(vector_l2_distance(q.v, t.v), 0f)",
                "struct(q.id, t.id AS target, t.kind)")
            .collectAsList();
    return all.stream().collect(Collectors.groupingBy(row -> row.getLong(0))).values().stream()
        .flatMap(rows ->
            rows.stream().sorted(Comparator.comparingDouble(row -> row.getFloat(1))).limit(K))
        .map(row -> row.getStruct(2).toString())
        .toList();
  }
}
