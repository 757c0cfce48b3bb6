package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.VectorField;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.Selectivity;
import io.vicinal.core.vector.VectorSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the engine expects of every format for dense vectors, against a plain scan. */
abstract class VectorIndexFormatContract extends IndexFormatContract<DenseColumn, VectorIndex> {
  private static final int DIMENSION = 32;
  private static final int K = 5;
  private static final IndexEffort EFFORT = IndexEffort.of(new SearchEffort.Width(64));

  @Override
  abstract VectorIndexFormat format();

  VectorField field() {
    return VectorField.of("v", DIMENSION, Metric.EUCLIDEAN)
        .with(Quantization.of(Quantization.Scheme.SQ8));
  }

  private static float[] vector(int value) {
    SplittableRandom random = new SplittableRandom(value);
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  @Override
  DenseColumn column(int[] values) {
    return new DenseColumn(field(), values.length, source(values));
  }

  private static VectorSource source(int[] values) {
    return VectorSource.of(
        Arrays.stream(values).mapToObj(VectorIndexFormatContract::vector).toArray(float[][]::new));
  }

  @Override
  int find(VectorIndex index, int value) {
    return search(index, value, null).ordinal(0);
  }

  private static IndexResult search(VectorIndex index, int value, @Nullable IntPredicate accept) {
    int accepted = accept == null ? index.size() : Selectivity.accepted(index.size(), accept);
    return index.search(
        vector(value), K, RowOrder.BY_ORDINAL, EFFORT, accept, accepted, Float.POSITIVE_INFINITY);
  }

  private static int[] scan(int[] values, int value, IntPredicate accept) {
    float[] query = vector(value);
    return IntStream.range(0, values.length)
        .filter(accept)
        .boxed()
        .sorted(
            Comparator.comparingDouble(
                position -> squaredDistance(query, vector(values[position]))))
        .limit(K)
        .mapToInt(Integer::intValue)
        .toArray();
  }

  private static double squaredDistance(float[] a, float[] b) {
    return IntStream.range(0, a.length).mapToDouble(i -> Math.pow(a[i] - b[i], 2)).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 70, 2 * COUNT})
  void findsTheNearestAcceptedVectorsInEveryResidency(int every) {
    int[] values = values(0, COUNT);
    DenseColumn column = column(values);
    Written written = write(values);
    IntPredicate accept = position -> position % every == every - 1;
    int[] expected = scan(values, -1, accept);

    for (Residency from : Residency.values()) {
      for (Residency to : Residency.values()) {
        VectorIndex before = format().open(column, written.input(), from);
        VectorIndex index = format().reopen(before, column, written.input(), to);
        index.calibrateAs(before);

        assertThat(index.isMapped()).isEqualTo(to != Residency.ALL || format().staysOnDisk());
        assertThat(search(index, -1, accept).ordinals()).isEqualTo(expected);
        assertThat(index.exact().nearest(vector(-1), K, accept).ordinals()).isEqualTo(expected);
      }
    }
  }

  @Test
  void aGrowingIndexFindsWhatWasAppendedBeforeAndAfterItIsIndexed() {
    int[] values = values(0, COUNT);
    VectorIndexBuilder builder = format().builder(field(), 1);
    builder.append(source(values), COUNT);
    assertFinds(builder.index(), values);
    builder.indexTail(builder.index().tail() / 2, OPTIONS.work(), () -> {});
    assertFinds(builder.index(), values);

    VectorIndexBuilder again = builder.restart();
    again.indexTail(again.index().tail(), OPTIONS.work(), () -> {});
    Written sealed = new Written(output -> again.write(column(values), OPTIONS, output));

    assertThat(again.memoryBytes()).isGreaterThanOrEqualTo((long) COUNT * DIMENSION * Float.BYTES);
    assertThat(sealed.index.tail()).isZero();
    assertFinds(format().open(column(values), sealed.input()), values);
  }

  @Test
  void mergesPartsOfEveryFormat() {
    List<IndexPart<VectorIndex>> parts = new ArrayList<>();
    IntStream.Builder all = IntStream.builder();
    for (IndexFormat<?, ?> each : IndexFormats.all()) {
      if (each instanceof VectorIndexFormat other) {
        int[] values = values(parts.size() * COUNT, COUNT / 2);
        VectorIndex part =
            new Written(output -> other.write(column(values), OPTIONS, output)).index;
        parts.add(new IndexPart<>(part, position -> true));
        Arrays.stream(values).forEach(all);
      }
    }
    int[] values = all.build().toArray();

    assertFinds(
        new Written(output -> format().merge(parts, column(values), OPTIONS, output)).index,
        values);
  }

  @ParameterizedTest
  @EnumSource
  void aMergedIndexTakesNoMoreHeapThanWasReservedForIt(BuildMemory memory) {
    int[] values = values(0, COUNT);
    List<IndexPart<VectorIndex>> parts =
        List.of(new IndexPart<>(write(values).index, position -> true));

    VectorIndex merged =
        new Written(output -> format().merge(parts, column(values), OPTIONS.with(memory), output))
            .index;

    assertThat(merged.memory().total())
        .isLessThanOrEqualTo(format().mergeBytes(field(), COUNT, memory));
  }
}
