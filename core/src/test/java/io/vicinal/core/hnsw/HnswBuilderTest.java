package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.hnsw.build.InsertionQuantization;
import io.vicinal.core.hnsw.calibration.QuantizationChoice;
import io.vicinal.core.quantization.CodeShape;
import io.vicinal.core.quantization.CoderTraining;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.testkit.FullRunSource;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Indexes that are built on codes. */
class HnswBuilderTest {
  private static final long SEED = 57;
  private static final int DIMENSION = 96;
  private static final int ROWS = 4000;
  private static final HnswParameters PARAMETERS = HnswParameters.of(8, 60, 40);

  private final ClusteredVectors source = ClusteredVectors.of(SEED, DIMENSION, 20);

  @ParameterizedTest
  @CsvSource("COSINE, 2")
  @FullRunSource("EUCLIDEAN, 1")
  void findsWhatAnIndexBuiltOnVectorsFinds(Metric metric, int threads) {
    float[][] base = source.next(ROWS);
    float[][] queries = source.next(100);
    HnswIndex onVectors = HnswFixture.indexOf(PARAMETERS, metric, base);
    HnswBuilder onCodesBuilder = builder(field(metric, Scheme.NONE), ROWS);
    HnswIndex onCodes = addAll(onCodesBuilder, base, threads);

    assertThat(onCodes.memory().codes()).as("codes that inserts walked on").isPositive();
    HnswFixture.assertSound(onCodes);
    assertThat(QuantizedIndexTest.recall(onCodes, queries))
        .as("recall, seed %d", SEED)
        .isGreaterThan(QuantizedIndexTest.recall(onVectors, queries) - 0.01);
  }

  @Test
  void isAFunctionOfItsVectorsWhenBuiltByOneThread() {
    float[][] base = source.next(3000);
    HnswBuilder oneBuilder = builder(field(Metric.EUCLIDEAN, Scheme.AUTO), base.length);
    HnswBuilder otherBuilder = builder(field(Metric.EUCLIDEAN, Scheme.AUTO), base.length);
    HnswIndex one = addAll(oneBuilder, base, 1);
    HnswIndex other = addAll(otherBuilder, base, 1);
    int[] mine = new int[PARAMETERS.maxM0()];
    int[] others = new int[PARAMETERS.maxM0()];
    for (int node = 0; node < base.length; node++) {
      assertThat(one.graph().neighbors(node, 0, mine))
          .isEqualTo(other.graph().neighbors(node, 0, others));
      assertThat(mine).containsExactly(others);
    }
  }

