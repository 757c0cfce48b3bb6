package io.vicinal.simd;

import static jdk.incubator.vector.FloatVector.fromArray;
import static jdk.incubator.vector.VectorOperators.LSHL;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.TileKernels;
import java.util.Optional;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * Kernels over the widest vectors of the processor.
 *
 * <p>Implementation notes: vectors are compared four at a time, with a sum for each. That hides the
 * latency of the fused multiply-add, and four rows come from memory side by side: at 784 dimensions
 * one takes 230 ns then, and 440 by itself. Each kernel is one small static method over a constant
 * species: that is what the compiler of Java 17 turns into machine vectors without allocating; a
 * sum kept in a field or passed between methods is boxed there. So is one after its loop, if any
 * code of the process has called the same method on vectors of another length: there is one species
 * of each element type, and a kernel that worked on half vectors made exact search 28 times slower.
 * Tails of fewer components than a vector are scalar because masks are emulated below AVX-512.
 *
 * <p>No method takes or returns a vector. The compiler copies a kernel into a caller until that has
 * 18,000 nodes, and from then on only the Vector API's own methods. A helper that came too late
 * would box its vector, in those processes that happen to compile the caller first. See also {@link
 * KernelHandles}.
 */
final class VectorKernels implements DistanceKernels {
  static final VectorSpecies<Float> SPECIES =
      // Longer ones than these would mix what DistanceKernels.PAIRS keeps apart.
      FloatVector.SPECIES_PREFERRED.length() > PAIRS
          ? FloatVector.SPECIES_512
          : FloatVector.SPECIES_PREFERRED;
  private static final int LANES = SPECIES.length();
  private static final VectorSpecies<Integer> INTS =
      VectorSpecies.of(int.class, SPECIES.vectorShape());

  /**
   * The steps that add up the lanes of a distance in a fixed order: each step swaps halves,
   * quarters and so on. {@code reduceLanes} leaves the order open, and Java 25 changes the order
   * when it compiles a kernel. The same pair of vectors would then have two distances, and pages of
   * a search would repeat or skip hits.
   */
  @SuppressWarnings("unchecked") // Java has no generic arrays, and a list's iterator is an object.
  private static final VectorShuffle<Float>[] BUTTERFLY =
      (VectorShuffle<Float>[]) new VectorShuffle<?>[Integer.numberOfTrailingZeros(LANES)];

  static {
    for (int step = 0; step < BUTTERFLY.length; step++) {
      int span = LANES >> (step + 1);
      BUTTERFLY[step] = VectorShuffle.fromOp(SPECIES, lane -> lane ^ span);
    }
  }

  private final TileKernels tiles = new VectorTileKernels();
  private final VectorCodeKernels codes = new VectorCodeKernels();

  /** What makes the kernels useless although the module is present. */
  static Optional<String> obstacle() {
    return LANES < 4
        ? Optional.of("this processor has no vectors of at least 128 bits")
        : Optional.empty();
  }

  @Override
  public String name() {
    return "vector-" + SPECIES.vectorBitSize();
  }

  @Override
  public TileKernels tiles() {
    return tiles;
  }

  @Override
  public float dot(float[] a, int ao, float[] b, int bo, int d) {
    return dotOf(a, ao, b, bo, d);
  }

  @Override
  public float squaredEuclidean(float[] a, int ao, float[] b, int bo, int d) {
    return squaredEuclideanOf(a, ao, b, bo, d);
  }

  @Override
  public float manhattan(float[] a, int ao, float[] b, int bo, int d) {
    return manhattanOf(a, ao, b, bo, d);
  }

  @Override
  public void dots(float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    if (d % LANES == 0) {
      dotsOf(a, ao, arrays, places, d, into);
    } else {
      DistanceKernels.super.dots(a, ao, arrays, places, d, into);
    }
  }

  @Override
  public void squaredEuclideans(
      float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    if (d % LANES == 0) {
      squaredEuclideansOf(a, ao, arrays, places, d, into);
    } else {
      DistanceKernels.super.squaredEuclideans(a, ao, arrays, places, d, into);
    }
  }

  @Override
  public void manhattans(float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    if (d % LANES == 0) {
      manhattansOf(a, ao, arrays, places, d, into);
    } else {
      DistanceKernels.super.manhattans(a, ao, arrays, places, d, into);
    }
  }

  @Override
  public void dotBytes(
      int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    codes.dotBytes(arrays, places, count, query, ints, into);
  }

  @Override
  public void dotNibbles(
      int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    codes.dotNibbles(arrays, places, count, query, ints, into);
  }

  @Override
  public void dotBits(
      int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    codes.dotBits(arrays, places, count, query, ints, into);
  }

  @Override
  public void addProducts(int[] columns, int[] query, int[] sums) {
    codes.addProducts(columns, query, sums);
  }

