package io.vicinal.core.engine.snapshot;

import static java.util.stream.Collectors.toSet;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.growing.GrowingSegment;
import io.vicinal.core.engine.growing.IndexBuilders;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.StateCopier;
import io.vicinal.core.manifest.StateDivider;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.manifest.TombstonesFile;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentWriter;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the state of a collection to disk.
 *
 * <p>A manifest records the state at one position of the log exactly: the deletes that it names are
 * those of that position, although later entries are applied while the files are written. Bitmaps
 * of a view never change, so that taking them along costs nothing.
 *
 * <p>Lock order: this object's monitor, then the state's.
 */
public final class Checkpoints {
  private static final Logger logger = LoggerFactory.getLogger(Checkpoints.class);

  private final StorageDirectory directory;
  private final EngineState state;
  private final ManifestStore manifests;
  private final Function<SchemaVersion, SegmentWriter> writers;
  private final InstantSource clock;
  private final Map<Long, ManifestSegment> entries = new HashMap<>();
  private final RewriteBudget rewrites = new RewriteBudget();
  private final RewriteRoom room;
  private CheckpointState saved;
  private long sequenceBase;
  private volatile LogPosition durable;

  public Checkpoints(
      StorageDirectory directory,
      EngineState state,
      ManifestStore manifests,
      Function<SchemaVersion, SegmentWriter> writers,
      InstantSource clock,
      CheckpointState saved) {
    this.directory = directory;
    this.state = state;
    this.manifests = manifests;
    this.writers = writers;
    this.clock = clock;
    this.room = new RewriteRoom(directory, manifests, state.budget());
    this.saved = saved;
    this.durable = saved.position();
    manifests.current().segments().forEach(segment -> entries.put(segment.id(), segment));
  }

  /**
   * Opens the segments that the newest manifest names, and verifies its staged pieces.
   *
   * @throws DamagedFileException naming the file that is not what was written
   */
  public static CheckpointState open(
      StorageDirectory directory,
      ManifestStore manifests,
      SchemaHistory schemas,
      BufferAllocator allocator,
      IndexBuilders readers,
      MemoryBudget budget) {
    Manifest manifest = manifests.current();
    SchemaVersion unused = schemas.version(manifest.schemaId());
    manifest.transactions().pieces().forEach(piece -> piece.verify(directory));
    int count = manifest.segments().size();
    Tombstones tombstones =
        manifest
            .tombstones()
            .map(file -> TombstonesFile.read(directory, file))
            .orElse(Tombstones.NONE);
    @Nullable SegmentView[] segments = new SegmentView[count];
    try {
      readers.readAll(
          count,
          i -> {
            ManifestSegment entry = manifest.segments().get(i);
            SealedSegment segment =
                SealedSegment.open(
                    directory, entry.id(), entry.descriptor(), schemas, allocator, budget);
            segments[i] = new SegmentView(segment, segment.rows(), new RoaringBitmap());
            segments[i] = withDeletes(directory, manifest.version(), entry, segment);
          });
    } catch (RuntimeException | Error e) {
      Stream.of(segments).filter(Objects::nonNull).forEach(segment -> segment.segment().release());
      throw e;
    }
    return new CheckpointState(
        manifest.position(),
        manifest.transactions(),
        manifest.schemaId(),
        manifests.firstSegmentId(),
        List.of(segments),
        tombstones,
        manifest.removals().purge());
  }

  /** A segment with the deletes that a manifest names. */
  static SegmentView withDeletes(
      StorageDirectory directory, long version, ManifestSegment entry, SealedSegment segment) {
    if (segment.rows().count() != entry.rows()) {
      throw new DamagedFileException(
          directory.location() + "/" + ManifestStore.name(version),
          0,
          "segment " + entry.id() + " with " + segment.rows().count() + " rows",
          entry.rows() + " rows");
    }
    RoaringBitmap deleted =
        entry
            .deletes()
            .map(deletes ->
                DeletesFile.read(directory, deletes, segment.descriptor().uuid(), entry.rows()))
            .orElseGet(RoaringBitmap::new);
    return new SegmentView(segment, segment.rows(), deleted);
  }

  /** Deletes what a crash left, once the log was found to be complete. */
  public synchronized void deleteOrphans() {
    state.requireOpen();
    manifests.deleteOrphans();
  }

  /** Deletes the segments that only older manifests name, with those manifests. */
  public synchronized void deleteSuperseded() {
    state.requireOpen();
    manifests.deleteSuperseded();
  }

  /** See {@link ManifestStore#deleteAllSuperseded}. */
  public synchronized void deleteAllSuperseded() {
    state.requireOpen();
    manifests.deleteAllSuperseded();
  }

