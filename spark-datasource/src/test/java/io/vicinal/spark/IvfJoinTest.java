package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Metric;
import io.vicinal.spark.ivf.IvfSettings;
import io.vicinal.spark.join.NearestSettings;
import io.vicinal.testkit.FullRunSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF0;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.util.LongAccumulator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The approximate join of two data frames, with one shard and with several, against plain SQL. */
@ExtendWith(SparkFixture.Extension.class)
final class IvfJoinTest {
  private static final int K = 5;
  private static final int QUERIES = 180;
  private static final int TARGETS = 2600;

  /** The padding makes three shards of 1 MiB. */
  private static final List<Integer> SHARD_MEGABYTES = List.of(1024, 1);

  private final SparkSession session;

  IvfJoinTest(SparkFixture spark) {
    session = spark.session().newSession();
    // Two frequent tenants, one of them null, and rare ones. Some vectors match nothing, and many
    // are equal.
    String rows =
        """
        SELECT id,
          CASE WHEN id %% 20 = 1 THEN string(id %% 7) WHEN id %% 2 = 0 THEN 'big' END AS tenant,
          CASE WHEN id %% 53 = 0 THEN NULL WHEN id %% 11 = 0 THEN array(.5f, .5f, -.5f)
            ELSE transform(array(1, 2, 3), i -> float(hash(id, i, %2$d) / 2e9)) END AS v,
          rpad(string(id), 900, '.') AS padding
        FROM range(%1$d)
        """;
    session
        .sql(rows.formatted(QUERIES, 1))
        .drop("padding")
        .localCheckpoint()
        .createOrReplaceTempView("q");
    session.sql(rows.formatted(TARGETS, 2)).localCheckpoint().createOrReplaceTempView("t");
  }

  @ParameterizedTest
  @EnumSource(names = {"COSINE", "DOT"})
  @FullRunSource({"EUCLIDEAN", "MANHATTAN"})
  void meetsTheRecallTargetWithFewComparisons(Metric metric) {
    Dataset<Row> found = check(join().by(metric), "knn_ivf", metric, "true", truth(metric, "true"));

    assertThat(SparkFixture.plan(found)).contains("recall target 0.95", "at run time: ivf, for");
    assertThat(NearestTables.metric(found, "numDistanceComputations"))
        .isLessThan(QUERIES * TARGETS / 3);
    assertThat(NearestTables.metric(found, "numTrueNeighborsFound"))
        .isGreaterThan(NearestTables.metric(found, "numTrueNeighbors") * 95 / 100);
  }

  /** Two thirds of the rows lie in eight tight clusters, and the others are noise. */
  @Test
  @Tag("slow") // meetsTheRecallTargetWithFewComparisons also limits the work of a join.
  void aQueryInsideAClusterProbesFewerListsThanOthers() {
    String query =
        """
        SELECT id, rpad('', 300, '.') AS padding, transform(sequence(1, 16), i -> float(
          if(id % 3 = 0, hash(id, i), 2 * double(hash(id % 8, i)) + hash(id, i) / 5) / 2e9)) AS v
        FROM range(0, 7000, 1, 2)
        """;
    Dataset<Row> rows = session.sql(query).localCheckpoint();
    KnnJoin join = join(rows.where("id < 900").as("q"), rows.where("id >= 900").as("t"));
    Set<Row> truth =
        new HashSet<>(join.exact().join().select("q.id", "t.id", "t.padding").collectAsList());
    for (int megabytes : SHARD_MEGABYTES) {
      session.conf().set(NearestSettings.BROADCAST, megabytes);
      Dataset<Row> found = byLists(join.recallTarget(0.99)).select("q.id", "t.id", "t.padding");

      assertThat(found.collectAsList())
          .hasSameSizeAs(truth)
          .doesNotHaveDuplicates()
          .filteredOn(truth::contains)
          .hasSizeGreaterThanOrEqualTo(truth.size() * 99 / 100);
      assertThat(SparkFixture.plan(found)).containsPattern("\\d+ to \\d+ \\(mean \\d+\\) of");
    }
    for (KnnJoin fixed :
        List.of(join.by(Metric.DOT), join.where("t.id % 2 = q.id % 2 OR t.id > 6000"))) {
      Dataset<Row> planned = byLists(fixed.recallTarget(0.99));
      planned.queryExecution().toRdd();
      assertThat(SparkFixture.plan(planned)).contains("lists give").doesNotContain("(mean");
    }
  }

