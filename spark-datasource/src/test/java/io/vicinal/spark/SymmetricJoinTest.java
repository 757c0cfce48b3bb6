package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.Metric;
import io.vicinal.spark.applications.Neighborhood;
import io.vicinal.spark.applications.OutlierScores;
import io.vicinal.spark.join.NearestSettings;
import io.vicinal.testkit.FullRunSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Self-joins in which a product serves both rows, against all pairs. */
@ExtendWith(SparkFixture.Extension.class)
final class SymmetricJoinTest {
  private static final int K = 5;
  private static final int IDS = 2500;
  private static final String HINT = "knn_symmetric_ivf";

  /** Not the same both ways, and every 100th query has too few targets. */
  private static final String CONDITION =
      "t.tenant = q.tenant AND t.id <> q.id AND (t.id + 2 * q.id) % 5 > 0"
          + " AND (q.id % 100 > 0 OR t.id < 4)";

  private final SparkSession session;
  private final float[][] vectors = new float[IDS][12];

  /** Every tenth row is there twice, some have no vector, and some have that of another. */
  private final int[] ids =
      IntStream.concat(IntStream.range(0, IDS), IntStream.range(0, IDS / 10).map(i -> 10 * i + 3))
          .toArray();

  private final Dataset<Row> rows;

  SymmetricJoinTest(SparkFixture spark) {
    session = spark.session().newSession();
    Random random = new Random(1);
    for (int id = 0; id < IDS; id++) {
      for (int i = 0; i < vectors[id].length; i++) {
        vectors[id][i] = id % 17 == 1 ? vectors[id - 1][i] : (float) random.nextGaussian();
      }
    }
    List<Row> all =
        Arrays.stream(ids)
            .mapToObj(id -> RowFactory.create(id, tenant(id), hasVector(id) ? vectors[id] : null))
            .toList();
    // The large rows are few, so a block finds more bytes of neighbours than it expects.
    rows =
        session
            .createDataFrame(all, StructType.fromDDL("id INT, tenant INT, v ARRAY<FLOAT>"))
            .selectExpr("*", "repeat('.', if(id % 97 = 5, 60000, 9)) AS text")
            .localCheckpoint();
  }

  /** One frequent tenant, and rare ones. */
  private static int tenant(int id) {
    return id % 40 == 7 ? id % 3 : 9;
  }

  private static boolean hasVector(int id) {
    return id % 53 != 52;
  }

  private static boolean passes(int query, int target) {
    return tenant(query) == tenant(target)
        && query != target
        && (target + 2 * query) % 5 > 0
        && (query % 100 > 0 || target < 4)
        && hasVector(query)
        && hasVector(target);
  }

  @ParameterizedTest
  @CsvSource("1, 512, Infinity")
  @FullRunSource({"1024, 1, Infinity", "1024, 512, 2.6"})
  void findsEachNeighborOnceAndAsManyAsItMeasured(int shardMegabytes, int block, double farthest) {
    session.conf().set(NearestSettings.BROADCAST, shardMegabytes);
    session.conf().set(NearestSettings.BLOCK, block);
    Dataset<Row> joined =
        join(rows, "v")
            .where(CONDITION)
            .within(farthest)
            .leftOuter()
            .join()
            .hint(HINT)
            .selectExpr("q.id", "t.id", "d", "length(q.text) + length(t.text)");

    double recall = check(joined.collectAsList(), farthest);

    assertThat(SparkFixture.plan(joined)).contains("at run time: symmetric ivf, for");
    assertThat(recall)
        .isGreaterThan(0.9)
        .isCloseTo(
            (double) NearestTables.metric(joined, "numTrueNeighborsFound")
                / NearestTables.metric(joined, "numTrueNeighbors"),
            within(0.025));
    assertThat(probes(joined, "with symmetry, (\\d+) lists"))
        .isLessThan(probes(joined, "(\\d+) of \\d+ lists"));
  }

  @Test
  @Tag("slow") // IvfJoinTest also loses the shuffle files of a join by lists.
  void keepsItsMeaningWhenShuffleFilesAreLost() {
    Dataset<Row> joined =
        join(rows.drop("text"), "v").where(CONDITION).leftOuter().join().hint(HINT);
    JavaRDD<Row> pairs = joined.selectExpr("q.id", "t.id", "d").javaRDD();
    double first = check(pairs.collect(), Double.POSITIVE_INFINITY);

    NearestTables.loseAMapOutputOfEachShuffle(pairs.rdd());

    assertThat(check(pairs.collect(), Double.POSITIVE_INFINITY)).isEqualTo(first);
  }

