package io.vicinal.core.engine.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.merge.Compactor;
import io.vicinal.core.engine.merge.DeletedTwins;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.Delegation;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentAssembly;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.shared.BackedDirectory;
import io.vicinal.core.shared.SegmentReference;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives the segments of a shared shard's leader to whoever uploads them, and has a follower adopt
 * them. It knows no store. Thread safe, with one {@link #transfer} at a time.
 */
public final class SegmentExchange {
  /**
   * The most components that sealed segments hold without an index. Beyond that, a follower seals
   * as a leader does, so its searches stay bounded while the store is down.
   */
  private static final long MOST_UNINDEXED = 48L << 20;

  private static final long NO_TRANSFER = Long.MAX_VALUE;

  private final EngineState state;
  private final Checkpoints checkpoints;
  private final Compactor compactor;
  private final Maintenance maintenance;
  private final Lifetime lifetime;

  /** Held while a download touches the engine's files, and never while it waits for a store. */
  private final Object writing = new Object();

  /** The entry of the last purge when the present transfer began. */
  private volatile long transferredAfter = NO_TRANSFER;

  private volatile Optional<Failure> failure = Optional.empty();

  /** Why a transfer has failed that began after the purge of an entry. */
  private record Failure(long purge, String message) {}

  /**
   * A segment that can be published. A merge may delete its files at any time.
   *
   * @param position a log entry that is no earlier than the write of any of its rows
   * @param isClean false while it may have values that the last purge removes
   */
  public record Offer(
      StorageDirectory files,
      SegmentDescriptor descriptor,
      FileChecksum checksum,
      long position,
      boolean isClean) {
    /** The names of its files, with the descriptor last. */
    public List<String> names() {
      return Stream.concat(
              descriptor.files().keySet().stream().sorted(), Stream.of(SegmentDescriptor.FILE))
          .toList();
    }

    /** Reads its reference, if it has one now. */
    public Optional<SegmentReference> reference() {
      return files instanceof BackedDirectory backed
          ? SegmentReference.find(backed.local())
          : SegmentReference.find(files);
    }

    /** How a ledger lists it once a job has uploaded it. */
    public SharedSegment uploadedBy(UUID job) {
      return new SharedSegment(job, descriptor.uuid(), checksum, names().size(), position);
    }

    /** How a ledger lists it once a job has published the upload that a reference names. */
    public SharedSegment linkedBy(UUID job, SegmentReference reference) {
      return new SharedSegment(
          job,
          descriptor.uuid(),
          reference.descriptor(),
          names().size(),
          position,
          Optional.of(reference.folder()));
    }
  }

  SegmentExchange(
      EngineState state,
      Checkpoints checkpoints,
      Compactor compactor,
      Maintenance maintenance,
      Lifetime lifetime) {
    this.state = state;
    this.checkpoints = checkpoints;
    this.compactor = compactor;
    this.maintenance = maintenance;
    this.lifetime = lifetime;
  }

  /** Whether the collection's properties ask for shared segments. */
  public boolean isShared() {
    return SharingRules.isShared(state.schemas().history().current().schema());
  }

  /** Whether the collection is shared, or was and may still have objects in the store. */
  public boolean isInUse() {
    return isShared() || ledger().mayHaveObjects();
  }

  /** The ledger as of the last applied entry. */
  public SharedLedger ledger() {
    return state.transactions().ledger();
  }

  /** Changes whenever the sealed segments do. */
  public long manifestVersion() {
    return checkpoints.manifestVersion();
  }

  /** The UUIDs of the sealed segments. Asking waits for no checkpoint. */
  public Set<UUID> sealed() {
    try (EngineView view = state.acquire()) {
      return sealed(view.segments())
          .map(each -> each.descriptor().uuid())
          .collect(Collectors.toSet());
    }
  }

  private static Stream<SealedSegment> sealed(List<SegmentView> segments) {
    return segments.stream()
        .map(SegmentView::segment)
        .filter(SealedSegment.class::isInstance)
        .map(SealedSegment.class::cast);
  }

  /**
   * Returns those of some live segments that this replica has, but whose records it keeps partly in
   * one of some other segments. It may read evicted rows.
   */
  public Set<UUID> findPartlyUsed(Set<UUID> live, Set<UUID> holders) {
    try (EngineView view = state.acquire()) {
      List<SegmentView> found =
          DeletedTwins.find(named(view, live), named(view, holders), this::requireTransferWanted);
      return found.stream().flatMap(each -> uuid(each).stream()).collect(Collectors.toSet());
    }
  }

  private static List<SegmentView> named(EngineView view, Set<UUID> uuids) {
    return SegmentView.as(
        view.segments().stream()
            .filter(each -> uuid(each).filter(uuids::contains).isPresent())
            .toList(),
        view.schema());
  }

  private static Optional<UUID> uuid(SegmentView view) {
    return view.segment().stored() instanceof SealedSegment sealed
        ? Optional.of(sealed.descriptor().uuid())
        : Optional.empty();
  }

  /** Leaves merges to the leader, except those of the segments with some UUIDs. */
  public void delegateAllBut(Set<UUID> kept) {
    long unindexed;
    try (EngineView view = state.acquire()) {
      unindexed = sealed(view.segments()).mapToLong(SealedSegment::unindexedComponents).sum();
    }
    delegate(
        new Delegation(true, kept, maintenance.isUnsearchedLoad() && unindexed < MOST_UNINDEXED));
  }

  /** Has the engine merge and index all its segments itself. */
  public void delegateNothing() {
    delegate(Delegation.NONE);
  }

  private void delegate(Delegation next) {
    Delegation former = state.delegation();
    state.delegate(next);
    if (former.isActive() && !(next.isActive() && former.kept().containsAll(next.kept()))) {
      maintenance.compactLater();
    }
  }

  /** The segments of the newest manifest that have all their indexes. */
  public List<Offer> offers() {
    return checkpoints.withSaved(saved ->
        sealed(saved.segments())
            .filter(each -> each.unindexedComponents() == 0)
            .map(each ->
                new Offer(
                    each.directory(),
                    each.descriptor(),
                    each.descriptorChecksum(),
                    saved.position().sequenceNumber(),
                    maintenance.purge().isClean(each.id())))
            .toList());
  }

  /** Returns when the checkpoint that is being written, if any, has ended. */
  public void awaitCheckpoint() {
    LogPosition unused = checkpoints.withSaved(CheckpointState::position);
  }

  /**
   * Seals the fresh rows, and links all records into an empty directory, for a version.
   *
   * @param onCapture is shown the state before the sealing, from when on writes may continue
   * @return the manifest in that directory
   */
  public Manifest cut(StorageDirectory target, Consumer<CheckpointState> onCapture) {
    state.damage().requireNone();
    Manifest copied = checkpoints.copyRecords(target, onCapture);
    maintenance.compactLater();
    return copied;
  }

  /** Deletes the segments that only older manifests name, whose references keep objects. */
  public void deleteSuperseded() {
    checkpoints.deleteSuperseded();
  }

  /** Has the sealed files verified in the background, after one of them could not be read. */
  public void suspectDamage() {
    maintenance.verifyLater();
  }

  /**
   * Runs uploads or downloads. A purge that is asked for meanwhile waits for their end, because
   * they may carry deleted values.
   */
  public void transfer(Runnable work) {
    transferredAfter = state.purge().entry();
    try {
      work.run();
      failure = Optional.empty();
    } catch (VicinalException e) {
      failure = Optional.of(new Failure(transferredAfter, "" + e.getMessage()));
      throw e;
    } finally {
      transferredAfter = NO_TRANSFER;
    }
  }

  /**
   * Ends a transfer that must not go on.
   *
   * @throws VicinalException {@link ErrorCode#JOB_CANCELLED} if a purge was asked for since it
   *     began, or what says that the engine is closed
   */
  public void requireTransferWanted() {
    lifetime.requireOpen();
    if (state.purge().entry() > transferredAfter) {
      throw new VicinalException(ErrorCode.JOB_CANCELLED, "a purge has outdated the segment");
    }
  }

  /** Whether neither the store nor a transfer has values that the purge of an entry removes. */
  public boolean isPurged(long entry) {
    return transferredAfter >= entry && (ledger().purged() >= entry || !ledger().mayHaveObjects());
  }

  /** Why the store has not followed the last purge, if a transfer for it has failed. */
  public Optional<String> purgeFailure() {
    long entry = state.purge().entry();
    return failure.filter(last -> last.purge() == entry && !isPurged(entry)).map(Failure::message);
  }

  /**
   * Downloads a segment, and moves the records that it holds into it. To be called in a {@link
   * #transfer}. A failure leaves the engine as it was.
   *
   * @param bytes about the size of the segment
   * @param download gives the content of each file, piece by piece and the descriptor last, to a
   *     receiver of file names and bytes
   * @return whether the segment held any record of this replica
   * @throws VicinalException {@link ErrorCode#DAMAGED_FILE} if the files are not those that were
   *     published, or {@link ErrorCode#STORAGE_FAILURE} if the disk lacks room
   */
  public boolean adopt(
      SharedSegment segment, long bytes, Consumer<BiConsumer<String, ByteBuffer>> download) {
    StorageDirectory parent = checkpoints.directory();
    DiskLevels.requireRoom(parent, bytes + DiskLevels.of(parent).headroom(), "adopt a segment");
    // Only sealed rows are compared. This is first, so that few later rows are sealed with them.
    if (checkpoints.durable().sequenceNumber() < segment.position()) {
      maintenance.checkpoint();
    }
    long id = state.takeSegmentId();
    SegmentAssembly assembly;
    synchronized (writing) {
      requireTransferWanted();
      assembly = SegmentAssembly.begin(DiskLevels.guard(parent, "adopt a segment"), id);
    }
    try (assembly) {
      discardingOnFailure(
          id,
          () -> {
            download.accept((file, piece) -> append(assembly, file, piece));
            return id;
          });
      synchronized (writing) {
        SealedSegment opened = discardingOnFailure(id, () -> open(assembly, id, segment));
        return compactor.adopt(opened, this::requireTransferWanted);
      }
    }
  }

  private void append(SegmentAssembly assembly, String file, ByteBuffer piece) {
    synchronized (writing) {
      requireTransferWanted();
      assembly.append(file, piece);
    }
  }

  private SealedSegment open(SegmentAssembly assembly, long id, SharedSegment segment) {
    requireTransferWanted();
    return SealedSegment.open(
        checkpoints.directory(),
        id,
        assembly.finishVerified(segment.descriptor()),
        state.schemas().history(),
        state.allocator(),
        state.budget());
  }

  private <T> T discardingOnFailure(long id, Supplier<T> step) {
    try {
      return step.get();
    } catch (RuntimeException | Error e) {
      synchronized (writing) {
        // Once the engine is closed, its directory may be that of another, which deletes orphans.
        if (!lifetime.hasEnded()) {
          checkpoints.discard(id);
        }
      }
      throw e;
    }
  }

  /** Waits until no download touches the engine's files, after its lifetime has ended. */
  void await() {
    synchronized (writing) {
      transferredAfter = NO_TRANSFER;
    }
  }
}
