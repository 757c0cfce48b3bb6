package io.vicinal.server.backfill;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.protocol.cluster.JobResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and resumes the backfills of the collections whose first shard this node leads.
 *
 * <p>It also checks complete fields. A write, a staged transaction or a segment from before a field
 * had its source can arrive at any later time, and brings texts without vectors. That check runs
 * only after writes, and takes a bounded share of one thread. It also covers the lenient sources
 * whose model is an endpoint, because their writes succeed during an outage.
 *
 * <p>All that it acts on is in the catalog or the records, so a restart only resets its timers.
 */
public final class BackfillWatch implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(BackfillWatch.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration LONGEST_CHECK_PAUSE = Duration.ofSeconds(10);

  /** Leaves threads for requests, and for the late records of complete fields. */
  private static final int MOST_JOBS = 2;

  /** The checks rest so many times as long as their scans took. */
  private static final int REST_FACTOR = 50;

  private final ShardedDatabase database;
  private final Backfills backfills;
  private final Duration leaseTime;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(DatabaseThreads.named("backfill-watch"));

  // Only that thread uses these.
  private final Map<Backfills.FieldKey, FieldState> fields = new HashMap<>();
  private long nextCheck = System.nanoTime();

  private static final class FieldState {
    /** The sequence number at which the last check found nothing to do. */
    long checkedSequence = -1;

    long checkPauseNanos = PERIOD.toNanos();
    long nextCheck = System.nanoTime();
    ResumeBackoff backoff = new ResumeBackoff();
    long nextResume = System.nanoTime();

    Optional<String> lease = Optional.empty();
    long leaseStart;
  }

  private BackfillWatch(ShardedDatabase database, Backfills backfills, Duration leaseTime) {
    this.database = database;
    this.backfills = backfills;
    this.leaseTime = leaseTime;
  }

  /** Begins to watch. */
  public static BackfillWatch start(ShardedDatabase database, Backfills backfills) {
    return start(database, backfills, BackfillProperties.LEASE_TIME);
  }

  static BackfillWatch start(ShardedDatabase database, Backfills backfills, Duration leaseTime) {
    BackfillWatch watch = new BackfillWatch(database, backfills, leaseTime);
    Future<?> unused =
        watch.thread.scheduleWithFixedDelay(
            DatabaseThreads.guarded(watch::visitAll), 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    return watch;
  }

  private void visitAll() {
    boolean isCheckDue = System.nanoTime() - nextCheck >= 0;
    nextCheck = isCheckDue ? System.nanoTime() : nextCheck;
    Set<Backfills.FieldKey> seen = new HashSet<>();
    for (CollectionSpec spec :
        database.ledHere().filter(each -> !StagedName.is(each.name())).toList()) {
      for (EmbeddingSource source : SourceProperties.all(spec.schema())) {
        try {
          ShardedCollection collection = database.collection(spec.name());
          Backfills.FieldKey key = Backfills.key(collection, source.field());
          seen.add(key);
          visit(collection, key, isCheckDue);
        } catch (VicinalException e) {
          // The node's health reports an unavailable collection, and the next round tries again.
          logger.debug("cannot check collection '{}' for missing vectors", spec.name(), e);
        }
      }
    }
    fields.keySet().retainAll(seen);
    backfills.retainRefused(seen);
  }

  private void visit(ShardedCollection collection, Backfills.FieldKey key, boolean isCheckDue) {
    FieldState state = fields.computeIfAbsent(key, any -> new FieldState());
    BackfillClaim claim = new BackfillClaim(database, collection.name(), key.source().field());
    expireLease(claim, state);
    Optional<String> runner = claim.properties().runner(collection.schema());
    if (runner.filter(BackfillClaim::isJob).isPresent()) {
      state.checkPauseNanos = PERIOD.toNanos();
      resumeIfLost(claim, runner.get(), state);
      return;
    }
    state.backoff = new ResumeBackoff();
    if (runner.isPresent() || !backfills.isWatched(collection.schema(), key.source())) {
      return;
    }
    boolean isComplete = isComplete(collection, key);
    boolean isWaiting = !isComplete && backfills.refusedOf(key).isEmpty();
    if (hasRoom(isComplete) && (isWaiting || (isCheckDue && findsWork(collection, key, state)))) {
      backfills.resume(claim, runner);
    }
  }

  /** Times a lease from when this node first saw it, so the nodes' clocks need not agree. */
  private void expireLease(BackfillClaim claim, FieldState state) {
    Optional<String> lease = claim.properties().lease(claim.schema());
    if (!lease.equals(state.lease)) {
      state.lease = lease;
      state.leaseStart = System.nanoTime();
    } else if (lease.isPresent() && System.nanoTime() - state.leaseStart >= leaseTime.toNanos()) {
      claim.expire(lease.get());
    }
  }

  private void resumeIfLost(BackfillClaim claim, String runner, FieldState state) {
    Optional<JobResponse> job = claim.job(runner);
    if (job.filter(each -> each.state().equals(JobResponse.CANCELLED)).isPresent()) {
      claim.suspend(runner, "it was cancelled");
    } else if (job.map(JobResponse::hasEnded).orElse(true)
        && System.nanoTime() - state.nextResume >= 0
        && hasRoom(EmbeddingSource.isComplete(claim.schema(), claim.properties().field()))
        && claim.latestRunner().equals(Optional.of(runner))) {
      Optional<Duration> pause = state.backoff.after(job);
      if (pause.isEmpty()) {
        claim.suspend(runner, ResumeBackoff.MOST_FAILURES + " jobs in a row have filled nothing");
        return;
      }
      state.nextResume = System.nanoTime() + pause.get().toNanos();
      backfills.resume(claim, Optional.of(runner));
    }
  }

  private boolean findsWork(
      ShardedCollection collection, Backfills.FieldKey key, FieldState state) {
    if (System.nanoTime() - state.nextCheck < 0) {
      return false;
    }
    state.nextCheck = System.nanoTime() + state.checkPauseNanos;
    state.checkPauseNanos = Math.min(2 * state.checkPauseNanos, LONGEST_CHECK_PAUSE.toNanos());
    if (isComplete(collection, key) && collection.schemas().hasAlwaysHad(key.source())) {
      return false;
    }
    long sequence = collection.statistics().sequenceNumber();
    if (sequence == state.checkedSequence) {
      return false;
    }
    // An election must not count as the cost of the scan.
    collection.awaitLatest();
    long start = System.nanoTime();
    MissingVectors.Window left =
        new MissingVectors(collection, key.source()).next(backfills.refusedOf(key));
    nextCheck += REST_FACTOR * (System.nanoTime() - start);
    if (!left.idsByText.isEmpty() || (left.refused == 0 && !isComplete(collection, key))) {
      return true;
    }
    state.checkedSequence = sequence;
    return false;
  }

  private static boolean isComplete(ShardedCollection collection, Backfills.FieldKey key) {
    return EmbeddingSource.isComplete(collection.schema(), key.source().field());
  }

  private boolean hasRoom(boolean isComplete) {
    int limit = isComplete ? 2 * MOST_JOBS : MOST_JOBS;
    return database.admin().jobs().local().unfinishedCount(JobKind.BACKFILL) < limit;
  }

  /** Starts no more jobs. A check that is under way ends when its collection closes. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
