package io.vicinal.core.ivf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.VectorField;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.flat.FlatFormat;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.ScratchFile;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.memory.BlockCache;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.quantization.PackedMatrix;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares searches of inverted files with a scan in float64. */
class IvfIndexTest {
  private static final int ROWS = 6000;
  private static final int DIMENSION = 24;
  private static final int CLUSTERS = 40;
  private static final int QUERIES = 40;
  private static final int K = 10;
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
  private static final BuildOptions OPTIONS = BuildOptions.onCaller(() -> {});
  private static final IndexEffort DEFAULT = IndexEffort.of(new SearchEffort.Width(64));
  private static final IndexEffort TARGET = IndexEffort.of(SearchEffort.RecallTarget.DEFAULT);

  private final IvfFormat format = new IvfFormat(new FlatFormat());
  private final SplittableRandom random = Seed.ofRun().random();
  private final float[][] centres = gaussian(CLUSTERS);

  private float[][] gaussian(int count) {
    float[][] vectors = new float[count][DIMENSION];
    for (float[] vector : vectors) {
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] = (float) random.nextGaussian();
      }
    }
    return vectors;
  }

  /** Row i lies so far around centre i modulo their number. */
  private float[][] clustered(int count, float spread, float shift) {
    float[][] vectors = gaussian(count);
    for (int row = 0; row < count; row++) {
      for (int i = 0; i < DIMENSION; i++) {
        vectors[row][i] = shift + centres[row % CLUSTERS][i] + spread * vectors[row][i];
      }
    }
    return vectors;
  }

  private static DenseColumn column(Metric metric, float[]... rows) {
    return new DenseColumn(
        VectorField.of("v", rows[0].length, metric), rows.length, VectorSource.of(rows));
  }

  private VectorIndex index(Metric metric, float[][] rows) {
    return index(metric, rows, IndexRevision.CELLS);
  }

  private VectorIndex index(Metric metric, float[][] rows, IndexRevision revision) {
    return format.write(
        column(metric, rows),
        OPTIONS,
        new IndexOutput(FaultyDirectory.create(), OWNER, "v", revision));
  }

  private static IndexResult search(
      VectorIndex index, float[] query, IndexEffort effort, @Nullable IntPredicate accept) {
    int accepted =
        accept == null
            ? index.size()
            : (int) IntStream.range(0, index.size()).filter(accept).count();
    return index.search(
        query, K, RowOrder.BY_ORDINAL, effort, accept, accepted, Float.POSITIVE_INFINITY);
  }

  private static double distance(Metric metric, float[] a, float[] b) {
    double product = 0;
    double squares = 0;
    double ofA = 0;
    double ofB = 0;
    for (int i = 0; i < a.length; i++) {
      product += (double) a[i] * b[i];
      squares += ((double) a[i] - b[i]) * ((double) a[i] - b[i]);
      ofA += (double) a[i] * a[i];
      ofB += (double) b[i] * b[i];
    }
    return switch (metric) {
      case DOT -> -product;
      case COSINE -> 1 - product / Math.sqrt(ofA * ofB);
      default -> Math.sqrt(squares);
    };
  }

  /** Also requires k accepted rows, or all, each at its true distance. */
  private static double recall(
      Metric metric,
      float[][] rows,
      float[][] queries,
      VectorIndex index,
      IndexEffort effort,
      @Nullable IntPredicate accept) {
    IntPredicate passes = accept == null ? row -> true : accept;
    double sum = 0;
    for (float[] query : queries) {
      double[] all =
          IntStream.range(0, rows.length)
              .filter(passes)
              .mapToDouble(row -> distance(metric, query, rows[row]))
              .sorted()
              .toArray();
      IndexResult found = search(index, query, effort, accept);
      assertThat(found.ordinals()).hasSize(Math.min(K, all.length)).doesNotHaveDuplicates();
      for (int i = 0; i < found.size(); i++) {
        double real = distance(metric, query, rows[found.ordinal(i)]);
        assertThat(passes.test(found.ordinal(i))).isTrue();
        assertThat((double) found.distance(i)).isCloseTo(real, within(1e-4 * (1 + Math.abs(real))));
        sum += real <= all[found.size() - 1] ? 1.0 / found.size() : 0;
      }
    }
    return sum / queries.length;
  }

  @Test
  void threadsShareALongScanWithoutChangingItsResult() {
    float[][] rows = gaussian(70_000);
    float[][] queries = gaussian(8);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    IndexEffort wide = IndexEffort.of(new SearchEffort.Width(1000));
    AtomicInteger woken = new AtomicInteger();
    SharedWork threads =
        new SharedWork(
            "a test", task -> new Thread(task, "helper-" + woken.incrementAndGet()).start(), 4);
    IntPredicate live = row -> row % 10 != 0;

    for (float[] query : queries) {
      StagedSearch shared = index.begin(query, K, wide, live, 63_000).orElseThrow();
      shared.scan(threads);
      IndexResult found =
          shared.finish(RowOrder.BY_ORDINAL, Float.POSITIVE_INFINITY, Float.POSITIVE_INFINITY);

      assertThat(found.ordinals()).isEqualTo(search(index, query, wide, live).ordinals());
      assertThat(found.distanceComputations() - found.vectorComparisons()).isEqualTo(rows.length);
    }
    assertThat(woken).hasValue(queries.length);
    assertThat(recall(Metric.EUCLIDEAN, rows, queries, index, wide, live)).isGreaterThan(0.95);
  }

  @ParameterizedTest
  @EnumSource(names = {"EUCLIDEAN", "COSINE", "DOT"})
  void findsTheNeighborsByAFewVectorsAndMeetsItsTargets(Metric metric) {
    float[][] rows = clustered(ROWS, 0.7f, 0.5f);
    float[][] queries = clustered(QUERIES, 0.7f, 0.5f);
    VectorIndex index = index(metric, rows);

    IndexResult one = search(index, queries[0], DEFAULT, null);
    assertThat(one.plan()).isEqualTo(SearchPlan.LIST_SCAN);
    assertThat(one.distanceComputations()).isLessThan(ROWS * 2 / 3);
    assertThat(one.vectorComparisons()).isBetween((long) K, 100L);
    assertThat(recall(metric, rows, queries, index, DEFAULT, null)).isGreaterThan(0.97);
    for (double target : new double[] {0.9, 0.99}) {
      IndexEffort effort = IndexEffort.of(new SearchEffort.RecallTarget(target));
      assertThat(recall(metric, rows, queries, index, effort, null)).isGreaterThan(target - 0.03);
    }
  }

  @ParameterizedTest
  @CsvSource({"0.01, 0", "0.7, 1000"})
  void keepsItsRecallInTightClustersAndFarFromTheOrigin(float spread, float shift) {
    // Few enough clusters that each has lists of its own.
    Arrays.setAll(centres, cluster -> centres[cluster % 4]);
    float[][] rows = clustered(ROWS, spread, shift);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);

    assertThat(
            recall(Metric.EUCLIDEAN, rows, clustered(QUERIES, spread, shift), index, DEFAULT, null))
        .isGreaterThan(0.95);
  }

  @Test
  void findsWhatAnyFilterAcceptsAlsoFarFromTheQuery() {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    float[][] queries = clustered(QUERIES, 0.7f, 0);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    List<IntPredicate> filters =
        List.of(
            row -> row % 11 != 0,
            row -> row % 3 == 0,
            row -> row % 23 == 0,
            row -> row % CLUSTERS == 7,
            row -> row % CLUSTERS < CLUSTERS / 2,
            row -> row % 1001 == 5);

    for (IntPredicate filter : filters) {
      for (IntPredicate accept : List.of(filter, marked(filter))) {
        assertThat(recall(Metric.EUCLIDEAN, rows, queries, index, DEFAULT, accept))
            .as("%d rows", marked(filter).count())
            .isGreaterThan(0.95);
      }
    }
    assertThat(search(index, queries[0], DEFAULT, row -> false).size()).isZero();
  }

  /** Matches of a filter that has recurred, with room for all that is derived from them. */
  private record Recurring(MarkedRows ordinals, Map<Object, Object> kept) implements FilterMatches {
    @Override
    public <T> Optional<T> derived(Object index, Class<T> type, long bytes, Supplier<T> maker) {
      return Optional.of(type.cast(kept.computeIfAbsent(index, unused -> maker.get())));
    }
  }

  private record Unknown(MarkedRows ordinals) implements FilterMatches {
    @Override
    public <T> Optional<T> derived(Object index, Class<T> type, long bytes, Supplier<T> maker) {
      return Optional.empty();
    }
  }

  private static MarkedRows marked(IntPredicate filter) {
    BitSet marked = new BitSet();
    IntStream.range(0, ROWS).filter(filter).forEach(marked::set);
    return MarkedRows.of(marked);
  }

  /** Later searches see rows that were deleted for the first ones, as those of a snapshot do. */
  @ParameterizedTest
  @CsvSource({"50, 3", "4, 0"})
  @FullRunSource({"20, 0", "20, 20"})
  void findsTheSameWhateverWasKeptForAFilter(int oneIn, int wholeClusters) {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    float[][] queries = clustered(QUERIES, 0.7f, 0);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    IntPredicate filter = row -> row / CLUSTERS % oneIn == 0 || row % CLUSTERS < wholeClusters;
    Recurring recurring = new Recurring(marked(filter), new HashMap<>());

    for (IntPredicate exists : List.<IntPredicate>of(row -> row % 7 > 1, row -> true)) {
      MarkedRows live = marked(filter.and(exists));
      MarkedRows first = index.prepare(live, new Unknown(recurring.ordinals()));
      MarkedRows later = index.prepare(live, recurring);
      for (float[] query : queries) {
        assertThat(search(index, query, DEFAULT, later).ordinals())
            .isEqualTo(search(index, query, DEFAULT, first).ordinals());
      }
      assertThat(recall(Metric.EUCLIDEAN, rows, queries, index, DEFAULT, later))
          .isGreaterThan(0.95);
    }
    assertThat(recurring.kept()).hasSize(1);
  }

  @Test
  void comparesOnlyTheMatchesOfListsThatARecurringFilterMostlyRejects() {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    MarkedRows matches = marked(row -> distance(Metric.DOT, rows[row], centres[0]) > 0);

    IndexResult first =
        search(index, centres[0], DEFAULT, index.prepare(matches, new Unknown(matches)));
    IndexResult later =
        search(
            index,
            centres[0],
            DEFAULT,
            index.prepare(matches, new Recurring(matches, new HashMap<>())));

    assertThat(later.ordinals()).isEqualTo(first.ordinals());
    assertThat(later.distanceComputations()).isLessThan(first.distanceComputations());
  }

  /** Each length of a code takes another way through the kernel, and ends elsewhere in a block. */
  @ParameterizedTest
  @ValueSource(ints = {200, 320, 384, 640})
  void findsEveryRowByItsOwnVector(int dimension) {
    float[][] rows = new float[IvfIndex.LEAST_ROWS][dimension];
    for (float[] row : rows) {
      for (int i = 0; i < dimension; i++) {
        row[i] = (float) random.nextGaussian();
      }
    }
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    IndexEffort wide = IndexEffort.of(new SearchEffort.Width(256));

    for (int row = 0; row < rows.length; row++) {
      IndexResult found =
          index.search(rows[row], 1, RowOrder.BY_ORDINAL, wide, null, rows.length, 1);
      assertThat(found.ordinal(0)).isEqualTo(row);
    }
  }

  /** A row's neighbors share a part with it, and most of them lie in the list of another part. */
  @ParameterizedTest
  @CsvSource("COSINE, 10")
  @FullRunSource({"DOT, 3", "COSINE, 3"})
  void keepsItsRecallWhereAFilterLeavesOnlyNeighborsInFarLists(Metric metric, int oneIn) {
    float[][] parts = new float[150][128];
    for (float[] part : parts) {
      for (int i = 0; i < part.length; i++) {
        part[i] = (float) random.nextGaussian();
      }
    }
    float[][] rows = blends(parts, 2 * ROWS);
    float[][] queries = blends(parts, QUERIES);
    for (float[] row : rows) {
      MetricDistance.of(Metric.COSINE).prepare(row, 0, row.length);
    }
    VectorIndex index = index(metric, rows);
    IndexEffort narrow = IndexEffort.of(new SearchEffort.Width(K));
    double sum = 0;
    for (float[] query : queries) {
      IntPredicate accept =
          row -> row % oneIn == 0 && distance(Metric.COSINE, query, rows[row]) > 0.5;
      sum += recall(metric, rows, new float[][] {query}, index, narrow, accept);
    }

    assertThat(sum / QUERIES).isGreaterThan(0.9);
  }

  /** Each is a sum of three parts with random weights. */
  private float[][] blends(float[][] parts, int count) {
    float[][] blends = new float[count][parts[0].length];
    for (float[] blend : blends) {
      for (int n = 0; n < 3; n++) {
        float[] part = parts[random.nextInt(parts.length)];
        float weight = (float) random.nextExponential();
        for (int i = 0; i < blend.length; i++) {
          blend[i] += weight * part[i];
        }
      }
    }
    return blends;
  }

  /** Rows and queries then point along or against each other, where signs say the least. */
  @ParameterizedTest
  @CsvSource("EUCLIDEAN")
  @FullRunSource("DOT")
  void keepsItsRecallOnAPlaneInManyDimensions(Metric metric) {
    float[][] axes = new float[2][448];
    for (int i = 0; i < axes[0].length; i++) {
      axes[0][i] = (float) random.nextGaussian();
      axes[1][i] = (float) random.nextGaussian();
    }
    float[][] rows = blends(axes, ROWS / 2);
    float[][] queries = blends(axes, QUERIES);
    for (float[] vector : Stream.of(rows, queries).flatMap(Stream::of).toList()) {
      float along = (float) random.nextGaussian();
      for (int i = 0; i < vector.length; i++) {
        vector[i] += along * axes[0][i];
      }
    }

    assertThat(recall(metric, rows, queries, index(metric, rows), DEFAULT, null))
        .isGreaterThan(0.95);
  }

  @Test
  void scansLittleMoreWhereAFilterRejectsAFewRows() {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    IndexEffort narrow = IndexEffort.of(new SearchEffort.Width(K));
    long whole = 0;
    long filtered = 0;

    for (float[] query : clustered(QUERIES, 0.7f, 0)) {
      whole += search(index, query, narrow, null).distanceComputations();
      filtered += search(index, query, narrow, row -> row % 97 != 0).distanceComputations();
    }

    assertThat(filtered).isLessThan(whole * 5 / 4);
  }

  @Test
  void theDefaultEfKeepsItsRecallOnDataWithoutClusters() {
    float[][] rows = gaussian(ROWS);
    VectorIndex index = index(Metric.EUCLIDEAN, rows, IndexRevision.INITIAL);

    assertThat(recall(Metric.EUCLIDEAN, rows, gaussian(QUERIES), index, DEFAULT, null))
        .isGreaterThan(0.92);
    assertThat(index.ef(DEFAULT, K).orElseThrow()).isGreaterThan(64);
  }

  @Test
  void meetsATargetForQueriesBetweenTheClustersAndScansLessWithCells() {
    float[][] topics = gaussian(ROWS / 20);
    float[][] rows = gaussian(ROWS);
    for (int row = 0; row < ROWS; row++) {
      KMeans.addTo(rows[row], topics[row % topics.length], 4);
    }
    float[][] queries = gaussian(3 * QUERIES);
    VectorIndex cells = index(Metric.COSINE, rows);
    VectorIndex lists = index(Metric.COSINE, rows, IndexRevision.INITIAL);
    IndexEffort target = IndexEffort.of(new SearchEffort.RecallTarget(0.95));

    assertThat(recall(Metric.COSINE, rows, queries, lists, target, null)).isGreaterThan(0.92);
    assertThat(recall(Metric.COSINE, rows, queries, cells, target, null)).isGreaterThan(0.92);
    for (int oneIn : new int[] {3, 23}) {
      assertThat(
              recall(Metric.COSINE, rows, queries, cells, target, marked(row -> row % oneIn == 0)))
          .isGreaterThan(0.92);
    }
    assertThat(cells.ef(target, K).orElseThrow()).isLessThan(lists.ef(target, K).orElseThrow() / 2);
  }

  @Test
  void widensTheTargetsOfAnIndexThatWasCalibratedOnRowsAlone() {
    RecallCurves curves =
        new RecallCurves(
            List.of(new RecallCurve(K, List.of(new RecallCurve.Point(50, 256, 1, 0)))));
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    curves.writeTo(json);
    IvfRecall released = IvfRecall.read(StoredJson.of(json, "segment.json"));

    SearchEffort target = SearchEffort.RecallTarget.DEFAULT;
    assertThat(released.ef(IndexEffort.of(target), K, 1)).isEqualTo(384);
    assertThat(released.ef(new IndexEffort(target, 1, 0, false), K, 1)).isEqualTo(50);
    assertThat(released.ef(new IndexEffort(target, 1, 64, false), K, 1)).isEqualTo(384);
    assertThat(released.ef(IndexEffort.of(new SearchEffort.RecallTarget(0.8)), K, 1))
        .isEqualTo(4 * 50);
    assertThat(released.ef(DEFAULT, K, 1)).isEqualTo(64);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "2", "4", "2 2", "3 1"})
  void refusesCellsThatDoNotDivideTheirList(String sizes) {
    long[] codes = Stream.of(sizes.split(" ")).mapToLong(Long::parseLong).toArray();
    ListTable table =
        new ListTable(PackedMatrix.ofColumns(new float[1], 1), new float[1], new int[] {3});
    try (ScratchFile file =
        new IndexOutput(FaultyDirectory.create(), OWNER, "v").scratch("cells")) {
      file.output().putLongs(codes, 0, codes.length);
      file.finish();
      try (ChecksummedInput input = file.open()) {
        assertThatThrownBy(() -> CellTable.read(input, codes.length, table, 1))
            .isInstanceOf(DamagedFileException.class)
            .hasMessageContaining("cell");
      }
    }
  }

  @ParameterizedTest
  @CsvSource("EUCLIDEAN, 3000")
  @FullRunSource({"COSINE, 600", "DOT, 3000"})
  void meetsATargetWhereAFilterRejectsTheNearestRows(Metric metric, int rejected) {
    float[][] rows = clustered(2 * ROWS, 0.7f, 0);
    VectorIndex index = index(metric, rows);
    IndexEffort effort = IndexEffort.of(SearchEffort.RecallTarget.DEFAULT);
    double sum = 0;

    for (float[] query : clustered(QUERIES, 0.7f, 0)) {
      BitSet near = new BitSet();
      Arrays.stream(index.exact().nearest(query, rejected, null).ordinals()).forEach(near::set);
      sum += recall(metric, rows, new float[][] {query}, index, effort, row -> !near.get(row));
    }

    assertThat(sum / QUERIES).isGreaterThan(0.94);
  }

  @ParameterizedTest
  @CsvSource({"600, LIST_SCAN", "3000, EXACT_SCAN"})
  void meetsATargetWhereCodesCannotOrderTheNearestRows(int equallyFar, SearchPlan plan) {
    float[][] rows = aroundOrigin(equallyFar);
    float[] query = new float[DIMENSION];
    IndexEffort effort = IndexEffort.of(SearchEffort.RecallTarget.DEFAULT);

    IndexResult found = search(index(Metric.EUCLIDEAN, rows), query, effort, null);

    assertThat(Arrays.stream(found.ordinals()).filter(row -> row < K)).hasSizeGreaterThan(K - 3);
    assertThat(found.plan()).isEqualTo(plan);
  }

  /** The first rows are about 1 from the origin, in their order, and the others 3. */
  private float[][] aroundOrigin(int equallyFar) {
    float[][] rows = gaussian(ROWS);
    float[] origin = new float[DIMENSION];
    for (int row = 0; row < ROWS; row++) {
      double length = row < equallyFar ? 1 + 1e-5 * row : 3;
      float scale = (float) (length / distance(Metric.EUCLIDEAN, origin, rows[row]));
      for (int i = 0; i < DIMENSION; i++) {
        rows[row][i] *= scale;
      }
    }
    return rows;
  }

  @Test
  void scansOnceIfFurtherHitsWouldBeDiscarded() {
    VectorIndex index = index(Metric.EUCLIDEAN, aroundOrigin(3000));
    float[] query = new float[DIMENSION];
    IndexEffort near = new IndexEffort(TARGET.asked(), 1, 0, true, 0.1f);
    StagedSearch beaten = index.begin(query, K, TARGET, null, ROWS).orElseThrow();
    beaten.scan(SharedWork.onCaller("a test"));

    assertThat(search(index, query, TARGET, null).plan()).isEqualTo(SearchPlan.EXACT_SCAN);
    assertThat(search(index, query, near, null).plan()).isEqualTo(SearchPlan.LIST_SCAN);
    assertThat(
            beaten.finish(RowOrder.BY_ORDINAL, Float.POSITIVE_INFINITY, 0.1f).vectorComparisons())
        .isZero();
  }

  @ParameterizedTest
  @CsvSource("COSINE")
  @FullRunSource("EUCLIDEAN")
  void readsOnlySomeOfThousandsOfDuplicatesOfTheQuery(Metric metric) {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    Arrays.fill(rows, 0, ROWS / 2, rows[0]);
    // Near copies move the centroid off the duplicates, whose estimates are then uncertain.
    for (int row = 1; row <= DIMENSION; row++) {
      rows[row] = rows[0].clone();
      rows[row][row - 1] += 0.5f;
    }

    IndexResult found = search(index(metric, rows), rows[0], TARGET, null);

    assertThat(found.distance(K - 1)).isZero();
    assertThat(found.vectorComparisons()).isLessThan(ROWS / 3);
  }

  @Test
  void findsARowThatIsSlightlyNearerThanThousandsOfDuplicates() {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    Arrays.fill(rows, 0, ROWS / 2, rows[0]);
    float[] query = rows[0].clone();
    query[0] += 1;
    rows[ROWS - 1] = rows[0].clone();
    rows[ROWS - 1][0] += 1e-4f;

    assertThat(search(index(Metric.EUCLIDEAN, rows), query, TARGET, null).ordinal(0))
        .isEqualTo(ROWS - 1);
  }

  @Test
  void readsNoVectorThatOtherSegmentsHaveBeaten() {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);
    IndexResult whole = search(index, rows[5], DEFAULT, null);

    IndexResult bounded = index.search(rows[5], K, RowOrder.BY_ORDINAL, DEFAULT, null, ROWS, 0.1f);

    assertThat(bounded.ordinal(0)).isEqualTo(5);
    assertThat(bounded.vectorComparisons()).isLessThan(K).isLessThan(whole.vectorComparisons());
  }

  @Test
  void bearsDuplicatesAndTheExtremesOfFloats() {
    float[][] rows = clustered(ROWS, 0.7f, 0);
    for (int row = 0; row < ROWS; row += 2) {
      rows[row] = rows[0];
    }
    Arrays.fill(rows[1], Float.MAX_VALUE);
    Arrays.fill(rows[3], -1e30f);
    Arrays.fill(rows[5], Float.MIN_VALUE);
    VectorIndex index = index(Metric.EUCLIDEAN, rows);

    assertThat(search(index, rows[0], DEFAULT, null).ordinals())
        .containsExactly(0, 2, 4, 6, 8, 10, 12, 14, 16, 18);
    for (int row : new int[] {5, 7, 101, 5999}) {
      assertThat(search(index, rows[row], DEFAULT, null).ordinal(0)).isEqualTo(row);
    }
    assertThat(search(index, rows[1], DEFAULT, null).size()).isEqualTo(K);
  }

  @Test
  void writesTheSameFileThroughASmallBufferAndLeavesNoOther() {
    DenseColumn column = column(Metric.COSINE, clustered(1000, 0.7f, 0));
    FaultyDirectory atOnce = FaultyDirectory.create();
    FaultyDirectory inPasses = FaultyDirectory.create();

    format.write(column, OPTIONS, new IndexOutput(atOnce, OWNER, "v", IndexRevision.CELLS));
    new IvfFormat(new FlatFormat(), 3000)
        .write(column, OPTIONS, new IndexOutput(inPasses, OWNER, "v", IndexRevision.CELLS));

    assertThat(inPasses.list()).containsExactly("v.ivf");
    assertThat(inPasses.bytes("v.ivf")).isEqualTo(atOnce.bytes("v.ivf"));
  }

  @Test
  void needsNoMoreHeapForTenTimesTheRows() {
    VectorField field = VectorField.of("v", 768, Metric.COSINE);

    assertThat(format.mergeBytes(field, 160_000_000, BuildMemory.MAPPED))
        .isEqualTo(format.mergeBytes(field, 16_000_000, BuildMemory.MAPPED))
        .isLessThan(100 << 20);
  }

  @Test
  void assignsRowsByGroupsAlmostAsByAllLists() {
    float[][] rows = clustered(700, 0.7f, 0);
    List<ListTraining.Group> groups = new ArrayList<>();
    for (int group = 0; group < CLUSTERS; group++) {
      float[][] lists =
          IntStream.iterate(group, row -> row < 680, row -> row + CLUSTERS)
              .mapToObj(row -> rows[row])
              .toArray(float[][]::new);
      groups.add(new ListTraining.Group(centres[group], lists));
    }
    float[][] centroids =
        groups.stream().flatMap(group -> Arrays.stream(group.lists())).toArray(float[][]::new);
    List<float[]> others = Arrays.asList(clustered(200, 0.7f, 0));

    int[] lists = new ListAssignment(groups, centroids).assign(others);

    int[] nearest = KMeans.on(SharedWork.onCaller("k-means")).assign(centroids, others);
    assertThat(IntStream.range(0, lists.length).filter(i -> lists[i] == nearest[i]).count())
        .isGreaterThan(195);
  }

  @Test
  void refusesAFileWhoseCellsAreChangedOrCutOff() {
    DenseColumn column =
        column(Metric.EUCLIDEAN, new float[] {0, 2}, new float[] {4, 0}, new float[] {1, 1});
    FaultyDirectory directory = FaultyDirectory.create();
    IndexOutput output = new IndexOutput(directory, OWNER, "v", IndexRevision.CELLS);
    format.write(column, OPTIONS, output);
    byte[] whole = directory.bytes("v.ivf");
    BlockChecksums written =
        BlockChecksums.of(directory, "v.ivf", FileChecksum.of(directory, "v.ivf"));
    BlockCache cache = MemoryBudget.ofHeap(1 << 30).blockCache();
    int cellsAndFooter = 60;

    for (int at = whole.length - cellsAndFooter; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      for (byte[] bytes : List.of(changed, Arrays.copyOf(whole, at))) {
        directory.overwrite("v.ivf", bytes);

        assertThatThrownBy(() ->
                IvfFile.open(
                    BlockFile.open(directory, "v.ivf", written, cache, damage -> damage),
                    OWNER,
                    column))
            .isInstanceOf(DamagedFileException.class)
            .hasMessageContaining("v.ivf");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"INITIAL, v1", "CELLS, v2"})
  void writesAndReadsTheGoldenFile(IndexRevision revision, String version) {
    DenseColumn column =
        column(Metric.EUCLIDEAN, new float[] {0, 2}, new float[] {4, 0}, new float[] {1, 1});
    FaultyDirectory directory = FaultyDirectory.create();
    IndexOutput output = new IndexOutput(directory, OWNER, "v", revision);

    format.write(column, OPTIONS, output);

    assertThat(directory.bytes("v.ivf")).isEqualTo(GoldenFile.read("ivf/" + version + "/v.ivf"));
    assertThat(format.verify(column, output.written(), new VerifyOptions(row -> true, 3)))
        .isEmpty();
  }
}
