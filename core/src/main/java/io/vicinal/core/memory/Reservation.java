package io.vicinal.core.memory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/**
 * Bytes of a {@link MemoryBudget} that somebody holds until it closes this. Thread safe. A closed
 * reservation holds nothing, whatever it is resized to.
 */
public final class Reservation implements AutoCloseable {
  private final MemoryBudget budget;
  private final MemoryPart part;

  // Both change under the monitor of the budget.
  private volatile long bytes;
  private boolean closed;

  Reservation(MemoryBudget budget, MemoryPart part) {
    this.budget = budget;
    this.part = part;
  }

  MemoryPart part() {
    return part;
  }

  /** The bytes that it holds. */
  public long bytes() {
    return bytes;
  }

  /**
   * Holds so many bytes in all. Shrinking always succeeds.
   *
   * @param purpose what the memory is for, as in "a search of collection 'a'"
   * @throws VicinalException {@link ErrorCode#OVERLOADED}; it then holds what it held
   */
  public void resize(long total, String purpose) {
    synchronized (budget) {
      if (!tryResize(total)) {
        throw budget.refusal(part, total - bytes, purpose);
      }
    }
  }

  /** As {@link #resize}; says whether there was room. */
  public boolean tryResize(long total) {
    synchronized (budget) {
      if (total > bytes && total - bytes > budget.available(part)) {
        return false;
      }
      set(total);
      return true;
    }
  }

  /**
   * As {@link #tryResize}, for work that cannot wait. After a refusal, {@linkplain
   * PreemptibleMerges optional merges} make room for its next run.
   */
  public boolean tryResizeOrPreempt(long total) {
    if (tryResize(total)) {
      return true;
    }
    budget.preemptibleMerges().makeRoomLater(this, total);
    return false;
  }

  /** Holds so many bytes in all, even beyond the limit: for memory that is taken already. */
  public void set(long total) {
    if (total < 0) {
      throw new IllegalArgumentException("a reservation of " + total + " bytes");
    }
    synchronized (budget) {
      if (!closed) {
        budget.add(part, total - bytes);
        bytes = total;
      }
    }
  }

  /** Gives the bytes back; idempotent. */
  @Override
  public void close() {
    synchronized (budget) {
      set(0);
      closed = true;
    }
  }
}
