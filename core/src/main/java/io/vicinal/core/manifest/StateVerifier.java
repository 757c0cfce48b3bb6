package io.vicinal.core.manifest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Verifies the copy of a state before anything depends on it. Thread safe. */
public final class StateVerifier {
  private StateVerifier() {}

  /**
   * Reads a manifest, the snapshots beside it, and every file that they name.
   *
   * @param manifest the file of the manifest, which need not have its final name yet
   * @throws VicinalException {@link ErrorCode#DAMAGED_FILE} or {@link ErrorCode#FORMAT_TOO_NEW},
   *     naming the file
   */
  public static void verify(StorageDirectory state, String manifest) {
    StoredJson json =
        StoredJson.of(ChecksummedJson.read(state, manifest), state.location() + "/" + manifest);
    Manifest newest = Manifest.ofJson(json);
    newest
        .transactions()
        .pieces()
        .forEach(piece -> piece.checksum().verifyFramed(state, piece.file()));
    List<Manifest> manifests = new ArrayList<>(List.of(newest));
    for (String file : state.list()) {
      if (SavedSnapshot.isName(file)) {
        manifests.add(SavedSnapshot.read(state, file).manifest());
      }
    }
    verifyRecords(state, manifests);
  }

  /**
   * Verifies the links from which a shard was just backed up. That may have taken hours, and damage
   * during it would have got a checksum in the backup.
   *
   * @param verifyOriginal runs if there is damage, to throw an error that names the collection's
   *     own file
   */
  public static void verifyAfterBackup(StorageDirectory links, Runnable verifyOriginal) {
    try {
      ManifestStore.versions(links).forEach(version -> verify(links, ManifestStore.name(version)));
      links.subdirectories().stream()
          .map(links::subdirectory)
          .forEach(SegmentCopies::verifyEvicted);
    } catch (DamagedFileException e) {
      verifyOriginal.run();
      throw e;
    }
  }

  /**
   * Reads every file of the segments of some manifests, their deletion files and their tombstones.
   */
  public static void verifyRecords(StorageDirectory state, List<Manifest> manifests) {
    Set<ManifestSegment> segments = new LinkedHashSet<>();
    for (Manifest manifest : manifests) {
      segments.addAll(manifest.segments());
      manifest.tombstones().ifPresent(each -> each.checksum().verifyFramed(state, each.file()));
    }
    Set<Long> verified = new HashSet<>();
    for (ManifestSegment segment : segments) {
      StorageDirectory home = state.subdirectory(SegmentDescriptor.directory(segment.id()));
      segment.descriptor().verify(home, SegmentDescriptor.FILE);
      if (verified.add(segment.id())) {
        SegmentCopies.verify(home);
      }
      segment
          .deletes()
          .ifPresent(deletes -> deletes.checksum().verifyFramed(state, deletes.file()));
    }
  }
}