  /** Every 99th query has too few targets in its lists, and is compared with all. */
  @Test
  @Tag("slow") // SymmetricJoinTest also joins a table with itself by lists.
  void aSelfJoinRanksTheListsOfEachRowOnce() {
    session.conf().set(NearestSettings.TASKS, 1);
    // Spark reuses no shuffle of a checkpoint that is partitioned by range.
    Dataset<Row> rows = session.table("t").repartition(2).localCheckpoint();
    KnnJoin join = join(rows.as("q"), rows.as("t")).where("t.id < 9 OR q.id % 99 > 0");
    String[] columns = {"q.id", "d", "length(q.padding || t.padding)"};
    List<Row> truth = join.exact().join().selectExpr(columns).collectAsList();
    for (int megabytes : SHARD_MEGABYTES) {
      session.conf().set(NearestSettings.BROADCAST, megabytes);
      Dataset<Row> found = byLists(join).selectExpr(columns);

      Map<Row, Long> wanted = counts(truth);
      assertThat(found.collectAsList())
          .hasSameSizeAs(truth)
          .filteredOn(row -> wanted.merge(row, -1L, Long::sum) < 0)
          .hasSizeLessThan(truth.size() / 20);
      assertThat(SparkFixture.plan(found)).contains("each row ranks the lists once");
    }
  }

  @Test
  @Tag("slow") // The planner has a choice only above a gibibyte of targets.
  void joinsTargetsOfSeveralShardsInPlaceWhereThatIsCheaper() {
    session.conf().set(NearestSettings.TASKS, 1);
    String rows =
        """
        SELECT id, repeat(string(id %% 10), %d) AS padding,
          transform(sequence(1, 8), i -> float(hash(id, i, %1$d) / 2e9)) AS v
        FROM range(0, %d, 1, 2)
        """;
    KnnJoin join =
        join(
            session.sql(rows.formatted(1, 600)).as("q"),
            session.sql(rows.formatted(10_000, 110_000)).as("t"));
    String[] columns = {"q.id", "t.id", "hash(q.padding, t.padding)"};
    Set<Row> truth = new HashSet<>(join.exact().join().selectExpr(columns).collectAsList());
    for (boolean keepsShards : List.of(false, true)) {
      if (keepsShards) {
        session.conf().set(NearestSettings.BROADCAST, IvfSettings.USUAL_SHARD_MEGABYTES);
      }
      Dataset<Row> found = byLists(join).selectExpr(columns);

      assertThat(found.collectAsList())
          .hasSameSizeAs(truth)
          .doesNotHaveDuplicates()
          .filteredOn(truth::contains)
          .hasSizeGreaterThanOrEqualTo(truth.size() * 95 / 100);
      assertThat(SparkFixture.plan(found).contains("of 2 shards")).isEqualTo(keepsShards);
    }
  }

