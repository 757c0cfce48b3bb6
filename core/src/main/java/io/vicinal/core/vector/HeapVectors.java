package io.vicinal.core.vector;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.MetricDistance;
import java.util.Arrays;

/**
 * Stores the prepared vectors of an index on the heap, in rows of whole cache lines.
 *
 * <p>Rows are appended and never change. Their components beyond the dimension are zero, which adds
 * nothing to any metric's rank and spares the kernels a tail.
 *
 * <p>Protocol: {@link #append} by any thread, one at a time. A row may be read by the thread that
 * appended it, by any thread that saw {@link #size} beyond it, and by any thread that learnt its
 * number from an element that was written with release afterwards.
 */
public final class HeapVectors extends IndexVectors {
  /** Rows that a thread copies at a time. */
  private static final int SHARE = 1024;

  private final ChunkLayout layout;

  /** Whether the first chunk begins with one row and doubles: most collections are small. */
  private final boolean beginsSmall;

  private volatile float[][] chunks = {};
  private volatile int size;

  public HeapVectors(MetricDistance metric, int dimension, int expectedRows) {
    super(metric, dimension);
    this.layout = ChunkLayout.of(width(), expectedRows);
    this.beginsSmall = expectedRows == 0;
  }

  private HeapVectors(HeapVectors all) {
    super(all.metric(), all.dimension());
    this.layout = all.layout;
    this.beginsSmall = false;

    this.size = all.size;
    this.chunks = all.chunks.clone();
    int last = chunks.length - 1;
    if (size > 0 && chunks[last].length > layout.chunkLength(last, size)) {
      chunks[last] = Arrays.copyOf(chunks[last], layout.chunkLength(last, size));
    }
  }

  /** The bytes that so many vectors take in memory, with their padding. */
  public static long bytes(int dimension, int rows) {
    return (long) rows * width(dimension) * Float.BYTES;
  }

  /** The first rows of a source, which never take more of the heap than they need. */
  public static HeapVectors of(
      MetricDistance metric, int dimension, int rows, VectorSource source) {
    return of(metric, dimension, rows, source, SharedWork.onCaller("copying vectors"), () -> {});
  }

  /**
   * As {@link #of(MetricDistance, int, int, VectorSource)}, by several threads.
   *
   * @param beforeRow is called before a row is read; what it throws ends the work
   */
  public static HeapVectors of(
      MetricDistance metric,
      int dimension,
      int rows,
      VectorSource source,
      SharedWork work,
      Runnable beforeRow) {
    HeapVectors all = new HeapVectors(metric, dimension, rows);
    all.chunks =
        work.map(all.layout.chunks(rows), chunk -> new float[all.layout.chunkLength(chunk, rows)])
            .toArray(float[][]::new);
    work.eachShare(
        rows,
        SHARE,
        (from, to) -> {
          for (int row = from; row < to; row++) {
            beforeRow.run();
            all.write(all.chunk(row), row, source, row);
          }
        });
    all.size = rows;
    return all;
  }

  /**
   * These vectors, to which nobody adds any more, without room for others. Chunks that are full are
   * shared.
   */
  public HeapVectors trimmed() {
    return new HeapVectors(this);
  }

  /** Rows appended so far. */
  @Override
  public int size() {
    return size;
  }

  /** Memory of the chunks. */
  @Override
  public long memoryBytes() {
    return Arrays.stream(chunks).mapToLong(chunk -> chunk.length).sum() * Float.BYTES;
  }

  /** The array that holds a row. */
  public float[] chunk(int row) {
    return chunks[layout.chunk(row)];
  }

  /** The first component of the row in its array. */
  public int offset(int row) {
    return layout.offset(row);
  }

  @Override
  public void locate(int row, RowPlace place) {
    place.set(chunk(row), layout.offset(row));
  }

  /** Appends the next vector that {@code source} has and returns its row. */
  public synchronized int append(VectorSource source, int sourceRow) {
    int row = size;
    write(room(row), row, source, sourceRow);
    size = row + 1;
    return row;
  }

  /** Appends the first {@code count} vectors that {@code source} has; none if one is refused. */
  public synchronized void appendAll(VectorSource source, int count) {
    int first = size;
    for (int row = 0; row < count; row++) {
      write(room(first + row), first + row, source, row);
    }
    size = first + count;
  }

  private void write(float[] chunk, int row, VectorSource source, int sourceRow) {
    int offset = layout.offset(row);
    source.read(sourceRow, chunk, offset);
    metric().prepare(chunk, offset, dimension());
  }

  private float[] room(int row) {
    int index = layout.chunk(row);
    float[][] current = chunks;
    if (index == current.length) {
      current = Arrays.copyOf(current, index + 1);
      current[index] =
          new float[beginsSmall && index == 0 ? layout.chunkLength(0, 1) : layout.chunkLength()];
      chunks = current;
    } else if (layout.offset(row) == current[index].length) {
      // Rows never change, so the shorter array stays right for those who read it.
      current = current.clone();
      current[index] = Arrays.copyOf(current[index], layout.chunkLength(index, 2 * row));
      chunks = current;
    }
    return current[index];
  }

  @Override
  public void copy(int row, float[] into) {
    System.arraycopy(chunk(row), layout.offset(row), into, 0, dimension());
  }

  @Override
  public VectorQuery newQuery() {
    return new Query(this);
  }

  /** The rank of a row for a prepared query. */
  public float rank(float[] query, int queryOffset, int row) {
    return metric().rank(query, queryOffset, chunk(row), layout.offset(row), layout.width());
  }

  /**
   * Loads the first cache line of some rows, all side by side, as {@link IntTable#touch} does; the
   * kernels come to four at a time. Touching the other lines, too, takes longer than it saves.
   */
  private int touch(int[] rows, int count) {
    float[][] all = chunks;
    ChunkLayout places = layout;
    int sum = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      sum += Float.floatToRawIntBits(all[places.chunk(row)][places.offset(row)]);
    }
    return sum;
  }

  private static final class Query extends VectorQuery {
    private final HeapVectors vectors;
    private final int[] places = new int[2 * DistanceKernels.ROWS];
    private final float[] four = new float[DistanceKernels.ROWS];

    /** What {@link #touch} loaded: nobody reads it, but the loads are not dropped. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    Query(HeapVectors vectors) {
      super(vectors);
      this.vectors = vectors;
    }

    @Override
    public float rank(int row) {
      return vectors.rank(query, offset, row);
    }

    @Override
    public void ranks(int[] rows, int count, float[] into) {
      touched += vectors.touch(rows, count);
      int i = 0;
      for (; i < count - 1; i += DistanceKernels.ROWS) {
        ranksOfFour(rows, i, count, into);
      }
      if (i < count) {
        into[i] = rank(rows[i]);
      }
    }

    /** Where there are fewer, the last is compared again, which takes no memory. */
    private void ranksOfFour(int[] rows, int first, int count, float[] into) {
      ChunkLayout layout = vectors.layout;
      for (int i = 0; i < DistanceKernels.ROWS; i++) {
        int row = rows[Math.min(first + i, count - 1)];
        places[2 * i] = layout.chunk(row);
        places[2 * i + 1] = layout.offset(row);
      }
      vectors.metric().ranks(query, offset, vectors.chunks, places, layout.width(), four);
      // A call of arraycopy takes longer than four stores.
      for (int i = 0; i < DistanceKernels.ROWS; i++) {
        into[Math.min(first + i, count - 1)] = four[i];
      }
    }
  }
}
