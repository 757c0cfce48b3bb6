package io.vicinal.core.engine.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.view.KnownDamage;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.MeteredReads;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.manifest.TombstonesFile;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.StagedPiece;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Verifies the files of an open engine, and tells {@link KnownDamage} what it finds. It takes no
 * lock, so files may be merged away and deleted meanwhile. Thread safe.
 */
public record FileVerifier(StorageDirectory directory, ManifestStore manifests, EngineState state) {
  /** Reads every segment and deletion file of the newest manifest. */
  public void verifyPresent() {
    state.damage().requireNone();
    for (ManifestSegment entry : manifests.current().segments()) {
      state.requireOpen();
      if (isPresent(SegmentDescriptor.directory(entry.id()))) {
        // A file that is no longer present does not matter.
        Optional<Found> unused = damageBesidePresent(entry);
      }
    }
    Optional<DamagedFileException> unused =
        manifests.current().tombstones().flatMap(this::damageBesidePresent);
  }

  /**
   * Reads every file of the present state and of all snapshots, each once.
   *
   * @param pace is told the bytes of each read before it; what it throws ends the work
   * @return the first damage to a file that reads of the present state do not need
   * @throws VicinalException for damage to a file that they do need
   */
  public Optional<VicinalException> scrub(LongConsumer pace) {
    LongConsumer whileOpen = pace.andThen(bytes -> state.requireOpen());
    FileVerifier paced = new FileVerifier(new MeteredReads(directory, whileOpen), manifests, state);
    paced.verifyPresent();
    // What has come since was just written; what has gone may be a snapshot's.
    Set<ManifestSegment> verified = new HashSet<>(manifests.current().segments());
    try {
      paced.verifyManifests();
      manifests.snapshots().values().forEach(each -> paced.verifyKept(each, verified));
    } catch (DamagedFileException e) {
      state.requireOpen();
      return Optional.of(e);
    }
    return manifests.unreadableSnapshots().values().stream()
        .filter(cause -> cause.code() == ErrorCode.DAMAGED_FILE)
        .findFirst();
  }

  /** With the staged pieces of the newest. An open engine has their content in memory. */
  private void verifyManifests() {
    Manifest newest = manifests.current();
    Set<Long> versions = new TreeSet<>(ManifestStore.versions(directory));
    versions.add(newest.version());
    for (long version : versions) {
      unlessGone(
          () -> ManifestStore.read(directory, version),
          () ->
              version != manifests.current().version()
                  && !directory.exists(ManifestStore.name(version)));
    }
    for (StagedPiece piece : newest.transactions().pieces()) {
      unlessGone(
          () -> piece.checksum().verifyFramed(directory, piece.file()),
          () -> !manifests.current().transactions().pieces().contains(piece));
    }
  }

  private void verifyKept(SavedSnapshot snapshot, Set<ManifestSegment> verified) {
    String name = snapshot.description().name();
    unlessGone(
        () -> {
          SavedSnapshot unused = SavedSnapshot.read(directory, SavedSnapshot.file(name));
          for (ManifestSegment entry : snapshot.manifest().segments()) {
            boolean hasSoundFiles = verified.stream().anyMatch(each -> each.id() == entry.id());
            if (!hasSoundFiles) {
              damageBesidePresent(entry)
                  .ifPresent(found -> {
                    throw found.damage();
                  });
            } else if (!verified.contains(entry) && entry.deletes().isPresent()) {
              ManifestDeletes deletes = entry.deletes().get();
              deletes.checksum().verifyFramed(directory, deletes.file());
            }
            verified.add(entry);
          }
          snapshot
              .manifest()
              .tombstones()
              .ifPresent(each -> each.checksum().verifyFramed(directory, each.file()));
        },
        () -> !snapshot.equals(manifests.snapshots().get(name)));
  }

  /** A file that was deleted rightly while it was read is not damaged. */
  private static void unlessGone(Runnable verification, BooleanSupplier isGone) {
    try {
      verification.run();
    } catch (DamagedFileException e) {
      if (!isGone.getAsBoolean()) {
        throw e;
      }
    }
  }

  /**
   * Reads every file of a snapshot.
   *
   * @param requireKept throws if the snapshot was deleted, in which case missing files are no
   *     damage
   */
  void verify(SavedSnapshot snapshot, Runnable requireKept) {
    state.damage().requireNone();
    // All of them, since damage to the present state may come after other damage.
    List<VicinalException> errors = new ArrayList<>();
    for (ManifestSegment entry : snapshot.manifest().segments()) {
      Optional<Found> found = damageBesidePresent(entry);
      if (found.isPresent()) {
        requireKept.run();
        errors.add(recordInSnapshot(entry, found.get()));
      }
    }
    snapshot
        .manifest()
        .tombstones()
        .flatMap(this::damageBesidePresent)
        .ifPresent(damage -> {
          requireKept.run();
          errors.add(state.damage().inSnapshot(damage));
        });
    if (!errors.isEmpty()) {
      throw errors.get(0);
    }
  }

  /** Damage to a segment's directory or to a deletion file, by the name that manifests use. */
  private record Found(String name, DamagedFileException damage) {}

  private VicinalException recordInSnapshot(ManifestSegment entry, Found found) {
    return DeletesFile.isName(found.name())
        ? state.damage().inSnapshot(found.damage())
        : state.damage().inFormerSegment(entry.descriptor(), found.damage());
  }

  /** Throws damage to the present state, and returns any other. */
  private Optional<Found> damageBesidePresent(ManifestSegment entry) {
    String name = SegmentDescriptor.directory(entry.id());
    try {
      SegmentFiles files =
          SegmentFiles.open(directory, entry.id(), entry.descriptor(), state.schemas().history());
      SegmentCopies.verify(directory.subdirectory(name));
      if (entry.deletes().isPresent()) {
        name = entry.deletes().get().file();
        DeletesFile.read(directory, entry.deletes().get(), files.descriptor().uuid(), entry.rows());
      }
      return Optional.empty();
    } catch (DamagedFileException e) {
      state.requireOpen();
      if (isPresent(name)) {
        throw state.damage().inPresent(e);
      }
      return Optional.of(new Found(name, e));
    }
  }

  /** The same of a file of tombstones. */
  private Optional<DamagedFileException> damageBesidePresent(ManifestDeletes tombstones) {
    try {
      Tombstones unused = TombstonesFile.read(directory, tombstones);
      return Optional.empty();
    } catch (DamagedFileException e) {
      state.requireOpen();
      if (isPresent(tombstones.file())) {
        throw state.damage().inPresent(e);
      }
      return Optional.of(e);
    }
  }

  private boolean isPresent(String name) {
    return Manifest.namedBy(List.of(manifests.current())).contains(name);
  }
}
