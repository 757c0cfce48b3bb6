package io.vicinal.simd;

import static java.lang.invoke.MethodHandles.lookup;
import static jdk.incubator.vector.FloatVector.fromArray;
import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;

import io.vicinal.core.distance.CodeTileKernels;
import java.lang.invoke.MethodHandle;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Tiles of codes over the widest vectors of the processor.
 *
 * <p>Implementation notes: the sums of a tile are stored as they are, and widened by another
 * method, since both together exceed the limits of inlining. With 16 registers, six rows or an
 * unrolled loop are slower. The notes of {@link VectorTileKernels} hold as well.
 */
final class VectorCodeTileKernels implements CodeTileKernels {
  private static final VectorSpecies<Float> FLOATS = VectorKernels.SPECIES;
  private static final VectorSpecies<Integer> INTS =
      VectorSpecies.of(int.class, FLOATS.vectorShape());
  private static final VectorSpecies<Short> SHORTS =
      VectorSpecies.of(short.class, FLOATS.vectorShape());
  private static final int LANES = FLOATS.length();
  private static final int HALVES = 2 * LANES;
  private static final int QUERIES = 2 * LANES;
  private static final int HALF = GROUP / 2;
  private static final int INTS_OF_ROW = SLICE / 2;
  private static final int ROUNDER_BITS = Float.floatToRawIntBits(ROUNDER);

  private final MethodHandle encode = KernelHandles.find(lookup(), "encodeOf");
  private final MethodHandle products = KernelHandles.find(lookup(), "productsOf");

  @Override
  public void squares(float[] from, int at, int width, float[] byPlace) {
    for (int place = 0; place < GROUP; place += LANES) {
      FloatVector sums = FloatVector.zero(FLOATS);
      for (int i = 0; i < width; i += GROUP) {
        FloatVector x = fromArray(FLOATS, from, at + place + i);
        sums = x.mul(x).add(sums);
      }
      sums.intoArray(byPlace, place);
    }
  }

  @Override
  public float encode(float[] from, int at, int width, float scale, int[] into, int intoAt) {
    try {
      return (float) encode.invokeExact(from, at, width, scale, into, intoAt);
    } catch (Throwable e) {
      throw KernelHandles.unchecked(e);
    }
  }

  @SuppressWarnings("UnusedMethod") // called by its handle
  private static float encodeOf(
      float[] from, int at, int width, float scale, int[] into, int intoAt) {
    FloatVector errors = FloatVector.zero(FLOATS);
    for (int i = 0; i < width / 2; i += LANES) {
      // Skips the second halves of the groups before.
      int place = at + i + (i & -HALF);
      FloatVector low = fromArray(FLOATS, from, place).mul(scale);
      FloatVector high = fromArray(FLOATS, from, place + HALF).mul(scale);
      FloatVector roundedLow = low.add(ROUNDER);
      FloatVector roundedHigh = high.add(ROUNDER);
      IntVector upper = roundedHigh.reinterpretAsInts().lanewise(LSHL, Short.SIZE);
      roundedLow.reinterpretAsInts().and(0xffff).or(upper).intoArray(into, intoAt + i);
      low = roundedLow.sub(ROUNDER).sub(low);
      high = roundedHigh.sub(ROUNDER).sub(high);
      errors = low.fma(low, high.mul(high)).add(errors);
    }
    return errors.reduceLanes(ADD);
  }

  @Override
  public void products(
      Slice rows, int count, Slice panel, int width, short[] scratch, float[] sums) {
    try {
      products.invokeExact(rows, count, panel, width, scratch, sums);
    } catch (Throwable e) {
      throw KernelHandles.unchecked(e);
    }
  }

  @SuppressWarnings("UnusedMethod") // called by its handle
  private static void productsOf(
      Slice rows, int count, Slice panel, int width, short[] scratch, float[] sums) {
    for (int row = 0; row < count; row += 4) {
      products4(rows.codes(), row, panel.codes(), width / 2, scratch);
    }
    widen(scratch, rows, count, panel, 0, sums);
    widen(scratch, rows, count, panel, LANES, sums);
  }

  private static void products4(int[] x, int row, int[] q, int ints, short[] s) {
    ShortVector a0 = ShortVector.zero(SHORTS);
    ShortVector b0 = a0;
    ShortVector a1 = a0;
    ShortVector b1 = a0;
    ShortVector a2 = a0;
    ShortVector b2 = a0;
    ShortVector a3 = a0;
    ShortVector b3 = a0;
    int x0 = row * INTS_OF_ROW;
    for (int i = 0; i < ints; i++) {
      ShortVector u = IntVector.fromArray(INTS, q, i * QUERIES).reinterpretAsShorts();
      ShortVector v = IntVector.fromArray(INTS, q, i * QUERIES + LANES).reinterpretAsShorts();
      ShortVector t = IntVector.broadcast(INTS, x[x0 + i]).reinterpretAsShorts();
      a0 = t.mul(u).add(a0);
      b0 = t.mul(v).add(b0);
      t = IntVector.broadcast(INTS, x[x0 + i + INTS_OF_ROW]).reinterpretAsShorts();
      a1 = t.mul(u).add(a1);
      b1 = t.mul(v).add(b1);
      t = IntVector.broadcast(INTS, x[x0 + i + 2 * INTS_OF_ROW]).reinterpretAsShorts();
      a2 = t.mul(u).add(a2);
      b2 = t.mul(v).add(b2);
      t = IntVector.broadcast(INTS, x[x0 + i + 3 * INTS_OF_ROW]).reinterpretAsShorts();
      a3 = t.mul(u).add(a3);
      b3 = t.mul(v).add(b3);
    }
    int at = row * 2 * QUERIES;
    a0.intoArray(s, at);
    b0.intoArray(s, at + HALVES);
    a1.intoArray(s, at + 2 * HALVES);
    b1.intoArray(s, at + 3 * HALVES);
    a2.intoArray(s, at + 4 * HALVES);
    b2.intoArray(s, at + 5 * HALVES);
    a3.intoArray(s, at + 6 * HALVES);
    b3.intoArray(s, at + 7 * HALVES);
  }

  /** Adds to the sums of one vector of queries. Java 17 converts ints fastest by their bits. */
  private static void widen(
      short[] halves, Slice rows, int count, Slice panel, int lane, float[] sums) {
    FloatVector units = fromArray(FLOATS, panel.units(), lane);
    // Each product comes out of its bits with ROUNDER added, which this takes away again.
    FloatVector margins = fromArray(FLOATS, panel.margins(), lane).sub(ROUNDER);
    float[] rowUnits = rows.units();
    float[] rowMargins = rows.margins();
    for (int row = 0; row < count; row++) {
      int at = row * QUERIES + lane;
      IntVector both = ShortVector.fromArray(SHORTS, halves, 2 * at).reinterpretAsInts();
      IntVector low = both.lanewise(LSHL, Short.SIZE).lanewise(ASHR, Short.SIZE);
      IntVector bits = both.lanewise(ASHR, Short.SIZE).add(low).add(ROUNDER_BITS);
      FloatVector products = bits.reinterpretAsFloats().add(margins).add(rowMargins[row]);
      products.mul(units.mul(rowUnits[row])).add(fromArray(FLOATS, sums, at)).intoArray(sums, at);
    }
  }
}
