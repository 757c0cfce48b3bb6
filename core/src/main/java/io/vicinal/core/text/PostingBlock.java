package io.vicinal.core.text;

import io.vicinal.core.io.RandomInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Encodes and decodes up to {@value #POSTINGS} postings of one term. For one thread.
 *
 * <pre>
 * bits of a gap (byte) | bits of a frequency (byte) | gaps − 1 | frequencies − 1
 * </pre>
 *
 * <p>A gap is a row less the one before it. Both lists are bit-packed, lowest bit first, and end at
 * a whole byte. Frequencies are read singly, since most rows are passed over without theirs.
 */
final class PostingBlock {
  static final int POSTINGS = 128;

  private static final int HEADER_BYTES = 2;

  /** So many bits are in one long, wherever they begin in its first byte. */
  private static final int WORD_BITS = 56;

  /** By the bits of a value: the lowest bit of each value in a word. */
  private static final long[] LOWEST_BITS =
      IntStream.rangeClosed(0, Integer.SIZE).mapToLong(PostingBlock::lowestBits).toArray();

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** With room to read a long at the last byte. */
  private final byte[] bytes;

  private int frequenciesStart;
  private int frequencyBits;

  /** Decodes blocks of at most so many postings. */
  PostingBlock(int postings) {
    bytes = new byte[HEADER_BYTES + 2 * postings * Integer.BYTES + Long.BYTES];
  }

  /** Writes the first postings of two arrays, which follow a row. */
  static void write(ByteOutput output, int before, int[] rows, int[] frequencies, int count) {
    IntUnaryOperator gaps = i -> rows[i] - (i == 0 ? before : rows[i - 1]) - 1;
    IntUnaryOperator repetitions = i -> frequencies[i] - 1;
    int gapBits = bits(gaps, count);
    int frequencyBits = bits(repetitions, count);
    output.putByte(gapBits);
    output.putByte(frequencyBits);
    pack(output, gaps, count, gapBits);
    pack(output, repetitions, count, frequencyBits);
  }

  private static int bits(IntUnaryOperator values, int count) {
    int any = 0;
    for (int i = 0; i < count; i++) {
      any |= values.applyAsInt(i);
    }
    return Integer.SIZE - Integer.numberOfLeadingZeros(any);
  }

  private static void pack(ByteOutput output, IntUnaryOperator values, int count, int bits) {
    long pending = 0;
    int held = 0;
    for (int i = 0; i < count; i++) {
      pending |= (long) values.applyAsInt(i) << held;
      for (held += bits; held >= Byte.SIZE; held -= Byte.SIZE, pending >>>= Byte.SIZE) {
        output.putByte((int) pending);
      }
    }
    if (held > 0) {
      output.putByte((int) pending);
    }
  }

  /** Reads a block of so many bytes and postings, and decodes its rows, which follow another. */
  void read(RandomInput input, long start, int length, int before, int[] rows, int count) {
    input.getBytes(start, bytes, length);
    int bits = bytes[0];
    frequencyBits = bytes[1];
    frequenciesStart = HEADER_BYTES + (count * bits + Byte.SIZE - 1) / Byte.SIZE;
    int row = before;
    int i = 0;
    int mask = (1 << bits) - 1;
    byte[] packed = bytes;
    int quads = bits <= WORD_BITS / 4 ? count / 4 : 0;
    for (int bit = HEADER_BYTES * Byte.SIZE; i < 4 * quads; i += 4, bit += 4 * bits) {
      long gaps = (long) LONGS.get(packed, bit >>> 3) >>> (bit & 7);
      rows[i] = row += 1 + ((int) gaps & mask);
      rows[i + 1] = row += 1 + ((int) (gaps >>>= bits) & mask);
      rows[i + 2] = row += 1 + ((int) (gaps >>>= bits) & mask);
      rows[i + 3] = row += 1 + ((int) (gaps >>> bits) & mask);
    }
    for (; i < count; i++) {
      rows[i] = row += 1 + value(HEADER_BYTES, i, bits);
    }
  }

  /** Of a posting of the block that was read last. */
  int frequency(int posting) {
    return 1 + value(frequenciesStart, posting, frequencyBits);
  }

  /** The sum of the frequencies of the postings {@code from} to {@code to − 1}. */
  long occurrences(int from, int to) {
    long sum = (long) to - from;
    int bits = frequencyBits;
    for (int posting = from; bits > 0 && posting < to; ) {
      int taken = Math.min(to - posting, Long.bitCount(LOWEST_BITS[bits]));
      long values = word(frequenciesStart, posting * bits) & ((1L << (taken * bits)) - 1);
      for (int bit = 0; bit < bits; bit++) {
        sum += (long) Long.bitCount((values >>> bit) & LOWEST_BITS[bits]) << bit;
      }
      posting += taken;
    }
    return sum;
  }

  private static long lowestBits(int bits) {
    long lowest = 0;
    for (int bit = 0; bits > 0 && bit + bits <= WORD_BITS; bit += bits) {
      lowest |= 1L << bit;
    }
    return lowest;
  }

  private int value(int start, int index, int bits) {
    return (int) (word(start, index * bits) & ((1L << bits) - 1));
  }

  private long word(int start, int bit) {
    return (long) LONGS.get(bytes, start + (bit >>> 3)) >>> (bit & 7);
  }
}
