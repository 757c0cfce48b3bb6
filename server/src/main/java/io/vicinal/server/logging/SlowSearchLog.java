package io.vicinal.server.logging;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Printable;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs searches, and logs those that take too long with the plan that their result has anyway.
 * Thread safe.
 *
 * <p>On an overloaded node every search is slow. So the lines are limited, and the count is not.
 */
public final class SlowSearchLog {
  static final int LINES_PER_WINDOW = 100;
  static final Duration WINDOW = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger("io.vicinal.slow");

  private final long thresholdNanos;
  private final LongSupplier clock;
  private long count;
  private long windowStart;
  private long inWindow;

  /** Logs calls from a duration on; none if that is empty. */
  public SlowSearchLog(Optional<Duration> threshold) {
    this(threshold, System::nanoTime);
  }

  SlowSearchLog(Optional<Duration> threshold, LongSupplier clock) {
    this.thresholdNanos = threshold.map(TimeUnit.NANOSECONDS::convert).orElse(Long.MAX_VALUE);
    this.clock = clock;
    this.windowStart = clock.getAsLong();
  }

  /** How many calls were slow, with or without a line. */
  public synchronized long count() {
    return count;
  }

  /** See {@link VectorCollection#searchAll}. The costliest query stands for its batch. */
  public List<SearchResult> searchAll(VectorCollection collection, List<SearchRequest> requests) {
    if (requests.isEmpty()) {
      return collection.searchAll(requests);
    }
    return timed(
        collection,
        () -> collection.searchAll(requests),
        results -> {
          int shown = results.map(SlowSearchLog::costliest).orElse(0);
          return new Summary(
              requests.size(),
              SearchShape.of(requests.get(shown)),
              results.map(all -> all.get(shown).statistics()));
        });
  }

  /** See {@link VectorCollection#searchFused}. */
  public FusedResult searchFused(VectorCollection collection, FusedRequest request) {
    return timed(
        collection,
        () -> collection.searchFused(request),
        result -> new Summary(1, SearchShape.of(request), result.map(FusedResult::statistics)));
  }

  /** A search that failed has no statistics. */
  private record Summary(int queries, String shape, Optional<SearchStatistics> statistics) {}

  private <T> T timed(
      VectorCollection collection, Supplier<T> search, Function<Optional<T>, Summary> summary) {
    long start = clock.getAsLong();
    T result = null;
    String status = ErrorCode.INTERNAL.name();
    try {
      result = search.get();
      status = "OK";
      return result;
    } catch (VicinalException e) {
      status = e.code().name();
      throw e;
    } finally {
      long nanos = clock.getAsLong() - start;
      if (nanos >= thresholdNanos && countAndClaimLine()) {
        log(collection.name(), status, nanos, summary.apply(Optional.ofNullable(result)));
      }
    }
  }

  private synchronized boolean countAndClaimLine() {
    count++;
    long now = clock.getAsLong();
    if (now - windowStart >= WINDOW.toNanos()) {
      windowStart = now;
      inWindow = 0;
    }
    return ++inWindow <= LINES_PER_WINDOW;
  }

  private static int costliest(List<SearchResult> results) {
    return IntStream.range(0, results.size())
        .boxed()
        .max(Comparator.comparingLong(i -> results.get(i).statistics().distanceComputations()))
        .orElseThrow();
  }

  private static void log(String collection, String status, long nanos, Summary search) {
    String id = TraceContext.current().requestId();
    String plan =
        SearchShape.excerpt(search.statistics().map(SearchStatistics::plan).orElse("none"));
    long distances = search.statistics().map(SearchStatistics::distanceComputations).orElse(0L);
    LOG.atWarn()
        .addKeyValue("event.duration", nanos)
        .addKeyValue("http.request.id", id)
        .addKeyValue("vicinal.collection", collection)
        .addKeyValue("vicinal.search.status", status)
        .addKeyValue("vicinal.search.queries", search.queries())
        .addKeyValue("vicinal.search.shape", search.shape())
        .addKeyValue("vicinal.search.distances", distances)
        .addKeyValue("vicinal.search.plan", plan)
        .log(
            "search of {} {} in {} ms: queries={} {}; {} distances by plan {}, request {}",
            Printable.of(collection),
            status,
            TimeUnit.NANOSECONDS.toMillis(nanos),
            search.queries(),
            search.shape(),
            distances,
            plan,
            id);
  }
}
