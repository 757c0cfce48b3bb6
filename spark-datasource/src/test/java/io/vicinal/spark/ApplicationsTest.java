package io.vicinal.spark;

import static java.util.Comparator.comparingDouble;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.Metric;
import io.vicinal.spark.applications.EntityMatching;
import io.vicinal.spark.applications.KnnGraph;
import io.vicinal.spark.applications.NearDuplicates;
import io.vicinal.spark.applications.Neighborhood;
import io.vicinal.spark.applications.OutlierScores;
import io.vicinal.spark.applications.RecallAudit;
import io.vicinal.spark.join.StoredTables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongToDoubleFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;
import org.apache.spark.sql.types.StructType;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The applications of the k-NN join, most of them on places along a line, by their ids. */
@ExtendWith(SparkFixture.Extension.class)
final class ApplicationsTest {
  private static final int K = 2;
  private static final Neighborhood NEAREST = Neighborhood.of(K).by(Metric.EUCLIDEAN).exact();

  private final SparkSession spark;

  /** For a handful of rows, Spark would spend its time on plans and on compiling them. */
  ApplicationsTest(SparkFixture fixture) {
    spark = fixture.session().newSession();
    spark.conf().set("spark.sql.adaptive.enabled", false);
    spark.conf().set("spark.sql.codegen.wholeStage", false);
    spark.conf().set("spark.sql.codegen.factoryMode", "NO_CODEGEN");
    spark.conf().set("spark.sql.planChangeValidation", false);
    spark.conf().set("spark.sql.shuffle.partitions", 1);
    spark.conf().set("spark.sql.leafNodeDefaultParallelism", 1);
  }

