package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Seals and merges on several threads give what one thread gives. */
class ParallelBuildsTest {
  private static final long SEED = 7;
  private static final int THREADS = 16;
  private static final int K = 10;
  private static final UUID OWNER = new UUID(1, 2);
  private static final BuildOptions ALONE = BuildOptions.onCaller(() -> {});
  private static final VectorField FIELD =
      new VectorField("v", 24, Metric.COSINE, HnswParameters.of(8, 60, 40));

  private final ExecutorService pool = Executors.newFixedThreadPool(THREADS);
  private final ClusteredVectors source = ClusteredVectors.of(SEED, FIELD.dimension(), 40);

  private static final class Written {
    final FaultyDirectory directory = FaultyDirectory.create();
    final IndexOutput output = new IndexOutput(directory, OWNER, "v");
    final VectorIndex index;

    Written(Function<IndexOutput, VectorIndex> writer) {
      index = writer.apply(output);
    }
  }

  @AfterEach
  void stopThreads() {
    pool.shutdownNow();
  }

  /** From 32,768 rows on, the lists are trained in groups. */
  @ParameterizedTest
  @ValueSource(ints = {1, 5000, 40_000})
  void anInvertedFileDoesNotDependOnTheThreads(int rows) {
    DenseColumn column = column(FIELD, source.next(rows));
    Written alone = new Written(output -> IndexFormats.IVF.write(column, ALONE, output));

    for (int threads : new int[] {3, THREADS}) {
      Written shared = new Written(output -> IndexFormats.IVF.write(column, on(threads), output));

      assertThat(shared.directory.bytes("v.ivf")).isEqualTo(alone.directory.bytes("v.ivf"));
      assertSameWhereSumsRepeat(shared, alone);
    }
  }

  @Test
  void theQuantizationAndCalibrationOfAGraphDoNotDependOnTheThreads() {
    VectorField field = new VectorField("v", 200, Metric.COSINE, HnswParameters.of(6, 24, 40));
    DenseColumn column =
        column(field, ClusteredVectors.of(SEED, field.dimension(), 40).next(20_000));
    VectorIndexBuilder builder = IndexFormats.HNSW.builder(field, SEED);
    builder.append(column.vectors(), column.size());
    builder.indexTail(column.size(), on(2).work(), () -> {});
    List<IndexPart<VectorIndex>> parts = List.of(new IndexPart<>(builder.index(), row -> true));

    // The merge of one whole graph is a copy of it.
    Written alone = new Written(output -> IndexFormats.HNSW.merge(parts, column, ALONE, output));
    Written shared =
        new Written(output -> IndexFormats.HNSW.merge(parts, column, on(THREADS), output));

    assertThat(((HnswIndex) shared.index).isQuantized()).isTrue();
    assertThat(faults(shared, column)).isEmpty();
    assertSameWhereSumsRepeat(shared, alone);
  }

  /** Few rows are inserted one by one, and many in bulk. Deleted rows leave gaps to repair. */
  @ParameterizedTest
  @CsvSource({"4000, 3000, 1000000, COPIES", "5000, 3000, 4, MAPPED", "9000, 6000, 4, COPIES"})
  void aGraphThatThreadsMergeIsSoundAndFindsAsMuch(
      int larger, int smaller, int deletedOneIn, BuildMemory memory) {
    IntPredicate isLive = row -> row % deletedOneIn != 1;
    List<float[]> live = new ArrayList<>();
    List<IndexPart<VectorIndex>> parts = new ArrayList<>();
    for (int size : new int[] {smaller, larger}) {
      float[][] rows = source.next(size);
      Arrays.fill(rows, 100, 200, rows[1]);
      parts.add(new IndexPart<>(graph(rows), isLive));
      IntStream.range(0, size).filter(isLive).forEach(row -> live.add(rows[row]));
    }
    DenseColumn column = column(FIELD, live.toArray(float[][]::new));
    float[][] queries = source.next(200);

    Written alone =
        new Written(output -> IndexFormats.HNSW.merge(parts, column, ALONE.with(memory), output));
    Written shared =
        new Written(
            output -> IndexFormats.HNSW.merge(parts, column, on(THREADS).with(memory), output));

    assertThat(faults(shared, column)).isEmpty();
    assertThat(recall(shared, queries)).isGreaterThan(recall(alone, queries) - 0.03);
  }

