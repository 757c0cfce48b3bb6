package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.vicinal.core.device.Workspace;
import java.lang.foreign.MemorySegment;

/**
 * Uploads vectors as float16, multiplies them tile by tile, and has each tile looked through.
 *
 * <p>The host rounds the vectors, which halves the bytes that cross the bus. A thread waits for its
 * own stream after each upload and each batch, so the device is kept busy by the other threads.
 */
final class CudaWorkspace implements Workspace {
  private final Pool<CudaStream> pool;
  private final CudaStream stream;
  private final Selection selection;
  private final MemorySegment pinned;
  private final int width;
  private final int stageRoom;
  private final short[] halves;
  private int uploadedRows;
  private int stagedRows;
  private int queries;
  private int mostVisible;
  private long resultBytes;

  /** Borrows a stream until it is closed. */
  CudaWorkspace(Pool<CudaStream> pool, Selection selection, int width) {
    this.pool = pool;
    this.selection = selection;
    this.width = width;
    this.stageRoom = Layout.stageRoom(width);
    this.halves = new short[width];
    this.stream = pool.borrow();
    this.pinned = stream.pinned();
  }

  @Override
  public void addRow(float[] vector, float scale, float bias) {
    if (uploadedRows + stagedRows == Layout.rowRoom(width)) {
      throw new IllegalStateException("a workspace has no room for another row");
    }
    stage(vector, scale, stagedRows);
    pinned.set(JAVA_FLOAT, Layout.STAGED_NUMBERS + (long) stagedRows * Float.BYTES, bias);
    if (++stagedRows == stageRoom) {
      uploadRows();
    }
  }

  private void stage(float[] vector, float scale, int place) {
    for (int i = 0; i < halves.length; i++) {
      halves[i] = Float.floatToFloat16(vector[i] * scale);
    }
    long at = Layout.STAGED_VECTORS + place * Layout.vectorBytes(width);
    MemorySegment.copy(halves, 0, pinned, JAVA_SHORT, at, width);
  }

  private void uploadRows() {
    long bytes = Layout.vectorBytes(width);
    stream.enter();
    stream.upload(Layout.STAGED_VECTORS, Layout.ROWS + uploadedRows * bytes, stagedRows * bytes);
    stream.upload(
        Layout.STAGED_NUMBERS,
        Layout.BIASES + (long) uploadedRows * Float.BYTES,
        (long) stagedRows * Float.BYTES);
    stream.await();
    uploadedRows += stagedRows;
    stagedRows = 0;
  }

  @Override
  public int queryRoom(int kept) {
    return Layout.queryRoom(width, kept);
  }

  @Override
  public void addQuery(float[] vector, float scale, float weight, float bar, int visible) {
    if (stagedRows > 0) {
      uploadRows();
    }
    int seen = Math.min(visible, uploadedRows);
    stage(vector, scale, queries);
    long at = Layout.STAGED_NUMBERS + (long) queries * Selection.STATE_BYTES;
    Selection.putState(pinned, at, weight, bar, seen);
    mostVisible = Math.max(mostVisible, seen);
    queries++;
  }

  @Override
  public void select(int kept) {
    if (queries > queryRoom(kept)) {
      throw new IllegalStateException("a workspace has no room for " + queries + " queries");
    }
    stream.enter();
    stream.upload(Layout.STAGED_VECTORS, Layout.QUERIES, queries * Layout.vectorBytes(width));
    stream.upload(Layout.STAGED_NUMBERS, Layout.STATES, (long) queries * Selection.STATE_BYTES);
    // What lies beyond the last row is multiplied too, and is visible to no query.
    int end = Math.max(1, Math.ceilDiv(mostVisible, Layout.ROW_STEP)) * Layout.ROW_STEP;
    int step = Layout.tileRows(queries);
    for (int first = 0; first < end; first += step) {
      int rows = Math.min(step, end - first);
      multiply(first, rows);
      selection.launch(stream, new Selection.Tile(first, rows, queries, first + rows == end), kept);
    }
    stream.await();
    resultBytes = Selection.resultBytes(kept);
    queries = 0;
    mostVisible = 0;
  }

  private void multiply(int first, int rows) {
    long device = stream.device();
    stream
        .cublas()
        .multiply(
            stream.handles().blas(),
            new Cublas.Vectors(device + Layout.ROWS + first * Layout.vectorBytes(width), rows),
            new Cublas.Vectors(device + Layout.QUERIES, queries),
            width,
            device + Layout.PRODUCTS);
  }

  @Override
  public float bar(int query) {
    return Selection.bar(pinned, Layout.RESULTS + query * resultBytes);
  }

  @Override
  public int candidates(int query, long[] into) {
    return Selection.candidates(pinned, Layout.RESULTS + query * resultBytes, into);
  }

  @Override
  public void close() {
    pool.giveBack(stream);
  }
}
