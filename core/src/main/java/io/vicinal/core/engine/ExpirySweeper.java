package io.vicinal.core.engine;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Expiry;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.StagedName;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.internal.Daemons;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the {@linkplain Expiry expired} records of a database. The deletes are ordinary writes by
 * filter, so replicas and change feeds need no clock, and a record that is renewed meanwhile stays.
 *
 * <p>Sweeps wait for logs, so they have a thread of their own, which exists only while they run.
 * Thread safe.
 */
public final class ExpirySweeper implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ExpirySweeper.class);

  /** A collection rests so many times as long as its sweep took. */
  private static final int REST_FACTOR = 20;

  private static final long LONGEST_REST_NANOS = Duration.ofMinutes(1).toNanos();

  private final TimeSource time;
  private final ExpiryClock clock;
  private final Runnable catchUp;
  private final Function<String, VectorCollection> collections;
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), Daemons.named("vicinal-expiry"));

  /** By name; only the sweeps use it. */
  private final Map<String, Long> dueNanos = new HashMap<>();

  private CompletableFuture<Void> underway = CompletableFuture.completedFuture(null);

  /**
   * A sweeper of the collections that a function finds by their names.
   *
   * @param catchUp returns once that function knows every acknowledged change of properties
   */
  public ExpirySweeper(
      TimeSource time, Runnable catchUp, Function<String, VectorCollection> collections) {
    this.time = time;
    this.clock = new ExpiryClock(time);
    this.catchUp = catchUp;
    this.collections = collections;
  }

  /**
   * Begins the sweeps that are due, unless some are under way; to be called about once a second.
   * What fails is logged, and tried again.
   *
   * @param own the collections that this process is to sweep
   */
  public synchronized void run(Stream<CollectionSpec> own) {
    // Read each time, so that a jump of the clock is noticed as one.
    Instant now = clock.instant();
    List<String> names =
        own.filter(spec -> spec.schema().layout().properties().containsKey(Expiry.COLUMN))
            .map(CollectionSpec::name)
            .filter(name -> !StagedName.is(name))
            .toList();
    if (!names.isEmpty() && underway.isDone() && !thread.isShutdown()) {
      underway = CompletableFuture.runAsync(() -> sweepDue(names, now), thread);
    }
  }

  /** Completes when the sweeps that have begun have ended. */
  synchronized CompletableFuture<Void> underway() {
    return underway;
  }

  private void sweepDue(List<String> names, Instant now) {
    dueNanos.keySet().retainAll(Set.copyOf(names));
    for (String name : names) {
      long start = time.nanoTime();
      if (start - dueNanos.getOrDefault(name, start) >= 0 && !thread.isShutdown()) {
        long rest = LONGEST_REST_NANOS;
        try {
          sweep(name, now);
          rest = Math.min(rest, REST_FACTOR * (time.nanoTime() - start));
        } catch (RuntimeException | Error e) {
          if (!thread.isShutdown()) {
            logger.warn("expired records of collection '{}' stay until the next attempt", name, e);
          }
        }
        dueNanos.put(name, time.nanoTime() + rest);
      }
    }
  }

  private void sweep(String name, Instant now) {
    if (hasExpired(collections.apply(name), now)) {
      // The time to live may have been lengthened through another node.
      catchUp.run();
      VectorCollection collection = collections.apply(name);
      Expiry.in(collection.schema())
          .map(expiry -> collection.deleteWhere(expiry.expiredAt(now)).deleted())
          .ifPresent(
              count -> logger.debug("{} records of collection '{}' have expired", count, name));
    }
  }

  /** Asks no other replica, since most sweeps find nothing. */
  private static boolean hasExpired(VectorCollection collection, Instant now) {
    Optional<Expiry> expiry = Expiry.in(collection.schema());
    if (expiry.isEmpty()) {
      return false;
    }
    ScanRequest first =
        ScanRequest.ALL.where(expiry.get().expiredAt(now)).returning(Projection.ID_ONLY).limit(1);
    try (RecordCursor expired = collection.reading(ReadOptions.of(ReadLevel.ANY)).scan(first)) {
      return expired.hasNext();
    }
  }

  /** Begins no more sweeps. One under way ends when its collection closes. */
  @Override
  public synchronized void close() {
    thread.shutdown();
  }
}
