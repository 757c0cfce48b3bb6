package io.vicinal.cluster.node;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for futures, with timeouts and errors that name what was waited for. */
public final class Futures {
  /** Ends the errors of a node that may never reach a majority again. */
  public static final String LOST_MAJORITY =
      "if most members are lost for good, see 'vicinal cluster recover --help'";

  /** Follows the name of what a starting member waits for. */
  public static final String NEEDS_MAJORITY =
      "which needs more than half of the members; "
          + LOST_MAJORITY
          + ". A recovered node is standalone, and no former member can join it";

  private static final Logger logger = LoggerFactory.getLogger(Futures.class);
  private static final int REPORT_SECONDS = 15;
  private static final int AGREEMENT_SECONDS = 20;

  private Futures() {}

  /** Runs a task for each item, beside each other; throws the first failure after the last. */
  public static <T> void forEach(Collection<T> items, Consumer<T> task, Executor executor) {
    List<CompletableFuture<Void>> all =
        items.stream()
            .map(item -> CompletableFuture.runAsync(() -> task.accept(item), executor))
            .toList();
    FutureValue.of(CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)));
  }

  /**
   * Waits for what the members of a log must agree on, for as long as it takes them to find a new
   * leader and no longer.
   *
   * @param what is waited for
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when it does not come about
   */
  public static void require(CompletableFuture<Void> agreement, String what) {
    try {
      FutureValue.of(within(agreement, Duration.ofSeconds(AGREEMENT_SECONDS)));
    } catch (CompletionException e) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          what
              + " has had no leader that this node can follow for "
              + AGREEMENT_SECONDS
              + " s. Try another node;"
              + " more than half of the members of the cluster must run and reach each other; "
              + LOST_MAJORITY,
          e);
    }
  }

  /**
   * Completes as something does that cannot fail, or with {@link ErrorCode#UNAVAILABLE} after as
   * long as {@link #require} waits.
   */
  public static CompletableFuture<Void> inTime(CompletableFuture<Void> event, String what) {
    return within(event, Duration.ofSeconds(AGREEMENT_SECONDS))
        .exceptionally(timeout -> {
          throw new VicinalException(
              ErrorCode.UNAVAILABLE,
              what + " has not been applied within " + AGREEMENT_SECONDS + " s; try again",
              timeout);
        });
  }

  /**
   * Completes as an event does, or with a {@link TimeoutException}. Unlike a copy that times out it
   * leaves nothing attached to the event, for which every read of a stalled shard may wait.
   */
  public static CompletableFuture<Void> within(CompletableFuture<Void> event, Duration limit) {
    if (event.isDone()) {
      return event;
    }
    CompletableFuture<Void> timer = new CompletableFuture<>();
    CompletableFuture<?> first =
        CompletableFuture.anyOf(event, timer.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS));
    return first.whenComplete((nothing, failure) -> timer.complete(null)).thenRun(() -> {});
  }

  /** Waits as long as it takes, and says from time to time what for. */
  public static void await(CompletableFuture<Void> future, String what) {
    long start = System.nanoTime();
    for (boolean done = false; !done; ) {
      done =
          FutureValue.of(
              future
                  .thenApply(nothing -> true)
                  .completeOnTimeout(false, REPORT_SECONDS, TimeUnit.SECONDS));
      if (!done) {
        logger.info(
            "waiting {} s so far for {}", (System.nanoTime() - start) / 1_000_000_000, what);
      }
    }
  }
}