  /** The queries of the first block are equal, so their neighbours take almost no memory. */
  @Test
  @Tag("slow") // The neighbours of a smaller block fit into the memory that every block gets.
  void aBlockWhoseNeighborsNeedMoreRoomThanTheLastComparesNoPairTwice() {
    session.conf().set(NearestSettings.TASKS, 1);
    session.conf().set(NearestSettings.BLOCK, 12);
    String rows = "SELECT %s, array_repeat(float(%s), 4096) AS v FROM range(0, %d, 1, 1)";
    String wide =
        IntStream.range(0, 90).mapToObj(i -> "id AS c" + i).collect(Collectors.joining(", "));
    Dataset<Row> queries = session.sql(rows.formatted("id", "greatest(0, id - 700) * 4", 1400));
    Dataset<Row> targets = session.sql(rows.formatted(wide, "id", 2000)).localCheckpoint();
    Dataset<Row> found = join(queries, targets).k(4).exact().join().hint("knn_scan").drop("v");

    assertThat(found.collectAsList()).hasSize(1400 * 4);
    assertThat(NearestTables.metric(found, "numDistanceComputations")).isEqualTo(1400 * 2000);
  }

  private static Map<Row, Long> counts(List<Row> rows) {
    return rows.stream().collect(Collectors.groupingBy(row -> row, Collectors.counting()));
  }

  @Test
  void holdsLessOfAQueryWhoseVectorIsNotRead() {
    Dataset<Row> whole = join().exact().join().hint("knn_scan").select("q.id", "d", "q.v");
    Dataset<Row> pruned = whole.drop("v");

    assertThat(pruned.collectAsList()).hasSameSizeAs(whole.collectAsList());
    assertThat(NearestTables.metric(pruned, "peakMemory"))
        .isLessThan(NearestTables.metric(whole, "peakMemory"));
  }

  @Test
  void aConditionSeesAVectorThatTheResultLacks() {
    KnnJoin join = join().where("q.v[0] < t.v[0]").exact();
    for (String hint : List.of("knn_scan", "knn_partitioned_scan")) {
      Dataset<Row> whole = join.join().hint(hint).select("q.id", "d", "q.v");
      Dataset<Row> pruned = whole.drop("v");
      List<Row> expected =
          whole.collectAsList().stream()
              .filter(row -> row.getList(2).size() == 3)
              .map(row -> RowFactory.create(row.get(0), row.get(1)))
              .toList();

      assertThat(counts(pruned.collectAsList())).isNotEmpty().isEqualTo(counts(expected));
    }
  }

  /** Every 30th query has a few targets anywhere, and query 7 has none. */
  @Test
  void findsAsManyNeighborsAsPassTheCondition() {
    String condition =
        "t.tenant <=> q.tenant AND t.id <> q.id AND q.id <> 7 AND (q.id % 30 > 0 OR t.id < 9)";
    Map<Long, List<Row>> truth = truth(Metric.EUCLIDEAN, condition);
    for (int megabytes : SHARD_MEGABYTES) {
      session.conf().set(NearestSettings.BROADCAST, megabytes);
      Dataset<Row> found =
          check(join().where(condition), "knn_ivf", Metric.EUCLIDEAN, condition, truth);

      assertThat(NearestTables.metric(found, "numRescans")).isBetween(6L, 30L);
      assertThat(NearestTables.metric(found, "numPartialRows") > 0).isEqualTo(megabytes == 1);
    }
  }

  @Test
  @Tag("slow") // findsThePairsWithinADistance also searches graphs.
  void searchesGraphsUnderAConditionIfTheyFit() {
    String condition = "t.id <> q.id AND q.id <> 7 AND (q.id % 30 > 0 OR t.id < 4)";
    Map<Long, List<Row>> truth = truth(Metric.COSINE, condition);
    KnnJoin join = join().by(Metric.COSINE).where(condition);

    Dataset<Row> byGraphs = check(join, "knn_hnsw", Metric.COSINE, condition, truth);
    assertThat(SparkFixture.plan(byGraphs)).contains("at run time: hnsw, for", "graphs with ef");
    assertThat(NearestTables.isIndeterminate(byGraphs)).isTrue();
    session.conf().set(NearestSettings.BLOCK, 1);
    Dataset<Row> without = check(join, "knn_hnsw", Metric.COSINE, condition, truth);
    assertThat(SparkFixture.plan(without))
        .contains("a graph needs more executor memory or blockMegabytes");
    assertThat(NearestTables.isIndeterminate(without)).isFalse();
    assertThat(SparkFixture.plan(join.perGroup("tenant").join().hint("knn_hnsw")))
        .contains("the hint KNN_HNSW does not apply");
  }