  /** The names of the snapshots with keys or values in files that the newest manifest lacks. */
  public List<String> snapshotsWithOwnValues() {
    return manifests.snapshots().values().stream()
        .filter(each -> each.manifest().hasValuesBeside(manifests.current()))
        .map(each -> each.description().name())
        .toList();
  }

  /** Whether a snapshot keeps the files of a segment. An unreadable snapshot keeps all files. */
  public boolean isInSnapshot(long segment) {
    return !manifests.unreadableSnapshots().isEmpty()
        || manifests.snapshots().values().stream()
            .flatMap(each -> each.manifest().segments().stream())
            .anyMatch(each -> each.id() == segment);
  }

  /** The version of the newest manifest. */
  public long manifestVersion() {
    return manifests.current().version();
  }

  /** The size of the segments on disk that a view has not: for snapshots, or about to go. */
  public long bytesBeside(EngineView view) {
    Set<Long> inView = view.segments().stream().map(each -> each.segment().id()).collect(toSet());
    return directory.subdirectories().stream()
        .filter(name -> SegmentDescriptor.id(name) > 0)
        .filter(name -> !inView.contains(SegmentDescriptor.id(name)))
        .mapToLong(directory::subdirectoryBytes)
        .sum();
  }

  /** Where the files are. */
  public String location() {
    return directory.location();
  }

  /** The engine's directory. */
  public StorageDirectory directory() {
    return directory;
  }

  /** The position of the newest manifest: the log up to here is not needed any more. */
  public LogPosition durable() {
    return durable;
  }

  /** Seals the growing segment and publishes a manifest of the present position. */
  public void checkpoint() {
    checkpoint(captured -> {});
  }

  private synchronized void checkpoint(Consumer<CheckpointState> onCapture) {
    forgetExpired();
    CheckpointState captured = state.freeze();
    try {
      onCapture.accept(captured);
      write(captured);
    } finally {
      SegmentView.overlays(captured.segments()).forEach(VectorOverlay::release);
    }
  }

  private void write(CheckpointState captured) {
    // A merge may have ended with a segment of which every row was deleted meanwhile.
    if (captured.position().equals(saved.position())
        && captured.purge().equals(saved.purge())
        && saved.segments().stream().allMatch(segment -> segment.liveRows() > 0)) {
      return;
    }
    rewrites.begin(captured.segments());
    long overlaidBytes = 0;
    List<SegmentView> sealed = new ArrayList<>();
    for (SegmentView segment : captured.segments()) {
      if (segment.liveRows() == 0) {
        drop(segment);
      } else if (segment.segment() instanceof GrowingSegment growing) {
        sealed.add(seal(segment, growing));
      } else if (segment.overlay().isPresent()) {
        overlaidBytes += segment.bytes();
        sealed.addAll(writeOverlay(segment, captured));
      } else {
        sealed.add(segment);
      }
    }
    List<SegmentView> before = saved.segments();
    publish(captured.with(state.nextSegmentId(), sealed));
    release(before, sealed);
    if (overlaidBytes > 0) {
      // A shard that is being filled is not idle, so nothing else deletes the former copies early.
      room.makeRoom(overlaidBytes);
    }
  }

  /**
   * Keeps the present state as a snapshot.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#SNAPSHOT_EXISTS}
   */
  public synchronized Snapshot createSnapshot(Snapshot wanted) {
    checkpoint();
    return keep(wanted);
  }

  /**
   * Keeps the present state as a snapshot, if it still has the wanted snapshot's sequence number.
   */
  public synchronized Optional<Snapshot> createSnapshotAt(Snapshot wanted) {
    checkpoint();
    // A commit shows in the transaction state before its entry ends, and no checkpoint is due until
    // then.
    return saved.position().sequenceNumber() == wanted.sequenceNumber()
            && saved.transactions().applied() == state.transactions().applied()
        ? Optional.of(keep(wanted))
        : Optional.empty();
  }

  /**
   * A writer may know a later schema than whoever asks for the snapshot. The wanted properties may
   * not fit that schema, so the snapshot then has those of the schema itself.
   */
  private Snapshot keep(Snapshot wanted) {
    long records = saved.segments().stream().mapToLong(SegmentView::liveRows).sum();
    Snapshot snapshot =
        new Snapshot(
            wanted.name(),
            wanted.createdAt(),
            wanted.expiresAt(),
            records,
            sequenceBase + saved.position().sequenceNumber(),
            Math.max(wanted.schemaId(), saved.schemaId()),
            wanted.properties().filter(any -> wanted.schemaId() >= saved.schemaId()));
    manifests.keep(snapshot);
    return snapshot;
  }

