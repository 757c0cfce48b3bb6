package io.vicinal.core.engine.collection;

import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.merge.Compactor;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.segment.EvictableFiles;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.shared.BackedDirectory;
import io.vicinal.core.shared.Excerpt;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes which files of an engine's segments are on the local disk, where an object store has them
 * too. It sends no request: its caller knows what the store has. Thread safe.
 *
 * <p>Every change of a segment's directory happens between two manifests, so that the directory is
 * not deleted or divided meanwhile. A segment that is gone by then is passed over.
 */
public final class LocalCopies {
  private final EngineState state;
  private final Checkpoints checkpoints;
  private final Compactor compactor;
  private final EngineSnapshots snapshots;
  private final Lifetime lifetime;
  private final AtomicLong changes = new AtomicLong();
  private volatile boolean isSearched;

  /**
   * A segment that has a reference, as it was when it was listed.
   *
   * @param id its number in this engine
   * @param evicted the files that are not on the disk
   * @param isPresent whether the present records need it, and not only snapshots
   */
  public record Copy(long id, SegmentReference reference, Set<String> evicted, boolean isPresent) {}

  /** What a listing depends on. */
  public record Version(long manifest, long changes, List<Snapshot> snapshots) {}

  LocalCopies(
      EngineState state,
      Checkpoints checkpoints,
      Compactor compactor,
      EngineSnapshots snapshots,
      Lifetime lifetime) {
    this.state = state;
    this.checkpoints = checkpoints;
    this.compactor = compactor;
    this.snapshots = snapshots;
    this.lifetime = lifetime;
  }

  /** Changes whenever the result of {@link #list} does. Asking waits for no checkpoint. */
  public Version version() {
    return new Version(checkpoints.manifestVersion(), changes.get(), snapshots.kept());
  }

  /** Whether the present records have an evicted file. */
  public boolean areEvicted() {
    return state.hasEvictedRows();
  }

  void searched() {
    if (!isSearched) {
      isSearched = true;
    }
  }

  /** Whether a client has searched the engine since the last call. */
  public boolean takeSearched() {
    boolean was = isSearched;
    isSearched = false;
    return was;
  }

  /** The segments of the present records and of the snapshots that have a reference. */
  public List<Copy> list() {
    return checkpoints.withSaved(saved -> {
      lifetime.requireOpen();
      List<Copy> copies = new ArrayList<>();
      for (ManifestSegment entry : checkpoints.namedSegments()) {
        copy(entry.id(), present(saved, entry.id()).isPresent()).ifPresent(copies::add);
      }
      copies.forEach(copy -> reopenIfChanged(copy.id()));
      return copies;
    });
  }

  private Optional<Copy> copy(long id, boolean isPresent) {
    StorageDirectory files = directory(id);
    return SegmentReference.find(files)
        .map(reference -> new Copy(id, reference, reference.evictedFrom(files), isPresent));
  }

  private StorageDirectory directory(long id) {
    return checkpoints.directory().subdirectory(SegmentDescriptor.directory(id));
  }

  private static Optional<SealedSegment> present(CheckpointState saved, long id) {
    return sealed(saved).filter(segment -> segment.id() == id).findAny();
  }

  private static Stream<SealedSegment> sealed(CheckpointState saved) {
    return saved.segments().stream().map(each -> (SealedSegment) each.segment());
  }

  /**
   * Has the present segments with a UUID refer to a folder, and to no other.
   *
   * @param descriptor length and checksum of the {@code segment.json} in that folder
   */
  public void refer(UUID uuid, JobFolder folder, FileChecksum descriptor) {
    List<Long> ids =
        checkpoints.withSaved(saved ->
            sealed(saved)
                .filter(each -> each.descriptor().uuid().equals(uuid))
                .map(SealedSegment::id)
                .toList());
    for (long id : ids) {
      Optional<SortedMap<String, Excerpt.Part>> evictable = examine(id);
      change(
          id,
          files -> {
            Optional<Excerpt> known = SegmentReference.find(files).map(SegmentReference::excerpt);
            known
                .or(() -> evictable.map(parts -> Excerpt.write(files, files, uuid, parts)))
                .ifPresent(excerpt ->
                    new SegmentReference(uuid, folder, descriptor, excerpt).write(files));
          });
    }
  }

