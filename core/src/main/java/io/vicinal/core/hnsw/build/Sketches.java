package io.vicinal.core.hnsw.build;

import java.util.Arrays;

/**
 * Holds a list of rows with a binary sketch of each.
 *
 * <p>A sketch has the signs of a vector's projections on {@value #BITS} directions. The Hamming
 * distance of two sketches is about proportional to the angle between their vectors (SimHash). The
 * two halves of the sketches are stored apart, because the first half alone rules out most rows.
 *
 * <p>One thread changes a list. Any number may read it while it does not change.
 */
final class Sketches {
  static final int BITS = 512;

  /** The memory of a row, including the quarter by which a list grows. */
  static final int ROW_BYTES = (BITS / Byte.SIZE + Integer.BYTES) * 5 / 4;

  /** Longs of half a sketch. */
  private static final int WORDS = BITS / 2 / Long.SIZE;

  private int[] rows = {};
  private long[] firstHalves = {};
  private long[] secondHalves = {};
  private int size;

  /** The rows before this position have their sketches. */
  private int sketched;

  /** Sketches the rows {@code all[from .. to − 1]}. */
  static Sketches of(int[] all, int from, int to, Sketcher sketcher) {
    Sketches list = new Sketches();
    Arrays.stream(all, from, to).forEach(list::add);
    list.complete(sketcher);
    return list;
  }

  int size() {
    return size;
  }

  int row(int position) {
    return rows[position];
  }

  /** Appends a row, which gets its sketch from {@link #complete}. */
  void add(int row) {
    if (size == rows.length) {
      rows = Arrays.copyOf(rows, size + size / 4 + 1);
    }
    rows[size++] = row;
  }

  /** Sketches the rows that were added since the last call. */
  void complete(Sketcher sketcher) {
    int words = Math.multiplyExact(rows.length, WORDS);
    if (secondHalves.length < words) {
      firstHalves = Arrays.copyOf(firstHalves, words);
      secondHalves = Arrays.copyOf(secondHalves, words);
    }
    for (; sketched < size; sketched++) {
      float[] projections = sketcher.project(rows[sketched]);
      for (int word = 0; word < WORDS; word++) {
        firstHalves[sketched * WORDS + word] = signs(projections, word);
        secondHalves[sketched * WORDS + word] = signs(projections, WORDS + word);
      }
    }
  }

  private static long signs(float[] projections, int word) {
    long bits = 0;
    for (int i = word * Long.SIZE; i < (word + 1) * Long.SIZE; i++) {
      bits = (bits << 1) | (Float.floatToRawIntBits(projections[i]) >>> (Integer.SIZE - 1));
    }
    return bits;
  }

  /** A copy of the sketch at a position. */
  long[] sketch(int position) {
    long[] sketch = new long[2 * WORDS];
    System.arraycopy(firstHalves, position * WORDS, sketch, 0, WORDS);
    System.arraycopy(secondHalves, position * WORDS, sketch, WORDS, WORDS);
    return sketch;
  }

  /**
   * Compares the first halves of up to 64 sketches with that of another.
   *
   * @return bit i is set if the Hamming distance at position {@code to − 1 − i} is below the limit
   */
  long screen(int from, int to, long[] other, int limit) {
    long[] words = firstHalves;
    long a = other[0];
    long b = other[1];
    long c = other[2];
    long d = other[3];
    long passed = 0;
    for (int at = from * WORDS; at < to * WORDS; at += WORDS) {
      int distance =
          Long.bitCount(words[at] ^ a)
              + Long.bitCount(words[at + 1] ^ b)
              + Long.bitCount(words[at + 2] ^ c)
              + Long.bitCount(words[at + 3] ^ d);
      passed = 2 * passed + ((distance - limit) >>> (Integer.SIZE - 1));
    }
    return passed;
  }

  /** The Hamming distance between the sketch at a position and another. */
  int distance(int position, long[] other) {
    int distance = 0;
    for (int word = 0; word < WORDS; word++) {
      distance +=
          Long.bitCount(firstHalves[position * WORDS + word] ^ other[word])
              + Long.bitCount(secondHalves[position * WORDS + word] ^ other[WORDS + word]);
    }
    return distance;
  }
}
