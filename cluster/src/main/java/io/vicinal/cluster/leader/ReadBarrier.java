package io.vicinal.cluster.leader;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.Futures;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has reads wait until this node has everything that was acknowledged before them. To ask the
 * leader takes a round trip, so that one question is on its way at a time: reads that come
 * meanwhile, which it may be too early for, wait for the next one together. Thread safe.
 */
public final class ReadBarrier {
  /**
   * After which a question is given up, and those who wait with it. On a replica that applies
   * nothing it would never end, and every later read would be kept for the next one.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Supplier<CompletableFuture<Void>> question;
  private final Duration timeout;
  private boolean asking;
  private @Nullable CompletableFuture<Void> next;

  /**
   * A barrier.
   *
   * @param question asks; what it returns completes when everything is here that was acknowledged
   *     before
   */
  public ReadBarrier(Supplier<CompletableFuture<Void>> question) {
    this(question, TIMEOUT);
  }

  ReadBarrier(Supplier<CompletableFuture<Void>> question, Duration timeout) {
    this.question = question;
    this.timeout = timeout;
  }

  /**
   * Completes when everything is here that was acknowledged before the call; otherwise as its
   * question fails, or with {@link ErrorCode#UNAVAILABLE} when that is given up.
   */
  public CompletableFuture<Void> pass() {
    CompletableFuture<Void> mine;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      mine = next;
    }
    ask();
    return mine.copy();
  }

  private void ask() {
    CompletableFuture<Void> waiting;
    synchronized (this) {
      if (asking || next == null) {
        return;
      }
      asking = true;
      waiting = next;
      next = null;
    }
    CompletableFuture<?> unused =
        Futures.within(question.get(), timeout)
            .whenComplete((nothing, failure) -> {
              synchronized (this) {
                asking = false;
              }
              ask();
              if (failure == null) {
                waiting.complete(null);
              } else {
                waiting.completeExceptionally(explained(failure));
              }
            });
  }

  private Throwable explained(Throwable failure) {
    return FutureValue.cause(failure) instanceof TimeoutException
        ? new VicinalException(
            ErrorCode.UNAVAILABLE,
            "a replica has not caught up with its leader in " + timeout.toSeconds() + " s",
            failure)
        : failure;
  }
}
