package io.vicinal.core.engine.collection;

import io.vicinal.api.Timestamps;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.merge.Compactor;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.manifest.PurgeState;
import io.vicinal.core.shared.JobFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Removes deleted and replaced rows and dropped columns from the files of one engine. Thread safe.
 *
 * <p>A purge is {@linkplain #isPending pending} from the entry that asks for it until the engine's
 * driver has had the files {@linkplain #rewrite rewritten}, has deleted the log before that entry,
 * and calls {@link #finish}. Manifests record it, and every step can be repeated, so after a crash
 * the driver begins again.
 */
public final class EnginePurge {
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final EngineState state;
  private final Checkpoints checkpoints;
  private final Compactor compactor;
  private final Maintenance maintenance;
  private final BackgroundTask task;
  private final TimeSource clock;
  private volatile long rewritten = -1;
  private volatile Optional<Failure> failure = Optional.empty();

  /** Null unless a rewrite has begun and not succeeded. */
  private volatile @Nullable Unclean unclean;

  /** The segments that had deleted values when the purge of an entry and a time began here. */
  private record Unclean(long entry, long micros, List<Long> segments) {}

  /** Of the purge of an entry, at a time in nanoseconds. */
  private record Failure(long entry, String message, long at) {}

  EnginePurge(
      EngineState state,
      Checkpoints checkpoints,
      Compactor compactor,
      Maintenance maintenance,
      BackgroundTask task,
      TimeSource clock) {
    this.state = state;
    this.checkpoints = checkpoints;
    this.compactor = compactor;
    this.maintenance = maintenance;
    this.task = task;
    this.clock = clock;
  }

  /** The entry that asked for the last purge; 0 without one in this log. */
  public long lastEntry() {
    return state.purge().entry();
  }

  /** Whether that is not finished here. */
  public boolean isPending() {
    return state.purge().isPending();
  }

  /**
   * Whether the collection's {@linkplain PurgeRules property} wants a purge now. Purges are half of
   * its time apart, which leaves each the other half for its work.
   */
  public boolean isDue() {
    SchemaVersion current = state.schemas().history().current();
    Optional<Duration> within = PurgeRules.within(current.schema());
    PurgeState last = state.purge();
    if (within.isEmpty()
        || (last.isPending() && !isRewritten(last.entry()))
        || now() - last.micros() < TimeUnit.MICROSECONDS.convert(within.get()) / 2) {
      return false;
    }
    try (EngineView view = state.acquire()) {
      return last.isOutdated() || current.id() > view.schema().id();
    }
  }

  /** Begins a purge beside a log that has no entry for that; returns what is now pending. */
  public long begin() {
    long next = state.applied().sequenceNumber() + 1;
    state.beginPurge(next, now());
    return next;
  }

  private long now() {
    return Timestamps.micros(clock.instant());
  }

  /**
   * Leaves no file but those of snapshots with a value that was deleted before an entry. A follower
   * of a shared shard returns early while it waits for the leader's rewrites of evicted segments,
   * which might not fit on its disk all at once.
   */
  public void rewrite(long entry) {
    List<Long> segments = uncleanBefore(entry);
    List<Long> awaited = checkpoints.withSaved(saved -> leftToLeader(saved, segments, entry));
    compactor.rewrite(segments.stream().filter(id -> !awaited.contains(id)).toList());
    if (awaited.isEmpty()) {
      // For segments whose last rows were deleted meanwhile.
      checkpoints.checkpoint();
      checkpoints.deleteAllSuperseded();
      rewritten = entry;
      unclean = null;
    }
  }

  private List<Long> uncleanBefore(long entry) {
    long micros = state.purge().micros();
    Unclean known = unclean;
    if (known == null || known.entry() != entry || known.micros() != micros) {
      checkpoints.checkpoint();
      known = new Unclean(entry, micros, compactor.findUnclean());
      unclean = known;
    }
    return known.segments();
  }

  private List<Long> leftToLeader(CheckpointState saved, List<Long> segments, long entry) {
    boolean isLeaderAtWork = state.transactions().ledger().purged() < entry;
    return saved.segments().stream()
        .filter(each -> isLeaderAtWork && each.rows().isRemote() && each.liveRows() > 0)
        .filter(state.delegation()::covers)
        .map(each -> each.segment().id())
        .filter(segments::contains)
        .toList();
  }

  /** Whether no present segment has a value that the last purge removes. */
  public boolean isClean() {
    PurgeState last = state.purge();
    return !last.isPending() || isRewritten(last.entry());
  }

  /** Whether a present segment is known to have none of the values that the last purge removes. */
  boolean isClean(long segment) {
    Unclean known = unclean;
    return isClean()
        || (known != null && known.entry() == lastEntry() && !known.segments().contains(segment));
  }

  /** The folders of the store that this replica has yet to give up for the purge of an entry. */
  public Set<JobFolder> awaitedFolders(long entry) {
    return maintenance.copies().awaitedBy(segment -> lastEntry() >= entry && isClean(segment));
  }

  /** Whether {@link #rewrite} has succeeded for an entry since the engine was opened. */
  public boolean isRewritten(long entry) {
    return rewritten == entry;
  }

  /** Runs work of a purge in the background, unless some is under way or has just failed. */
  public void runLater(Runnable work) {
    if (lastFailure().filter(last -> clock.nanoTime() - last.at() < RETRY.toNanos()).isEmpty()) {
      task.start(() -> attempt(work));
    }
  }

  private void attempt(Runnable work) {
    try {
      work.run();
      failure = Optional.empty();
    } catch (RuntimeException | Error e) {
      String message = e instanceof VicinalException ? "" + e.getMessage() : e.toString();
      failure = Optional.of(new Failure(state.purge().entry(), message, clock.nanoTime()));
      throw e;
    }
  }

  /** Why the last work in the background has failed, unless another purge was asked for since. */
  public Optional<String> failure() {
    return lastFailure().map(Failure::message);
  }

  private Optional<Failure> lastFailure() {
    return failure.filter(last -> last.entry() == state.purge().entry());
  }

  /** Ends the purge of an entry. A restart before the next manifest repeats it. */
  public void finish(long entry) {
    checkpoints.directory().backing().forgetClosedFiles();
    state.endPurge(entry);
    maintenance.checkpointLater();
  }

  /** The names of the snapshots that may have values which the present files lack. */
  public List<String> snapshotsWithOwnValues() {
    return checkpoints.snapshotsWithOwnValues();
  }
}
