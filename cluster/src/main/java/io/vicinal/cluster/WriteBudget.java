package io.vicinal.cluster;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The bytes of writes that a database may have on the heap at a time: those that wait for their
 * shard's log, and those that are on their way into it. One for all shards, because there is one
 * heap. Thread safe.
 */
final class WriteBudget {
  private final long maxBytes;
  private long taken;

  WriteBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Takes so many bytes; who comes alone gets them however many they are.
   *
   * @param target what is written to, for messages
   * @throws VicinalException {@link ErrorCode#OVERLOADED} when there are not so many
   */
  synchronized void take(String target, long bytes) {
    if (bytes > 0 && taken > 0 && taken + bytes > maxBytes) {
      throw new VicinalException(
          ErrorCode.OVERLOADED,
          "a write of "
              + bytes
              + " bytes to "
              + target
              + " while "
              + this
              + " are taken by writes under way; try again later");
    }
    taken += bytes;
  }

  /** Takes so many bytes as above until some work is done. */
  <T> CompletableFuture<T> during(String target, long bytes, Supplier<CompletableFuture<T>> work) {
    take(target, bytes);
    CompletableFuture<T> done;
    try {
      done = work.get();
    } catch (RuntimeException | Error e) {
      giveBack(bytes);
      throw e;
    }
    return done.whenComplete((result, failure) -> giveBack(bytes));
  }

  /** Gives back what was taken. */
  synchronized void giveBack(long bytes) {
    taken -= bytes;
  }

  /** What is taken at present. */
  synchronized long taken() {
    return taken;
  }

  @Override
  public String toString() {
    return taken() + " of " + maxBytes + " bytes";
  }
}
