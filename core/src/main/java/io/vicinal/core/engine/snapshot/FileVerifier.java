package io.vicinal.core.engine.snapshot;

import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.view.KnownDamage;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.manifest.TombstonesFile;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
        .ifPresent(
            damage -> {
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
      files.names().forEach(files::verify);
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