  @Test
  void aChainOfDuplicatesIsOneCluster() {
    Map<Long, Double> places = new HashMap<>(Map.of(20L, 50.0, 21L, 50.0, 22L, 70.0));
    LongStream.range(0, 20).forEach(id -> places.put(id, id * 7 % 20 * 1.0));
    List<String> expected = new ArrayList<>(List.of("[20,20,2]", "[21,20,2]", "[22,22,1]"));
    LongStream.range(0, 20).forEach(id -> expected.add("[" + id + ",0,20]"));

    Dataset<Row> clusters =
        NearDuplicates.of(rows(places), "id", "v").searching(NEAREST).clustersWithin(1.5);

    assertThat(clusters.columns()).containsExactly("id", "cluster", "size");
    assertThat(texts(clusters)).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  @Tag("slow") // aChainOfDuplicatesIsOneCluster also merges groups of duplicates.
  void groupsOfMoreThanKCopiesMergeWhereTheConditionAllows() {
    // Groups of four at 0, 1, 3 and 4, of which the last two are not exact copies. The pairs of
    // groups merge first. A fifth group, at 5, has another tenant.
    Map<Long, Double> places = new HashMap<>();
    double[] groups = {0, 1, 3, 4, 5};
    LongStream.range(0, 20)
        .forEach(id -> places.put(id, groups[(int) id / 4] + (id < 8 ? 0 : id * 1e-3)));
    Dataset<Row> rows = rows(places).selectExpr("*", "id < 16 AS tenant");

    Dataset<Row> clusters =
        NearDuplicates.of(rows, "id", "v")
            .searching(NEAREST.where("t.tenant = q.tenant"))
            .clustersWithin(2.5);

    assertThat(texts(clusters))
        .containsExactlyInAnyOrderElementsOf(
            LongStream.range(0, 20)
                .mapToObj(id -> "[" + id + (id < 16 ? ",0,16]" : ",16,4]"))
                .toList());
  }

  @Test
  void aRowThatLosesItsBestMatchGetsItsNextOneToOne() {
    Dataset<Row> left = rows(Map.of(1L, 0.0, 2L, 3.0, 3L, 90.0));
    Dataset<Row> right = rows(Map.of(11L, 1.0, 12L, 7.0, 13L, 40.0));
    EntityMatching matching =
        EntityMatching.of(left.selectExpr("string(id) AS name", "v AS w"), "name", "w")
            .with(right, "id", "v")
            .searching(NEAREST.within(5));

    assertThat(texts(matching.candidates()))
        .containsExactlyInAnyOrder("[1,11,1.0]", "[2,11,2.0]", "[2,12,4.0]");
    assertThat(texts(matching.mutualBest())).containsExactly("[1,11,1.0]");
    assertThat(texts(matching.oneToOne())).containsExactlyInAnyOrder("[1,11,1.0]", "[2,12,4.0]");
  }

  @Test
  void rowsWithoutIdsAreRefusedAndNotMatchedForEver() {
    Dataset<Row> nameless = rows(Map.of(1L, 0.0)).selectExpr("nullif(id, 1) AS name", "v");
    EntityMatching matching =
        EntityMatching.of(nameless, "name", "v").with(nameless, "name", "v").searching(NEAREST);

    assertThatThrownBy(matching::oneToOne).hasMessageContaining("column 'name' has a null");
  }

  @Test
  void repeatedIdsAreRefused() {
    Dataset<Row> good = rows(Map.of(1L, 0.0, 2L, 1.0, 3L, 2.0));
    Dataset<Row> bad = good.selectExpr("id % 2 AS n", "v");
    List<ThrowingCallable> calls =
        List.of(
            () -> NearDuplicates.of(bad, "n", "v").searching(NEAREST).clustersWithin(1),
            OutlierScores.of(bad, "n", "v").searching(NEAREST)::meanDistance,
            EntityMatching.of(bad, "n", "v").with(good, "id", "v").searching(NEAREST)::candidates,
            EntityMatching.of(good, "id", "v").with(bad, "n", "v").searching(NEAREST)::candidates,
            () -> RecallAudit.of(good, "v").queries(bad, "n", "v").at(List.of(10)));

    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call).hasMessageContaining("column 'n' has the id 1 in 2 rows; expected");
    }
  }

  @Test
  void onlyTheKeyOfACollectionNeedsNoScan(SparkFixture fixture) {
    new VectorTable(fixture).create("keyed", "cosine", 0);
    Dataset<Row> table = spark.table("vec.keyed");
    Predicate<Dataset<Row>> known = rows -> StoredTables.showsKey(rows.queryExecution().analyzed());

    assertThat(known)
        .accepts(table.as("t").where("size > 1").select("id"))
        .rejects(table.selectExpr("size AS id"), table.union(table).select("id"));
  }

  @Test
  void aRowWithAGeneratedIdIsNotItsOwnNeighbour() {
    Dataset<Row> rows =
        rows(Map.of(1L, 0.0, 2L, 1.0, 3L, 3.0))
            .selectExpr("reflect('java.util.UUID', 'randomUUID') AS id", "v");

    Dataset<Row> scores = OutlierScores.of(rows, "id", "v").searching(NEAREST).meanDistance();

    assertThat(texts(scores.select("score"))).containsExactlyInAnyOrder("[2.0]", "[1.5]", "[2.5]");
  }

  @Test
  void outlierScoresAreThoseOfTheirDefinitions() {
    Map<Long, Double> places = Map.of(1L, 0.0, 2L, 1.0, 3L, 3.0, 4L, 7.0, 5L, 15.0, 6L, 99.0);
    Dataset<Row> rows = rows(places).union(spark.sql("SELECT 0L, CAST(NULL AS ARRAY<FLOAT>)"));
    OutlierScores scores = OutlierScores.of(rows, "id", "v").searching(NEAREST);
    Line line = new Line(places);

    assertScores(scores.meanDistance(), id -> line.mean(id, other -> line.distance(id, other)));
    assertScores(scores.kthDistance(), line::radius);
    assertScores(
        scores.localOutlierFactor(), id -> line.mean(id, line::density) / line.density(id));
  }

  private static void assertScores(Dataset<Row> scores, LongToDoubleFunction expected) {
    List<Row> rows = scores.collectAsList();
    assertThat(rows).hasSize(7).contains(RowFactory.create(0L, null));
    for (Row row : rows) {
      if (row.getLong(0) != 0) {
        assertThat(row.getDouble(1))
            .isCloseTo(expected.applyAsDouble(row.getLong(0)), within(1e-4));
      }
    }
  }

  @Test
  void aGraphFollowsItsCollectionAlsoIfAnEpochIsReplayed(@TempDir Path checkpoint)
      throws Exception {
    // Marks of a Golomb ruler: no two distances are equal.
    double[] marks = {0, 2, 6, 24, 29, 40, 43, 55, 68, 75, 76, 85};
    Map<Long, Double> places = new HashMap<>();
    LongStream.of(0, 1, 2, 3, 4, 5, 7, 8, 11).forEach(id -> places.put(id, marks[(int) id]));
    spark.sql(
        "CREATE TABLE vec.places (id BIGINT, v ARRAY<FLOAT>) TBLPROPERTIES"
            + " ('vector.v.dimension' = '1', 'vector.v.metric' = 'euclidean')");
    rows(places).writeTo("vec.places").append();
    assertGraphCatchesUp(places, checkpoint);

    // 0 and 2 lose a neighbour that is deleted, 3 and 4 one that moves, and to 8 and 11 one comes.
    Map<Long, Double> written = Map.of(5L, marks[9], 10L, marks[10]);
    rows(written).writeTo("vec.places").append();
    spark.sql("DELETE FROM vec.places WHERE id = 1");
    places.putAll(written);
    places.remove(1L);
    assertGraphCatchesUp(places, checkpoint);

    Files.delete(checkpoint.resolve("commits/1"));
    Files.deleteIfExists(checkpoint.resolve("commits/.1.crc"));
    assertGraphCatchesUp(places, checkpoint);
    assertThat(checkpoint.resolve("commits/1")).exists();

    spark.sql("DROP TABLE vec.places_graph");
    assertThatThrownBy(() -> assertGraphCatchesUp(places, checkpoint))
        .hasMessageContaining("expected a new checkpoint");
  }

  private void assertGraphCatchesUp(Map<Long, Double> places, Path checkpoint) throws Exception {
    KnnGraph.of(spark, "vec.places", "v")
        .searching(Neighborhood.of(K).exact())
        .start("vec.places_graph", checkpoint.toString(), Trigger.AvailableNow())
        .awaitTermination();
    Line line = new Line(places);
    List<Row> graph =
        spark.sql("SELECT id, neighbors, distances FROM vec.places_graph").collectAsList();
    assertThat(graph.stream().map(row -> row.getLong(0)))
        .containsExactlyInAnyOrderElementsOf(places.keySet());
    for (Row row : graph) {
      long id = row.getLong(0);
      List<Long> nearest = line.nearest(id);
      assertThat(row.<Long>getList(1)).as("of %d", id).isEqualTo(nearest);
      assertThat(row.<Float>getList(2))
          .isEqualTo(nearest.stream().map(other -> (float) line.distance(id, other)).toList());
    }
  }

  @Test
  void anAuditCountsWhatAPoorIndexMisses(@TempDir Path directory) {
    spark
        .sql(
            "SELECT id, transform(sequence(1, 32), i -> float(hash(id, i) / 2e9)) AS v"
                + " FROM range(0, 600, 1, 1)")
        .write()
        .format("vicinal")
        .option("vector.v.dimension", 32)
        .option("vector.v.hnsw.m", 4)
        .option("vector.v.hnsw.ef-construction", 8)
        .mode("overwrite")
        .save(directory.toString());
    Dataset<Row> records = spark.read().format("vicinal").load(directory.toString());
    Dataset<Row> queries = records.where("id < 20");
    KnnJoin join = KnnJoin.of(queries.as("q"), "v").with(records.as("t"), "v").k(10);
    List<String> found = texts(join.ef(10).join().hint("knn_segments").select("q.id", "t.id"));
    List<String> truth = texts(join.exact().join().select("q.id", "t.id"));
    double recall = found.stream().filter(truth::contains).count() / 200.0;

    List<Row> audit =
        RecallAudit.of(records, "v")
            .queries(queries, "id", "v")
            .at(List.of(10, 600))
            .collectAsList();

    assertThat(audit.get(0).getDouble(1)).isEqualTo(recall).isLessThan(audit.get(1).getDouble(1));
    assertThat(audit.get(0).getDouble(2)).isLessThan(recall);
    assertThat(audit.stream().map(row -> row.get(0) + " for " + row.get(3)))
        .containsExactly("10 for 20", "600 for 20");
  }

  @Test
  void saysWhatIsWrong(SparkFixture fixture, @TempDir Path checkpoint) {
    Dataset<Row> rows = rows(Map.of(1L, 0.0));
    RecallAudit audit = RecallAudit.of(rows, "v");
    assertThatThrownBy(() -> audit.searching(Neighborhood.of(1).by(Metric.DOT)).at(List.of(10)))
        .hasMessageContaining("searches no index, for the targets are no plain read");
    assertThatThrownBy(() -> NearDuplicates.of(rows.toDF("n", "v"), "id", "v"))
        .hasMessageContaining("no id column 'id'; name as id ('id' in Python) those of [n, v]");
    assertThatThrownBy(() -> EntityMatching.of(rows, "id", "v").with(rows, List.of(), "v"))
        .hasMessageContaining("id columns is empty; name as id ('right_id' in Python)");
    Dataset<Row> partly = rows.selectExpr("*", "nullif(id, 1) AS n");
    assertThatThrownBy(OutlierScores.of(partly, List.of("id", "n"), "v")::meanDistance)
        .hasMessageContaining("column 'id, n' has a null");
    assertThatThrownBy(() -> audit.sample(0)).hasMessageContaining("a sample of 0 queries");
    assertThatThrownBy(() -> EntityMatching.of(rows, "id", "v").candidates())
        .hasMessageContaining("without right rows");
    new VectorTable(fixture).create("no_graph", "cosine", 0);
    KnnGraph graph = KnnGraph.of(spark, "vec.no_graph", "v");
    assertThatThrownBy(
            () -> graph.start("vec.no_graph", checkpoint.toString(), Trigger.AvailableNow()))
        .hasMessageContaining("expected a new table, or a graph");
  }

  private Dataset<Row> rows(Map<Long, Double> places) {
    List<Row> rows = new ArrayList<>();
    places.forEach((id, place) -> rows.add(RowFactory.create(id, List.of(place.floatValue()))));
    return spark.createDataFrame(rows, StructType.fromDDL("id BIGINT, v ARRAY<FLOAT>"));
  }

  private static List<String> texts(Dataset<Row> rows) {
    return rows.collectAsList().stream().map(Row::toString).toList();
  }

  /** The definitions, without Spark. */
  private record Line(Map<Long, Double> places) {
    double distance(long one, long other) {
      return Math.abs(place(one) - place(other));
    }

    private double place(long id) {
      return Objects.requireNonNull(places.get(id));
    }

    List<Long> nearest(long id) {
      return places.keySet().stream()
          .filter(other -> other != id)
          .sorted(comparingDouble(other -> distance(id, other)))
          .limit(K)
          .toList();
    }

    double mean(long id, LongToDoubleFunction ofNeighbor) {
      return nearest(id).stream().mapToDouble(ofNeighbor::applyAsDouble).sum() / K;
    }

    double radius(long id) {
      return distance(id, nearest(id).get(K - 1));
    }

    double density(long id) {
      return 1 / mean(id, other -> Math.max(distance(id, other), radius(other)));
    }
  }
}
