package io.vicinal.core.hnsw.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.hnsw.HnswBuilder;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.hnsw.HnswMerge;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.graph.HnswVerifier;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.LogPolarVectors;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import io.vicinal.testkit.FullRunSource;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BulkLinkerTest {
  private static final long SEED = Long.getLong("vicinal.seed", 29L);
  private static final int DIMENSION = 15;
  private static final int WIDE = 128;
  private static final int ROWS = BulkLinker.LEAST_NODES;
  private static final int K = 10;
  private static final int EF = 32;
  private static final HnswParameters PARAMETERS = HnswParameters.of(8, 80, EF);
  private static final Executor NEW_THREAD = task -> new Thread(task).start();
  private static final SharedWork ALONE = new SharedWork("linking", Runnable::run, 1);

  private final Random random = new Random(SEED);
  private final ClusteredVectors source = ClusteredVectors.of(SEED, DIMENSION, 30);

  @ParameterizedTest
  @EnumSource(names = {"COSINE", "DOT", "MANHATTAN"})
  void findsTheNearestByEachMetric(Metric metric) {
    // The largest inner products of a query can lie in another cluster than the query itself.
    int ef = metric == Metric.DOT ? 3 * EF : EF;
    assertThat(recall(linked(metric, source.next(ROWS)), source.next(100), ef))
        .as("recall, seed %d", SEED)
        .isGreaterThan(0.95);
  }

  @Test
  void findsWhatInsertingOneByOneFinds() {
    float[][] rows = source.next(ROWS);
    float[][] queries = source.next(300);
    double inserted = recall(HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, rows), queries);
    assertThat(recall(linked(Metric.EUCLIDEAN, rows), queries))
        .as("recall, seed %d", SEED)
        .isGreaterThan(inserted - 0.01);
  }

  @Test
  void isWhatAddingManyRowsTakesAndIsDeterministic() {
    float[][] rows = source.next(ROWS);
    HnswBuilder addedBuilder =
        HnswBuilder.create(Metric.EUCLIDEAN, DIMENSION, PARAMETERS, SEED, ROWS);
    HnswIndex added = addedBuilder.index();
    addedBuilder.addAll(VectorSource.of(rows), ROWS, Runnable::run, 1);
    assertThat(lists(added)).isEqualTo(lists(linked(Metric.EUCLIDEAN, rows)));
  }

  @Test
  void makesCopiesOfEqualRowsBelowTheFirstOfThem() {
    float[][] rows = source.next(ROWS + 3000);
    float[][] repeated = Arrays.copyOf(rows, 3);
    repeated[0][0] = 0;
    for (int row = ROWS; row < rows.length; row++) {
      rows[row] = repeated[row % 3].clone();
    }
    rows[ROWS + 1][0] = -0f;
    HnswIndex index = linked(Metric.EUCLIDEAN, rows);
    for (int row = ROWS; row < rows.length; row++) {
      assertThat(index.graph().original(row)).isEqualTo(row % 3);
    }
    assertThat(recall(index, source.next(100))).as("seed %d", SEED).isGreaterThan(0.95);
  }

  @Test
  void takesRowsThatAreAllTheSame() {
    HnswIndex index = linked(Metric.DOT, rows(ROWS, row -> new float[] {0, 0}));
    assertThat(index.search(new float[] {1, 2}, 3, EF, null, SearchPlan.GRAPH_WALK).ordinals())
        .containsExactly(0, 1, 2);
  }

  @Test
  void takesRowsOfOneDimensionInTheirOrder() {
    HnswIndex index = linked(Metric.EUCLIDEAN, rows(ROWS, row -> new float[] {row}));
    float[][] queries = rows(100, i -> new float[] {random.nextFloat() * ROWS});
    assertThat(recall(index, queries)).as("seed %d", SEED).isGreaterThan(0.99);
  }

  /** Their products have no digits left for the distances within a cluster. */
  @Test
  void findsRowsInClustersThatAreTinyBesideTheirDistance() {
    float[][] centres = source.next(400);
    IntFunction<float[]> tight = row -> around(centres[row % 2 == 0 ? 0 : row % 400], 1e-4f);
    float[][] rows = rows(ROWS, tight);
    float[][] queries = rows(200, tight);
    double inserted = recall(HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, rows), queries);
    assertThat(recall(added(Metric.EUCLIDEAN, rows), queries))
        .as("recall, seed %d", SEED)
        .isGreaterThan(inserted - 0.03);
  }

  @Test
  void takesRowsWhoseDistancesOverflow() {
    float[][] rows = source.next(ROWS);
    for (int row = 0; row < ROWS; row += 40) {
      rows[row] = around(rows[row], 1e30f);
    }
    assertThat(recall(added(Metric.EUCLIDEAN, rows), source.next(100)))
        .as("recall, seed %d", SEED)
        .isGreaterThan(0.9);
  }

  @Test
  void extendsAGraphInRunsWhileItIsSearched() {
    int first = ROWS;
    float[][] rows = source.next(first + 4000);
    ClusteredVectors elsewhere = ClusteredVectors.of(SEED + 1, DIMENSION, 3);
    System.arraycopy(elsewhere.next(1500), 0, rows, first + 2500, 1500);
    System.arraycopy(rows, 0, rows, first, 100);
    HnswBuilder builder = HnswBuilder.create(Metric.EUCLIDEAN, DIMENSION, PARAMETERS, SEED, 0);
    HnswIndex index = builder.index();
    builder.append(VectorSource.of(rows), rows.length);
    SharedWork two = new SharedWork("linking", NEW_THREAD, 2);
    builder.link(first, two, row -> {});

    CompletableFuture<Void> linking =
        CompletableFuture.runAsync(
            () -> {
              builder.link(first + 2000, two, row -> {});
              builder.link(rows.length, two, row -> {});
            },
            NEW_THREAD);
    int searches = 0;
    int found = 0;
    for (; searches < 100 || !linking.isDone(); searches++) {
      float[] row = rows[random.nextInt(first)];
      found += index.search(row, 1, EF, null, SearchPlan.GRAPH_WALK).distance(0) == 0 ? 1 : 0;
    }
    linking.join();

    assertThat(found).as("seed %d", SEED).isGreaterThan(searches * 8 / 10);
    HnswFixture.assertSound(index);
    assertThat(IntStream.range(0, 100).filter(row -> index.graph().original(first + row) == row))
        .hasSizeGreaterThan(95);
    assertThat(recall(index, source.next(200))).as("seed %d", SEED).isGreaterThan(0.85);
    assertThat(recall(index, elsewhere.next(200))).as("seed %d", SEED).isGreaterThan(0.85);
  }

  @Test
  void endsWhereItIsToldAndLeavesAGraphThatCanBeSearched() {
    float[][] rows = source.next(ROWS);
    for (int last : new int[] {1, 20, 1500, 3000}) {
      HnswBuilder builder = HnswBuilder.create(Metric.EUCLIDEAN, DIMENSION, PARAMETERS, SEED, 0);
      HnswIndex index = builder.index();
      builder.append(VectorSource.of(rows), ROWS);
      builder.link(50, ALONE, row -> {});
      AtomicInteger calls = new AtomicInteger();
      assertThatThrownBy(() ->
              builder.link(
                  ROWS,
                  ALONE,
                  row -> {
                    assertThat(row >= 50 && row < ROWS).isTrue();
                    if (calls.incrementAndGet() == last) {
                      throw new VicinalException(ErrorCode.UNAVAILABLE, "closed");
                    }
                  }))
          .hasMessage("closed");
      assertThat(calls).hasValue(last);
      assertThat(HnswVerifier.unreachable(index.graph(), 50, row -> true)).isZero();
      assertThat(index.search(rows[7], 1, EF, null, SearchPlan.GRAPH_WALK).ordinal(0)).isEqualTo(7);
    }
  }

  @Test
  void linksTheRowsOfAMergeToTheGraphThatIsKept() {
    float[][] rows = source.next(ROWS + 1000);
    float[][] few = Arrays.copyOf(rows, 1500);
    HnswIndex large = added(Metric.COSINE, Arrays.copyOfRange(rows, 1500, rows.length));
    List<IndexPart<HnswIndex>> parts =
        List.of(
            new IndexPart<>(added(Metric.COSINE, few), row -> true),
            new IndexPart<>(large, row -> row >= 500));
    float[][] live = rows(rows.length - 500, row -> rows[row < 1500 ? row : row + 500]);
    VectorField field =
        new VectorField("v", DIMENSION, Metric.COSINE, PARAMETERS).with(Storage.MAPPED);

    HnswIndex merged =
        HnswMerge.merge(field, parts, VectorSource.of(live), BuildOptions.onCaller(() -> {}));

    HnswFixture.assertSound(merged);
    assertThat(IntStream.range(500, large.size()))
        .allMatch(row -> merged.graph().level(row + 1000) == large.graph().level(row));
    assertThat(recall(merged, source.next(100))).as("seed %d", SEED).isGreaterThan(0.95);
  }

  /** In noise of many dimensions a row's neighbours lie in any cell. */
  @Test
  void leavesRowsToWalksWhereCellsDoNotHoldTheirNeighbours() {
    float[][] noise = rows(24_000, row -> around(new float[48], 1));
    assertThat(link(Metric.EUCLIDEAN, HnswParameters.of(8, 2000, EF), noise)).isNull();
  }

  /** As when a run is all copies of one vector. */
  @Test
  void oneAddedRowDoesNotDecideHowManyCellsLaterRowsProbe() {
    float[][] noise = rows(ROWS, row -> around(new float[8], 1));
    HeapVectors vectors =
        HeapVectors.of(MetricDistance.of(Metric.EUCLIDEAN), 8, ROWS, VectorSource.of(noise));
    int[] all = IntStream.range(0, ROWS).toArray();
    int[] many = Arrays.copyOfRange(all, ROWS - 128, ROWS);
    Partition expected = Partition.train(vectors, all, many, ALONE, row -> {});

    Partition trained = Partition.train(vectors, all, new int[] {ROWS - 1}, ALONE, row -> {});

    assertThat(IntStream.rangeClosed(1, 20)).allMatch(k -> trained.recall(k) == expected.recall(k));
  }

  @ParameterizedTest
  @CsvSource("COSINE, 0.88, 0.85")
  @FullRunSource("DOT, 0.78, 0.65")
  void findsTheNearestWhereFarCellsAreComparedBySketches(
      Metric metric, double least, double leastOfTight) {
    IntFunction<float[]> diffuse = diffuse();
    float[][] rows = rows(ROWS + 1500, diffuse);
    // The second run has duplicates, and near duplicates whose sketches are all alike.
    System.arraycopy(rows, 0, rows, ROWS, 100);
    IntFunction<float[]> tight = row -> around(rows[row % 10], 0.1f);
    System.arraycopy(rows(300, tight), 0, rows, ROWS + 100, 300);
    HnswBuilder builder = HnswBuilder.create(metric, WIDE, PARAMETERS, SEED, 0);
    HnswIndex index = builder.index();
    builder.append(VectorSource.of(rows), rows.length);

    builder.link(ROWS, ALONE, row -> {});
    builder.link(rows.length, new SharedWork("linking", NEW_THREAD, 2), row -> {});

    HnswFixture.assertSound(index);
    assertThat(builder.memoryBytes() - index.memory().vectors() - index.memory().graph())
        .isGreaterThanOrEqualTo((long) rows.length * Sketches.ROW_BYTES);
    assertThat(IntStream.range(0, 100).filter(row -> index.graph().original(ROWS + row) == row))
        .hasSizeGreaterThan(95);
    assertThat(recall(index, rows(200, diffuse))).as("seed %d", SEED).isGreaterThan(least);
    assertThat(recall(index, rows(50, tight))).as("seed %d", SEED).isGreaterThan(leastOfTight);
  }

  @Test
  @Tag("slow") // isWhatAddingManyRowsTakesAndIsDeterministic checks this on shorter vectors.
  void isDeterministicWithSketches() {
    float[][] rows = rows(ROWS, diffuse());

    assertThat(lists(linked(Metric.COSINE, rows))).isEqualTo(lists(linked(Metric.COSINE, rows)));
  }

  @Test
  void usesSketchesOnlyWhereTheyAreNeededAndFindTheNeighbors() {
    IntFunction<float[]> diffuse = diffuse();
    float[][] centres = rows(20, diffuse);

    assertThat(isSketched(diffuse)).isTrue();
    assertThat(isSketched(row -> around(centres[row % 20], 0.1f))).isFalse();
    assertThat(isSketched(row -> around(new float[4 * WIDE], 1))).isFalse();
  }

  /** The mean of several clusters is near the centre, and its cell would attract all others. */
  @Test
  void spreadsManyClustersEvenlyOverFewerCells() {
    float[][] centres = rows(200, row -> around(new float[WIDE], 1));
    float[][] rows = rows(ROWS, row -> around(centres[row % centres.length], 0.05f));
    HeapVectors vectors =
        HeapVectors.of(MetricDistance.of(Metric.EUCLIDEAN), WIDE, ROWS, VectorSource.of(rows));
    int[] all = IntStream.range(0, ROWS).toArray();

    Partition partition = Partition.train(vectors, all, all, ALONE, row -> {});

    int[] probing = new int[partition.centroids().count()];
    Arrays.stream(partition.centroids().nearest(all, 3, ALONE, row -> {}))
        .forEach(cell -> probing[cell]++);
    assertThat(Arrays.stream(probing).max().orElseThrow()).as("seed %d", SEED).isLessThan(ROWS / 5);
  }

  private static boolean isSketched(IntFunction<float[]> row) {
    float[][] rows = rows(ROWS, row);
    HeapVectors vectors =
        HeapVectors.of(
            MetricDistance.of(Metric.COSINE), rows[0].length, ROWS, VectorSource.of(rows));
    int[] all = IntStream.range(0, ROWS).toArray();
    return Partition.train(vectors, all, all, ALONE, each -> {}).isSketched();
  }

  /** Wide vectors without clusters, in a random subspace of 16 dimensions. */
  private IntFunction<float[]> diffuse() {
    float[][] axes = rows(16, axis -> around(new float[WIDE], 1));
    return row -> {
      float[] vector = new float[WIDE];
      for (float[] axis : axes) {
        float weight = (float) random.nextGaussian();
        for (int i = 0; i < WIDE; i++) {
          vector[i] += weight * axis[i];
        }
      }
      return vector;
    };
  }

  @Test
  void needsMemoryForEachThreadsPanelsOfWideVectors() {
    long one = BulkLinker.memoryNeeded(PARAMETERS, 32_768, ROWS, ROWS, 1);
    // A slab and its stage of 4 MiB each, and a block of 8 MiB.
    assertThat(BulkLinker.memoryNeeded(PARAMETERS, 32_768, ROWS, ROWS, 2) - one)
        .isGreaterThan(16L << 20);
  }

  private float[] around(float[] centre, float deviation) {
    float[] row = centre.clone();
    for (int i = 0; i < row.length; i++) {
      row[i] += deviation * (float) random.nextGaussian();
    }
    return row;
  }

  private static float[][] rows(int count, IntFunction<float[]> row) {
    return IntStream.range(0, count).mapToObj(row).toArray(float[][]::new);
  }

  /** An index that may have been linked either way. */
  private static HnswIndex added(Metric metric, float[][] rows) {
    HnswBuilder builder = HnswBuilder.create(metric, rows[0].length, PARAMETERS, SEED, rows.length);
    HnswIndex index = builder.index();
    builder.addAll(VectorSource.of(rows), rows.length, Runnable::run, 1);
    HnswFixture.assertSound(index);
    return index;
  }

  private static HnswIndex linked(Metric metric, float[][] rows) {
    HnswIndex index = link(metric, PARAMETERS, rows);
    if (index == null) {
      throw new AssertionError("the rows were not linked in bulk, seed " + SEED);
    }
    HnswFixture.assertSound(index);
    return index;
  }

  private static @Nullable HnswIndex link(Metric metric, HnswParameters hnsw, float[][] rows) {
    HeapVectors vectors =
        HeapVectors.of(
            MetricDistance.of(metric), rows[0].length, rows.length, VectorSource.of(rows));
    IndexVectors linkedOn = LogPolarVectors.forLinking(vectors);
    HnswGraph graph = new HnswGraph(hnsw, SEED, rows.length);
    GraphLinks links = new GraphLinks(graph);
    HnswInserter inserter = new HnswInserter(graph, linkedOn, links);
    Scratch.Pool scratches = new Scratch.Pool(1, hnsw.maxM0(), linkedOn);
    boolean linked =
        new BulkLinker(graph, linkedOn, links, inserter, scratches)
            .link(IntStream.range(0, rows.length).toArray(), rows.length, ALONE, row -> {});
    assertThat(graph.size()).isEqualTo(linked ? rows.length : 0);
    return linked ? HnswFixture.indexOn(vectors, graph) : null;
  }

  private static int[] lists(HnswIndex index) {
    IntTable ground = index.graph().links(0);
    return IntStream.range(0, index.size() * ground.width())
        .map(i -> ground.get(i / ground.width(), i % ground.width()))
        .toArray();
  }

  private static double recall(HnswIndex index, float[][] queries) {
    return recall(index, queries, EF);
  }

  private static double recall(HnswIndex index, float[][] queries, int ef) {
    double sum = 0;
    for (float[] query : queries) {
      IndexResult found = index.search(query, K, ef, null, SearchPlan.GRAPH_WALK);
      sum += HnswFixture.recall(found, index.exact().nearest(query, K, null));
    }
    return sum / queries.length;
  }
}
