package io.vicinal.core.quantization;

import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.vector.ChunkLayout;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.MappedVectors;
import io.vicinal.core.vector.RowPlace;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.TablePlace;

/**
 * Stores the quantized vectors of an index, in rows of whole cache lines or of an even part of one.
 * A row is written by one thread, and read by those that learnt of it from what that thread wrote
 * with release afterwards.
 */
public final class QuantizedVectors {
  /** Rows that a thread quantizes at a time. */
  private static final int SHARE = 256;

  private final VectorCoder coder;
  private final double oversampling;
  private final IntTable rows;

  QuantizedVectors(VectorCoder coder, int expectedRows, double oversampling) {
    this(coder, new IntTable(coder.codeInts(), expectedRows), oversampling);
  }

  private QuantizedVectors(VectorCoder coder, IntTable rows, double oversampling) {
    this.coder = coder;
    this.oversampling = oversampling;
    this.rows = rows;
  }

  /** Room for the codes of vectors; of mapped ones, which get no more rows, not a byte more. */
  public static QuantizedVectors of(
      VectorCoder coder, IndexVectors vectors, int expectedRows, double oversampling) {
    return vectors instanceof MappedVectors
        ? new QuantizedVectors(
            coder, IntTable.ofAtMost(coder.codeInts(), vectors.size()), oversampling)
        : new QuantizedVectors(coder, expectedRows, oversampling);
  }

  /** Reads the codes of so many rows, without room for others. */
  static QuantizedVectors read(
      BlockFile file,
      ChecksummedInput input,
      VectorCoder coder,
      int count,
      double oversampling,
      TablePlace place) {
    return new QuantizedVectors(
        coder, place.read(file, input, coder.codeInts(), count), oversampling);
  }

  /** These codes, to which nobody adds any more, without room for others. */
  public QuantizedVectors trimmed(int count) {
    return new QuantizedVectors(coder, rows.trimmed(count), oversampling);
  }

  public VectorCoder coder() {
    return coder;
  }

  /** At most so many of what a walk finds are compared by their vectors, for k neighbours. */
  public int compared(int k) {
    return (int) Math.min(Integer.MAX_VALUE, Math.ceil(oversampling * k));
  }

  /** Memory of the codes, room for more included, and of the coder. */
  public long memoryBytes() {
    return rows.memoryBytes() + coder.memoryBytes();
  }

  /** Quantizes the vectors of the first rows; {@code beforeRow} is called before each. */
  public void setAll(IndexVectors vectors, int count, SharedWork work, Runnable beforeRow) {
    work.eachShare(
        count,
        SHARE,
        (from, to) -> {
          QuantizedQuery encoder = new QuantizedQuery(this);
          for (int row = from; row < to; row++) {
            beforeRow.run();
            encoder.store(vectors, row);
          }
        });
  }

  /** Quantizes a vector, and stores it as a row. */
  void set(int row, RowPlace vector, QueryCode workspace) {
    rows.ensureRows(row + 1);
    coder.encode(vector.array(), vector.offset(), workspace, chunk(row), offset(row));
  }

  /** Loads the codes of rows into the cache; see {@link IntTable#touch}. */
  int touch(int[] places, int count) {
    return rows.touch(places, count);
  }

  /** The arrays that hold the rows, by the numbers that {@link #layout} has. */
  int[][] chunks() {
    return rows.chunks();
  }

  /** Where a row lies in the {@link #chunks}. */
  ChunkLayout layout() {
    return rows.layout();
  }

  /** The array that holds a row. */
  int[] chunk(int row) {
    return rows.chunk(row);
  }

  /** The first int of the row in its array. */
  int offset(int row) {
    return rows.offset(row);
  }

  /** Writes the first rows, one after the other. */
  void writeTo(ChecksummedOutput output, int count) {
    rows.writeTo(output, count);
  }

  /** Whether the codes lie in a mapped file, from which they are {@linkplain #copy copied}. */
  boolean isMapped() {
    return rows.isMapped();
  }

  /** Copies the code of a row. */
  void copy(int row, int[] into, int at) {
    rows.copy(row, into, at);
  }
}
