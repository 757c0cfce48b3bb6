package io.vicinal.benchmarks;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * The time of a distance between a query and a row, where as many are computed at once as a search
 * does, by the kernels in plain Java and by those on the Vector API.
 */
public class KernelBenchmark extends RowBenchmark {

  /** What is computed. */
  @Param public Metric metric = Metric.EUCLIDEAN;

  /** Whose kernels. */
  @Param public KernelChoice kernels = KernelChoice.SCALAR;

  private final int[] places = new int[2 * DistanceKernels.ROWS];
  private final float[] ranks = new float[DistanceKernels.ROWS];
  private RowOffsets rows = RowOffsets.ofBytes(1, 1, new SplittableRandom(1));
  private float[][] arrays = {};
  private float[] query = {};
  private MetricDistance distance = MetricDistance.of(Metric.EUCLIDEAN, Kernels.scalar());

  /** For JMH. */
  public KernelBenchmark() {}

  /** Makes the rows. */
  @Setup
  public void fill() {
    SplittableRandom random = new SplittableRandom(SEED);
    rows = RowOffsets.ofBytes(dimension, (long) mebibytes << 20, random);
    arrays = new float[][] {components(rows.arrayLength(), random)};
    // A row of its own, in the same layout.
    query = components(RowOffsets.ofBytes(dimension, 1, random).arrayLength(), random);
    distance = MetricDistance.of(metric, kernels.kernels());
  }

  private static float[] components(int length, SplittableRandom random) {
    float[] components = new float[length];
    for (int i = 0; i < length; i++) {
      components[i] = (random.nextInt() >> 8) * 0x1p-23f;
    }
    return components;
  }

  /** The distances to the next rows. */
  @Benchmark
  @OperationsPerInvocation(DistanceKernels.ROWS)
  public float[] ranks() {
    rows.next(places);
    distance.ranks(query, RowOffsets.ORIGIN, arrays, places, rows.width(), ranks);
    return ranks;
  }
}