  @Test
  void callsAUsersFunctionOnlyInTasks() {
    UDF2<Integer, Integer, Boolean> differ =
        (one, other) -> TaskContext.get().partitionId() >= 0 && !one.equals(other);
    session.udf().register("differ", differ, DataTypes.BooleanType);

    assertThat(decision(join(rows.drop("text"), "v").where("differ(q.id, t.id)")))
        .contains("time: symmetric ivf");
  }

  @Test
  void probesOneWayUnlessTheJoinIsTheSameBothWays() {
    Dataset<Row> two =
        rows.selectExpr("id", "tenant", "v", "reverse(v) AS w", "9 + 0 * id AS nine");
    KnnJoin fewer =
        KnnJoin.of(two.where("id > 0"), "v").with(two.as("t"), "v").by(Metric.EUCLIDEAN);

    assertThat(decision(fewer)).contains("time: ivf", "do not read the same rows and columns");
    assertThat(decision(join(two, "w"))).contains("time: ivf", "have different vectors");
    assertThat(decision(join(two, "v").where("q.nine = t.tenant")))
        .contains("time: ivf", "have different join keys");
    assertThat(decision(join(two, "v").by(Metric.DOT))).contains("time: ivf", "for under dot");
  }

  @Test
  @Tag("slow") // ApplicationsTest.outlierScoresAreThoseOfTheirDefinitions checks the scores.
  void servesOutlierScores() {
    Dataset<Row> scores =
        OutlierScores.of(rows.where("id % 10 <> 3"), "id", "v")
            .searching(Neighborhood.of(K).by(Metric.COSINE))
            .kthDistance()
            .hint(HINT);

    assertThat(scores.collectAsList())
        .hasSize(IDS * 9 / 10)
        .allMatch(row -> row.isNullAt(1) != hasVector(row.getInt(0)));
    assertThat(SparkFixture.plan(scores)).contains("at run time: symmetric ivf, for");
  }

  private static KnnJoin join(Dataset<Row> side, String targetVector) {
    return KnnJoin.of(side.as("q"), "v")
        .with(side.as("t"), targetVector)
        .by(Metric.EUCLIDEAN)
        .k(K)
        .recallTarget(0.9)
        .withDistance("d");
  }

  private static String decision(KnnJoin join) {
    Dataset<Row> planned = join.join().hint(HINT);
    planned.queryExecution().toRdd();
    return SparkFixture.plan(planned);
  }

  private static int probes(Dataset<Row> joined, String pattern) {
    return Integer.parseInt(
        SparkFixture.plan(joined).replaceFirst("(?s).*?\\b" + pattern + " give.*", "$1"));
  }

  /** Checks rows of a query's id, a target's and their distance. Returns their recall. */
  private double check(List<Row> joined, double farthest) {
    Map<Integer, List<Row>> byQuery =
        joined.stream().collect(Collectors.groupingBy(row -> row.getInt(0)));
    assertThat(byQuery).hasSize(IDS);
    double found = 0;
    double wanted = 0;
    for (Map.Entry<Integer, List<Row>> own : byQuery.entrySet()) {
      int query = own.getKey();
      double[] truth = nearest(query, farthest);
      List<Row> pairs = own.getValue().stream().filter(row -> !row.isNullAt(1)).toList();
      assertThat(own.getValue()).hasSize(pairs.isEmpty() ? copies(query) : pairs.size());
      assertThat(pairs.size())
          .isBetween(
              Double.isInfinite(farthest) ? copies(query) * truth.length : 0,
              copies(query) * truth.length);
      for (Row pair : pairs) {
        int target = pair.getInt(1);
        double distance = distance(query, target);
        assertThat(passes(query, target)).isTrue();
        assertThat((double) pair.getFloat(2)).isCloseTo(distance, within(1e-5));
        assertThat(pairs.stream().filter(other -> other.getInt(1) == target).count())
            .isLessThanOrEqualTo((long) copies(query) * copies(target));
        found += distance > 0 && distance <= truth[truth.length - 1] ? 1 : 0;
      }
      wanted += (double) copies(query) * Arrays.stream(truth).filter(each -> each > 0).count();
    }
    return found / wanted;
  }

  private static int copies(int id) {
    return id % 10 == 3 ? 2 : 1;
  }

  private double[] nearest(int query, double farthest) {
    double[] least = new double[K];
    Arrays.fill(least, Double.POSITIVE_INFINITY);
    for (int target : ids) {
      double distance = passes(query, target) ? distance(query, target) : least[K - 1];
      if (distance < least[K - 1]) {
        least[K - 1] = distance;
        Arrays.sort(least);
      }
    }
    return Arrays.stream(least).filter(each -> Double.isFinite(each) && each <= farthest).toArray();
  }

  private double distance(int query, int target) {
    double squares = 0;
    for (int i = 0; i < vectors[query].length; i++) {
      double difference = vectors[query][i] - vectors[target][i];
      squares += difference * difference;
    }
    return Math.sqrt(squares);
  }
}
