package io.vicinal.spark.neighbors;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.jspecify.annotations.Nullable;

/** Rows that are computed one by one, each when it is asked for, and counted. */
abstract class RowIterator implements Iterator<InternalRow> {
  private final SQLMetric count;
  private @Nullable InternalRow next;

  RowIterator(SQLMetric count) {
    this.count = count;
  }

  /** The next row; null after the last, however often it is called. */
  abstract @Nullable InternalRow advance();

  @Override
  public final boolean hasNext() {
    if (next == null) {
      next = advance();
    }
    return next != null;
  }

  @Override
  public final InternalRow next() {
    InternalRow row = hasNext() ? next : null;
    if (row == null) {
      throw new NoSuchElementException("the join has no more rows");
    }
    next = null;
    count.add(1);
    return row;
  }
}
