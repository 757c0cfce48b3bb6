package io.vicinal.cluster.shared.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.LogTrim;
import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.census.Leftovers;
import io.vicinal.cluster.shared.census.SweepSchedule;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the uploads of one replica while it leads, and its downloads while it follows.
 *
 * <p>One thread calls {@link #advance}, which never waits for the store. One transfer at a time
 * runs on another thread, and the volatile {@link #isRunning} hands the fields over between them.
 */
public final class ShardSharing {
  private static final Logger logger = LoggerFactory.getLogger(ShardSharing.class);

  /** The pause after a failed transfer, which doubles with each further failure. */
  public static final Duration RETRY = Duration.ofSeconds(10);

  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);

  /** A leader throttles its writers once its uploads are so far behind. */
  public static final Duration LONGEST_LAG = Duration.ofMinutes(1);

  private final LocalShard shard;
  private final LedgerLog ledger;
  private final SegmentExchange exchange;
  private final EnginePurge purge;
  private final ObjectHealth health;
  private final Adopter adopter;
  private final Optional<NodeSharing> access;
  private final Optional<Publisher> publisher;
  private final Optional<Referrer> referrer;
  private final SweepSchedule sweeps;
  private final TimeSource clock;
  private final LogTrim trim;

  private volatile boolean isRunning;
  private volatile Optional<String> failure = Optional.empty();
  private long failedAt;
  private long pause;
  private long failedPurge;

  /** What the last complete publication has covered; null unless this replica led since. */
  private volatile @Nullable Published published;

  /** The start of the last round of uploads that has ended, or a later time without any due. */
  private volatile long uploadedAt;

  /** The manifest whose segments that round has uploaded. */
  private volatile long uploadedManifest = -1;

  /** Whether the present transfer has ended its uploads. */
  private boolean hasUploaded;

  private volatile boolean hasFailedAfterUploads;

  private long sweptChange = -1;
  private long sweptPurge;
  private volatile Leftovers leftovers = Leftovers.NONE;

  private record Published(
      long manifest, SharedLedger ledger, long purge, boolean isRewritten, boolean isShared) {}

  public ShardSharing(LedgerLog ledger, Optional<NodeSharing> access, TimeSource clock) {
    this.shard = ledger.shard();
    this.ledger = ledger;
    this.exchange = ledger.exchange();
    this.purge = shard.engine().maintenance().purge();
    this.health = new ObjectHealth(ledger, clock);
    this.adopter = new Adopter(ledger, health, clock);
    this.access = access;
    this.publisher = access.map(some -> new Publisher(ledger, some));
    this.referrer = access.map(some -> new Referrer(ledger, health, some));
    this.sweeps = new SweepSchedule(clock.nanoTime());
    this.clock = clock;
    this.trim = new LogTrim(shard);
    this.uploadedAt = clock.nanoTime();
  }

  /** Whether the last transfer has failed. */
  public boolean isFailing() {
    return failure.isPresent();
  }

  /** Why the last transfer has failed, unless only its sweep has. */
  public Optional<String> uploadFailure() {
    return failure.filter(any -> !hasFailedAfterUploads);
  }

  /** Tells the engine what to leave to the leader, and starts the transfer that is due. */
  public void advance(Executor transfers) {
    long now = clock.nanoTime();
    boolean leads = shard.isLeader();
    boolean follows = exchange.isShared() && !leads;
    health.expire(now);
    adopter.observe(now);
    if (follows && access.isPresent()) {
      exchange.delegateAllBut(adopter.overdue(now));
    } else {
      exchange.delegateNothing();
    }
    if (shard.isReady()) {
      // A new replica must copy a state, because the folder of a replayed upload may be gone.
      trim.advance(ledger.applied().firstUpload(), now);
    }
    throttleIfLagging(leads, now);
    if (isRunning || !shard.isReady()) {
      return;
    }
    if (!leads) {
      published = null;
      uploadedManifest = -1;
      hasFailedAfterUploads = false;
      sweptChange = -1;
    }
    boolean isDue = leads ? isPublicationDue(now) : follows && adopter.isDue();
    if (!isDue && referrer.filter(Referrer::isDue).isEmpty()) {
      failure = Optional.empty();
    } else if (!isFailing() || now - failedAt >= pause || hasNewPurge() || hasNewSegments()) {
      isRunning = true;
      Runnable work = leads ? this::publish : () -> adopter.adoptAll(required(access).store());
      transfers.execute(() -> transfer(isDue ? work : () -> {}));
    }
  }

  private void throttleIfLagging(boolean leads, long now) {
    boolean isCurrent = uploadedManifest == exchange.manifestVersion();
    if (!leads || !exchange.isShared() || access.isEmpty() || isCurrent) {
      uploadedAt = now;
    }
    if (now - uploadedAt > LONGEST_LAG.toNanos()) {
      shard.throttleWrites();
    } else {
      shard.unthrottleWrites();
    }
  }

  private static <T> T required(Optional<T> partOfStore) {
    return partOfStore.orElseThrow(() ->
        new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            ("Cannot share segments: this node has no shared.location; set that option on"
                    + " every node, or leave out the property '%s'")
                .formatted(SharingRules.PROPERTY)));
  }

  private boolean hasNewPurge() {
    return purge.lastEntry() != failedPurge;
  }

  /** Uploads do not wait for the pause after a sweep that has failed. */
  private boolean hasNewSegments() {
    return hasFailedAfterUploads && uploadedManifest != exchange.manifestVersion();
  }

  private boolean isPublicationDue(long now) {
    return exchange.isInUse()
        && (!present(ledger.applied()).equals(published) || sweeps.isDue(now));
  }

  private Published present(SharedLedger known) {
    long entry = purge.lastEntry();
    boolean isRewritten = !purge.isPending() || purge.isRewritten(entry);
    return new Published(
        exchange.manifestVersion(), known, entry, isRewritten, exchange.isShared());
  }

  private void transfer(Runnable work) {
    long lastPurge = purge.lastEntry();
    hasUploaded = false;
    try {
      exchange.transfer(() -> andRefer(work));
      failure.ifPresent(any -> logger.info("{} shares its segments again", shard.name()));
      failure = Optional.empty();
    } catch (RuntimeException | Error e) {
      pause = isFailing() ? Math.min(2 * pause, LONGEST_RETRY.toNanos()) : RETRY.toNanos();
      hasFailedAfterUploads = hasUploaded;
      report(e);
      failedAt = clock.nanoTime();
      failedPurge = lastPurge;
    } finally {
      isRunning = false;
    }
  }

  /** A full disk fails an adoption, and only segments with references can make room. */
  private void andRefer(Runnable work) {
    referrer.ifPresent(Referrer::requireFolders);
    try {
      work.run();
    } catch (VicinalException e) {
      AfterFailure.attempt(e, this::refer);
      throw e;
    }
    refer();
  }

  private void refer() {
    referrer.ifPresent(Referrer::referAll);
  }

  private void report(Throwable cause) {
    if (shard.engine().hasEnded()
        || (cause instanceof VicinalException known && known.code() == ErrorCode.JOB_CANCELLED)) {
      logger.debug("a transfer of {} was cancelled", shard.name(), cause);
    } else if (!(cause instanceof VicinalException)) {
      logger.error("{} cannot share its segments, and will try again", shard.name(), cause);
      failure = Optional.of(cause.toString());
    } else {
      if (!isFailing() && hasUploaded) {
        logger.warn(
            "{} has uploaded its segments, but cannot clean up after them, and will try again: {}",
            shard.name(),
            cause.getMessage());
      } else if (!isFailing()) {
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
    // Before the offers, which are all clean if the purge has rewritten the segments by now.
    Published before = present(ledger.applied());
    List<Offer> offers = before.isShared() ? exchange.offers() : List.of();
    boolean isComplete = upload(offers, before);
    // The leader's own references would keep what it has just retired.
    exchange.deleteSuperseded();
    clean(offers, before);
    if (!before.isShared() && !leftovers.exist()) {
      ledger.submit(new LedgerChange.End(sweptChange));
    }
    SharedLedger after = ledger.applied();
    if (isComplete && after.changed() == sweptChange) {
      published =
          new Published(
              before.manifest(), after, before.purge(), before.isRewritten(), before.isShared());
    }
  }

  private boolean upload(List<Offer> offers, Published before) {
    long begun = clock.nanoTime();
    try {
      boolean isComplete = required(publisher).upload(offers);
      hasUploaded = true;
      uploadedAt = begun;
      uploadedManifest = before.manifest();
      return isComplete;
    } catch (VicinalException e) {
      // Neither a purge nor the room in the store may depend on an upload that keeps failing.
      if (isFailing()) {
        AfterFailure.attempt(e, () -> clean(offers, before));
      }
      throw e;
    }
  }

  /** Leaves only the offered segments in the store, and those that a node still needs. */
  private void clean(List<Offer> offers, Published before) {
    required(publisher).retireAllBut(offers);
    SharedLedger known = ledger.applied();
    boolean isPurging = before.isRewritten() && known.purged() < before.purge();
    // A load changes the ledger several times for each segment, and is swept when it has ended.
    boolean isLoading =
        before.isShared() && !isPurging && shard.engine().transactions().hasUploads();
    if ((known.changed() != sweptChange && !isLoading)
        || (isPurging && sweptPurge != before.purge())) {
      sweeps.restart();
    }
    if (!sweeps.isDue(clock.nanoTime())) {
      return;
    }
    Optional<Census.Purge> purging =
        Optional.of(new Census.Purge(shard.group(), before.purge())).filter(any -> isPurging);
    leftovers = required(publisher).sweep(purging);
    if (isPurging) {
      leftovers.requireNoObstacle();
      sweptPurge = before.purge();
    }
    leftovers.obstacle().ifPresent(why -> logger.debug("{} keeps garbage", shard.name(), why));
    sweptChange = known.changed();
    if (isPurging && !leftovers.delayPurge() && ledger.applied().changed() == sweptChange) {
      ledger.submit(new LedgerChange.Purged(before.purge()));
    }
    SweepSchedule.Remains remains =
        isPurging && leftovers.delayPurge()
            ? SweepSchedule.Remains.PURGED_DATA
            : SweepSchedule.Remains.GARBAGE;
    sweeps.swept(clock.nanoTime(), leftovers.exist() ? remains : SweepSchedule.Remains.NONE);
  }

  /** Sweeps now if this replica leads and has left garbage, which a clone may have given up. */
  public Leftovers sweepLeftovers() {
    return shard.isLeader() && leftovers.exist()
        ? required(publisher).sweep(Optional.empty())
        : Leftovers.NONE;
  }
}
