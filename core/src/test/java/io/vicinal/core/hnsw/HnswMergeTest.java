package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.graph.HnswVerifier;
import io.vicinal.core.hnsw.merge.GraphPart;
import io.vicinal.core.hnsw.merge.OldNeighbors;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Sample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HnswMergeTest {
  private static final BuildOptions ALONE = BuildOptions.onCaller(() -> {});
  private static final long SEED = Long.getLong("vicinal.seed", 61L);
  private static final int DIMENSION = 24;
  private static final int K = 10;
  private static final int EF = 40;
  private static final HnswParameters PARAMETERS = HnswParameters.of(12, 80, EF);
  private static final VectorField FIELD =
      new VectorField("v", DIMENSION, Metric.EUCLIDEAN, PARAMETERS);

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final ClusteredVectors source = ClusteredVectors.of(SEED, DIMENSION, 30);

  /** 64 indexes become 16, those 4, and those one. */
  @ParameterizedTest
  @CsvSource("0.3")
  @FullRunSource({"0", "0.1"})
  void threeMergesOnTopOfEachOtherFindWhatAnIndexBuiltAnewFinds(double deletedShare) {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      parts.add(part(source.next(100)));
    }
    while (parts.size() > 1) {
      List<Part> merged = new ArrayList<>();
      for (int i = 0; i < parts.size(); i += 4) {
        merged.add(merge(deletedShare, parts.subList(i, i + 4)));
      }
      parts = merged;
    }
    assertFindsWhatABuiltOneFinds(parts.get(0), source.next(300));
  }

  @Test
  void keepsTheGraphOfTheLargestPartWhereverItsRowsComeToLie() {
    Part large = part(source.next(2000));
    Part merged = merge(0, List.of(part(source.next(150)), large, part(source.next(250))));
    HnswGraph before = large.index.graph();
    HnswGraph after = merged.index.graph();
    for (int row = 0; row < 2000; row++) {
      assertThat(after.level(150 + row)).as("level of row %d", row).isEqualTo(before.level(row));
      int parent = before.parent(row);
      assertThat(after.parent(150 + row))
          .as("parent of row %d", row)
          .isEqualTo(parent == IntTable.NONE ? IntTable.NONE : 150 + parent);
    }
    assertFindsWhatABuiltOneFinds(merged, source.next(300));
  }

  /**
   * Each part has rows of all clusters, one cluster after the other. The first of a cluster were
   * linked to other clusters only, from where a walk on the ground does not find the cluster that
   * another part has.
   */
  @Test
  @Tag("slow") // The test above checks the recall of a merge of smaller parts.
  void rowsOfAClusterFindEachOtherWhateverPartTheyWereIn() {
    HnswParameters narrow = HnswParameters.of(8, 24, EF);
    VectorField field = new VectorField("v", DIMENSION, Metric.EUCLIDEAN, narrow);
    float[][] centres = new float[40][];
    Arrays.setAll(centres, i -> around(new float[DIMENSION], 10));
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      float[][] rows = new float[4000][];
      Arrays.setAll(rows, row -> around(centres[row / 100], 1));
      parts.add(part(field, rows));
    }
    Part merged = merge(field, 0, parts);
    float[][] queries = new float[400][];
    Arrays.setAll(queries, i -> around(centres[i % 40], 1));
    assertFindsWhatABuiltOneFinds(merged, queries);
  }

  /** Their originals may be deleted, or in a graph that is not kept. */
  @Test
  void copiesOfAVectorDoNotHideOthersAfterAMerge() {
    float[][] repeated = source.next(3);
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      float[][] rows = source.next(800);
      for (int row = 0; row < 400; row++) {
        rows[row] = repeated[row % 3];
      }
      parts.add(part(rows));
      parts.get(i).deleted.set(0, 3);
    }
    Part merged = merge(0.1, parts);
    assertThat(merged.index.graph().hasCopies()).isTrue();
    assertFindsWhatABuiltOneFinds(merged, source.next(300));
    for (int row = 0; row < merged.rows.length; row++) {
      IndexResult found = merged.index.search(merged.rows[row], 1, EF, null, SearchPlan.GRAPH_WALK);
      assertThat(found.distance(0)).as("row %d, seed %d", row, SEED).isZero();
    }
  }

  /** As in files of the first version. */
  @Test
  void doesNotKeepAGraphThatLinksRowsOfOneVector() {
    float[][] rows = source.next(2000);
    HnswIndex linked = part(rows).index;
    for (int row = 1; row < 1500; row++) {
      rows[row] = rows[0];
    }
    HnswIndex merged =
        HnswMerge.merge(
            FIELD, List.of(new IndexPart<>(linked, row -> true)), VectorSource.of(rows), ALONE);
    assertThat(merged.graph().hasCopies()).isTrue();
    for (int row = 1500; row < 2000; row++) {
      IndexResult found = merged.search(rows[row], 1, EF, null, SearchPlan.GRAPH_WALK);
      assertThat(found.ordinal(0)).as("seed %d", SEED).isEqualTo(row);
    }
  }

  private float[] around(float[] centre, double deviation) {
    float[] row = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      row[i] = centre[i] + (float) random.nextGaussian(0, deviation);
    }
    return row;
  }

  /** A search that begins near its end is what makes merges of equal parts fast. */
  @Test
  void mostRowsHaveAnOldNeighbourToBeginFrom() {
    Part part = part(source.next(1500));
    part.deleted.set(0, 100);
    HnswGraph graph = part.index.graph();
    GraphPart old = GraphPart.of(graph, part::isLive, 0);
    HeapVectors vectors =
        new HeapVectors(MetricDistance.of(Metric.EUCLIDEAN), DIMENSION, old.live());
    for (int row = 100; row < 1500; row++) {
      vectors.append(VectorSource.of(part.rows), row);
    }
    OldNeighbors neighbors = new OldNeighbors(old);
    Scratch scratch = new Scratch.Pool(1, PARAMETERS.maxM0(), vectors).borrow();
    int begun = 0;
    int[] list = new int[PARAMETERS.maxM0()];
    for (int node = 100; node < 1500; node++) {
      int near = neighbors.nearest(node, scratch);
      neighbors.inserted(node);
      if (near != IntTable.NONE) {
        begun++;
        assertThat(near).as("inserted before node %d", node).isLessThan(node - 100);
        int count = graph.neighbors(node, 0, list);
        assertThat(Arrays.copyOf(list, count)).contains(near + 100);
      }
    }
    assertThat(begun).isGreaterThan(1100);
  }

  /** A region that is deleted as a whole leaves nodes with few neighbours around it. */
  @Test
  void findsWhatIsAroundADeletedRegion() {
    Part whole = part(source.next(3000));
    float[] centre = source.next();
    IndexResult near = whole.index.exact().nearest(centre, 600, null);
    for (int ordinal : near.ordinals()) {
      whole.deleted.set(ordinal);
    }
    Part merged = merge(0, List.of(whole));
    assertThat(merged.rows).hasNumberOfRows(2400);
    float[][] queries = source.next(300);
    for (int i = 0; i < 150; i++) {
      queries[i] = merged.rows[merged.index.exact().nearest(centre, 150, null).ordinal(i)];
    }
    assertFindsWhatABuiltOneFinds(merged, queries);
  }

  /** All distances overflow, so near the rows that lose their parents nobody has room for them. */
  @Test
  void rowsThatFindTheSameNeighboursDoNotMakeALine() {
    VectorField field = new VectorField("v", 1, Metric.EUCLIDEAN, HnswParameters.of(4, 20, 20));
    float[][] rows = new float[4000][];
    Arrays.setAll(rows, row -> new float[] {row * 1e25f});
    Part merged = merge(field, 0.3, List.of(part(field, rows)));
    assertThat(HnswFixture.treeDepth(merged.index)).isLessThan(40);
  }

  /** With short lists and equal rows many nodes lose all that was near them. */
  @Test
  void graphsOfAnyShapeStaySound() {
    for (int round = 0; round < Sample.of(75, 300); round++) {
      int m = 2 + random.nextInt(3);
      HnswParameters parameters = HnswParameters.of(m, m + random.nextInt(10), 10);
      VectorField field = new VectorField("v", 2, Metric.MANHATTAN, parameters);
      List<Part> parts = new ArrayList<>();
      for (int i = random.nextInt(4); i >= 0; i--) {
        float[][] rows = new float[random.nextInt(120)][];
        Arrays.setAll(rows, row -> new float[] {random.nextInt(12), random.nextInt(12)});
        parts.add(part(field, rows));
      }
      Part once = merge(field, random.nextDouble(0.6), parts);
      Part twice = merge(field, random.nextDouble(0.6), List.of(once, parts.get(0)));
      assertThat(twice.index.size())
          .as("round %d, seed %d", round, SEED)
          .isEqualTo(twice.rows.length);
    }
  }

  @Test
  void buildsAnewWhereMostRowsAreDeletedOrTheParametersAreOthers() {
    Part part = part(source.next(600));
    part.deleted.set(0, 301);
    assertThat(levels(merge(0, List.of(part)))).isEqualTo(drawnLevels(299));
    part.deleted.clear(0);
    assertThat(levels(merge(0, List.of(part)))).isNotEqualTo(drawnLevels(300));
    VectorField other =
        new VectorField("v", DIMENSION, Metric.EUCLIDEAN, HnswParameters.of(6, 80, EF));
    Part merged = merge(other, 0, List.of(part));
    assertThat(merged.index.parameters()).isEqualTo(other.hnsw());
    assertThat(levels(merged)).isNotEqualTo(levels(merge(0, List.of(part))));
  }

  @Test
  void endsWhenItsCallerWantsItNoMore() {
    Part part = part(source.next(300));
    part.deleted.set(5);
    AtomicInteger rows = new AtomicInteger();
    for (int last : new int[] {1, 299, 301, 650, 850}) {
      rows.set(0);
      assertThatThrownBy(() ->
              HnswMerge.merge(
                  FIELD.with(Storage.MEMORY),
                  List.of(new IndexPart<>(part.index, part::isLive), whole(part(part.rows))),
                  VectorSource.of(source.next(599)),
                  BuildOptions.onCaller(() -> {
                    if (rows.incrementAndGet() == last) {
                      throw new IllegalStateException("not wanted");
                    }
                  })))
          .as("at row %d", last)
          .hasMessage("not wanted");
      assertThat(rows).hasValue(last);
    }
  }

  private static IndexPart<HnswIndex> whole(Part part) {
    return new IndexPart<>(part.index, row -> true);
  }

  private static List<Integer> levels(Part part) {
    HnswGraph graph = part.index.graph();
    return IntStream.range(0, part.index.size()).mapToObj(graph::level).toList();
  }

  /** The levels of nodes that are inserted one after the other. */
  private static List<Integer> drawnLevels(int rows) {
    HnswGraph graph = new HnswGraph(PARAMETERS, rows, rows);
    return IntStream.range(0, rows).mapToObj(graph::drawLevel).toList();
  }

  private static void assertFindsWhatABuiltOneFinds(Part merged, float[][] queries) {
    VectorField field =
        new VectorField("v", DIMENSION, Metric.EUCLIDEAN, merged.index.parameters());
    HnswIndex built = part(field, merged.rows).index;
    double expected = recall(built, queries);
    assertThat(recall(merged.index, queries))
        .as("recall; %f when built anew, -Dvicinal.seed=%d", expected, SEED)
        .isGreaterThanOrEqualTo(expected - 0.005);
  }

  private static double recall(HnswIndex index, float[][] queries) {
    double sum = 0;
    for (float[] query : queries) {
      IndexResult found = index.search(query, K, EF, null, SearchPlan.GRAPH_WALK);
      sum += HnswFixture.recall(found, index.exact().nearest(query, K, null));
    }
    return sum / queries.length;
  }

  @ParameterizedTest
  @EnumSource(names = {"COSINE", "DOT"})
  void makesTheSameGraphOfMappedVectorsWithoutCopyingThem(Metric metric) {
    VectorField field = new VectorField("v", DIMENSION, metric, PARAMETERS).with(Storage.MEMORY);
    List<Part> parts = List.of(part(field, source.next(1500)), part(field, source.next(900)));
    HnswIndex copied = merge(field, 0.1, parts).index;
    VectorField mappedField = field.with(Storage.MAPPED);
    HnswIndex mapped = merge(mappedField, 0, parts).index;

    int[] expected = new int[PARAMETERS.maxM0()];
    int[] actual = new int[PARAMETERS.maxM0()];
    for (int node = 0; node < copied.size(); node++) {
      copied.graph().neighbors(node, 0, expected);
      mapped.graph().neighbors(node, 0, actual);
      assertThat(actual).as("node %d, seed %d", node, SEED).isEqualTo(expected);
    }
    mapped.quantize(mappedField, () -> {});
    assertThat(mapped.isQuantized()).isTrue();
    assertThat(mapped.memory().vectors()).isLessThanOrEqualTo(8L * mapped.size());
    assertThat(mapped.memory().total())
        .isLessThan(HnswMerge.memoryNeeded(mappedField, mapped.size()));
    assertThat(copied.memory().total()).isLessThan(HnswMerge.memoryNeeded(field, copied.size()));
  }

  @Test
  void needsMemoryForCodesOnceAndOnlyWhereThereCanBeSome() {
    VectorField field = VectorField.of("v", 768, Metric.EUCLIDEAN).with(Storage.MAPPED);
    assertThat(bytesOfARow(field)).isBetween(768L, 1200L);
    assertThat(
            List.of(
                field.with(Quantization.of(Quantization.Scheme.NONE)),
                VectorField.of("v", 768, Metric.MANHATTAN).with(Storage.MAPPED),
                VectorField.of("v", 4097, Metric.EUCLIDEAN).with(Storage.MAPPED)))
        .allMatch(uncoded -> bytesOfARow(uncoded) < 700);
  }

  private static long bytesOfARow(VectorField field) {
    return (HnswMerge.memoryNeeded(field, 200_000) - HnswMerge.memoryNeeded(field, 100_000))
        / 100_000;
  }

  /** There are codes only where the vectors do not lie in the processor's cache. */
  @Test
  @Tag("slow") // It needs 5,500 long vectors; HnswBuilderTest inserts shorter ones by codes.
  void insertsByCodesWhereVectorsAreLong() {
    int dimension = 400;
    VectorField field = new VectorField("v", dimension, Metric.EUCLIDEAN, PARAMETERS);
    ClusteredVectors wide = ClusteredVectors.of(SEED, dimension, 10);
    Part merged =
        merge(field, 0, List.of(part(field, wide.next(4000)), part(field, wide.next(1500))));
    assertThat(merged.index.builtOn()).isNotNull();
    assertThat(recall(merged.index, wide.next(100)))
        .as("recall, -Dvicinal.seed=%d", SEED)
        .isGreaterThan(0.9);
  }

  /** Deletes a share of the rows at random, and merges what is left. */
  private Part merge(double deletedShare, List<Part> parts) {
    return merge(FIELD, deletedShare, parts);
  }

  private Part merge(VectorField field, double deletedShare, List<Part> parts) {
    List<float[]> rows = new ArrayList<>();
    List<IndexPart<HnswIndex>> indexes = new ArrayList<>();
    for (Part part : parts) {
      for (int row = 0; row < part.rows.length; row++) {
        if (random.nextDouble() < deletedShare) {
          part.deleted.set(row);
        }
        if (part.isLive(row)) {
          rows.add(part.rows[row]);
        }
      }
      indexes.add(new IndexPart<>(part.index, part::isLive));
    }
    float[][] live = rows.toArray(float[][]::new);
    HnswIndex merged = HnswMerge.merge(field, indexes, VectorSource.of(live), ALONE);
    assertThat(HnswVerifier.faults(merged.graph(), merged.size()))
        .as("-Dvicinal.seed=%d", SEED)
        .isEmpty();
    return new Part(live, merged);
  }

  private static Part part(float[][] rows) {
    return part(FIELD, rows);
  }

  private static Part part(VectorField field, float[][] rows) {
    HnswBuilder builder =
        HnswBuilder.create(field.metric(), field.dimension(), field.hnsw(), SEED + rows.length, 0);
    HnswIndex index = builder.index();
    for (float[] row : rows) {
      builder.add(row);
    }
    return new Part(rows, index);
  }

  /** An index, its rows, and which of them are deleted. */
  private static final class Part {
    private final float[][] rows;
    private final HnswIndex index;
    private final BitSet deleted = new BitSet();

    Part(float[][] rows, HnswIndex index) {
      this.rows = rows;
      this.index = index;
    }

    boolean isLive(int row) {
      return !deleted.get(row);
    }
  }
}
