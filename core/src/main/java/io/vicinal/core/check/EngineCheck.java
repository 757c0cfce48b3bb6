package io.vicinal.core.check;

import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.TombstonesFile;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.StagedPiece;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.arrow.memory.BufferAllocator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Checks the files of a collection, or of a shard of one: every manifest that is kept, and every
 * segment and file of deletes that one of them names. For one thread.
 */
public final class EngineCheck {
  private static final String REMEDY = DamageRemedy.ONLY_COPY;
  private static final String OLD_REMEDY =
      "the newest state does not need it; delete it, and what only it names goes with the next"
          + " opening";
  private static final String OLD_PART_REMEDY =
      "the newest state does not need it; delete the older manifests that name it. If a snapshot"
          + " does, put it back from a copy, or delete the snapshot if you can do without it";
  private static final String SNAPSHOT_REMEDY =
      "the newest state does not need it; put it back from a copy, or delete the snapshot if you"
          + " can do without it";
  private static final String ORPHAN = "the next opening deletes it";

  private final Examination examination;
  private final String collection;
  private final OptionalInt shard;
  private final StorageDirectory directory;
  private final SchemaHistory schemas;
  private final BufferAllocator allocator;
  private final Map<Long, SegmentFiles> segments = new HashMap<>();
  private RowCounts counts = RowCounts.NONE;
  private boolean complete = true;

  /** What the manifests name, unless one of them could not be read. */
  private Optional<List<Found>> manifests = Optional.empty();

  /** A manifest, and the file that has it: its own, or that of a snapshot. */
  private record Found(String file, Manifest manifest) {}

  /** A check of the files in a directory, which the collection, or its shard, has for itself. */
  public EngineCheck(
      Examination examination,
      String collection,
      OptionalInt shard,
      StorageDirectory directory,
      SchemaHistory schemas,
      BufferAllocator allocator) {
    this.examination = examination;
    this.collection = collection;
    this.shard = shard;
    this.directory = directory;
    this.schemas = schemas;
    this.allocator = allocator;
  }

  /**
   * Reads all of it.
   *
   * @return the position of the newest manifest, if it can be read
   */
  public Optional<LogPosition> run() {
    Optional<List<Long>> listed =
        examination.read(directory.location(), REMEDY, () -> ManifestStore.versions(directory));
    if (listed.isEmpty()) {
      return Optional.empty();
    }
    List<Long> versions = listed.get();
    if (versions.isEmpty()) {
      examination.problem(
          directory.location(), "there is no manifest, and every collection has one", REMEDY);
      return Optional.empty();
    }
    Optional<List<Found>> snapshots =
        examination.read(directory.location(), REMEDY, this::readSnapshots);
    List<Found> found = new ArrayList<>(snapshots.orElse(List.of()));
    int kept = found.size();
    long newest = versions.get(versions.size() - 1);
    for (long version : versions) {
      String file = ManifestStore.name(version);
      examination.count(directory, file);
      examination
          .read(
              path(file),
              version == newest ? REMEDY : OLD_REMEDY,
              () -> ManifestStore.read(directory, version))
          .ifPresent(manifest -> found.add(new Found(file, manifest)));
    }
    Optional<Manifest> current =
        found.stream()
            .map(Found::manifest)
            .filter(manifest -> manifest.version() == newest)
            .findFirst();
    checkSegments(found, current);
    current.ifPresent(manifest -> manifest.transactions().pieces().forEach(this::checkPiece));
    if (found.size() == kept + versions.size() && complete) {
      manifests = Optional.of(found);
    }
    return current.map(Manifest::position);
  }

  private void checkPiece(StagedPiece piece) {
    examination.count(directory, piece.file());
    examination.verify(path(piece.file()), REMEDY, () -> piece.verify(directory));
  }

  /** What snapshots are manifests of; they are as old as any. */
  private List<Found> readSnapshots() {
    List<Found> manifests = new ArrayList<>();
    for (String file : directory.list()) {
      if (SavedSnapshot.isName(file)) {
        examination.count(directory, file);
        Optional<SavedSnapshot> snapshot =
            examination.read(
                path(file), SNAPSHOT_REMEDY, () -> SavedSnapshot.read(directory, file));
        snapshot.ifPresent(each -> manifests.add(new Found(file, each.manifest())));
        complete &= snapshot.isPresent();
      }
    }
    return manifests;
  }

  /** What was read, as a part with what was found since there was so much. */
  public CheckedPart part(FindingCounts before) {
    return new CheckedPart(
        collection, shard, OptionalLong.empty(), true, counts, examination.since(before));
  }

  /** The rows of the newest manifest. */
  public RowCounts counts() {
    return counts;
  }

