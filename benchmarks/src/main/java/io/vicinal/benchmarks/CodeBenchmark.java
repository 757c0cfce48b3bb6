package io.vicinal.benchmarks;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.quantization.LinearCoder;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * The time of the inner product of a query's code with that of a row, where many are computed at
 * once as in a search, by the kernels in plain Java and by those on the Vector API.
 */
public class CodeBenchmark extends RowBenchmark {
  /** About as many as a node of a graph has neighbours. */
  private static final int ROWS = 32;

  /** A cache line of 64 bytes. */
  private static final int LINE_INTS = 16;

  /** Bits of a component. */
  @Param({"8", "4", "1"})
  public int bits;

  /** Whose kernels. */
  @Param public KernelChoice kernels = KernelChoice.SCALAR;

  private final int[] places = new int[2 * ROWS];
  private final int[] products = new int[ROWS];
  private RowOffsets rows = RowOffsets.ofBytes(1, 1, new SplittableRandom(1));
  private int[][] arrays = {};
  private short[] query = {};
  private DistanceKernels chosen = Kernels.scalar();

  /** For JMH. */
  public CodeBenchmark() {}

  /** Makes the codes. */
  @Setup
  public void fill() {
    SplittableRandom random = new SplittableRandom(SEED);
    // With what a code has besides its components, as in an index.
    int ints = LinearCoder.linesFor(bits, dimension) * LINE_INTS;
    rows = RowOffsets.ofBytes(ints, (long) mebibytes << 20, random);
    arrays = new int[][] {random.ints(rows.arrayLength()).toArray()};
    query = new short[rows.width() * Integer.SIZE / bits];
    for (int i = 0; i < query.length; i++) {
      query[i] = (short) random.nextInt(128);
    }
    chosen = kernels.kernels();
    // Those on codes take longer than JMH's warm-up until they are compiled. So does a server.
    Kernels.warmUp();
  }

  /** The products with the next codes. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public int[] products() {
    rows.next(places);
    switch (bits) {
      case 8 -> chosen.dotBytes(arrays, places, ROWS, query, rows.width(), products);
      case 4 -> chosen.dotNibbles(arrays, places, ROWS, query, rows.width(), products);
      case 1 -> chosen.dotBits(arrays, places, ROWS, query, rows.width(), products);
      default -> throw new IllegalArgumentException(bits + " bits; expected 8, 4 or 1");
    }
    return products;
  }
}
