package io.vicinal.core.engine.scan;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.rows.RowVerifier;

/**
 * Returns the records of an ordered scan. Keeps its view until it is closed. For one thread at a
 * time.
 */
public final class OrderedRecords implements RecordCursor {
  private final EngineView view;
  private final OrderedRows rows;
  private final RecordReader reader;
  private final RowVerifier verifier = new RowVerifier();
  private boolean closed;

  /** A scan that takes over one use of the view. */
  public OrderedRecords(EngineView view, OrderedRows rows, RecordReader reader) {
    this.view = view;
    this.rows = rows;
    this.reader = reader;
  }

  @Override
  public boolean hasNext() {
    return rows.hasNext();
  }

  @Override
  public VectorRecord next() {
    return reader.read(rows.next(), verifier);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      rows.end();
      view.close();
    }
  }
}
