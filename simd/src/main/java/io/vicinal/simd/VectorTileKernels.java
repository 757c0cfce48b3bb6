package io.vicinal.simd;

import static java.lang.invoke.MethodHandles.lookup;
import static jdk.incubator.vector.FloatVector.broadcast;
import static jdk.incubator.vector.FloatVector.fromArray;

import io.vicinal.core.distance.CodeTileKernels;
import io.vicinal.core.distance.TileKernels;
import java.lang.invoke.MethodHandle;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * Tiles over the widest vectors of the processor.
 *
 * <p>Implementation notes: a tile of 8 rows by two vectors of queries is 16 sums, two loads and a
 * broadcast, which fit in 32 registers; processors with vectors of 256 bits mostly have 16, and get
 * half the rows at a time. Rows are a constant apart, so that one register addresses them all: with
 * one for each, the compiler runs out of them, and a tile takes a quarter longer.
 *
 * <p>For the compiler of Java 17 the same holds as in {@link VectorKernels}; and a kernel is not
 * unrolled by hand: what exceeds the limits of inlining is ten times slower.
 */
final class VectorTileKernels implements TileKernels {
  private static final VectorSpecies<Float> SPECIES = VectorKernels.SPECIES;
  private static final int LANES = SPECIES.length();
  private static final int QUERIES = 2 * LANES;
  private static final int ROWS_AT_ONCE = SPECIES.vectorBitSize() == 256 ? 4 : TILE_ROWS;

  /** 18 KiB of a panel at most. An odd number of cache lines spreads rows over a cache's sets. */
  private static final int SLICE = QUERIES > 16 ? 144 : 272;

  /** For each query its bit, as the bits of a float. */
  private static final float[] BITS = new float[QUERIES];

  static {
    for (int lane = 0; lane < QUERIES; lane++) {
      BITS[lane] = Float.intBitsToFloat(1 << lane);
    }
  }

  private final CodeTileKernels codes = new VectorCodeTileKernels();
  private final MethodHandle reaching = KernelHandles.find(lookup(), "reachingOf");

  @Override
  public CodeTileKernels codes() {
    return codes;
  }

  /**
   * A product of codes takes a multiplication and an addition. At 512 bits, Intel's processors have
   * two ports for both, and so compute no more products than of floats. Both reach about 70 billion
   * products a second there, and codes made joins 1 to 7 % slower. The gain of codes was measured
   * on AVX2.
   */
  @Override
  public boolean codesPay() {
    return SPECIES.vectorBitSize() < 512 || !Processor.IS_INTEL;
  }

  @Override
  public int panelQueries() {
    return QUERIES;
  }

  @Override
  public int sliceWidth() {
    return SLICE;
  }

  @Override
  public void products(
      float[] slice, int count, float[] panel, int first, int width, float[] sums) {
    for (int row = 0; row < count; row += ROWS_AT_ONCE) {
      if (ROWS_AT_ONCE == 4) {
        products4(slice, row, panel, first, first + width, sums);
      } else {
        products8(slice, row, panel, first, first + width, sums);
      }
    }
  }

