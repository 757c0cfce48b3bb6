package io.vicinal.core.backup;

import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;

/** How far some copying has come, and the means to stop it. Thread safe. */
public final class Progress {
  private final AtomicLong totalBytes = new AtomicLong();
  private final AtomicLong doneBytes = new AtomicLong();
  private final AtomicLong sentBytes = new AtomicLong();
  private volatile String step = "";
  private volatile boolean cancelled;

  /** What is being done, in words; empty at first. */
  public String step() {
    return step;
  }

  /** The size of the files found so far. It grows as further shards are reached. */
  public long totalBytes() {
    return totalBytes.get();
  }

  /** How much of that was processed. */
  public long doneBytes() {
    return Math.min(doneBytes.get(), totalBytes());
  }

  /** What was written to the store for them, after compression. */
  public long sentBytes() {
    return sentBytes.get();
  }

  /** Has the work end at its next {@link #checkCancelled}. */
  public void cancel() {
    cancelled = true;
  }

  boolean isCancelled() {
    return cancelled;
  }

  /**
   * Marks a point at which the work can be given up.
   *
   * @throws CancellationException after {@link #cancel}
   */
  public void checkCancelled() {
    if (cancelled) {
      throw new CancellationException();
    }
  }

  /** Names the next step, unless the work is {@linkplain #checkCancelled cancelled}. */
  public void begin(String next) {
    checkCancelled();
    step = next;
  }

  /** Adds to {@link #totalBytes}. */
  public void addTotal(long bytes) {
    totalBytes.addAndGet(bytes);
  }

  /** Adds to {@link #doneBytes}. */
  public void addDone(long bytes) {
    doneBytes.addAndGet(bytes);
  }

  void addSent(long bytes) {
    sentBytes.addAndGet(bytes);
  }
}