  /** Has an empty directory hold the present state and all snapshots. */
  public synchronized void copyTo(StorageDirectory target) {
    checkpoint();
    new StateCopier(directory, manifests).copyNewest(target);
  }

  /**
   * Has an empty directory hold the present records; see {@link StateCopier#copyRecords}.
   *
   * @param onCapture is shown the state as soon as later entries cannot change what is copied
   */
  public synchronized Manifest copyRecords(
      StorageDirectory target, Consumer<CheckpointState> onCapture) {
    checkpoint(onCapture);
    return new StateCopier(directory, manifests).copyRecords(target);
  }

  /** Has empty directories hold a part each of the present state and of all snapshots. */
  public synchronized void divide(List<StorageDirectory> targets, LongToIntFunction partOfKey) {
    checkpoint();
    new StateDivider(
            directory, manifests, state.schemas().history(), targets, partOfKey, state.allocator())
        .run();
  }

  public synchronized void numberSnapshotsFrom(long base) {
    sequenceBase = base;
  }

  /** Deletes a snapshot; says whether there was one, be it that it could not be read. */
  public synchronized boolean deleteSnapshot(String name) {
    state.requireOpen();
    return manifests.forget(name);
  }

  /**
   * Lets a choice see the newest manifest's state while no other is published, so that it can
   * retain some of its rows.
   */
  public synchronized <T> T withSaved(Function<CheckpointState, T> choice) {
    return choice.apply(saved);
  }

  /**
   * Publishes a manifest of the newest position with the merged segment in place of the sources,
   * and changes the present view in the same way. When that fails the files of the merged segment
   * are deleted, unless the manifest may be on the disk.
   */
  public synchronized void publishMerged(
      SealedSegment merged, UnaryOperator<List<SegmentView>> replacement) {
    List<SegmentView> before = saved.segments();
    List<SegmentView> after = replacement.apply(before);
    try {
      publish(saved.with(state.nextSegmentId(), after));
    } catch (VicinalException e) {
      manifests.abandon(merged.id());
      if (e.code() != ErrorCode.UNKNOWN_OUTCOME) {
        discard(merged, e);
      }
      throw e;
    }
    state.replace(replacement);
    release(before, after);
  }

  /** The segments that the newest manifest and the snapshots name, each once. */
  public synchronized List<ManifestSegment> namedSegments() {
    state.requireOpen();
    Map<Long, ManifestSegment> named = new TreeMap<>(entries);
    manifests.snapshots().values().stream()
        .flatMap(each -> each.manifest().segments().stream())
        .forEach(each -> named.putIfAbsent(each.id(), each));
    return List.copyOf(named.values());
  }

  /** Puts a second opening of a segment of the newest manifest in the place of the first. */
  public synchronized void reopened(SealedSegment former, SealedSegment opened) {
    UnaryOperator<List<SegmentView>> replacement =
        segments ->
            segments.stream()
                .map(each -> each.segment() == former ? each.with(opened, opened.rows()) : each)
                .toList();
    state.replace(replacement);
    saved = saved.with(saved.nextSegmentId(), replacement.apply(saved.segments()));
    former.release();
  }

  /** Deletes the files of a segment that no manifest is to name. */
  public synchronized void discard(long segmentId) {
    manifests.deleteIfUnnamed(segmentId);
  }

  /** The disk may be full because of it, and the next attempt writes another. */
  private void discard(SealedSegment merged, VicinalException cause) {
    AfterFailure.attempt(
        cause, () -> directory.deleteSubdirectory(SegmentDescriptor.directory(merged.id())));
  }

  /**
   * Lets go of what only the newest manifest has, as after a checkpoint that dropped a segment and
   * failed, and then closes the state, which gives its memory back.
   */
  public synchronized void close(CloseReason how) {
    for (SegmentView segment : saved.segments()) {
      if (!state.has(segment.segment())) {
        segment.segment().release();
      }
    }
    saved = saved.with(saved.nextSegmentId(), List.of());
    state.close(how);
  }

  /** Deletes snapshots whose time is over. What cannot be deleted is tried again. */
  public synchronized void forgetExpired() {
    state.requireOpen();
    Instant now = clock.instant();
    for (SavedSnapshot snapshot : manifests.snapshots().values()) {
      if (snapshot.description().isExpired(now)) {
        try {
          manifests.forget(snapshot.description().name());
        } catch (VicinalException e) {
          logger.warn("an expired snapshot stays in {}", directory.location(), e);
        }
      }
    }
  }