  @Test
  void keepsTheCodesItWasBuiltOnWhereTheyDo() {
    float[][] base = source.next(ROWS);
    for (float[] vector : base) {
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] /= 1 + i; // as embeddings are: codes of the leading axes do
      }
    }
    HnswBuilder builder = builder(field(Metric.EUCLIDEAN, Scheme.AUTO), ROWS);
    HnswIndex index = addAll(builder, base, 1);
    QuantizedVectors builtOn = codes(index);
    assertThat(builtOn.coder().shape().isOnAxes()).isTrue();
    index.quantize("v", Quantization.AUTO);
    assertThat(index.codes()).isSameAs(builtOn);
    assertThat(HnswFixture.codeFaults(index, ROWS)).isEmpty();
    index.quantize("v", Quantization.of(Scheme.NONE));
    assertThat(index.memory().codes()).isZero();
  }

  /** Codes that order the first rows say nothing of those that come later. */
  @Test
  void walksOnVectorsWhereMoreRowsMayCome() {
    HnswBuilder builder = builder(field(Metric.EUCLIDEAN, Scheme.AUTO), 0);
    HnswIndex index = addAll(builder, source.next(2 * QuantizationChoice.LEAST_ROWS), 1);
    assertThat(index.memory().codes()).isZero();
  }

  /** All rows of a cluster would have nearly one code. */
  @Test
  void walksOnVectorsWhereClustersAreSmallBesideTheirDistance() {
    float[][] base = source.next(ROWS);
    for (int row = 0; row < ROWS; row++) {
      for (int i = 0; i < DIMENSION; i++) {
        base[row][i] += row % 10 * (i % 10 == row % 10 ? 2000 : -1000);
      }
    }
    HnswBuilder builder = builder(field(Metric.EUCLIDEAN, Scheme.NONE), ROWS);
    HnswIndex index = addAll(builder, base, 1);
    float[][] queries = Arrays.copyOf(base, 200);
    assertThat(QuantizedIndexTest.recall(index, queries))
        .as("recall, seed %d", SEED)
        .isGreaterThan(0.95);
  }

  /** Codes put the original anywhere among the rows that are nearly the same. */
  @Test
  @Tag("slow") // EqualVectorsTest finds copies in graphs that are built on vectors.
  void findsTheOriginalOfACopyAmongRowsThatCodesDoNotTellApart() {
    float[][] base = source.next(ROWS);
    Random random = new Random(SEED);
    int group = 40;
    for (int row = 1; row < group; row++) {
      for (int i = 0; i < DIMENSION; i++) {
        base[row][i] = base[0][i] + (float) random.nextGaussian() * 1e-4f;
      }
    }
    System.arraycopy(base, 0, base, ROWS - group, group);
    HnswBuilder builder = builder(field(Metric.EUCLIDEAN, Scheme.NONE), ROWS);

    HnswIndex index = addAll(builder, base, 1);

    assertThat(index.builtOn()).isNotNull();
    for (int row = 0; row < group; row++) {
      assertThat(index.graph().original(ROWS - group + row)).isEqualTo(row);
    }
  }

  /** Codes in which near rows cannot be told from far ones would make a bad graph. */
  @Test
  // walksOnVectorsWhereClustersAreSmallBesideTheirDistance also has codes that order badly.
  @Tag("slow")
  void walksOnFinerCodesWhereCoarseOnesDoNotOrderRows() {
    int dimension = 256;
    Random random = new Random(SEED);
    // No axis says more of a vector than another.
    float[][] wide = new float[2500][dimension];
    for (float[] vector : wide) {
      for (int i = 0; i < dimension; i++) {
        vector[i] = (float) random.nextGaussian();
      }
    }
    HnswBuilder builder =
        builder(new VectorField("v", dimension, Metric.EUCLIDEAN, PARAMETERS), wide.length);
    HnswIndex index = addAll(builder, wide, 1);
    assertThat(new CoderTraining(rows(wide), SEED).axisCodes().get(0).describes(shape(index)))
        .as("%s", shape(index))
        .isFalse();
  }

  @Test
  void hasNoCodesWhereTheyWouldNotPay() {
    HnswBuilder manhattanBuilder = builder(field(Metric.MANHATTAN, Scheme.AUTO), 2500);
    HnswIndex manhattan = addAll(manhattanBuilder, source.next(2500), 1);
    assertThat(manhattan.memory().codes()).isZero();
    VectorField small = new VectorField("v", 12, Metric.EUCLIDEAN, PARAMETERS);
    HnswBuilder short12Builder = builder(small, 2500);
    HnswIndex short12 = addAll(short12Builder, ClusteredVectors.of(SEED, 12, 5).next(2500), 1);
    assertThat(short12.memory().codes()).isZero();
  }

  @Test
  void endsWhereItIsTold() {
    HnswBuilder builder = builder(field(Metric.EUCLIDEAN, Scheme.AUTO), 100);
    HnswIndex index = builder.index();
    float[][] base = source.next(100);
    assertThatThrownBy(() ->
            builder.addAll(
                (row, into, at) -> System.arraycopy(base[row], 0, into, at, DIMENSION),
                base.length,
                Runnable::run,
                1,
                row -> {
                  if (row == 50) {
                    throw new VicinalException(ErrorCode.UNAVAILABLE, "closed");
                  }
                }))
        .isInstanceOf(VicinalException.class)
        .hasMessage("closed");
    assertThat(index.graph().size()).isEqualTo(50);
  }

  /** An index whose inserts may walk on codes however little memory its vectors take. */
  private static HnswBuilder builder(VectorField field, int rows) {
    int least = QuantizationChoice.LEAST_ROWS;
    return HnswBuilder.create(
        field, SEED, rows, new InsertionQuantization(rows, least, field.quantization(), SEED));
  }

  private static QuantizedVectors codes(HnswIndex index) {
    return Objects.requireNonNull(index.builtOn(), "codes");
  }

  private static CodeShape shape(HnswIndex index) {
    return codes(index).coder().shape();
  }

  private static VectorField field(Metric metric, Scheme scheme) {
    return new VectorField("v", DIMENSION, metric, PARAMETERS).with(Quantization.of(scheme));
  }

  private static HeapVectors rows(float[][] base) {
    HeapVectors rows = new HeapVectors(MetricDistance.of(Metric.EUCLIDEAN), base[0].length, 0);
    for (float[] vector : base) {
      rows.append((row, into, at) -> System.arraycopy(vector, 0, into, at, vector.length), 0);
    }
    return rows;
  }

  private static HnswIndex addAll(HnswBuilder builder, float[][] base, int threads) {
    builder.addAll(
        (row, into, at) -> System.arraycopy(base[row], 0, into, at, base[row].length),
        base.length,
        ForkJoinPool.commonPool(),
        threads);
    return builder.index();
  }
}
