package io.vicinal.cluster.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/**
 * Completes a change of several shards of which some parts were refused with {@link
 * ErrorCode#OVERLOADED}, and so had no effect. The parts compete for one write budget: a client
 * that repeated the whole change would have the same ones refused every time. Here they are sent
 * one at a time, and a part that comes alone is admitted whatever its size. Thread safe.
 */
public final class OverloadRetry {

  /** Pauses the calling thread while other writers have the budget. */
  public static final OverloadRetry BLOCKING =
      new OverloadRetry(millis ->
          new CompletableFuture<Boolean>()
              .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
              .join());

  private static final long FIRST_PAUSE_MILLIS = 10;

  /** Each twice as long as the one before: five seconds in all. */
  private static final int PAUSES = 9;

  private final LongConsumer pause;

  OverloadRetry(LongConsumer pause) {
    this.pause = pause;
  }

  /**
   * Waits for all parts, and says whether some were refused. A change of which no part succeeded is
   * left to whoever sent it.
   */
  public static <T> boolean isNeeded(Map<Integer, CompletableFuture<T>> parts) {
    long refused = parts.values().stream().filter(OverloadRetry::isOverloaded).count();
    return refused > 0
        && parts.values().stream().anyMatch(part -> !part.isCompletedExceptionally());
  }

  /**
   * Sends the refused parts again if that {@link #isNeeded}, and gives up at the first that stays
   * refused.
   *
   * @param send submits the part of a shard; it reports errors in its result
   * @return the last outcome of each part, all complete
   */
  public <T> Map<Integer, CompletableFuture<T>> complete(
      Map<Integer, CompletableFuture<T>> parts, IntFunction<CompletableFuture<T>> send) {
    if (!isNeeded(parts)) {
      return parts;
    }
    Map<Integer, CompletableFuture<T>> outcomes = new TreeMap<>(parts);
    for (Map.Entry<Integer, CompletableFuture<T>> part : parts.entrySet()) {
      if (isOverloaded(part.getValue())) {
        CompletableFuture<T> outcome = resend(part.getKey(), send);
        outcomes.put(part.getKey(), outcome);
        if (isOverloaded(outcome)) {
          break;
        }
      }
    }
    return outcomes;
  }

  private <T> CompletableFuture<T> resend(int shard, IntFunction<CompletableFuture<T>> send) {
    CompletableFuture<T> outcome = send.apply(shard);
    for (int i = 0; i < PAUSES && isOverloaded(outcome); i++) {
      pause.accept(FIRST_PAUSE_MILLIS << i);
      outcome = send.apply(shard);
    }
    return outcome;
  }

  private static boolean isOverloaded(CompletableFuture<?> part) {
    return part.handle((result, failure) ->
            failure != null
                && FutureValue.cause(failure) instanceof VicinalException known
                && known.code() == ErrorCode.OVERLOADED)
        .join();
  }
}