  /** The first targets are small, and the neighbours of the last queries take 36 MB. */
  @ParameterizedTest
  @ValueSource(strings = "knn_ivf")
  @FullRunSource("knn_scan")
  void staysWithinItsMemoryWhereNeighborsAreLargerThanExpected(String hint) {
    session.conf().set(NearestSettings.BLOCK, 4);
    session.conf().set(NearestSettings.TASKS, 1);
    String text = "repeat(string(t.id), if(t.id BETWEEN 1000 AND 1299, 30000, 1))";
    Dataset<Row> targets =
        session.sql("SELECT id, array(float(id)) AS v, " + text + " AS text FROM range(3000) t");
    Dataset<Row> queries = session.sql("SELECT id, array(float(id)) AS v FROM range(2, 1300, 5)");
    Dataset<Row> found =
        join(queries.as("q"), targets.as("t"))
            .join()
            .hint(hint)
            .selectExpr("t.id", "abs(t.id - q.id) = d AND d <= 2 AND text = " + text);

    assertThat(found.collectAsList())
        .hasSize(1300)
        .doesNotHaveDuplicates()
        .allMatch(row -> row.getBoolean(1));
    assertThat(NearestTables.metric(found, "peakMemory"))
        .as("4 MiB and a row")
        .isBetween(2L << 20, 4300L << 10);
  }

  /** Targets that pass by and nearly fill the memory must not be taken for neighbours. */
  @Test
  void readsTheTargetsOnceForEachOfFewBlocks() {
    session.conf().set(NearestSettings.BLOCK, 3);
    session.conf().set(NearestSettings.TASKS, 1);
    LongAccumulator read = session.sparkContext().longAccumulator();
    Dataset<Row> targets = session.table("t").coalesce(1);
    JavaRDD<Row> counted =
        targets
            .javaRDD()
            .mapPartitions(rows -> {
              read.add(1);
              return rows;
            });
    Dataset<Row> joined =
        join(
                session.table("t").select("v").as("q"),
                session.createDataFrame(counted, targets.schema()).as("t"))
            .leftOuter()
            .join()
            .hint("knn_partitioned_scan");

    assertThat(joined.selectExpr("max(length(padding))").head().getInt(0)).isEqualTo(900);
    assertThat(read.value()).isBetween(2L, 8L);
  }

  @Test
  void comparesReducedVectorsInASelfJoinThatIsShuffledOnce() {
    session.conf().set(NearestSettings.BLOCK, 1);
    String repeated = "flatten(array_repeat(v, 21)) AS v";
    Dataset<Row> rows = session.table("t").selectExpr("id", repeated).localCheckpoint();
    KnnJoin join = join(rows.as("q"), rows.as("t")).where("q.id % 300 > 0 OR t.id < 3").leftOuter();
    Dataset<Row> found = byLists(join.recallTarget(0.99)).select("q.id", "d");
    List<Row> truth = join.exact().join().select("q.id", "d").collectAsList();
    List<Row> pairs = found.collectAsList();
    Set<Row> missed = new HashSet<>(truth);
    pairs.forEach(missed::remove);

    assertThat(pairs).hasSameSizeAs(truth);
    assertThat(missed).hasSizeLessThan(truth.size() / 50);
    assertThat(SparkFixture.plan(found)).contains("compared in 16 dimensions", "ReusedExchange");
    assertThat(NearestTables.metric(found, "numRescans")).isPositive();
  }

