package io.vicinal.simd;

import static java.lang.invoke.MethodHandles.lookup;
import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.LSHR;

import java.lang.invoke.MethodHandle;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Kernels over codes, on the widest vectors of the processor.
 *
 * <p>Implementation notes: each kernel is called by one of the {@link KernelHandles}. A kernel
 * takes no vector from one round of its loop to the next, but a number: such sums were boxed in six
 * of ten processes. The notes of {@link VectorKernels} hold as well.
 */
final class VectorCodeKernels {
  private static final VectorSpecies<Integer> INTS =
      VectorSpecies.of(int.class, VectorKernels.SPECIES.vectorShape());
  private static final VectorSpecies<Short> SHORTS =
      VectorSpecies.of(short.class, VectorKernels.SPECIES.vectorShape());
  private static final int LANES = INTS.length();

  /** The lower byte of each half of an int. */
  private static final int LOW_BYTES = 0x00ff_00ff;

  /** The lowest bit of each half of an int. */
  private static final int LOW_BITS = 0x0001_0001;

  /** Ints of a cache line, of which codes have whole ones. */
  private static final int LINE = 16;

  /** The halves of them. */
  private static final int HALVES = 2 * LINE;

  /** Ints of two vectors, or of one if that is a line. */
  private static final int STEP = Math.min(LINE, 2 * LANES);

  private final MethodHandle bytes = KernelHandles.find(lookup(), "bytes");
  private final MethodHandle nibbles = KernelHandles.find(lookup(), "nibbles");
  private final MethodHandle bits = KernelHandles.find(lookup(), "bits");
  private final MethodHandle columns = KernelHandles.find(lookup(), "columns");

  void dotBytes(int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    call(bytes, arrays, places, count, query, ints, into);
  }

  void dotNibbles(int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    call(nibbles, arrays, places, count, query, ints, into);
  }

  void dotBits(int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    call(bits, arrays, places, count, query, ints, into);
  }

  void addProducts(int[] codes, int[] query, int[] sums) {
    try {
      columns.invokeExact(codes, query, sums);
    } catch (Throwable e) {
      throw KernelHandles.unchecked(e);
    }
  }

  @SuppressWarnings("UnusedMethod") // called by its handle
  private static void columns(int[] codes, int[] query, int[] sums) {
    for (int column = 0; column < query.length; column++) {
      int numbers = query[column];
      addColumn(codes, column * sums.length, numbers & LOW_BYTES, numbers >>> 8 & LOW_BYTES, sums);
    }
  }

  /** One column at a time: with two, the compiler of Java 17 at times allocates the vectors. */
  private static void addColumn(int[] codes, int first, int low, int high, int[] sums) {
    for (int row = 0; row < sums.length; row += LANES) {
      IntVector four = IntVector.fromArray(INTS, codes, first + row);
      ShortVector lows = IntVector.broadcast(INTS, low).reinterpretAsShorts();
      ShortVector highs = IntVector.broadcast(INTS, high).reinterpretAsShorts();
      lows = four.and(LOW_BYTES).reinterpretAsShorts().mul(lows);
      highs = four.lanewise(LSHR, 8).and(LOW_BYTES).reinterpretAsShorts().mul(highs);
      IntVector halves = lows.add(highs).reinterpretAsInts();
      IntVector products = halves.and(0xffff).add(halves.lanewise(LSHR, 16));
      IntVector.fromArray(INTS, sums, row).add(products).intoArray(sums, row);
    }
  }

  private static void call(
      MethodHandle kernel,
      int[][] arrays,
      int[] places,
      int count,
      short[] query,
      int ints,
      int[] into) {
    try {
      kernel.invokeExact(arrays, places, count, query, ints, into);
    } catch (Throwable e) {
      throw KernelHandles.unchecked(e);
    }
  }

  @SuppressWarnings("UnusedMethod") // called by its handle
  private static void bytes(
      int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    for (int i = 0; i < count; i++) {
      int[] codes = arrays[places[2 * i]];
      int offset = places[2 * i + 1];
      int sum = 0;
      for (int at = 0; at < ints; at += STEP) {
        sum += dotBytesOf(codes, offset + at, query, place(at, 2));
      }
      into[i] = sum;
    }
  }