  private static void products8(float[] x, int row, float[] q, int from, int to, float[] s) {
    int at = row * QUERIES;
    FloatVector a0 = fromArray(SPECIES, s, at);
    FloatVector b0 = fromArray(SPECIES, s, at + LANES);
    FloatVector a1 = fromArray(SPECIES, s, at + QUERIES);
    FloatVector b1 = fromArray(SPECIES, s, at + QUERIES + LANES);
    FloatVector a2 = fromArray(SPECIES, s, at + 2 * QUERIES);
    FloatVector b2 = fromArray(SPECIES, s, at + 2 * QUERIES + LANES);
    FloatVector a3 = fromArray(SPECIES, s, at + 3 * QUERIES);
    FloatVector b3 = fromArray(SPECIES, s, at + 3 * QUERIES + LANES);
    FloatVector a4 = fromArray(SPECIES, s, at + 4 * QUERIES);
    FloatVector b4 = fromArray(SPECIES, s, at + 4 * QUERIES + LANES);
    FloatVector a5 = fromArray(SPECIES, s, at + 5 * QUERIES);
    FloatVector b5 = fromArray(SPECIES, s, at + 5 * QUERIES + LANES);
    FloatVector a6 = fromArray(SPECIES, s, at + 6 * QUERIES);
    FloatVector b6 = fromArray(SPECIES, s, at + 6 * QUERIES + LANES);
    FloatVector a7 = fromArray(SPECIES, s, at + 7 * QUERIES);
    FloatVector b7 = fromArray(SPECIES, s, at + 7 * QUERIES + LANES);
    int x0 = row * SLICE - from;
    for (int i = from; i < to; i++) {
      FloatVector u = fromArray(SPECIES, q, i * QUERIES);
      FloatVector v = fromArray(SPECIES, q, i * QUERIES + LANES);
      FloatVector t = broadcast(SPECIES, x[x0 + i]);
      a0 = t.fma(u, a0);
      b0 = t.fma(v, b0);
      t = broadcast(SPECIES, x[x0 + i + SLICE]);
      a1 = t.fma(u, a1);
      b1 = t.fma(v, b1);
      t = broadcast(SPECIES, x[x0 + i + 2 * SLICE]);
      a2 = t.fma(u, a2);
      b2 = t.fma(v, b2);
      t = broadcast(SPECIES, x[x0 + i + 3 * SLICE]);
      a3 = t.fma(u, a3);
      b3 = t.fma(v, b3);
      t = broadcast(SPECIES, x[x0 + i + 4 * SLICE]);
      a4 = t.fma(u, a4);
      b4 = t.fma(v, b4);
      t = broadcast(SPECIES, x[x0 + i + 5 * SLICE]);
      a5 = t.fma(u, a5);
      b5 = t.fma(v, b5);
      t = broadcast(SPECIES, x[x0 + i + 6 * SLICE]);
      a6 = t.fma(u, a6);
      b6 = t.fma(v, b6);
      t = broadcast(SPECIES, x[x0 + i + 7 * SLICE]);
      a7 = t.fma(u, a7);
      b7 = t.fma(v, b7);
    }
    a0.intoArray(s, at);
    b0.intoArray(s, at + LANES);
    a1.intoArray(s, at + QUERIES);
    b1.intoArray(s, at + QUERIES + LANES);
    a2.intoArray(s, at + 2 * QUERIES);
    b2.intoArray(s, at + 2 * QUERIES + LANES);
    a3.intoArray(s, at + 3 * QUERIES);
    b3.intoArray(s, at + 3 * QUERIES + LANES);
    a4.intoArray(s, at + 4 * QUERIES);
    b4.intoArray(s, at + 4 * QUERIES + LANES);
    a5.intoArray(s, at + 5 * QUERIES);
    b5.intoArray(s, at + 5 * QUERIES + LANES);
    a6.intoArray(s, at + 6 * QUERIES);
    b6.intoArray(s, at + 6 * QUERIES + LANES);
    a7.intoArray(s, at + 7 * QUERIES);
    b7.intoArray(s, at + 7 * QUERIES + LANES);
  }

  private static void products4(float[] x, int row, float[] q, int from, int to, float[] s) {
    int at = row * QUERIES;
    FloatVector a0 = fromArray(SPECIES, s, at);
    FloatVector b0 = fromArray(SPECIES, s, at + LANES);
    FloatVector a1 = fromArray(SPECIES, s, at + QUERIES);
    FloatVector b1 = fromArray(SPECIES, s, at + QUERIES + LANES);
    FloatVector a2 = fromArray(SPECIES, s, at + 2 * QUERIES);
    FloatVector b2 = fromArray(SPECIES, s, at + 2 * QUERIES + LANES);
    FloatVector a3 = fromArray(SPECIES, s, at + 3 * QUERIES);
    FloatVector b3 = fromArray(SPECIES, s, at + 3 * QUERIES + LANES);
    int x0 = row * SLICE - from;
    for (int i = from; i < to; i++) {
      FloatVector u = fromArray(SPECIES, q, i * QUERIES);
      FloatVector v = fromArray(SPECIES, q, i * QUERIES + LANES);
      FloatVector t = broadcast(SPECIES, x[x0 + i]);
      a0 = t.fma(u, a0);
      b0 = t.fma(v, b0);
      t = broadcast(SPECIES, x[x0 + i + SLICE]);
      a1 = t.fma(u, a1);
      b1 = t.fma(v, b1);
      t = broadcast(SPECIES, x[x0 + i + 2 * SLICE]);
      a2 = t.fma(u, a2);
      b2 = t.fma(v, b2);
      t = broadcast(SPECIES, x[x0 + i + 3 * SLICE]);
      a3 = t.fma(u, a3);
      b3 = t.fma(v, b3);
    }
    a0.intoArray(s, at);
    b0.intoArray(s, at + LANES);
    a1.intoArray(s, at + QUERIES);
    b1.intoArray(s, at + QUERIES + LANES);
    a2.intoArray(s, at + 2 * QUERIES);
    b2.intoArray(s, at + 2 * QUERIES + LANES);
    a3.intoArray(s, at + 3 * QUERIES);
    b3.intoArray(s, at + 3 * QUERIES + LANES);
  }

  @Override
  public void fusedProducts(
      float[] slice, int count, float[] panel, int first, int width, float[] sums) {
    products(slice, count, panel, first, width, sums);
  }