  @Test
  void explainsItsPlanBeforeItRuns() {
    String rows = "SELECT array(float(id)) AS v FROM range(%d)";
    Dataset<Row> targets = session.sql(rows.formatted(300_000));
    Dataset<Row> small = session.sql(rows.formatted(45_000));
    Dataset<Row> planned = byLists(join());
    planned.queryExecution().toRdd();

    assertThat(SparkFixture.plan(join(small, small).join()))
        .contains("expected: exact scan, for training does not pay");
    assertThat(SparkFixture.plan(join(targets, targets).join()))
        .contains("expected: ivf, at", "assuming 300000 x 300000 rows");
    assertThat(SparkFixture.plan(join(session.sql(rows.formatted(90_000_000)), targets).join()))
        .contains("expected: hnsw, at");
    assertThat(SparkFixture.plan(planned)).contains("at run time: ivf, for");
    assertThat(NearestTables.metric(planned, "numQueries")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0.12, ivf", "0.03, hnsw"})
  @FullRunSource("0.03, ivf")
  void findsThePairsWithinADistance(double within, String plan) {
    session.conf().set(NearestSettings.BROADCAST, within < 0.1 ? 1024 : 1);
    String near = distance(Metric.EUCLIDEAN) + " <= " + within;
    List<Row> truth =
        session
            .sql("SELECT q.id, t.id, padding FROM q JOIN t ON " + near + " WHERE q.id % 11 > 0")
            .collectAsList();
    Dataset<Row> found =
        join()
            .k(plan.equals("ivf") ? 500 : K)
            .within(within)
            .join()
            .hint("knn_" + plan)
            .where("q.id % 11 > 0")
            .select("q.id", "t.id", "padding");

    assertThat(found.collectAsList())
        .doesNotHaveDuplicates()
        .isSubsetOf(truth)
        .hasSizeGreaterThan(truth.size() * 94 / 100);
    assertThat(SparkFixture.plan(found)).contains("at run time: " + plan);
  }

  /** The first 600 rows are pairs, and the others are groups of ten that any plan finds. */
  @Test
  @Tag("slow") // findsThePairsWithinADistance also checks the recall within a distance.
  void groupsOfNearCopiesDoNotHideTheMissesOfOtherRows() {
    String query =
        """
        SELECT id, transform(sequence(1, 32), i -> float(
          (hash(if(id < 600, id DIV 2, -(id DIV 10)), i) + hash(i, id) * if(id < 600, .45, .002))
            / 2e9)) AS v
        FROM range(0, 6000, 1, 2)
        """;
    Dataset<Row> rows = session.sql(query).localCheckpoint();
    Dataset<Row> found =
        byLists(join(rows.as("q"), rows.as("t")).k(10).within(3)).select("q.id", "t.id");

    assertThat(found.collectAsList())
        .filteredOn(pair -> pair.getLong(0) < 600 && pair.getLong(1) == (pair.getLong(0) ^ 1))
        .hasSizeGreaterThan(600 * 9 / 10);
    assertThat(SparkFixture.plan(found)).containsPattern("at run time: (symmetric )?ivf");
  }

  @Test
  void equalVectorsAreWithinTheCosineDistanceZero() {
    String vector = "transform(sequence(1, 384), i -> float(hash(id DIV 2, i) / 2e9)) AS v";
    Dataset<Row> twice = session.range(100).selectExpr(vector);

    assertThat(join(twice.as("q"), twice.as("t")).by(Metric.COSINE).within(0).join().count())
        .isEqualTo(200);
  }

  @Test
  @Tag("slow") // JoinStrategiesTest.findsKOfEachGroup also joins for each group.
  void findsKOfEachGroupForEachCopyOfAQuery() {
    session.conf().set(NearestSettings.BROADCAST, 1);
    session.conf().set("spark.sql.adaptive.enabled", false);
    Dataset<Row> twice = session.table("q").union(session.table("q")).as("q");
    Dataset<Row> counts =
        byLists(join(twice, session.table("t")).perGroup("tenant"))
            .groupBy("q.id", "t.tenant")
            .agg(functions.expr("count(nullif(padding, ''))"));

    assertThat(new HashSet<>(counts.collectAsList()))
        .isEqualTo(
            new HashSet<>(
                session
                    .sql(
                        "SELECT id, g.tenant, 10L"
                            + " FROM q, (SELECT DISTINCT tenant FROM t) g WHERE v IS NOT NULL")
                    .collectAsList()));
    assertThat(SparkFixture.plan(counts)).contains("at run time: ivf", "of 3 shards");
  }

  @Test
  void computesEachSideOnceAndGivesTheSameRowsWhenShuffleFilesAreLost() {
    session.conf().set(NearestSettings.BROADCAST, 1);
    LongAccumulator calls = session.sparkContext().longAccumulator();
    UDF0<Double> counted =
        () -> {
          calls.add(1);
          return 0.0;
        };
    session
        .udf()
        .register("counted", functions.udf(counted, DataTypes.DoubleType).asNondeterministic());
    String vector = "array(rand(%1$d), rand(%1$d00), counted())";
    // A field of a struct is a vector that has to be computed.
    Dataset<Row> queries =
        session.table("q").selectExpr("id", "struct(" + vector.formatted(1) + " AS v) AS s");
    Dataset<Row> targets =
        session.table("t").selectExpr("id", vector.formatted(9) + " AS v", "padding");
    JavaRDD<Row> joined =
        byLists(KnnJoin.of(queries, "s.v").with(targets, "v").by(Metric.EUCLIDEAN).k(K)).javaRDD();

    Set<Row> first = new HashSet<>(joined.collect());
    assertThat(calls.value()).isEqualTo(QUERIES + TARGETS);
    NearestTables.loseAMapOutputOfEachShuffle(joined.rdd());

    assertThat(joined.collect())
        .hasSize(QUERIES * K)
        .doesNotHaveDuplicates()
        .allMatch(first::contains);
    assertThat(calls.value()).isGreaterThan(QUERIES + TARGETS);
  }

  @Test
  void comparesAQueryOnceWithEqualTargets() {
    Dataset<Row> rows = session.sql("SELECT id, array(float(id % 3), 1f) AS v FROM range(3000)");
    Dataset<Row> found =
        byLists(join(rows.as("q"), rows.as("t")).where("t.id > q.id - 20 AND t.id <> q.id"))
            .selectExpr("count(*)", "max(d)");

    assertThat(found.collectAsList()).containsExactly(RowFactory.create(3000L * K, 0f));
    assertThat(NearestTables.metric(found, "numDistanceComputations")).isEqualTo(3000 * 3);
  }

  @Test
  void scansExactlyIfTheSidesTurnOutSmall() {
    Dataset<Row> unknown =
        session.createDataFrame(session.table("t").javaRDD(), session.table("t").schema());
    KnnJoin join =
        join(unknown.where("id < 99").as("q"), unknown.as("t"))
            .where("t.tenant = q.tenant")
            .leftOuter();
    Dataset<Row> found = join.join().select("q.id", "d");

    assertThat(found.collectAsList())
        .containsExactlyInAnyOrderElementsOf(
            join.exact().join().select("q.id", "d").collectAsList());
    assertThat(SparkFixture.plan(found))
        .contains("exact scan, for training does not pay for 99 queries and 2600 targets");
  }

  @Test
  @Tag("slow") // scansExactlyIfTheSidesTurnOutSmall also falls back to an exact scan.
  void scansExactlyIfTheSampleIsInconclusive() {
    KnnJoin join = join(session.table("q").where("id < 60"), session.table("t"));
    Dataset<Row> found = byLists(join).select("q.id", "d");

    assertThat(found.collectAsList())
        .containsExactlyInAnyOrderElementsOf(
            join.exact().join().select("q.id", "d").collectAsList());
    assertThat(SparkFixture.plan(found)).contains("exact scan, for the sample does not show");
  }

  /** Each row finds itself in its first list, which says nothing about the few other pairs. */
  @Test
  @Tag("slow") // findsThePairsWithinADistance also checks the recall within a distance.
  void findsTheRarePairsOfASelfJoinInSeveralBlocks() {
    session.conf().set(NearestSettings.BLOCK, 1);
    Dataset<Row> rows =
        session
            .range(3000)
            .selectExpr("id", "transform(sequence(1, 32), i -> float(hash(id, i) / 2e9)) AS v");
    KnnJoin join = join(rows.as("q"), rows.as("t")).within(2.6);
    long truth = join.exact().join().where("q.id <> t.id").count();
    Dataset<Row> found = byLists(join).where("q.id <> t.id").select("d");

    assertThat(truth).isBetween(20L, 200L);
    assertThat((double) found.collectAsList().size() / truth).isBetween(0.95, 1.0);
    assertThat(SparkFixture.plan(found)).contains("at run time: ivf");
  }

  @Test
  void takesTheRecallTargetOfAStoredField(SparkFixture spark) {
    spark.sql(
        "CREATE TABLE vec.default.ivf_target (id BIGINT, v ARRAY<FLOAT>) TBLPROPERTIES"
            + " ('vector.v.dimension' = '3', 'vector.v.recall-target' = '0.995')");
    Dataset<Row> joined =
        byLists(join(session.table("q"), session.table("vec.default.ivf_target")));

    assertThat(SparkFixture.plan(joined)).contains("strategy: ivf", "recall target 0.995");
  }

  @Test
  void keepsQueriesWhereNoTargetHasAVector() {
    Dataset<Row> targets = session.table("t").selectExpr("if(id < 0, v, NULL) AS v");

    assertThat(byLists(join(session.table("q"), targets).leftOuter()).collectAsList())
        .hasSize(QUERIES)
        .allMatch(row -> row.isNullAt(row.size() - 1));
  }

  @Test
  void namesATargetOfAnotherDimension() {
    Dataset<Row> targets = session.table("t").selectExpr("id", "if(id = 77, array(1f), v) AS v");

    assertThatThrownBy(() -> byLists(join(session.table("q"), targets)).collectAsList())
        .hasStackTraceContaining("target with id = 77, vector 'v': dimension 1; expected 3");
  }

  @Test
  void usesListsOnlyWhereApproximateAnswersAreAllowed() {
    Dataset<Row> many = session.sql("SELECT array(float(id)) AS v FROM range(1000000)");
    many.createOrReplaceTempView("many");
    KnnJoin join = join(many, many);
    String lateral =
        "SELECT * FROM many q, LATERAL vector_search('many', q.v, distance_type => 'l2')";

    assertThat(SparkFixture.plan(session.sql(lateral))).contains("strategy: ivf");
    assertThat(SparkFixture.plan(byLists(join.exact())))
        .contains("strategy: scan (the hint KNN_IVF does not apply");
    assertThat(SparkFixture.plan(join.join().hint("knn_scan"))).contains("exact scan in blocks");
    assertThat(SparkFixture.plan(join.ef(500).join())).contains("strategy: scan");
    session.conf().set(NearestSettings.TASKS, 2000);
    Dataset<Row> more = session.sql("SELECT array(float(id)) AS v FROM range(100000000)");
    assertThat(SparkFixture.plan(join(many, more).join())).contains("strategy: ivf");
    session.conf().set(NearestSettings.RECALL_TARGET, "1");
    assertThat(SparkFixture.plan(join.join())).contains("strategy: scan");
    assertThat(SparkFixture.plan(join.recallTarget(0.9).join()))
        .contains("strategy: ivf", "recall target 0.9,");
    session.conf().set(NearestSettings.RECALL_TARGET, "95");
    assertThatThrownBy(() -> join.join().queryExecution().executedPlan())
        .hasMessageContaining("recallTarget is '95'; expected a number from 0.5 to 0.999");
  }

  private KnnJoin join() {
    return join(session.table("q"), session.table("t"));
  }

  private static KnnJoin join(Dataset<Row> queries, Dataset<Row> targets) {
    return KnnJoin.of(queries, "v").with(targets, "v").by(Metric.EUCLIDEAN).k(K).withDistance("d");
  }

  private static Dataset<Row> byLists(KnnJoin join) {
    return join.join().hint("knn_ivf");
  }

  /** Runs an outer join. All but the choice of a few neighbours must be as in the truth. */
  private Dataset<Row> check(
      KnnJoin join, String hint, Metric metric, String condition, Map<Long, List<Row>> truth) {
    Dataset<Row> joined =
        join.leftOuter()
            .join()
            .hint(hint)
            .selectExpr("q.id", distance(metric), "d", condition, "padding");
    Map<Long, List<Row>> found = byQuery(joined);
    assertThat(found).hasSize(QUERIES);
    long hits = 0;
    for (Map.Entry<Long, List<Row>> query : found.entrySet()) {
      List<Row> rows = query.getValue();
      List<Row> nearest = truth.get(query.getKey());
      if (nearest == null) {
        assertThat(rows).hasSize(1).allMatch(row -> row.isNullAt(2));
        continue;
      }
      assertThat(rows)
          .hasSameSizeAs(nearest)
          .doesNotHaveDuplicates()
          .isSortedAccordingTo(Comparator.comparingDouble(row -> row.getFloat(2)))
          .allMatch(
              row -> row.getBoolean(3) && Math.abs(row.getDouble(1) - row.getFloat(2)) < 1e-5);
      double last = nearest.get(nearest.size() - 1).getDouble(1);
      hits += rows.stream().filter(row -> row.getDouble(1) <= last).count();
    }
    assertThat((double) hits / truth.values().stream().mapToInt(List::size).sum())
        .isGreaterThan(0.95);
    return joined;
  }

  /** Components as columns, and a bound from some targets, make the cross product cheap. */
  private Map<Long, List<Row>> truth(Metric metric, String condition) {
    String flat = "SELECT id, tenant, v[0] AS v0, v[1] AS v1, v[2] AS v2 FROM ";
    return byQuery(
        session.sql(
            """
            WITH fq AS (%1$s q), ft AS (%1$s t), bounded AS (
              SELECT q.*, nvl(get(sort_array(collect_list(%2$s)), %3$d), 9) AS bound
              FROM fq q LEFT JOIN ft t ON t.id < 120 AND %4$s GROUP BY ALL)
            SELECT q.id, explode(slice(sort_array(collect_list(%2$s)), 1, %3$d))
            FROM bounded q JOIN ft t ON %4$s AND %2$s <= bound GROUP BY q.id
            """
                .formatted(flat, distance(metric).replaceAll("[\\[\\]]", ""), K, condition)));
  }

  private static Map<Long, List<Row>> byQuery(Dataset<Row> rows) {
    return rows.collectAsList().stream().collect(Collectors.groupingBy(row -> row.getLong(0)));
  }

  private static String distance(Metric metric) {
    return switch (metric) {
      case EUCLIDEAN -> "sqrt" + sum("(Q - T) * (Q - T)");
      case MANHATTAN -> sum("abs(Q - T)");
      case DOT -> "-" + sum("Q * T");
      case COSINE -> "1 - " + sum("Q * T") + " / sqrt(" + sum("Q * Q") + " * " + sum("T * T") + ")";
    };
  }

  private static String sum(String term) {
    return IntStream.range(0, 3)
        .mapToObj(i -> term.replaceAll("[QT]", "double($0.v[" + i + "])"))
        .collect(Collectors.joining(" + ", "(", ")"));
  }
}
