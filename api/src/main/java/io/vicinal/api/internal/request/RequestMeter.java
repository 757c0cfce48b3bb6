package io.vicinal.api.internal.request;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Counts memory that a request takes, at the places where a small input can become large. Thread
 * safe.
 *
 * <p>Those places are parsers, conversions and searches that embedded databases and clients share
 * with the node, below interfaces that know no requests. So a node binds a meter to the thread that
 * works for a request, and they ask for {@link #current}. Outside a node that is {@link #none}.
 *
 * <p>Nothing may be taken after a request has had an effect: a refusal says that it had none.
 */
public interface RequestMeter extends AutoCloseable {
  /** Counts nothing and refuses nothing. */
  static RequestMeter none() {
    return Unmetered.INSTANCE;
  }

  /** The meter of the request that this thread works for. */
  static RequestMeter current() {
    return BoundMeter.get();
  }

  /**
   * Counts bytes that the caller is about to allocate.
   *
   * @throws VicinalException {@link ErrorCode#OVERLOADED} if other requests hold the memory, {@link
   *     ErrorCode#TOO_LARGE} if no request may have so much
   */
  void take(long bytes);

  /** Stops counting some of the bytes that this meter took. */
  void giveBack(long bytes);

  /** The bytes that this meter counts, without those of its parts. */
  long taken();

  /**
   * A step of work that may be long asks this first.
   *
   * @throws VicinalException if the client has gone or its deadline has passed
   */
  void requireWanted();

  /** Whether the client has gone or its deadline has passed, whatever became of its memory. */
  default boolean isAbandoned() {
    return false;
  }

  /** Whether the node has sent the request itself, so that it says nothing about its clients. */
  default boolean isWarmUp() {
    return false;
  }

  /** Another meter of the same request, for memory that is freed earlier than the rest. */
  RequestMeter part();

  /** About how many bytes a batch of a scan may have, so that many scans fit the memory. */
  default long batchBytes() {
    return Long.MAX_VALUE;
  }

  /** Gives back all that this meter took. It can be used again. */
  default void clear() {
    giveBack(taken());
  }

  /** As {@link #clear}. */
  @Override
  default void close() {
    clear();
  }

  /** Does some work with this as the {@link #current} meter. */
  default <T> T call(Supplier<T> work) {
    RequestMeter outer = BoundMeter.get();
    BoundMeter.set(this);
    try {
      return work.get();
    } finally {
      BoundMeter.set(outer);
    }
  }

  /** As {@link #call}. */
  default void run(Runnable work) {
    call(() -> {
      work.run();
      return true;
    });
  }

  /** An executor whose tasks have this as the {@link #current} meter. */
  default Executor on(Executor threads) {
    return task -> threads.execute(() -> run(task));
  }
}
