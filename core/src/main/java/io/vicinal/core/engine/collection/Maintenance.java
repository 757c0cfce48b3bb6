package io.vicinal.core.engine.collection;

import io.vicinal.api.SearchRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.growing.TailIndexer;
import io.vicinal.core.engine.merge.Compactor;
import io.vicinal.core.engine.merge.RestTimer;
import io.vicinal.core.engine.merge.SpaceReclaimPolicy;
import io.vicinal.core.engine.search.EngineSearch;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.index.IndexRevision;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Keeps an engine within its limits in the background: seals full segments, merges small ones,
 * frees disk space, moves indexes on and off the heap, and calibrates them. Thread safe.
 */
public final class Maintenance {
  /** How far over its limits a growing segment may get while the one before is written. */
  private static final int BACK_PRESSURE = 2;

  /** The most components without an index; their codes are scanned in a few milliseconds. */
  private static final long MOST_SCANNED = 2 * TailIndexer.FULL_TAIL;

  /** A shard counts as being searched for so many changes of its segments after a search. */
  private static final int SEARCHED_MANIFESTS = 8;

  private final EngineOptions options;
  private final EngineState state;
  private final Checkpoints checkpoints;
  private final EngineSnapshots snapshots;
  private final Compactor compactor;
  private final Lifetime lifetime;
  private final SpaceReclaimPolicy policy = new SpaceReclaimPolicy();
  private final OverlayPolicy overlays = new OverlayPolicy();
  private final RestTimer rest = new RestTimer();
  private final MemoryReclaimer reclaimer;
  private final BackgroundTask sealing;
  private final BackgroundTask merging;
  private final BackgroundTask mergingAtRest;
  private final BackgroundTask restoring;
  private final BackgroundTask calibrating;
  private final BackgroundTask verifying;
  private final EnginePurge purge;
  private final SegmentExchange exchange;
  private final LocalCopies copies;

  /** The last version of the manifest at which the shard counts as being searched. */
  private volatile long searchedUntil = -1;

  /** Whether the last merges were those of an unsearched load, which leaves others undone. */
  private volatile boolean hasLeftMerges;

  Maintenance(
      EngineOptions options,
      EngineState state,
      Checkpoints checkpoints,
      EngineSnapshots snapshots,
      Compactor compactor,
      Lifetime lifetime) {
    this.options = options;
    this.state = state;
    this.checkpoints = checkpoints;
    this.snapshots = snapshots;
    this.compactor = compactor;
    this.lifetime = lifetime;
    this.sealing = task(options.executors().seal(), "sealing a segment");
    this.merging = task(options.executors().merge(), "merging segments");
    this.mergingAtRest = task(options.executors().rest(), "merging segments");
    this.restoring = task(options.executors().merge(), "reading indexes");
    this.calibrating = task(options.executors().merge(), "calibrating indexes");
    this.verifying = task(options.executors().merge(), "verifying files");
    this.reclaimer = new MemoryReclaimer(this, state, lifetime, checkpoints.location());
    BackgroundTask purging = task(options.executors().merge(), "the purge");
    this.purge =
        new EnginePurge(state, checkpoints, compactor, this, purging, options.storage().clock());
    this.exchange = new SegmentExchange(state, checkpoints, compactor, this, lifetime);
    this.copies = new LocalCopies(state, checkpoints, compactor, snapshots, lifetime);
  }

  /** Evicts and fetches the files of the segments that are in an object store. */
  public LocalCopies copies() {
    return copies;
  }

  /** Passes segments between the replicas of a shared shard. */
  public SegmentExchange exchange() {
    return exchange;
  }

  /** Removes deleted values from the files. */
  public EnginePurge purge() {
    return purge;
  }

  private BackgroundTask task(Executor executor, String what) {
    return new BackgroundTask(
        executor, what + " of " + checkpoints.location(), lifetime, state.damage());
  }

  /** Lets the memory budget have the growing segment sealed. */
  void start() {
    options.budget().growing().add(reclaimer);
  }

  /** Waits for the tasks that read the engine's files, after its lifetime has ended. */
  void stop() {
    reclaimer.leave();
    exchange.await();
    compactor.await();
  }

  /** Applies an entry, and seals the growing segment before or after if it is too large. */
  <T> T withinLimits(Supplier<T> entry) {
    if (isFull(BACK_PRESSURE)) {
      checkpoints.checkpoint();
    }
    // An entry is logged, so it is applied even if no room can be made.
    options.budget().growing().makeRoom();
    T outcome = state.indexer().append(entry);
    // Full overlays cause no back pressure: far over their limits, a backfill moves its rows.
    if (isFull(1)
        || OverlayPolicy.areFull(
            state.overlays(), state.account().filledRowBytes(), options.storage())) {
      sealLater();
    }
    options.budget().growing().relieve();
    return outcome;
  }

  private boolean isFull(int factor) {
    return state.growingRows() / factor >= options.storage().maxGrowingRows()
        || state.growingBytes() / factor >= options.storage().maxGrowingBytes()
        || state.scannedComponents() / factor >= MOST_SCANNED;
  }

  /** See {@link CollectionEngine#checkpoint}. */
  void checkpoint() {
    snapshots.forgetExpired();
    checkpoints.checkpoint();
    compactLater();
  }

  /** Makes a checkpoint in the background, also if one is under way. */
  void checkpointLater() {
    task(options.executors().seal(), "a checkpoint").start(this::checkpoint);
  }

  /** Seals the growing segment in the background, unless that is under way. */
  public void sealLater() {
    sealing.start(this::checkpoint);
  }

