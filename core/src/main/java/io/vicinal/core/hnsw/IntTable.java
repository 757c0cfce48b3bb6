package io.vicinal.core.hnsw;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * A growing table of rows of ints; fresh elements are {@value #NONE}.
 *
 * <p>Elements are read with acquire and written with release semantics: who reads an element sees
 * all that its writer did before. Growing adds chunks and never moves one, so {@link #chunk} and
 * {@link #offset} of a row stay valid for ever. Who learnt of a row from an element, or under a
 * lock, sees its chunk.
 */
final class IntTable {
  static final int NONE = -1;

  private static final int LINE = 16;

  private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(int[].class);

  private final ChunkLayout layout;
  private volatile int[][] chunks;

  IntTable(int width, int expectedRows) {
    this(ChunkLayout.of(width, expectedRows), new int[0][]);
  }

  private IntTable(ChunkLayout layout, int[][] chunks) {
    this.layout = layout;
    this.chunks = chunks;
  }

  /**
   * The first rows of this table, to which nobody adds any more, without room for others. Chunks
   * that are full are shared.
   */
  IntTable trimmed(int rows) {
    int[][] kept = Arrays.copyOf(chunks, layout.chunks(rows));
    if (rows > 0) {
      int last = kept.length - 1;
      kept[last] = Arrays.copyOf(kept[last], layout.chunkLength(last, rows));
    }
    return new IntTable(layout, kept);
  }

  int width() {
    return layout.width();
  }

  /** Memory of the chunks. */
  long memoryBytes() {
    return Arrays.stream(chunks).mapToLong(chunk -> chunk.length).sum() * Integer.BYTES;
  }

  /** Makes room for rows below {@code rows}. Any thread. */
  void ensureRows(int rows) {
    if (layout.chunks(rows) > chunks.length) {
      grow(layout.chunks(rows));
    }
  }

  private synchronized void grow(int wanted) {
    int[][] old = chunks;
    if (wanted <= old.length) {
      return;
    }
    int[][] grown = Arrays.copyOf(old, wanted);
    for (int i = old.length; i < wanted; i++) {
      grown[i] = new int[layout.chunkLength()];
      Arrays.fill(grown[i], NONE);
    }
    chunks = grown;
  }

  /** The arrays that hold the rows there are now. */
  int[][] chunks() {
    return chunks;
  }

  ChunkLayout layout() {
    return layout;
  }

  /** The array that holds a row. */
  int[] chunk(int row) {
    return chunks[layout.chunk(row)];
  }

  /** The first element of the row in its array. */
  int offset(int row) {
    return layout.offset(row);
  }

  /**
   * Loads an element of every cache line of some rows, which is how Java can prefetch: these loads
   * do not wait for each other, as those of one row after the other do behind its arithmetic.
   *
   * <p>Implementation note: the fewer instructions a row takes, the more rows are on their way at
   * once; a processor looks some hundred instructions ahead. So there is no loop over the lines of
   * a row, which takes longer to begin than to run. Loads that are left over go to its last
   * element: the rows of a small chunk do not begin where lines do.
   *
   * @param places of the rows, as {@link ChunkLayout#locate} has them
   * @return a number that depends on all that was loaded, so that no load is dropped
   */
  int touch(int[] places, int count) {
    int[][] all = chunks;
    int last = layout.width() - 1;
    int sum = 0;
    for (int first = 0; first <= last; first += 4 * LINE) {
      int second = Math.min(first + LINE, last);
      int third = Math.min(first + 2 * LINE, last);
      int fourth = Math.min(first + 3 * LINE, last);
      for (int i = 0; i < 2 * count; i += 2) {
        int[] chunk = all[places[i]];
        int at = places[i + 1];
        sum += chunk[at + first] + chunk[at + second] + chunk[at + third] + chunk[at + fourth];
      }
    }
    return sum;
  }

  /** Reads an element of a chunk. */
  static int load(int[] chunk, int index) {
    return (int) ELEMENT.getAcquire(chunk, index);
  }

  /**
   * Reads one of several elements of a chunk: what their writers did before is seen after {@link
   * #endPeeks}. So one barrier does for a list, and the compiler is free between its elements.
   */
  static int peek(int[] chunk, int index) {
    return (int) ELEMENT.getOpaque(chunk, index);
  }

  /** Follows calls of {@link #peek}, before anything is read that they speak of. */
  static void endPeeks() {
    VarHandle.acquireFence();
  }

  /** Writes an element of a chunk. */
  static void store(int[] chunk, int index, int value) {
    ELEMENT.setRelease(chunk, index, value);
  }

  int get(int row, int column) {
    return load(chunk(row), offset(row) + column);
  }

  void set(int row, int column, int value) {
    store(chunk(row), offset(row) + column, value);
  }

  /** Writes the first rows, one after the other. */
  void writeTo(ChecksummedOutput output, int rows) {
    for (int row = 0; row < rows; row += layout.rows()) {
      int count = Math.min(rows - row, layout.rows());
      output.putInts(chunk(row), offset(row), count * width());
    }
  }

  /** Replaces the first rows of a table that nobody else knows yet. */
  void readFrom(ChecksummedInput input, int rows) {
    ensureRows(rows);
    for (int row = 0; row < rows; row += layout.rows()) {
      int count = Math.min(rows - row, layout.rows());
      input.getInts(chunk(row), offset(row), count * width());
    }
  }
}