  /** The newest manifest first: what it names is not looked at again for an older one. */
  private void checkSegments(List<Found> manifests, Optional<Manifest> newest) {
    LiveKeys liveKeys = new LiveKeys();
    Map<Long, FileChecksum> done = new HashMap<>();
    Set<String> deletesDone = new HashSet<>();
    for (int i = manifests.size() - 1; i >= 0; i--) {
      Manifest manifest = manifests.get(i).manifest();
      boolean current = newest.filter(manifest::equals).isPresent();
      // When the newest cannot be read it may name whatever the others do.
      String remedy = current || newest.isEmpty() ? REMEDY : OLD_PART_REMEDY;
      manifest
          .tombstones()
          .filter(each -> deletesDone.add(each.file()))
          .ifPresent(each -> checkTombstones(each, remedy));
      for (ManifestSegment entry : manifest.segments()) {
        FileChecksum same = done.putIfAbsent(entry.id(), entry.descriptor());
        if (same == null) {
          checkSegment(manifest, entry, remedy, current ? liveKeys : new LiveKeys(), current);
        } else if (!same.equals(entry.descriptor())) {
          reportOther(manifests.get(i).file(), entry, same);
        } else if (entry.deletes().filter(each -> !deletesDone.contains(each.file())).isPresent()) {
          readDeletes(entry, remedy);
        }
        entry.deletes().ifPresent(deletes -> deletesDone.add(deletes.file()));
      }
    }
    liveKeys
        .duplicate()
        .ifPresent(id ->
            examination.problem(directory.location(), "two live rows have the id " + id, REMEDY));
  }

  /** As of a snapshot of another collection, which has segments of the same numbers. */
  private void reportOther(String file, ManifestSegment entry, FileChecksum expected) {
    examination.problem(
        path(file),
        "segment "
            + entry.id()
            + " is to be one of "
            + expected
            + "; it names one of "
            + entry.descriptor(),
        SavedSnapshot.isName(file) ? SNAPSHOT_REMEDY : OLD_REMEDY);
  }

  private void checkSegment(
      Manifest manifest, ManifestSegment entry, String remedy, LiveKeys liveKeys, boolean current) {
    FindingCounts before = examination.findings();
    long lost =
        SegmentCheck.open(examination, directory, entry, schemas, remedy)
            .map(files -> checkFiles(manifest, entry, remedy, liveKeys, files))
            .orElse(0L);
    int deleted = entry.deletes().map(ManifestDeletes::rows).orElse(0);
    RowCounts found = new RowCounts(entry.rows(), (long) entry.rows() - deleted, lost);
    if (current) {
      counts = counts.plus(found);
    }
    examination.checked(
        new CheckedPart(
            collection,
            shard,
            OptionalLong.of(entry.id()),
            current,
            found,
            examination.since(before)));
  }

  /** How many live rows no search finds. */
  private long checkFiles(
      Manifest manifest,
      ManifestSegment entry,
      String remedy,
      LiveKeys liveKeys,
      SegmentFiles files) {
    segments.put(entry.id(), files);
    requireRows(manifest, entry, files, remedy);
    Optional<RoaringBitmap> deleted = readDeletes(entry, remedy);
    SegmentCheck check = new SegmentCheck(examination, files, remedy, deleted);
    return examination
        .read(
            path(SegmentDescriptor.directory(entry.id())),
            remedy,
            () -> check.run(liveKeys, allocator))
        .orElse(0L);
  }

  private void requireRows(
      Manifest manifest, ManifestSegment entry, SegmentFiles files, String remedy) {
    if (files.descriptor().rows() != entry.rows()) {
      examination.problem(
          path(ManifestStore.name(manifest.version())),
          "segment "
              + entry.id()
              + " has "
              + files.descriptor().rows()
              + " rows; it says "
              + entry.rows(),
          remedy);
    }
  }

  private void checkTombstones(ManifestDeletes named, String remedy) {
    examination.count(directory, named.file());
    examination.verify(path(named.file()), remedy, () -> TombstonesFile.read(directory, named));
  }

  /** The deleted rows of a segment; empty when their file cannot be read. */
  private Optional<RoaringBitmap> readDeletes(ManifestSegment entry, String remedy) {
    Optional<ManifestDeletes> named = entry.deletes();
    SegmentFiles files = segments.get(entry.id());
    if (named.isEmpty() || files == null) {
      return Optional.of(new RoaringBitmap());
    }
    String file = named.get().file();
    examination.count(directory, file);
    return examination.read(
        path(file),
        remedy,
        () -> DeletesFile.read(directory, named.get(), files.descriptor().uuid(), entry.rows()));
  }

  /**
   * Notes the files that nothing names, when nothing is wrong with the log. An opening that is
   * refused for its sake deletes none, and they may be what a lost manifest named.
   *
   * @param beforeLog what was found before the log was looked at
   */
  public void noteOrphans(FindingCounts beforeLog) {
    if (examination.since(beforeLog).problems() == 0) {
      manifests.ifPresent(
          found -> examination.verify(directory.location(), REMEDY, () -> noteOrphans(found)));
    }
  }

  private void noteOrphans(List<Found> manifests) {
    Set<String> named = new HashSet<>();
    for (Found found : manifests) {
      Manifest manifest = found.manifest();
      named.add(ManifestStore.name(manifest.version()));
      named.addAll(Manifest.namedBy(List.of(manifest)));
    }
    for (String name : directory.subdirectories()) {
      if (!named.contains(name) && SegmentDescriptor.id(name) > 0) {
        examination.note(path(name), "no manifest names it", ORPHAN);
      }
    }
    for (String name : directory.list()) {
      if (!named.contains(name) && DeletesFile.isName(name)) {
        examination.note(path(name), "no manifest names it", ORPHAN);
      } else if (name.endsWith(StorageDirectory.TEMPORARY_SUFFIX)) {
        examination.note(path(name), "a write that was not finished left it", ORPHAN);
      }
    }
  }

  private String path(String name) {
    return directory.location() + "/" + name;
  }
}
