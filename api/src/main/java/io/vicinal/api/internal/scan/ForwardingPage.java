package io.vicinal.api.internal.scan;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordPage;
import io.vicinal.api.VectorRecord;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The records of a scan as a page.
 *
 * @param records which the page closes
 * @param cursor is asked after the last of them
 */
public record ForwardingPage(RecordCursor records, Supplier<Optional<String>> cursor)
    implements RecordPage {
  @Override
  public boolean hasNext() {
    return records.hasNext();
  }

  @Override
  public VectorRecord next() {
    return records.next();
  }

  @Override
  public Optional<String> nextCursor() {
    if (hasNext()) {
      throw new IllegalStateException("the page has unread records; read them first");
    }
    return cursor.get();
  }

  @Override
  public void close() {
    records.close();
  }
}