  @Override
  public void differences(
      float[] slice, int count, float[] panel, int first, int width, float[] sums) {
    for (int row = 0; row < count; row += 4) {
      differences4(slice, row, panel, first, first + width, sums);
    }
  }

  /** Four rows for every processor: a difference takes a register more than a product. */
  private static void differences4(float[] x, int row, float[] q, int from, int to, float[] s) {
    int at = row * QUERIES;
    FloatVector a0 = fromArray(SPECIES, s, at);
    FloatVector b0 = fromArray(SPECIES, s, at + LANES);
    FloatVector a1 = fromArray(SPECIES, s, at + QUERIES);
    FloatVector b1 = fromArray(SPECIES, s, at + QUERIES + LANES);
    FloatVector a2 = fromArray(SPECIES, s, at + 2 * QUERIES);
    FloatVector b2 = fromArray(SPECIES, s, at + 2 * QUERIES + LANES);
    FloatVector a3 = fromArray(SPECIES, s, at + 3 * QUERIES);
    FloatVector b3 = fromArray(SPECIES, s, at + 3 * QUERIES + LANES);
    int x0 = row * SLICE - from;
    for (int i = from; i < to; i++) {
      FloatVector u = fromArray(SPECIES, q, i * QUERIES);
      FloatVector v = fromArray(SPECIES, q, i * QUERIES + LANES);
      FloatVector t = broadcast(SPECIES, x[x0 + i]);
      a0 = a0.sub(t.sub(u).abs());
      b0 = b0.sub(t.sub(v).abs());
      t = broadcast(SPECIES, x[x0 + i + SLICE]);
      a1 = a1.sub(t.sub(u).abs());
      b1 = b1.sub(t.sub(v).abs());
      t = broadcast(SPECIES, x[x0 + i + 2 * SLICE]);
      a2 = a2.sub(t.sub(u).abs());
      b2 = b2.sub(t.sub(v).abs());
      t = broadcast(SPECIES, x[x0 + i + 3 * SLICE]);
      a3 = a3.sub(t.sub(u).abs());
      b3 = b3.sub(t.sub(v).abs());
    }
    a0.intoArray(s, at);
    b0.intoArray(s, at + LANES);
    a1.intoArray(s, at + QUERIES);
    b1.intoArray(s, at + QUERIES + LANES);
    a2.intoArray(s, at + 2 * QUERIES);
    b2.intoArray(s, at + 2 * QUERIES + LANES);
    a3.intoArray(s, at + 3 * QUERIES);
    b3.intoArray(s, at + 3 * QUERIES + LANES);
  }

  @Override
  public float centre(float[] from, int at, float[] centre, float[] into, int intoAt) {
    FloatVector squares = FloatVector.zero(SPECIES);
    for (int i = 0; i < centre.length; i += LANES) {
      FloatVector x = fromArray(SPECIES, from, at + i).sub(fromArray(SPECIES, centre, i));
      x.intoArray(into, intoAt + i);
      squares = x.fma(x, squares);
    }
    return squares.reduceLanes(VectorOperators.ADD);
  }

  @Override
  public boolean reaches(float[] sums, int row, float bias, float[] limits) {
    int at = row * QUERIES;
    FloatVector a = fromArray(SPECIES, sums, at).add(bias);
    FloatVector b = fromArray(SPECIES, sums, at + LANES).add(bias);
    return a.compare(VectorOperators.GE, fromArray(SPECIES, limits, 0))
        .or(b.compare(VectorOperators.GE, fromArray(SPECIES, limits, LANES)))
        .anyTrue();
  }

  @Override
  public int reaching(float[] sums, int row, float bias, float[] limits) {
    try {
      return (int) reaching.invokeExact(sums, row, bias, limits);
    } catch (Throwable e) {
      throw KernelHandles.unchecked(e);
    }
  }

  @SuppressWarnings("UnusedMethod") // called by its handle
  private static int reachingOf(float[] sums, int row, float bias, float[] limits) {
    int at = row * QUERIES;
    // Java 17 has no intrinsic for VectorMask.toLong, and adds the lanes of floats one by one.
    FloatVector a = fromArray(SPECIES, sums, at).add(bias);
    FloatVector b = fromArray(SPECIES, sums, at + LANES).add(bias);
    FloatVector none = FloatVector.zero(SPECIES);
    a =
        none.blend(
            fromArray(SPECIES, BITS, 0),
            a.compare(VectorOperators.GE, fromArray(SPECIES, limits, 0)));
    b =
        none.blend(
            fromArray(SPECIES, BITS, LANES),
            b.compare(VectorOperators.GE, fromArray(SPECIES, limits, LANES)));
    return a.reinterpretAsInts().or(b.reinterpretAsInts()).reduceLanes(VectorOperators.OR);
  }
}
