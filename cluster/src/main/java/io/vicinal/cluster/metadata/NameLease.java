package io.vicinal.cluster.metadata;

import io.vicinal.cluster.leader.ReadBarrier;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells this node which collection each name means at present, usually without a round trip.
 *
 * <p>The catalog's leader grants a lease together with a linearizable read. {@link NameLeases}
 * changes no name until each lease is revoked or has expired, so the names of a holder are current.
 * A lease counts from before its request, on this node's monotonic clock, and is renewed only while
 * it is used. See decision 0118. Thread safe.
 */
final class NameLease {
  static final Duration LENGTH = Duration.ofSeconds(3);

  /** How long a lookup waits for a change that the leader has announced. */
  private static final long CHANGE_MILLIS = 1000;

  private final Supplier<CatalogNames> names;
  private final Supplier<CompletableFuture<Boolean>> request;
  private final LongSupplier clock;
  private final ReadBarrier requests = new ReadBarrier(this::ask);
  private volatile long expiry;

  /** When the last successful request began. A starting node catches up before it serves. */
  private volatile long confirmedAt;

  private volatile boolean isChanging;
  private long revocations;

  /** The result of the latest request, which may be waiting for its turn. */
  private volatile CompletableFuture<CatalogNames> latest;

  private boolean isLatestSent = true;

  /**
   * Creates a lease that is not held yet.
   *
   * @param names gives the names that this node has applied
   * @param request completes when this node has caught up, and says whether a lease was granted
   * @param clock in nanoseconds, monotonic
   */
  NameLease(
      Supplier<CatalogNames> names,
      Supplier<CompletableFuture<Boolean>> request,
      LongSupplier clock) {
    this.names = names;
    this.request = request;
    this.clock = clock;
    this.expiry = clock.getAsLong();
    this.confirmedAt = expiry;
    this.latest = CompletableFuture.completedFuture(names.get());
  }

  /** See {@link MetadataLog#presentNames}. */
  CompletableFuture<CatalogNames> present() {
    long left = expiry - clock.getAsLong();
    if (left <= 0) {
      return confirm();
    }
    if (left < LENGTH.toNanos() / 2 && latest.isDone()) {
      // If the renewal fails, the first call after the expiry asks again and is told why.
      CompletableFuture<?> unused = confirm();
    }
    return CompletableFuture.completedFuture(names.get());
  }

  /** See {@link MetadataLog#namesAge}. */
  Duration age() {
    return Duration.ofNanos(clock.getAsLong() - confirmedAt);
  }

  /** See {@link MetadataLog#namesForLookup}. */
  CompletableFuture<CatalogNames> forLookup() {
    CompletableFuture<CatalogNames> present = present();
    if (isChanging
        && !present
            .handle((confirmed, failure) -> failure == null)
            .completeOnTimeout(false, CHANGE_MILLIS, TimeUnit.MILLISECONDS)
            .join()) {
      // Searches must go on without a leader. Writes wait for the result, and get its failure.
      isChanging = false;
    }
    return present;
  }

  /**
   * Gives the lease up, and also any lease whose grant is still on its way.
   *
   * @return completes when the earlier lookups are confirmed, so the change refuses none of them
   */
  synchronized CompletableFuture<Void> revoke() {
    revocations++;
    isChanging = true;
    expiry = clock.getAsLong();
    return CompletableFuture.allOf(latest).exceptionally(toldToItsCallers -> null);
  }

  /** All callers share the next request, so a node without a leader keeps nothing per search. */
  private CompletableFuture<CatalogNames> confirm() {
    CompletableFuture<CatalogNames> next;
    synchronized (this) {
      if (!isLatestSent) {
        return latest;
      }
      next = new CompletableFuture<>();
      latest = next;
      isLatestSent = false;
    }
    CompletableFuture<?> unused =
        requests
            .pass()
            .whenComplete((nothing, failure) -> {
              if (failure == null) {
                next.complete(names.get());
              } else {
                next.completeExceptionally(FutureValue.cause(failure));
              }
            });
    return next;
  }

  private CompletableFuture<Void> ask() {
    long start = clock.getAsLong();
    long revocationsBefore;
    synchronized (this) {
      isLatestSent = true;
      revocationsBefore = revocations;
    }
    return request.get().thenAccept(isGranted -> accept(isGranted, start, revocationsBefore));
  }

  private synchronized void accept(boolean isGranted, long start, long revocationsBefore) {
    confirmedAt = start;
    if (isGranted && revocations == revocationsBefore) {
      expiry = start + LENGTH.toNanos();
      isChanging = false;
    }
  }
}