  /** Whether a checkpoint has to index the vectors of a backfill, which can take minutes. */
  public boolean hasOverlays() {
    return !state.overlays().isEmpty();
  }

  /** Whether a seal in the background is under way or waits for a thread. */
  boolean isSealing() {
    return sealing.isPending();
  }

  /** Merges segments in the background, as far as it pays. */
  public void compactLater() {
    if (state.damage().first().isEmpty()) {
      merging.start(() -> compactor.run(this::leavesMerges));
    }
  }

  private boolean leavesMerges() {
    boolean leaves = isUnsearchedLoad();
    hasLeftMerges = leaves;
    return leaves;
  }

  boolean isUnsearchedLoad() {
    return writesNewestIndexes() && checkpoints.manifestVersion() > searchedUntil;
  }

  private boolean writesNewestIndexes() {
    return options.segmentVersions().indexRevision().get() != IndexRevision.INITIAL;
  }

  /**
   * Starts the merges that a load has left, once the load has ended or searches have begun. To be
   * called about once a second, by one thread at a time.
   *
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  public void mergeAtRest(long now) {
    boolean isFree =
        !sealing.isPending()
            && !merging.isPending()
            && !mergingAtRest.isPending()
            && state.damage().first().isEmpty();
    long version = checkpoints.manifestVersion();
    // A large segment in the old layout would keep that layout long after an upgrade.
    if (writesNewestIndexes() && isFree && rest.fires(version, state.growingRows(), now)) {
      mergingAtRest.start(() -> {
        if (compactor.runAtRest(version)) {
          // Ordinary merges give way to nobody, so they take turns with purges on one thread.
          merging.start(() -> compactor.run(() -> false));
        }
      });
    } else if (isFree && hasLeftMerges && !isUnsearchedLoad()) {
      compactLater();
    }
  }

  /**
   * Merges segments now, also small graphs of unlike sizes, and rewrites the indexes of earlier
   * releases. Returns the number of merges.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#STORAGE_FAILURE} when the disk refuses
   */
  public int compact() {
    return compactor.runOnRequest() + (writesNewestIndexes() ? compactor.upgradeIndexes() : 0);
  }

  /**
   * Takes back the space of dead rows, idle growing segments, overlays and superseded files in the
   * background, when that is due. To be called about once a second, by one thread at a time.
   *
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  public void recoverSpace(long now) {
    if (sealing.isPending()) {
      return;
    }
    if (overlays.areDue(state.overlays(), state.schemas().history().current(), now)) {
      sealLater();
      return;
    }
    SpaceReclaimPolicy.Step step;
    try (EngineView view = state.acquire()) {
      step = policy.next(view, checkpoints.manifestVersion(), state.growingBytes(), now);
    }
    switch (step) {
      case NOTHING -> {}
      case REWRITE -> sealLater();
      case DELETE_SUPERSEDED ->
          task(options.executors().seal(), "deleting superseded segments")
              .start(checkpoints::deleteSuperseded);
    }
  }

  /**
   * Deletes files that a crash left, in the background. To be called when the entries beyond {@link
   * CollectionEngine#durableSequence} were applied: if some were missing, what looks like a
   * leftover may be all there is of them.
   */
  public void deleteOrphans() {
    // A segment may be sealed since the replay, which has the same lock.
    task(options.executors().seal(), "deleting what a crash left")
        .start(checkpoints::deleteOrphans);
  }

  /**
   * Follows the room that the memory budget has: indexes leave the heap or return to it, and merges
   * that were put off are tried again. Segments get the kind of index that is due. To be called
   * from time to time.
   */
  public void balanceMemory() {
    options.budget().residents().shrink();
    options.budget().lazyIndexes().shrink();
    if (compactor.followIndexChoice() || compactor.isPutOff()) {
      compactLater();
    }
    if (reclaimer.canRestore()) {
      restoring.start(reclaimer::restore);
    }
  }

  /** Moves the indexes to where a new schema wants them, in the background. */
  void followStorageLater() {
    task(options.executors().merge(), "moving indexes")
        .start(() -> {
          state.followStorage();
          reclaimer.restore();
        });
  }

  /** Runs checks of recall in the background, one at a time; it drops one while another runs. */
  static Executor recallChecks(
      EngineOptions options, EngineState state, Lifetime lifetime, String location) {
    return new BackgroundTask(
            options.executors().check(),
            "checking the recall of " + location,
            lifetime,
            state.damage())
        ::start;
  }

  /** Reads every file of the sealed records in the background. */
  void verifyLater() {
    verifying.start(snapshots::verifyPresent);
  }

  /** Calibrates the segments that could not say how wide to search; later searches are faster. */
  void searched(EngineSearch search, SearchRequest request) {
    // A warm-up must neither slow a load down, nor make it merge, nor make a follower index.
    if (!RequestMeter.current().isWarmUp()) {
      noteClient();
    }
    if (search.isCalibrationDue(request)) {
      calibrating.start(() -> calibrate(search.schema(), request.vectorField()));
    }
  }

  private void noteClient() {
    state.indexer().searched();
    copies.searched();
    long until = checkpoints.manifestVersion() + SEARCHED_MANIFESTS;
    if (searchedUntil != until) {
      searchedUntil = until;
    }
  }

  private void calibrate(SchemaVersion schema, String field) {
    try (EngineView view = state.acquire()) {
      if (new SchemaMapping(view.schema(), schema).lostColumn().isEmpty()) {
        view.as(schema).calibrate(field, lifetime);
      }
    }
  }
}
