package io.vicinal.core.engine.collection;

import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.search.SearchObserver;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.snapshot.FileVerifier;
import io.vicinal.core.engine.snapshot.SnapshotReader;
import io.vicinal.core.engine.snapshot.SnapshotViews;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.StorageDirectory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/** Creates, lists, reads and deletes the snapshots of one engine. Thread safe. */
public final class EngineSnapshots {
  private final EngineOptions options;
  private final EngineState state;
  private final Checkpoints checkpoints;
  private final SnapshotReader stored;
  private final SnapshotViews views;
  private final FilterCache.RowSets rowSets;
  private final RecallMonitor recall;

  EngineSnapshots(
      EngineOptions options,
      EngineState state,
      Checkpoints checkpoints,
      SnapshotReader stored,
      FilterCache.RowSets rowSets,
      RecallMonitor recall) {
    this.recall = recall;
    this.options = options;
    this.state = state;
    this.checkpoints = checkpoints;
    this.stored = stored;
    this.views = new SnapshotViews(options.snapshotCache(), stored::open, state::has);
    this.rowSets = rowSets;
  }

  /** The time by the clock of the options, as snapshots have it: in whole milliseconds. */
  public Instant now() {
    return options.storage().clock().instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /**
   * Keeps the records as they are now.
   *
   * @param wanted its name, times and schema; the counts do not matter
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#SNAPSHOT_EXISTS}
   */
  public Snapshot create(Snapshot wanted) {
    return checkpoints.createSnapshot(wanted);
  }

  /** As {@link #create}, if the last entry applied has the snapshot's sequence number. */
  public Optional<Snapshot> createAt(Snapshot wanted) {
    return checkpoints.createSnapshotAt(wanted);
  }

  /** The snapshots that are not gone and can be read, in no order. */
  public List<Snapshot> list() {
    Instant now = options.expiryClock().instant();
    return stored.list().stream().filter(each -> !each.isExpired(now)).toList();
  }

  /** The snapshots whose time is over and that nobody has deleted yet. */
  public List<Snapshot> expired() {
    Instant now = options.expiryClock().instant();
    return stored.list().stream().filter(each -> each.isExpired(now)).toList();
  }

  /** As {@link #list}, with those whose time is over and that nobody has deleted yet. */
  public List<Snapshot> kept() {
    return stored.list();
  }

  /** Throws a {@link VicinalException} naming a snapshot that cannot be read, if there is one. */
  public void requireAll() {
    stored.requireAll();
  }

  /** The names of snapshots that cannot be read. */
  public Set<String> unreadable() {
    return stored.unreadable();
  }

  /**
   * Reads every file of a snapshot.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#DAMAGED_FILE} naming one
   */
  public void verify(Snapshot snapshot) {
    state.requireOpen();
    stored.verify(snapshot);
  }

  /**
   * Lets go of the memory and the files of snapshots whose time is over. To be called from time to
   * time; checkpoints do it as well.
   */
  public void forgetExpired() {
    // First their memory: to delete files waits for the segment that is being sealed.
    views.retain(list());
    if (!expired().isEmpty()) {
      checkpoints.forgetExpired();
    }
  }

  /**
   * Deletes a snapshot; who is reading it finishes. Says whether there was one, be it that it could
   * not be read.
   */
  public boolean delete(String name) {
    state.requireOpen();
    boolean deleted = checkpoints.deleteSnapshot(name);
    views.forget(name);
    return deleted;
  }

  EngineView acquire(Snapshot snapshot) {
    return state.damage().admit(views.acquire(snapshot));
  }

  /**
   * Has an empty directory hold the records of a snapshot, for another engine to open, at the start
   * of a log. All files are verified before.
   *
   * @param inherited the snapshots that it is to have, too
   */
  public void copy(Snapshot snapshot, StorageDirectory target, List<Snapshot> inherited) {
    state.requireOpen();
    stored.copy(snapshot, target, inherited);
  }

  /** Adds what logs before this one have used up to the sequence numbers of new stored. */
  public void numberFrom(long base) {
    checkpoints.numberSnapshotsFrom(base);
  }

  /** Reads of a snapshot in its own schema: of this one, not of a later one that has its name. */
  public CollectionReader reader(Snapshot snapshot) {
    return new CollectionReader(
        state.schemas().version(snapshot.schemaId()),
        () -> acquire(snapshot),
        this::acquire,
        SearchObserver.of(recall),
        rowSets,
        options.budget(),
        view -> 0);
  }

  /** Reads every file of the present state, which snapshots may share. */
  void verifyPresent() {
    state.requireOpen();
    stored.files().verifyPresent();
  }

  /** Reads every file of the present state and of the snapshots; see {@link FileVerifier#scrub}. */
  public Optional<VicinalException> scrub(LongConsumer pace) {
    state.requireOpen();
    return stored.files().scrub(pace);
  }

  /** Closes the open snapshots, whose segments may hold evicted files; who reads them finishes. */
  void closeViews() {
    views.retain(List.of());
  }

  long memoryBytes() {
    return views.bytes();
  }

  void close() {
    views.close();
  }
}
