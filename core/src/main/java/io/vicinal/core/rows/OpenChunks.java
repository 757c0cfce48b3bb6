package io.vicinal.core.rows;

import java.util.HashMap;
import java.util.Map;

/**
 * Holds the chunks {@linkplain RowChunk#open open} whose single rows one operation reads. For one
 * thread at a time.
 */
public final class OpenChunks implements AutoCloseable {
  /** Each has a copy of its ids, and of the pages that were read. */
  private static final int ENOUGH = 32;

  private final Map<RowChunk, RowChunk> copies = new HashMap<>();

  /** A chunk to read, until this is closed. */
  public RowChunk open(RowChunk chunk) {
    RowChunk copy = copies.isEmpty() ? null : copies.get(chunk);
    if (copy != null) {
      return copy;
    }
    return chunk.isInMemory() ? chunk : copies.computeIfAbsent(chunk, RowChunk::open);
  }

  /** Whether the caller should {@link #trim} as soon as it needs none of the rows read so far. */
  public boolean isFull() {
    return copies.size() >= ENOUGH;
  }

  /** Closes the chunks if there are many. */
  public void trim() {
    if (isFull()) {
      close();
    }
  }

  /** Closes the chunks; others can be opened afterwards. */
  @Override
  public void close() {
    copies.values().forEach(RowChunk::close);
    copies.clear();
  }
}