  @Override
  public void multiply(int[] matrix, float[] vector, int rows, float[] into, int width) {
    for (int i = 0; i < width / 2; i += 4 * LANES) {
      multiplyFour(matrix, i, width / 2, vector, rows, into);
    }
  }

  private static float dotOf(float[] a, int ao, float[] b, int bo, int d) {
    FloatVector sums = FloatVector.zero(SPECIES);
    int i = 0;
    for (int end = d - LANES; i <= end; i += LANES) {
      sums = fromArray(SPECIES, a, ao + i).fma(fromArray(SPECIES, b, bo + i), sums);
    }
    for (VectorShuffle<Float> swap : BUTTERFLY) {
      sums = sums.add(sums.rearrange(swap));
    }
    float sum = sums.lane(0);
    for (; i < d; i++) {
      sum += a[ao + i] * b[bo + i];
    }
    return sum;
  }

  private static float squaredEuclideanOf(float[] a, int ao, float[] b, int bo, int d) {
    FloatVector sums = FloatVector.zero(SPECIES);
    int i = 0;
    for (int end = d - LANES; i <= end; i += LANES) {
      FloatVector difference = fromArray(SPECIES, a, ao + i).sub(fromArray(SPECIES, b, bo + i));
      sums = difference.fma(difference, sums);
    }
    for (VectorShuffle<Float> swap : BUTTERFLY) {
      sums = sums.add(sums.rearrange(swap));
    }
    float sum = sums.lane(0);
    for (; i < d; i++) {
      float difference = a[ao + i] - b[bo + i];
      sum += difference * difference;
    }
    return sum;
  }