  /** The caller unmaps the rows as soon as the build has ended. */
  @ParameterizedTest
  @ValueSource(strings = {"hnsw", "ivf"})
  void noThreadGoesOnAfterACancelledBuild(String name) {
    VectorIndexFormat format = name.equals("ivf") ? IndexFormats.IVF : IndexFormats.HNSW;
    float[][] rows = source.next(4000);
    VectorIndex half = graph(Arrays.copyOf(rows, rows.length / 2));
    List<IndexPart<VectorIndex>> parts =
        List.of(new IndexPart<>(half, row -> true), new IndexPart<>(half, row -> true));
    System.arraycopy(rows, 0, rows, rows.length / 2, rows.length / 2);
    VicinalException cancelled = new VicinalException(ErrorCode.JOB_CANCELLED, "not wanted");
    AtomicInteger late = new AtomicInteger();

    for (int last : new int[] {1, 10, 30, 2000, 4500, 7000}) {
      AtomicInteger steps = new AtomicInteger();
      AtomicInteger ended = new AtomicInteger();
      VectorSource vectors =
          (row, into, offset) -> {
            System.arraycopy(rows[row], 0, into, offset, FIELD.dimension());
            late.addAndGet(ended.get());
          };
      Runnable beforeRow =
          () -> {
            if (steps.incrementAndGet() >= last) {
              throw cancelled;
            }
          };
      BuildOptions options = new BuildOptions(on(THREADS).work(), BuildMemory.MAPPED, beforeRow);
      DenseColumn column = new DenseColumn(FIELD, rows.length, vectors);

      assertThatThrownBy(() -> new Written(output -> format.merge(parts, column, options, output)))
          .as("at step %d", last)
          .isSameAs(cancelled);
      ended.set(1);
    }

    assertThat(late).hasValue(0);
  }

  private BuildOptions on(int threads) {
    return ALONE.with(new SharedWork("building", pool, threads).inTurns());
  }

  private static DenseColumn column(VectorField field, float[][] rows) {
    return new DenseColumn(field, rows.length, VectorSource.of(rows));
  }

  private static VectorIndex graph(float[][] rows) {
    VectorIndexBuilder builder = IndexFormats.HNSW.builder(FIELD, SEED);
    builder.append(VectorSource.of(rows), rows.length);
    builder.indexTail(rows.length, ALONE.work(), () -> {});
    return builder.index();
  }

  private static List<?> faults(Written graph, DenseColumn column) {
    return IndexFormats.HNSW.verify(
        column, graph.output.written(), new VerifyOptions(row -> true, Integer.MAX_VALUE));
  }

  /** The order in which vector kernels sum changes when they are compiled, even on one thread. */
  private static void assertSameWhereSumsRepeat(Written shared, Written alone) {
    assertThat(shared.output.metadata().isPresent()).isEqualTo(alone.output.metadata().isPresent());
    if (Kernels.best().equals(Kernels.scalar())) {
      assertThat(shared.output.files()).isEqualTo(alone.output.files());
      assertThat(shared.output.metadata()).isEqualTo(alone.output.metadata());
    }
  }

  private static double recall(Written graph, float[][] queries) {
    HnswIndex index = (HnswIndex) graph.index;
    long found = 0;
    for (float[] query : queries) {
      float farthest = index.exact().nearest(query, K, null).distance(K - 1);
      IndexResult hits = index.search(query, K, 4 * K, null, SearchPlan.GRAPH_WALK);
      found +=
          IntStream.range(0, hits.size()).filter(i -> hits.distance(i) <= farthest + 1e-6).count();
    }
    return found / (double) (K * queries.length);
  }
}
