package io.vicinal.benchmarks;

import io.vicinal.api.Metric;
import io.vicinal.core.quantization.ProductCoder;
import io.vicinal.core.quantization.QueryCode;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Setup;

/**
 * The time of the rank of a row by the shortest product codes of a dimension, where many are
 * computed at once as in a search. These are sums of a table's entries, in plain Java everywhere.
 */
public class ProductCodeBenchmark extends RowBenchmark {
  /** About as many as a node of a graph has neighbours. */
  private static final int ROWS = 32;

  /** One for each centroid: what these are does not matter here. */
  private static final int SAMPLE = 256;

  private final int[] places = new int[2 * ROWS];
  private final float[] ranks = new float[ROWS];
  private RowOffsets rows;
  private int[][] arrays;
  private ProductCoder coder;
  private QueryCode query;

  /** For JMH. */
  @SuppressWarnings("NullAway.Init") // JMH calls fill.
  public ProductCodeBenchmark() {}

  /** Makes the codes. */
  @Setup
  public void fill() {
    SplittableRandom random = new SplittableRandom(SEED);
    float[] sample = new float[SAMPLE * dimension];
    for (int i = 0; i < sample.length; i++) {
      sample[i] = random.nextFloat();
    }
    coder =
        ProductCoder.train(
            Metric.EUCLIDEAN, sample, dimension, ProductCoder.lengths(dimension).get(0));
    query = coder.newQuery();
    coder.code(sample, 0, query);
    rows = RowOffsets.ofBytes(coder.codeInts(), (long) mebibytes << 20, random);
    arrays = new int[][] {random.ints(rows.arrayLength()).toArray()};
  }

  /** The ranks of the next codes. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public float[] ranks() {
    rows.next(places);
    coder.ranks(query, arrays, places, ROWS, ranks);
    return ranks;
  }
}