  /** The codes are the inner loop, so that a step's part of the query stays in registers. */
  @SuppressWarnings("UnusedMethod") // called by its handle
  private static void nibbles(
      int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    for (int at = 0; at < ints; at += STEP) {
      int place = place(at, 4);
      int next = LANES < LINE ? place + 2 * LANES : place;
      ShortVector q0 = ShortVector.fromArray(SHORTS, query, place);
      ShortVector q1 = ShortVector.fromArray(SHORTS, query, place + HALVES);
      ShortVector q2 = ShortVector.fromArray(SHORTS, query, place + 2 * HALVES);
      ShortVector q3 = ShortVector.fromArray(SHORTS, query, place + 3 * HALVES);
      ShortVector r0 = ShortVector.fromArray(SHORTS, query, next);
      ShortVector r1 = ShortVector.fromArray(SHORTS, query, next + HALVES);
      ShortVector r2 = ShortVector.fromArray(SHORTS, query, next + 2 * HALVES);
      ShortVector r3 = ShortVector.fromArray(SHORTS, query, next + 3 * HALVES);
      for (int i = 0; i < count; i++) {
        int[] codes = arrays[places[2 * i]];
        int offset = places[2 * i + 1] + at;
        IntVector x = IntVector.fromArray(INTS, codes, offset);
        ShortVector even = x.reinterpretAsShorts().mul(q0);
        ShortVector odd = x.lanewise(LSHR, 4).reinterpretAsShorts().mul(q1);
        even = even.add(x.lanewise(LSHR, 8).reinterpretAsShorts().mul(q2));
        odd = odd.add(x.lanewise(LSHR, 12).reinterpretAsShorts().mul(q3));
        if (LANES < LINE) {
          x = IntVector.fromArray(INTS, codes, offset + LANES);
          even = even.add(x.reinterpretAsShorts().mul(r0));
          odd = odd.add(x.lanewise(LSHR, 4).reinterpretAsShorts().mul(r1));
          even = even.add(x.lanewise(LSHR, 8).reinterpretAsShorts().mul(r2));
          odd = odd.add(x.lanewise(LSHR, 12).reinterpretAsShorts().mul(r3));
        }
        // The halves of an int add up to 16 products of 15 · 127 at most, which fit in 16 bits.
        IntVector halves = even.add(odd).reinterpretAsInts();
        int sum = halves.add(halves.lanewise(LSHR, 16)).and(0xffff).reduceLanes(ADD);
        into[i] = at == 0 ? sum : into[i] + sum;
      }
    }
  }

  @SuppressWarnings("UnusedMethod") // called by its handle
  private static void bits(
      int[][] arrays, int[] places, int count, short[] query, int ints, int[] into) {
    for (int i = 0; i < count; i++) {
      int[] codes = arrays[places[2 * i]];
      int offset = places[2 * i + 1];
      int sum = 0;
      for (int at = 0; at < ints; at += LANES) {
        int first = place(at, 16);
        for (int bit = 0; bit < 16; bit += 4) {
          sum += dotBitsOf(codes, offset + at, bit, query, first + bit * HALVES);
        }
      }
      into[i] = sum;
    }
  }

  /** Where a query has what goes with an int of a code, if a half of it has that many numbers. */
  private static int place(int ints, int numbers) {
    return ints / LINE * HALVES * numbers + ints % LINE * 2;
  }

  /**
   * The inner product of two vectors of codes of 8 bits with a query, or of one if it is a line.
   */
  private static int dotBytesOf(int[] codes, int at, short[] query, int place) {
    IntVector four = IntVector.fromArray(INTS, codes, at);
    ShortVector low = four.and(LOW_BYTES).reinterpretAsShorts();
    ShortVector high = four.lanewise(LSHR, 8).and(LOW_BYTES).reinterpretAsShorts();
    low = low.mul(ShortVector.fromArray(SHORTS, query, place));
    high = high.mul(ShortVector.fromArray(SHORTS, query, place + HALVES));
    // Two products of 255 · 127 at most fit in 16 bits: nothing is carried over.
    IntVector halves = low.add(high).reinterpretAsInts();
    IntVector sums = halves.and(0xffff).add(halves.lanewise(LSHR, 16));
    if (LANES < LINE) {
      four = IntVector.fromArray(INTS, codes, at + LANES);
      int next = place + 2 * LANES;
      low = four.and(LOW_BYTES).reinterpretAsShorts();
      high = four.lanewise(LSHR, 8).and(LOW_BYTES).reinterpretAsShorts();
      low = low.mul(ShortVector.fromArray(SHORTS, query, next));
      high = high.mul(ShortVector.fromArray(SHORTS, query, next + HALVES));
      halves = low.add(high).reinterpretAsInts();
      sums = sums.add(halves.and(0xffff).add(halves.lanewise(LSHR, 16)));
    }
    return sums.reduceLanes(ADD);
  }

  /** The inner product of the lowest four bits of each half of a vector of ints with a query. */
  private static int dotBitsOf(int[] codes, int at, int shift, short[] query, int place) {
    IntVector many = IntVector.fromArray(INTS, codes, at).lanewise(LSHR, shift);
    ShortVector b0 = many.and(LOW_BITS).reinterpretAsShorts();
    ShortVector b1 = many.lanewise(LSHR, 1).and(LOW_BITS).reinterpretAsShorts();
    ShortVector b2 = many.lanewise(LSHR, 2).and(LOW_BITS).reinterpretAsShorts();
    ShortVector b3 = many.lanewise(LSHR, 3).and(LOW_BITS).reinterpretAsShorts();
    b0 = b0.mul(ShortVector.fromArray(SHORTS, query, place));
    b1 = b1.mul(ShortVector.fromArray(SHORTS, query, place + HALVES));
    b2 = b2.mul(ShortVector.fromArray(SHORTS, query, place + 2 * HALVES));
    b3 = b3.mul(ShortVector.fromArray(SHORTS, query, place + 3 * HALVES));
    IntVector halves = b0.add(b2).add(b1.add(b3)).reinterpretAsInts();
    return halves.and(0xffff).add(halves.lanewise(LSHR, 16)).reduceLanes(ADD);
  }
}
