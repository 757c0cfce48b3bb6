package io.vicinal.core.vector;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.RandomInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Stores a growing table of rows of ints; fresh elements are {@value #NONE}.
 *
 * <p>Elements are read with acquire and written with release semantics: who reads an element sees
 * all that its writer did before. Growing adds chunks and never moves one, so {@link #chunk} and
 * {@link #offset} of a row stay valid for ever. Who learnt of a row from an element, or under a
 * lock, sees its chunk.
 *
 * <p>A {@linkplain #in mapped} table is read-only and has no arrays: its rows are read by {@link
 * #get}, {@link #copy} and {@link #chunk(int, int[])}.
 */
public final class IntTable {
  public static final int NONE = -1;

  private static final int LINE = 16;

  private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(int[].class);

  private final ChunkLayout layout;
  private final int mostRows;
  private volatile int[][] chunks;

  /** In place of the chunks; null on the heap. */
  private final @Nullable Stored mapped;

  private record Stored(RandomInput file, long start, int width) {
    long position(int row, int column) {
      return start + ((long) row * width + column) * Integer.BYTES;
    }
  }

  public IntTable(int width, int expectedRows) {
    this(ChunkLayout.of(width, expectedRows), new int[0][], null, Integer.MAX_VALUE);
  }

  private IntTable(ChunkLayout layout, int[][] chunks, @Nullable Stored mapped, int mostRows) {
    this.mostRows = mostRows;
    this.layout = layout;
    this.chunks = chunks;
    this.mapped = mapped;
  }

  /** A table that grows to so many rows, and has no room for others. */
  public static IntTable ofAtMost(int width, int rows) {
    return new IntTable(ChunkLayout.of(width, rows), new int[0][], null, rows);
  }

  /** Reads rows that lie one after the other to the heap, without room for others. */
  static IntTable read(ChecksummedInput input, int width, int rows) {
    ChunkLayout layout = ChunkLayout.of(width, rows);
    int[][] chunks = new int[layout.chunks(rows)][];
    for (int i = 0; i < chunks.length; i++) {
      chunks[i] = new int[layout.chunkLength(i, rows)];
      input.getInts(chunks[i], ChunkLayout.ORIGIN, chunks[i].length - ChunkLayout.ORIGIN);
    }
    return new IntTable(layout, chunks, null, rows);
  }

  /** Reads rows that lie one after the other in a file, when they are asked for. */
  static IntTable in(RandomInput file, long start, int width, int rows) {
    return new IntTable(
        ChunkLayout.of(width, rows), new int[0][], new Stored(file, start, width), rows);
  }

  /**
   * The first rows of this table, to which nobody adds any more, without room for others. Chunks
   * that are full are shared.
   */
  public IntTable trimmed(int rows) {
    if (mapped != null) {
      return this;
    }
    int[][] kept = Arrays.copyOf(chunks, layout.chunks(rows));
    int last = kept.length - 1;
    if (rows > 0 && kept[last].length > layout.chunkLength(last, rows)) {
      kept[last] = Arrays.copyOf(kept[last], layout.chunkLength(last, rows));
    }
    return new IntTable(layout, kept, null, rows);
  }

  public int width() {
    return layout.width();
  }

  /** Memory of the chunks. */
  public long memoryBytes() {
    return Arrays.stream(chunks).mapToLong(chunk -> chunk.length).sum() * Integer.BYTES;
  }

  /** Makes room for rows below {@code rows}. Any thread. */
  public void ensureRows(int rows) {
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
      grown[i] = new int[layout.chunkLength(i, mostRows)];
      Arrays.fill(grown[i], NONE);
    }
    chunks = grown;
  }

  /** The arrays that hold the rows there are now. */
  public int[][] chunks() {
    return chunks;
  }

  public ChunkLayout layout() {
    return layout;
  }

  /** The array that holds a row. */
  public int[] chunk(int row) {
    return chunks[layout.chunk(row)];
  }

  /**
   * The array that holds a row. A mapped table copies the row into {@code room} and returns that.
   */
  public int[] chunk(int row, int[] room) {
    if (mapped == null) {
      return chunk(row);
    }
    copy(row, room, 0);
    return room;
  }

  /** The first element of the row in its array. */
  public int offset(int row) {
    return mapped == null ? layout.offset(row) : 0;
  }

  public boolean isMapped() {
    return mapped != null;
  }

  /** Copies a row that nobody is writing. */
  public void copy(int row, int[] into, int at) {
    if (mapped == null) {
      System.arraycopy(chunk(row), offset(row), into, at, width());
    } else {
      mapped.file().getInts(mapped.position(row, 0), into, at, width());
    }
  }

  /**
   * Loads an element of every cache line of some rows, which is how Java can prefetch: these loads
   * do not wait for each other, as those of one row after the other do behind its arithmetic.
   *
   * <p>Implementation note: the fewer instructions a row takes, the more rows are on their way at
   * once; a processor looks some hundred instructions ahead. So there is no loop over the lines of
   * a row, which takes longer to begin than to run, and short rows get only two loads. Loads that
   * are left over go to its last element: the rows of a small chunk do not begin where lines do.
   *
   * @param places of the rows, as {@link ChunkLayout#locate} has them
   * @return a number that depends on all that was loaded, so that no load is dropped
   */
  public int touch(int[] places, int count) {
    int[][] all = chunks;
    int last = layout.width() - 1;
    int sum = 0;
    if (last < 2 * LINE) {
      for (int i = 0; i < 2 * count; i += 2) {
        int[] chunk = all[places[i]];
        sum += chunk[places[i + 1]] + chunk[places[i + 1] + last];
      }
      return sum;
    }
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
  public static int load(int[] chunk, int index) {
    return (int) ELEMENT.getAcquire(chunk, index);
  }

  /**
   * Reads one of several elements of a chunk: what their writers did before is seen after {@link
   * #endPeeks}. So one barrier does for a list, and the compiler is free between its elements.
   */
  public static int peek(int[] chunk, int index) {
    return (int) ELEMENT.getOpaque(chunk, index);
  }

  /** Follows calls of {@link #peek}, before anything is read that they speak of. */
  public static void endPeeks() {
    VarHandle.acquireFence();
  }

  /** Writes an element of a chunk. */
  public static void store(int[] chunk, int index, int value) {
    ELEMENT.setRelease(chunk, index, value);
  }

  public int get(int row, int column) {
    return mapped == null
        ? load(chunk(row), layout.offset(row) + column)
        : mapped.file().getInt(mapped.position(row, column));
  }

  public void set(int row, int column, int value) {
    store(chunk(row), offset(row) + column, value);
  }

  /** Writes the first rows, one after the other. */
  public void writeTo(ChecksummedOutput output, int rows) {
    for (int row = 0; row < rows; row += layout.rows()) {
      int count = Math.min(rows - row, layout.rows());
      output.putInts(chunk(row), offset(row), count * width());
    }
  }
}
