package io.vicinal.core.rows;

import java.util.HashMap;
import java.util.Map;

/**
 * Keeps row groups {@linkplain RowGroup#open open} while one operation reads single rows from them.
 * For one thread at a time.
 */
public final class OpenRowGroups implements AutoCloseable {
  /** Each has a copy of its ids, and of the pages that were read. */
  private static final int ENOUGH = 32;

  private final Map<RowGroup, RowGroup> copies = new HashMap<>();

  /** A row group to read, until this is closed. */
  public RowGroup open(RowGroup rowGroup) {
    RowGroup copy = copies.isEmpty() ? null : copies.get(rowGroup);
    if (copy != null) {
      return copy;
    }
    return rowGroup.isInMemory() ? rowGroup : copies.computeIfAbsent(rowGroup, RowGroup::open);
  }

  /** Whether the caller should {@link #trim} as soon as it needs none of the rows read so far. */
  public boolean isFull() {
    return copies.size() >= ENOUGH;
  }

  /** Closes the row groups if there are many. */
  public void trim() {
    if (isFull()) {
      close();
    }
  }

  /** Closes the row groups; others can be opened afterwards. */
  @Override
  public void close() {
    copies.values().forEach(RowGroup::close);
    copies.clear();
  }
}
