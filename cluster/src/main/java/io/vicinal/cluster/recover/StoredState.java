package io.vicinal.cluster.recover;

import io.vicinal.cluster.replica.DamagedReplica;
import io.vicinal.cluster.replica.IncomingState;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.StateVerifier;
import io.vicinal.core.segment.SegmentCopies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Holds the newest manifest in a survivor's directory of a shard.
 *
 * @param snapshots those beside it that are sound; none before {@link #verified}
 */
record StoredState(
    Survivor survivor, StorageDirectory files, Manifest manifest, List<SavedSnapshot> snapshots) {

  /**
   * The states that a survivor has of a shard, whatever the catalog says of its placement: that in
   * use, those copied from other members, and one that a split or a restore has prepared.
   */
  static List<StoredState> find(
      Survivor survivor, CatalogEntry entry, int shard, Consumer<DamagedFileException> damage) {
    List<StoredState> found = new ArrayList<>();
    for (String parent : List.of(entry.directory(), PreparedFiles.name(entry.uuid()))) {
      for (String prefix :
          List.of(ShardLocation.PREFIX, IncomingState.PREFIX, DamagedReplica.COPY)) {
        try {
          survivor
              .find(parent, prefix + shard)
              .flatMap(files -> read(survivor, files))
              .ifPresent(found::add);
        } catch (DamagedFileException e) {
          damage.accept(e);
        }
      }
    }
    return found;
  }

  private static Optional<StoredState> read(Survivor survivor, StorageDirectory files) {
    return ManifestStore.versions(files).stream()
        .max(Comparator.naturalOrder())
        .map(version -> ManifestStore.read(files, version))
        .map(manifest -> new StoredState(survivor, files, manifest, List.of()));
  }

  LogPosition position() {
    return manifest.position();
  }

  /**
   * Reads every file, and returns the same state with its snapshots.
   *
   * @param damagedSnapshots is told of those that are left out
   * @throws DamagedFileException if the records are damaged
   */
  StoredState verified(Consumer<DamagedFileException> damagedSnapshots) {
    manifest.transactions().pieces().forEach(piece -> piece.verify(files));
    StateVerifier.verifyRecords(files, List.of(manifest));
    Set<Manifest.ManifestSegment> verified = new HashSet<>(manifest.segments());
    List<SavedSnapshot> sound = new ArrayList<>();
    for (String file : files.list().stream().filter(SavedSnapshot::isName).toList()) {
      try {
        SavedSnapshot snapshot = SavedSnapshot.read(files, file);
        StateVerifier.verifyRecords(files, List.of(without(snapshot.manifest(), verified)));
        verified.addAll(snapshot.manifest().segments());
        sound.add(snapshot);
      } catch (DamagedFileException e) {
        damagedSnapshots.accept(e);
      }
    }
    return new StoredState(survivor, files, manifest, sound);
  }

  private static Manifest without(Manifest whole, Set<Manifest.ManifestSegment> segments) {
    return new Manifest(
        whole.version(),
        whole.position(),
        whole.transactions(),
        whole.schemaId(),
        whole.nextSegmentId(),
        whole.segments().stream().filter(each -> !segments.contains(each)).toList(),
        whole.removals());
  }

  /** Copies it into an empty directory. A survivor's files are read-only, so none is linked. */
  void copyTo(StorageDirectory target) {
    List<Manifest> manifests = new ArrayList<>(List.of(manifest));
    for (SavedSnapshot snapshot : snapshots) {
      manifests.add(snapshot.manifest());
      files.link(SavedSnapshot.file(snapshot.description().name()), target);
    }
    for (String name : Manifest.namedBy(manifests)) {
      if (DeletesFile.isName(name)) {
        files.link(name, target);
      } else {
        SegmentCopies.link(files.subdirectory(name), target.subdirectory(name));
      }
    }
    manifest.transactions().pieces().forEach(piece -> files.link(piece.file(), target));
    files.link(ManifestStore.name(manifest.version()), target);
    target.sync();
  }
}
