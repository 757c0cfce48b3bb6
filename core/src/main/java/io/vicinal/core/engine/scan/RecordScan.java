package io.vicinal.core.engine.scan;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.view.EngineView;
import java.util.NoSuchElementException;

/** Returns the records of a scan one at a time. Keeps its view until it is closed. One thread. */
public final class RecordScan implements RecordCursor {
  private final EngineView view;
  private final RowSelection selection;
  private final RecordReader reader;
  private int row = -1;
  private boolean ended;
  private boolean closed;

  /** A scan that takes over one use of the view. */
  public RecordScan(EngineView view, RowSelection selection, RecordReader reader) {
    this.view = view;
    this.selection = selection;
    this.reader = reader;
    try {
      advance();
    } catch (RuntimeException | Error e) {
      selection.close();
      throw e;
    }
  }

  @Override
  public boolean hasNext() {
    return !closed && !ended;
  }

  @Override
  public VectorRecord next() {
    if (!hasNext()) {
      throw new NoSuchElementException(closed ? "the scan is closed" : "the scan has ended");
    }
    VectorRecord record = reader.read(selection.rowGroup(), row);
    advance();
    return record;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      selection.close();
      view.close();
    }
  }

  private void advance() {
    row = selection.rows().nextSetBit(row + 1);
    if (row < 0) {
      ended = !selection.nextVerified(reader.columns());
      row = ended ? -1 : selection.rows().nextSetBit(0);
    }
  }
}