  private static void dotsOf(
      float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    float[] b0 = arrays[places[0]];
    float[] b1 = arrays[places[2]];
    float[] b2 = arrays[places[4]];
    float[] b3 = arrays[places[6]];
    int o0 = places[1];
    int o1 = places[3];
    int o2 = places[5];
    int o3 = places[7];
    FloatVector s0 = FloatVector.zero(SPECIES);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = 0; i < d; i += LANES) {
      FloatVector x = fromArray(SPECIES, a, ao + i);
      s0 = x.fma(fromArray(SPECIES, b0, o0 + i), s0);
      s1 = x.fma(fromArray(SPECIES, b1, o1 + i), s1);
      s2 = x.fma(fromArray(SPECIES, b2, o2 + i), s2);
      s3 = x.fma(fromArray(SPECIES, b3, o3 + i), s3);
    }
    for (VectorShuffle<Float> swap : BUTTERFLY) {
      s0 = s0.add(s0.rearrange(swap));
      s1 = s1.add(s1.rearrange(swap));
      s2 = s2.add(s2.rearrange(swap));
      s3 = s3.add(s3.rearrange(swap));
    }
    into[0] = s0.lane(0);
    into[1] = s1.lane(0);
    into[2] = s2.lane(0);
    into[3] = s3.lane(0);
  }

  private static void squaredEuclideansOf(
      float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    float[] b0 = arrays[places[0]];
    float[] b1 = arrays[places[2]];
    float[] b2 = arrays[places[4]];
    float[] b3 = arrays[places[6]];
    int o0 = places[1];
    int o1 = places[3];
    int o2 = places[5];
    int o3 = places[7];
    FloatVector s0 = FloatVector.zero(SPECIES);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = 0; i < d; i += LANES) {
      FloatVector x = fromArray(SPECIES, a, ao + i);
      FloatVector d0 = x.sub(fromArray(SPECIES, b0, o0 + i));
      FloatVector d1 = x.sub(fromArray(SPECIES, b1, o1 + i));
      FloatVector d2 = x.sub(fromArray(SPECIES, b2, o2 + i));
      FloatVector d3 = x.sub(fromArray(SPECIES, b3, o3 + i));
      s0 = d0.fma(d0, s0);
      s1 = d1.fma(d1, s1);
      s2 = d2.fma(d2, s2);
      s3 = d3.fma(d3, s3);
    }
    for (VectorShuffle<Float> swap : BUTTERFLY) {
      s0 = s0.add(s0.rearrange(swap));
      s1 = s1.add(s1.rearrange(swap));
      s2 = s2.add(s2.rearrange(swap));
      s3 = s3.add(s3.rearrange(swap));
    }
    into[0] = s0.lane(0);
    into[1] = s1.lane(0);
    into[2] = s2.lane(0);
    into[3] = s3.lane(0);
  }

  private static float manhattanOf(float[] a, int ao, float[] b, int bo, int d) {
    FloatVector sums = FloatVector.zero(SPECIES);
    int i = 0;
    for (int end = d - LANES; i <= end; i += LANES) {
      sums = sums.add(fromArray(SPECIES, a, ao + i).sub(fromArray(SPECIES, b, bo + i)).abs());
    }
    for (VectorShuffle<Float> swap : BUTTERFLY) {
      sums = sums.add(sums.rearrange(swap));
    }
    float sum = sums.lane(0);
    for (; i < d; i++) {
      sum += Math.abs(a[ao + i] - b[bo + i]);
    }
    return sum;
  }

  private static void manhattansOf(
      float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    float[] b0 = arrays[places[0]];
    float[] b1 = arrays[places[2]];
    float[] b2 = arrays[places[4]];
    float[] b3 = arrays[places[6]];
    int o0 = places[1];
    int o1 = places[3];
    int o2 = places[5];
    int o3 = places[7];
    FloatVector s0 = FloatVector.zero(SPECIES);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = 0; i < d; i += LANES) {
      FloatVector x = fromArray(SPECIES, a, ao + i);
      s0 = s0.add(x.sub(fromArray(SPECIES, b0, o0 + i)).abs());
      s1 = s1.add(x.sub(fromArray(SPECIES, b1, o1 + i)).abs());
      s2 = s2.add(x.sub(fromArray(SPECIES, b2, o2 + i)).abs());
      s3 = s3.add(x.sub(fromArray(SPECIES, b3, o3 + i)).abs());
    }
    for (VectorShuffle<Float> swap : BUTTERFLY) {
      s0 = s0.add(s0.rearrange(swap));
      s1 = s1.add(s1.rearrange(swap));
      s2 = s2.add(s2.rearrange(swap));
      s3 = s3.add(s3.rearrange(swap));
    }
    into[0] = s0.lane(0);
    into[1] = s1.lane(0);
    into[2] = s2.lane(0);
    into[3] = s3.lane(0);
  }

  /**
   * Four vectors of a row from {@code first} on. Where there are two, they are computed twice: with
   * a kernel for each remainder, the compilers of Java 17 and 25 have too much in one method, and
   * box.
   */
  private static void multiplyFour(
      int[] matrix, int first, int ints, float[] vector, int rows, float[] into) {
    int third = Math.min(first + 2 * LANES, ints - 2 * LANES);
    int start = firstRow(first, rows);
    // Vectors that the compiler knows to lie side by side share a register and a check of bounds.
    int other = 4 * LANES <= BLOCK_PAIRS ? start + 2 * LANES : firstRow(third, rows);
    FloatVector l0 = FloatVector.zero(SPECIES);
    FloatVector l1 = l0;
    FloatVector l2 = l0;
    FloatVector l3 = l0;
    FloatVector h0 = l0;
    FloatVector h1 = l0;
    FloatVector h2 = l0;
    FloatVector h3 = l0;
    for (int row = 0; row < rows; row++) {
      int at = row * BLOCK_PAIRS;
      FloatVector factor = FloatVector.broadcast(SPECIES, vector[row]);
      IntVector pairs = IntVector.fromArray(INTS, matrix, start + at);
      h0 = pairs.reinterpretAsFloats().fma(factor, h0);
      l0 = pairs.lanewise(LSHL, 16).reinterpretAsFloats().fma(factor, l0);
      pairs = IntVector.fromArray(INTS, matrix, start + at + LANES);
      h1 = pairs.reinterpretAsFloats().fma(factor, h1);
      l1 = pairs.lanewise(LSHL, 16).reinterpretAsFloats().fma(factor, l1);
      pairs = IntVector.fromArray(INTS, matrix, other + at);
      h2 = pairs.reinterpretAsFloats().fma(factor, h2);
      l2 = pairs.lanewise(LSHL, 16).reinterpretAsFloats().fma(factor, l2);
      pairs = IntVector.fromArray(INTS, matrix, other + at + LANES);
      h3 = pairs.reinterpretAsFloats().fma(factor, h3);
      l3 = pairs.lanewise(LSHL, 16).reinterpretAsFloats().fma(factor, l3);
    }
    l0.intoArray(into, place(first));
    h0.intoArray(into, place(first) + PAIRS);
    l1.intoArray(into, place(first + LANES));
    h1.intoArray(into, place(first + LANES) + PAIRS);
    l2.intoArray(into, place(third));
    h2.intoArray(into, place(third) + PAIRS);
    l3.intoArray(into, place(third + LANES));
    h3.intoArray(into, place(third + LANES) + PAIRS);
  }

  /** Where an int of a first row lies in a matrix. */
  private static int firstRow(int ints, int rows) {
    return ints / BLOCK_PAIRS * BLOCK_PAIRS * rows + ints % BLOCK_PAIRS;
  }

  /** Where the sum of the lower half of an int goes; that of the upper half is PAIRS later. */
  private static int place(int ints) {
    return (ints / PAIRS) * 2 * PAIRS + ints % PAIRS;
  }
}
