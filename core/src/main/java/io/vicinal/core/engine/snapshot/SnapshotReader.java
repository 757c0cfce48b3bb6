package io.vicinal.core.engine.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.StateCopier;
import io.vicinal.core.manifest.StateVerifier;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Reads the snapshots of a collection. It waits for no checkpoint, since the files of a snapshot do
 * not change as long as it exists. Thread safe.
 */
public final class SnapshotReader {
  private final StorageDirectory directory;
  private final ManifestStore manifests;
  private final EngineState state;

  private final BufferAllocator allocator;
  private final FileVerifier files;

  public SnapshotReader(
      StorageDirectory directory,
      ManifestStore manifests,
      EngineState state,
      BufferAllocator allocator) {
    this.directory = directory;
    this.manifests = manifests;
    this.state = state;

    this.allocator = allocator;
    this.files = new FileVerifier(directory, manifests, state);
  }

  /** Those that can be read, in no order. */
  public List<Snapshot> list() {
    state.requireOpen();
    return manifests.snapshots().values().stream().map(SavedSnapshot::description).toList();
  }

  /** The names of the others. */
  public Set<String> unreadable() {
    return manifests.unreadableSnapshots().keySet();
  }

  /**
   * Refuses to go on where there are others than those of {@link #list}.
   *
   * @throws VicinalException naming one that cannot be read
   */
  public void requireAll() {
    manifests
        .unreadableSnapshots()
        .forEach((name, cause) -> {
          throw new VicinalException(
              cause.code(),
              "snapshot '"
                  + name
                  + "' cannot be read: "
                  + cause.getMessage()
                  + (cause.code() == ErrorCode.DAMAGED_FILE
                      ? "; put the file back from a copy and restart, or use another"
                          + " replica. Deleting the snapshot also deletes its sound replicas"
                      : ""),
              cause);
        });
  }

  /**
   * What readers of a snapshot see. Segments that the present state has, too, are the same.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, or what is wrong with its files
   */
  public EngineView open(Snapshot snapshot) {
    SavedSnapshot saved = saved(snapshot);
    Manifest manifest = saved.manifest();
    List<SegmentView> segments = new ArrayList<>();
    List<Segment> opened = new ArrayList<>();
    try (EngineView present = state.acquire()) {
      for (ManifestSegment entry : manifest.segments()) {
        Optional<SealedSegment> shared = sealed(present, entry.id());
        shared.ifPresent(segment -> requireNamed(saved, entry, segment));
        SealedSegment segment = shared.orElseGet(() -> open(entry));
        if (shared.isEmpty()) {
          opened.add(segment);
          // Maintenance moves only the indexes of the present state.
          segment.load(state.budget());
        }
        segments.add(Checkpoints.withDeletes(directory, manifest.version(), entry, segment));
      }
      return state.viewOf(
          manifest.position(), manifest.transactions(), manifest.schemaId(), segments);
    } catch (VicinalException e) {
      // It may have been deleted meanwhile, and its files with it.
      saved(snapshot);
      if (e instanceof DamagedFileException) {
        // Finds out whether the present state has the file, too.
        verify(snapshot);
      }
      throw e;
    } finally {
      // The view uses their rows, if there is one.
      opened.forEach(Segment::release);
    }
  }

  /** Tries again if a file was evicted during the opening. */
  private SealedSegment open(ManifestSegment entry) {
    StorageDirectory files = directory.subdirectory(SegmentDescriptor.directory(entry.id()));
    while (true) {
      List<String> before = files.list();
      try {
        return SealedSegment.open(
            directory,
            entry.id(),
            entry.descriptor(),
            state.schemas().history(),
            allocator,
            state.budget());
      } catch (DamagedFileException e) {
        if (files.list().equals(before)) {
          throw e;
        }
      }
    }
  }