  private SegmentView seal(SegmentView frozen, GrowingSegment growing) {
    state.indexer().finish(growing.indexes());
    SealedSegment segment =
        writers
            .apply(state.schemas().version(growing.schema().id()))
            .write(
                growing.id(),
                frozen.rows().rowGroups(),
                frozen::isLive,
                state.delegation().skipsLists() ? growing::writeGraph : growing::writeIndex,
                SegmentWriter.Texts.built(state.indexChoice().texts(growing.schema())));
    SegmentView view = new SegmentView(segment, segment.rows(), frozen.deleted());
    // Before the manifest: whatever becomes of it, the number of the segment is used up.
    state.replace(present ->
        present.stream()
            .map(each -> each.segment() == growing ? each.with(segment, view.rows()) : each)
            .toList());
    growing.release();
    segment.chargeTo(state.budget());
    return view;
  }

  /**
   * Returns the segments that have the records of one with an overlay, and puts them in its place.
   * Deletes and fills since the capture carry over.
   */
  private List<SegmentView> writeOverlay(SegmentView frozen, CheckpointState captured) {
    SchemaVersion version = state.schemas().version(captured.schemaId());
    OverlayWriter.Replacement written =
        new OverlayWriter(state, room, writers.apply(version), captured, frozen).write(rewrites);
    state.replace(present ->
        present.stream()
            .flatMap(
                each -> each.isOf(frozen.segment()) ? written.of(each).stream() : Stream.of(each))
            .toList());
    if (written.segment().isPresent() && written.moved().isEmpty()) {
      ((SealedSegment) frozen.segment()).giveWayTo(written.segment().get(), state.budget());
    }
    written.segment().ifPresent(segment -> segment.chargeTo(state.budget()));
    List<SegmentView> parts =
        written.of(frozen).stream().filter(each -> each.liveRows() > 0).toList();
    if (parts.stream().noneMatch(each -> each.isOf(frozen.segment()))) {
      drop(frozen);
    }
    return parts;
  }

  /** Takes a segment out of the state; no entry brings a deleted row back. */
  private void drop(SegmentView dead) {
    state.replace(present -> present.stream().filter(each -> !each.isOf(dead.segment())).toList());
    if (saved.segments().stream().noneMatch(kept -> kept.isOf(dead.segment()))) {
      dead.segment().release();
      if (dead.segment() instanceof SealedSegment sealed) {
        manifests.deleteIfUnnamed(sealed.id());
      }
    }
  }

  private void publish(CheckpointState next) {
    List<ManifestSegment> segments = new ArrayList<>();
    for (SegmentView view : next.segments()) {
      SealedSegment segment = (SealedSegment) view.segment();
      segments.add(
          new ManifestSegment(
              segment.id(),
              segment.rows().count(),
              segment.descriptorChecksum(),
              deletes(segment, view.deleted())));
    }
    manifests.publish(
        next.position(),
        next.transactions(),
        next.schemaId(),
        next.nextSegmentId(),
        segments,
        new Manifest.Removals(tombstones(next), next.purge()));
    entries.clear();
    segments.forEach(segment -> entries.put(segment.id(), segment));
    saved = next;
    durable = next.position();
  }

  private Optional<ManifestDeletes> tombstones(CheckpointState next) {
    return next.tombstones().equals(saved.tombstones())
        ? manifests.current().tombstones()
        : TombstonesFile.write(
            directory,
            manifests.nextDeletesFile(TombstonesFile.SEGMENT),
            next.tombstones(),
            next.transactions().time().micros());
  }

  private Optional<ManifestDeletes> deletes(SealedSegment segment, RoaringBitmap deleted) {
    if (deleted.isEmpty()) {
      return Optional.empty();
    }
    ManifestSegment entry = entries.get(segment.id());
    Optional<ManifestDeletes> before = entry == null ? Optional.empty() : entry.deletes();
    // Deletes only grow: as many rows are the same rows.
    if (before.isPresent() && before.get().rows() == deleted.getCardinality()) {
      return before;
    }
    return Optional.of(
        DeletesFile.write(
            directory,
            manifests.nextDeletesFile(segment.id()),
            segment.descriptor().uuid(),
            segment.rows().count(),
            deleted));
  }

  /** Lets go of the segments that are in the first list only, and not in the state. */
  private void release(List<SegmentView> before, List<SegmentView> after) {
    for (SegmentView segment : before) {
      if (after.stream().noneMatch(kept -> kept.isOf(segment.segment()))
          && !state.has(segment.segment())) {
        segment.segment().release();
      }
    }
  }
}