  /** Finds the evictable files of a segment, unless it has a reference or is gone. */
  private Optional<SortedMap<String, Excerpt.Part>> examine(long id) {
    Optional<ManifestSegment> entry = named(id);
    Optional<SegmentFiles> files =
        ifNamed(
            id,
            directory ->
                SegmentFiles.open(
                    checkpoints.directory(),
                    id,
                    entry.orElseThrow().descriptor(),
                    state.schemas().history()));
    // The view keeps the allocator open.
    EngineView view = state.acquire();
    try (view) {
      return files
          .filter(some -> !(some.directory() instanceof BackedDirectory))
          .map(some ->
              EvictableFiles.of(
                  some,
                  entry.orElseThrow().descriptor(),
                  state.allocator(),
                  state.budget().blockCache()));
    } catch (DamagedFileException e) {
      if (named(id).isPresent()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private Optional<ManifestSegment> named(long id) {
    return checkpoints.namedSegments().stream().filter(each -> each.id() == id).findAny();
  }

  private <T> Optional<T> ifNamed(long id, Function<StorageDirectory, T> work) {
    return checkpoints.withSaved(saved -> {
      lifetime.requireOpen();
      return named(id).map(entry -> work.apply(directory(id)));
    });
  }

  private void change(long id, Consumer<StorageDirectory> work) {
    Optional<Boolean> unused =
        ifNamed(
            id,
            files -> {
              try {
                work.accept(files);
              } finally {
                changes.incrementAndGet();
              }
              snapshots.closeViews();
              return reopenIfChanged(id);
            });
  }

  /** Deletes the reference of a segment, if it has all its files and reads none from the store. */
  public void dropReference(long id) {
    change(
        id,
        files -> {
          if (reopenIfChanged(id) && !BackedDirectory.of(files).isRemote()) {
            SegmentReference.delete(files);
          }
        });
  }

  /** What the files of a segment must be like; empty if the segment is gone. */
  private Optional<SegmentDescriptor> descriptor(Copy copy) {
    return ifNamed(
        copy.id(),
        files ->
            SegmentFiles.in(
                    files,
                    copy.id(),
                    named(copy.id()).orElseThrow().descriptor(),
                    state.schemas().history())
                .descriptor());
  }

  /**
   * Reads the object of a file, unless the segment is gone.
   *
   * @throws DamagedFileException if it differs from what the segment's descriptor says
   */
  public void verify(Copy copy, String file, ReadableFile object) {
    descriptor(copy).ifPresent(descriptor -> descriptor.verify(file, object));
  }

  /** Counts it as damage of this replica that the store has lost the folder of a segment. */
  public void reportLost(Copy copy) {
    String folder = copy.reference().folder().path();
    throw state.damage().inPresent(new DamagedFileException(folder, 0, "objects", "none"));
  }

  /**
   * Whether a segment's files cannot be evicted now: a merge or an adoption reads them, or the next
   * checkpoint must read them for an overlay.
   */
  public boolean isBusy(Copy copy) {
    return checkpoints.withSaved(saved ->
        present(saved, copy.id())
            .filter(each -> compactor.isReading(each) || state.hasOverlay(each))
            .isPresent());
  }

  /**
   * Deletes a file whose object the caller has verified. It does nothing if the segment is busy, or
   * refers to another folder by now.
   */
  public void evict(Copy copy, String file) {
    change(
        copy.id(),
        files -> {
          if (!isBusy(copy) && SegmentReference.find(files).equals(Optional.of(copy.reference()))) {
            // No later read of the excerpt could be repaired from the file.
            copy.reference().excerpt().verify(files);
            files.delete(file);
          }
        });
  }

  /**
   * Puts an evicted file back, one call at a time.
   *
   * @throws DamagedFileException if the object is not that file
   */
  public void fetch(Copy copy, String file, ReadableFile object) {
    DiskLevels.requireRoom(checkpoints.directory(), copy.reference().length(file), "fetch a file");
    String unfinished = file + StorageDirectory.TEMPORARY_SUFFIX;
    Optional<SegmentDescriptor> descriptor = descriptor(copy);
    Optional<StorageDirectory> directory = ifNamed(copy.id(), files -> files);
    deleteUnfinished(copy);
    Optional<AppendableFile> created = ifNamed(copy.id(), files -> files.create(unfinished));
    if (created.isEmpty()) {
      return;
    }
    try (AppendableFile output = created.get()) {
      object.copyTo(output, object.length());
      output.sync();
      try (ReadableFile fetched = directory.orElseThrow().open(unfinished)) {
        descriptor.orElseThrow().verify(file, fetched);
      }
      change(
          copy.id(),
          files -> {
            files.rename(unfinished, file);
            files.sync();
          });
    } catch (VicinalException e) {
      // A merge may have deleted the segment meanwhile, which is no failure.
      if (deleteUnfinished(copy)) {
        throw e;
      }
    }
  }

  /** Deletes what failed fetches have left, and returns false if the segment is gone. */
  public boolean deleteUnfinished(Copy copy) {
    return ifNamed(
            copy.id(),
            files -> {
              files.deleteTemporaryFiles();
              return copy;
            })
        .isPresent();
  }

  /**
   * Opens a present segment anew if its files have left the disk or come back. Returns false if it
   * is busy, and the next {@link #list} then tries again.
   */
  private boolean reopenIfChanged(long id) {
    return checkpoints.withSaved(saved -> {
      Optional<SealedSegment> changed = present(saved, id).filter(this::hasChanged);
      if (changed.filter(each -> compactor.isReading(each) || each.isRewritten()).isPresent()) {
        changes.incrementAndGet();
        return false;
      }
      changed.ifPresent(this::reopen);
      return true;
    });
  }

  private boolean hasChanged(SealedSegment segment) {
    return !BackedDirectory.objectsOf(segment.directory())
        .equals(BackedDirectory.objectsOf(BackedDirectory.of(directory(segment.id()))));
  }

  private void reopen(SealedSegment former) {
    SealedSegment opened =
        SealedSegment.open(
            checkpoints.directory(),
            former.id(),
            former.descriptorChecksum(),
            state.schemas().history(),
            state.allocator(),
            state.budget());
    checkpoints.reopened(former, opened);
  }

  /**
   * The folders that this engine must let go of before a purge has reached the store. Those of
   * snapshots stay, and so do those that have no purged value.
   */
  Set<JobFolder> awaitedBy(LongPredicate isClean) {
    return checkpoints.withSaved(saved -> {
      lifetime.requireOpen();
      return checkpoints.directory().subdirectories().stream()
          .mapToLong(SegmentDescriptor::id)
          .filter(id -> id > 0 && !checkpoints.isInSnapshot(id))
          .filter(id -> present(saved, id).isEmpty() || !isClean.test(id))
          .boxed()
          .flatMap(id -> directory(id).list().stream())
          .flatMap(file -> SegmentReference.folderOf(file).stream())
          .collect(Collectors.toSet());
    });
  }
}