  private static Optional<SealedSegment> sealed(EngineView present, long id) {
    return present.segments().stream()
        .map(SegmentView::segment)
        .filter(SealedSegment.class::isInstance)
        .map(SealedSegment.class::cast)
        .filter(segment -> segment.id() == id)
        .findFirst();
  }

  /**
   * Refuses a snapshot of another collection, which has segments of the same numbers.
   *
   * @throws DamagedFileException naming the snapshot: the segment is that of the present state
   */
  private void requireNamed(SavedSnapshot saved, ManifestSegment entry, SealedSegment segment) {
    if (!segment.descriptorChecksum().equals(entry.descriptor())) {
      throw new DamagedFileException(
          directory.location() + "/" + SavedSnapshot.file(saved.description().name()),
          0,
          "segment " + entry.id() + " to be one of " + segment.descriptorChecksum(),
          "one of " + entry.descriptor());
    }
  }

  private void requireNamed(SavedSnapshot saved) {
    try (EngineView present = state.acquire()) {
      for (ManifestSegment entry : saved.manifest().segments()) {
        sealed(present, entry.id()).ifPresent(segment -> requireNamed(saved, entry, segment));
      }
    }
  }

  /**
   * Has an empty directory hold the state of a snapshot; see {@link StateCopier#copySnapshot}.
   *
   * @param inherited the snapshots that it is to have, too, but those that are deleted meanwhile
   * @throws VicinalException also when a file is not what was written: the copy is of no use then
   */
  public void copy(Snapshot snapshot, StorageDirectory target, List<Snapshot> inherited) {
    SavedSnapshot chosen = saved(snapshot);
    reading(
        snapshot,
        () -> {
          state.damage().requireNone();
          requireNamed(chosen);
          List<SavedSnapshot> others =
              inherited.stream().flatMap(each -> find(each).stream()).toList();
          try {
            new StateCopier(directory, manifests).copySnapshot(target, chosen, others);
            // Others are about to depend on these files alone; and some may have been deleted while
            // they were copied.
            StateVerifier.verifyRecords(target, List.of(chosen.manifest()));
            segments(target, chosen).forEach(SegmentCopies::requireEvicted);
          } catch (DamagedFileException e) {
            // The copy is about to go. If the original is damaged, the error must name that.
            verify(snapshot);
            throw e;
          }
          others.stream()
              .map(SavedSnapshot::description)
              .filter(each -> find(each).isEmpty())
              .forEach(each -> target.delete(SavedSnapshot.file(each.name())));
        });
  }

  /**
   * Reads every file of a snapshot.
   *
   * @throws VicinalException naming one that is not what was written
   */
  public void verify(Snapshot snapshot) {
    SavedSnapshot saved = saved(snapshot);
    reading(
        snapshot,
        () -> {
          requireNamed(saved);
          files.verify(saved, () -> saved(snapshot));
          segments(directory, saved).forEach(SegmentCopies::verifyEvicted);
        });
  }

  private static Stream<StorageDirectory> segments(StorageDirectory home, SavedSnapshot snapshot) {
    return snapshot.manifest().segments().stream()
        .map(each -> home.subdirectory(SegmentDescriptor.directory(each.id())));
  }

  /** The verification of the engine's files. */
  public FileVerifier files() {
    return files;
  }

  /** What fails because the snapshot was deleted meanwhile, and its files with it, says so. */
  private void reading(Snapshot snapshot, Runnable work) {
    try {
      work.run();
    } catch (VicinalException e) {
      state.requireOpen();
      SavedSnapshot unused = saved(snapshot);
      throw e;
    }
  }

  private SavedSnapshot saved(Snapshot wanted) {
    return find(wanted)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_SNAPSHOT,
                "snapshot '" + wanted.name() + "' of " + wanted.createdAt() + " was deleted"));
  }

  private Optional<SavedSnapshot> find(Snapshot wanted) {
    return Optional.ofNullable(manifests.snapshots().get(wanted.name()))
        .filter(found -> found.description().createdAt().equals(wanted.createdAt()));
  }
}
