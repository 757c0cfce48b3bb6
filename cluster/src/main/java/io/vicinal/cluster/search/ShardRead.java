package io.vicinal.cluster.search;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.ShardReport;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.leader.Freshness;
import io.vicinal.cluster.search.remote.RemoteTarget;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.ReadOvertakenException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of one shard in one call: limits each wait for it, and where the answer may be partial
 * leaves the shard out from its first failure on. For the thread of the call; other threads
 * complete its futures.
 */
final class ShardRead {
  private final String collection;
  private final int number;
  private final ShardAccess shard;
  private final ReadOptions options;
  private final SearchTrace trace;

  private volatile ShardWork work = new ShardWork();
  private @Nullable ShardReader reader;
  private @Nullable ShardSearcher searcher;
  private volatile @Nullable VicinalException failure;

  /** A shard that is skipped unless it is opened. */
  ShardRead(
      String collection, int number, ShardAccess shard, ReadOptions options, SearchTrace trace) {
    this.collection = collection;
    this.number = number;
    this.shard = shard;
    this.options = options;
    this.trace = trace;
  }

  /** Begins to bring the shard to the level. */
  CompletableFuture<?> reach() {
    return begin(
        () -> shard.reach(options),
        "did not catch up with a leader, which needs more than half of its replicas,");
  }

  /** See {@link ShardAccess#commits}; empty if it is left out. */
  Optional<CommitRange> commits() {
    return attempt(shard::commits);
  }

  /** See {@link ShardAccess#askCommits}; empty if it is left out. */
  CompletableFuture<Optional<CommitRange>> askCommits(long atLeast) {
    return begin(
        () -> shard.askCommits(atLeast),
        atLeast == 0 ? "did not respond" : "did not apply commit " + atLeast);
  }

  private <T> CompletableFuture<Optional<T>> begin(
      Supplier<CompletableFuture<T>> step, String late) {
    return attempt(step)
        .map(begun -> tolerant(limited(begun, Freshness.timeout(options), late)))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  int number() {
    return number;
  }

  /** Before each attempt of the call. */
  void open(Function<ShardAccess, ShardReader> view) {
    work = new ShardWork();
    Optional<ShardReader> opened = attempt(() -> view.apply(shard));
    reader = opened.orElse(null);
    searcher =
        opened
            .flatMap(each -> attempt(() -> shard.openSearcher(each, trace)))
            .flatMap(local -> local)
            .orElse(null);
  }

  /** After each attempt. A search that timed out keeps its view until it ends. */
  void close() {
    if (searcher != null) {
      work.close(searcher::close);
      searcher = null;
    }
  }

  /** Its searches, if it is on this node and not left out. */
  Optional<ShardSearcher> local() {
    return failure == null ? Optional.ofNullable(searcher) : Optional.empty();
  }

  /** The way to it, if it is on other nodes and not left out. */
  Optional<RemoteTarget> remote() {
    return searcher != null
        ? Optional.empty()
        : Optional.ofNullable(reader)
            .flatMap(open -> attempt(() -> RemoteTarget.of(number, open, trace)));
  }

  /** Runs a search of it on another thread, so that the caller can give up on it. */
  <T> CompletableFuture<Optional<T>> later(Supplier<T> search, Executor pool) {
    return answer(CompletableFuture.supplyAsync(search, work.on(RequestMeter.current().on(pool))));
  }

  /** Limits the wait for its answer, which is empty if the shard is left out. */
  <T> CompletableFuture<Optional<T>> answer(CompletableFuture<T> coming) {
    return tolerant(
        options
            .shardTimeout()
            .map(limit -> limited(coming, limit, "did not respond"))
            .orElse(coming));
  }

  private <T> CompletableFuture<Optional<T>> tolerant(CompletableFuture<T> step) {
    return step.thenApply(Optional::ofNullable)
        .exceptionally(cause -> {
          tolerate(cause);
          return Optional.empty();
        });
  }

  Optional<VicinalException> failure() {
    return Optional.ofNullable(failure);
  }

  ShardReport report() {
    if (failure != null) {
      return ShardReport.of(number, ShardOutcome.MISSING, failure().map(Throwable::getMessage));
    }
    return reader == null
        ? ShardReport.of(number, ShardOutcome.SKIPPED, Optional.empty())
        : trace.report(number);
  }

  private <T> Optional<T> attempt(Supplier<T> step) {
    try {
      return failure == null ? Optional.of(step.get()) : Optional.empty();
    } catch (VicinalException e) {
      if (!isTolerated(e)) {
        throw e;
      }
      failure = e;
      return Optional.empty();
    }
  }

  private void tolerate(Throwable thrown) {
    Throwable cause = FutureValue.cause(thrown);
    if (!(cause instanceof VicinalException known) || !isTolerated(known)) {
      throw new CompletionException(cause);
    }
    failure = known;
  }

  /**
   * A request that is wrong, or is for a collection that is gone, has no partial answer. One that a
   * commit or a split overtook is repeated.
   */
  private boolean isTolerated(VicinalException error) {
    return options.partial()
        && error.category() != ErrorCategory.USER
        && !(error instanceof ReadOvertakenException)
        && !Freeze.isCauseOf(error);
  }

  private <T> CompletableFuture<T> limited(CompletableFuture<T> step, Duration limit, String late) {
    if (step.isDone() && !step.isCompletedExceptionally()) {
      return step;
    }
    return step.copy()
        .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionally(thrown -> {
          if (FutureValue.cause(thrown) instanceof TimeoutException) {
            work.abandon();
            throw new VicinalException(
                ErrorCode.UNAVAILABLE,
                "collection '"
                    + collection
                    + "', shard "
                    + number
                    + " "
                    + late
                    + " within "
                    + limit.toMillis()
                    + " ms",
                thrown);
          }
          throw new CompletionException(FutureValue.cause(thrown));
        });
  }
}
