package io.vicinal.core.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the rows of encrypted segments that stay in direct memory, since their files cannot be
 * mapped. Rows for which there is no room are read through the {@link BlockCache}. Thread safe.
 */
public final class DecryptedRows {
  private final long limit;
  private final AtomicLong bytes = new AtomicLong();

  /** Room for so many bytes. */
  public DecryptedRows(long limit) {
    this.limit = limit;
  }

  /** Counts more bytes if there is room for them, and says whether there was. */
  public boolean tryKeep(long more) {
    for (long held = bytes.get(); held + more <= limit; held = bytes.get()) {
      if (bytes.compareAndSet(held, held + more)) {
        return true;
      }
    }
    return false;
  }

  /** Counts bytes even beyond the limit, or gives them back if they are negative. */
  public void add(long change) {
    bytes.addAndGet(change);
  }

  /** The bytes that there is still room for; negative beyond the limit. */
  public long room() {
    return limit - bytes.get();
  }
}
