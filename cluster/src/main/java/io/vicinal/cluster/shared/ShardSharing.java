package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.shared.LedgerChange;
import io.vicinal.core.shared.SharedLedger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the uploads of one replica while it leads, and its downloads while it follows.
 *
 * <p>One thread calls {@link #advance}, which never waits for the store. One transfer at a time
 * runs on another thread, and the volatile {@link #isRunning} hands the fields over between them.
 */
final class ShardSharing {
  private static final Logger logger = LoggerFactory.getLogger(ShardSharing.class);

  /** The pause after a failed transfer, which doubles with each further failure. */
  static final Duration RETRY = Duration.ofSeconds(10);

  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);

  /** A leader sweeps so often without a change, for late uploads and lost objects. */
  static final Duration SWEEP = Duration.ofMinutes(10);

  private final LocalShard shard;
  private final LedgerLog ledger;
  private final SegmentExchange exchange;
  private final EnginePurge purge;
  private final Adopter adopter;
  private final Supplier<Optional<SharedStore>> store;
  private final TimeSource clock;

  private volatile boolean isRunning;
  private volatile Optional<String> failure = Optional.empty();
  private long failedAt;
  private long pause;
  private long failedPurge;

  /** What the last complete publication has covered; null unless this replica led since. */
  private volatile @Nullable Published published;

  private long sweptChange = -1;
  private long sweptAt;

  private record Published(long manifest, SharedLedger ledger, long purge, boolean isShared) {}

  ShardSharing(LedgerLog ledger, Supplier<Optional<SharedStore>> store, TimeSource clock) {
    this.shard = ledger.shard();
    this.ledger = ledger;
    this.exchange = ledger.exchange();
    this.purge = shard.engine().maintenance().purge();
    this.adopter = new Adopter(ledger, clock);
    this.store = store;
    this.clock = clock;
  }

  /** Whether the last transfer has failed. */
  boolean isFailing() {
    return failure.isPresent();
  }

  /** Tells the engine what to leave to the leader, and starts the transfer that is due. */
  void advance(Executor transfers) {
    long now = clock.nanoTime();
    boolean leads = shard.isLeader();
    boolean follows = exchange.isShared() && !leads;
    adopter.observe(now);
    if (follows && store.get().isPresent()) {
      exchange.delegateAllBut(adopter.overdue(now));
    } else {
      exchange.delegateNothing();
    }
    if (isRunning || !shard.ready().isDone() || shard.ready().isCompletedExceptionally()) {
      return;
    }
    if (!leads) {
      published = null;
      sweptChange = -1;
    }
    if (leads ? !isPublicationDue(now) : !follows || adopter.due().isEmpty()) {
      failure = Optional.empty();
    } else if (!isFailing() || now - failedAt >= pause || hasNewPurge()) {
      isRunning = true;
      transfers.execute(
          () -> transfer(leads ? this::publish : () -> adopter.adoptAll(requireStore())));
    }
  }

  private SharedStore requireStore() {
    return store
        .get()
        .orElseThrow(
            () ->
                new VicinalException(
                    ErrorCode.INVALID_ARGUMENT,
                    ("Cannot share segments: this node has no shared.location; set that option on"
                            + " every node, or leave out the property '%s'")
                        .formatted(SharingRules.PROPERTY)));
  }

  private boolean hasNewPurge() {
    return purge.lastEntry() != failedPurge;
  }

  private boolean isPublicationDue(long now) {
    return exchange.isInUse() && (!present(ledger.applied()).equals(published) || isSweepDue(now));
  }

  private Published present(SharedLedger known) {
    return new Published(exchange.manifestVersion(), known, purge.lastEntry(), exchange.isShared());
  }

  private void transfer(Runnable work) {
    long lastPurge = purge.lastEntry();
    try {
      exchange.transfer(work);
      failure.ifPresent(any -> logger.info("{} shares its segments again", shard.name()));
      failure = Optional.empty();
    } catch (RuntimeException | Error e) {
      pause = isFailing() ? Math.min(2 * pause, LONGEST_RETRY.toNanos()) : RETRY.toNanos();
      report(e);
      failedAt = clock.nanoTime();
      failedPurge = lastPurge;
    } finally {
      isRunning = false;
    }
  }

  private void report(Throwable cause) {
    if (shard.engine().hasEnded()
        || (cause instanceof VicinalException known && known.code() == ErrorCode.JOB_CANCELLED)) {
      logger.debug("a transfer of {} was cancelled", shard.name(), cause);
    } else if (!(cause instanceof VicinalException)) {
      logger.error("{} cannot share its segments, and will try again", shard.name(), cause);
      failure = Optional.of(cause.toString());
    } else {
      if (!isFailing()) {
        logger.warn(
            "{} cannot share its segments, and will try again. Until then each replica builds its"
                + " own: {}",
            shard.name(),
            cause.getMessage());
      }
      failure = Optional.of("" + cause.getMessage());
    }
  }

  private void publish() {
    Published before = present(ledger.applied());
    if (purge.isPending() && !purge.isRewritten(before.purge())) {
      // The segments may still have deleted values.
      return;
    }
    Publisher publisher = new Publisher(ledger, requireStore());
    List<Offer> offers = before.isShared() ? exchange.offers() : List.of();
    // Neither a purge nor the room in the store may depend on an upload that keeps failing.
    if (isFailing() || before.ledger().purged() < before.purge()) {
      clean(publisher, offers, before.purge());
    }
    boolean isComplete = publisher.upload(offers);
    clean(publisher, offers, before.purge());
    if (!before.isShared()) {
      ledger.submit(new LedgerChange.End());
    }
    SharedLedger after = ledger.applied();
    if (isComplete && after.changed() == sweptChange) {
      published = new Published(before.manifest(), after, before.purge(), before.isShared());
    }
  }

  /** Leaves only the offered segments in the store, which the purge of an entry has rewritten. */
  private void clean(Publisher publisher, List<Offer> offers, long purgeEntry) {
    publisher.retireAllBut(offers);
    SharedLedger known = ledger.applied();
    boolean isPurging = known.purged() < purgeEntry;
    if (isPurging || known.changed() != sweptChange || isSweepDue(clock.nanoTime())) {
      publisher.sweep();
      sweptChange = known.changed();
      sweptAt = clock.nanoTime();
    }
    if (isPurging && ledger.applied().changed() == sweptChange) {
      ledger.submit(new LedgerChange.Purged(purgeEntry));
    }
  }

  private boolean isSweepDue(long now) {
    return now - sweptAt >= SWEEP.toNanos();
  }
}
