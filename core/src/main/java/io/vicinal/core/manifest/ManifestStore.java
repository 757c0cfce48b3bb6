package io.vicinal.core.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.transaction.StagedPiece;
import io.vicinal.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manifests and snapshots of a collection and the files that they name.
 *
 * <p>To publish a manifest is the one step in which data and log position become durable: it is
 * written whole, synced and renamed, after everything that it names. Until then the files are
 * orphans: after a crash {@link #deleteOrphans} deletes them.
 *
 * <p>While the store is open it deletes only what a manifest has named and none names any more: a
 * file that none has named yet may be one that is being written for a manifest to come.
 *
 * <p>One thread at a time changes the files; any thread may read.
 */
public final class ManifestStore {
  private static final Logger logger = LoggerFactory.getLogger(ManifestStore.class);
  private static final Pattern NAME = Pattern.compile("manifest-(\\d{1,18})\\.json");

  private final StorageDirectory directory;
  private final int kept;
  private final SavedSnapshots snapshots;
  private final Set<String> orphans;
  private final long firstSegmentId;

  /**
   * The files that may go as soon as no manifest or snapshot names them. It spares a purge from
   * reading those that once named them, which may be damaged or deleted.
   */
  private final Set<String> deletable;

  private volatile Manifest current;
  private long nextVersion;

  private ManifestStore(
      StorageDirectory directory, int kept, Manifest current, SavedSnapshots snapshots) {
    this.directory = directory;
    this.kept = kept;
    this.current = current;
    this.snapshots = snapshots;
    // Numbers go on behind every file that is there, whatever names it: none is written over.
    Set<String> stored = stored(name -> true);
    this.deletable = new HashSet<>(stored);
    this.nextVersion =
        1 + Math.max(current.version(), greatest(stored, DeletesFile::manifestVersion));
    this.firstSegmentId =
        Math.max(current.nextSegmentId(), 1 + greatest(stored, SegmentDescriptor::id));
    this.orphans = needed().map(needed -> stored(name -> !needed.contains(name))).orElse(Set.of());
  }

  private static long greatest(Set<String> names, ToLongFunction<String> number) {
    return names.stream().mapToLong(number).max().orElse(0);
  }

  /**
   * Opens the newest manifest, or publishes the first one of an empty collection. What no manifest
   * names is there until {@link #deleteOrphans}.
   *
   * @param kept how many manifests are kept, the newest included
   * @throws DamagedFileException when the newest manifest is damaged, or there is none beside
   *     segments: an older manifest in its place would be a wrong answer
   */
  public static ManifestStore open(StorageDirectory directory, int kept) {
    directory.deleteTemporaryFiles();
    List<Long> versions = versions(directory);
    if (versions.isEmpty()) {
      return create(directory, kept);
    }
    // The newest could be gone after a power failure, if a killed process had not synced its name;
    // and with it what is deleted because of it.
    directory.sync();
    Manifest newest = read(directory, versions.get(versions.size() - 1));
    ManifestStore store =
        new ManifestStore(directory, kept, newest, SavedSnapshots.open(directory));
    store.deleteUnfinished();
    return store;
  }

  /**
   * Deletes segments that were not written to the end: the disk may be full because of them. One
   * that a manifest names has lost its description, which may be put back.
   */
  private void deleteUnfinished() {
    Set<String> unfinished =
        stored(name ->
            SegmentDescriptor.id(name) > 0
                && !directory.subdirectory(name).list().contains(SegmentDescriptor.FILE));
    if (!unfinished.isEmpty()) {
      attempt(directory, () -> deleteUnneeded(unfinished));
    }
  }

  /**
   * Refuses segments in a directory without a manifest. The first manifest names none, so that one
   * was there before any segment.
   *
   * @throws DamagedFileException when there is a segment
   */
  public static void requireNoSegments(StorageDirectory directory) {
    for (String name : directory.subdirectories()) {
      if (SegmentDescriptor.id(name) > 0) {
        throw new DamagedFileException(
            directory.location() + "/" + name(1), 0, "a manifest that names " + name, "none");
      }
    }
  }

  private static ManifestStore create(StorageDirectory directory, int kept) {
    requireNoSegments(directory);
    Manifest first = new Manifest(1, LogPosition.START, TransactionState.NONE, 0, 1, List.of());
    first.write(directory);
    return new ManifestStore(directory, kept, first, SavedSnapshots.open(directory));
  }

  /** The newest manifest. */
  public Manifest current() {
    return current;
  }

  /** Larger than the number of every segment there was when the store was opened. */
  public long firstSegmentId() {
    return firstSegmentId;
  }

  /**
   * Deletes what no manifest named when the store was opened; nothing, when one cannot be read and
   * may name it. To be called when the log has been found to go on where the newest manifest ends:
   * otherwise a newer one is lost, which may be put back, and needs the files.
   */
  public void deleteOrphans() {
    attempt(directory, () -> deleteUnneeded(orphans));
    attempt(directory, this::deleteSpentPieces);
  }

  /** The name of the file with the deletes of a segment that the next manifest will name. */
  public String nextDeletesFile(long segmentId) {
    return DeletesFile.name(segmentId, nextVersion);
  }

  /**
   * Publishes a manifest, whose files are all durable, and deletes manifests beyond those kept and
   * what only they named.
   *
   * @throws VicinalException when that fails: the manifest may be on disk all the same, so its
   *     version and the names of its files are not used again
   */
  public void publish(
      LogPosition position,
      TransactionState transactions,
      int schemaId,
      long nextSegmentId,
      List<ManifestSegment> segments,
      Manifest.Removals removals) {
    Manifest next =
        new Manifest(
            nextVersion++, position, transactions, schemaId, nextSegmentId, segments, removals);
    Set<String> named = Manifest.namedBy(List.of(next));
    // If this fails, the next attempt writes other files of deletes, but names the same segments.
    named.stream().filter(DeletesFile::isName).forEach(deletable::add);
    // The names of the files of deletes, before the manifest that needs them.
    directory.sync();
    next.write(directory);
    current = next;
    deletable.addAll(named);
    attempt(directory, this::deleteOldManifests);
    attempt(directory, this::deleteSpentPieces);
  }

  /** Only the newest manifest keeps pieces. Those of later entries are not its to judge. */
  private void deleteSpentPieces() {
    Set<String> held =
        current.transactions().pieces().stream().map(StagedPiece::file).collect(Collectors.toSet());
    for (String file : directory.list()) {
      if (StagedPiece.isUpTo(file, current.position().sequenceNumber()) && !held.contains(file)) {
        directory.delete(file);
      }
    }
  }

  /** Deletes a segment that is of no use any more, unless a manifest has come to name it. */
  public void deleteIfUnnamed(long segmentId) {
    attempt(directory, () -> deleteUnneeded(Set.of(SegmentDescriptor.directory(segmentId))));
  }

  /** Leaves to {@link #deleteAllSuperseded} a segment that no later manifest will name. */
  public void abandon(long segmentId) {
    deletable.add(SegmentDescriptor.directory(segmentId));
  }

  /** What could not be deleted changes nothing, and is deleted after the next opening. */
  private static void attempt(StorageDirectory directory, Runnable deletion) {
    try {
      deletion.run();
    } catch (RuntimeException e) {
      logger.warn("files that are no longer needed stay in {}", directory.location(), e);
    }
  }

  /** The snapshots that can be read, by their names. Any thread. */
  public Map<String, SavedSnapshot> snapshots() {
    return snapshots.readable();
  }

  /** Why others cannot be read, by their names. Any thread. */
  public Map<String, VicinalException> unreadableSnapshots() {
    return snapshots.unreadable();
  }

  /**
   * Keeps the newest manifest as a snapshot.
   *
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}, also where one cannot be read
   */
  public void keep(Snapshot description) {
    snapshots.add(new SavedSnapshot(description, current));
  }

  /**
   * Deletes a snapshot and what only it named; says whether there was one, be it that it could not
   * be read.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} when it is gone and may be there
   *     again after a power failure: what it names stays until the next opening
   */
  public boolean forget(String snapshot) {
    if (!snapshots.has(snapshot)) {
      return false;
    }
    snapshots
        .remove(snapshot)
        .map(forgotten -> Manifest.namedBy(List.of(forgotten.manifest())))
        .ifPresent(unneeded -> attempt(directory, () -> deleteUnneeded(unneeded)));
    return true;
  }

  /**
   * Deletes the manifests before the newest if they name segments that it does not, and what only
   * they name. Otherwise these would stay until the next publications, which need never come.
   */
  public void deleteSuperseded() {
    List<Long> older = versions(directory).stream().filter(v -> v < current.version()).toList();
    Set<String> superseded = new HashSet<>(Manifest.namedBy(readable(older)));
    superseded.removeAll(Manifest.namedBy(List.of(current)));
    if (!superseded.stream().allMatch(DeletesFile::isName)) {
      attempt(directory, () -> deleteManifests(older));
    }
  }

  /**
   * Durably deletes the older manifests, and every file that only they or a crash have left. For
   * the same moments as {@link #deleteOrphans}.
   *
   * @throws VicinalException if a file stays, also because an unreadable snapshot may name it
   */
  public void deleteAllSuperseded() {
    deleteManifests(versions(directory).stream().filter(v -> v < current.version()).toList());
    deleteUnneeded(Set.copyOf(deletable));
    deleteSpentPieces();
    directory.sync();
    if (needed().isEmpty()) {
      throw new VicinalException(
          ErrorCode.DAMAGED_FILE,
          "Cannot delete the former segments in %s: the snapshots %s cannot be read, and may need"
                  .formatted(directory.location(), unreadableSnapshots().keySet())
              + " them; delete those snapshots");
    }
  }

  private void deleteOldManifests() {
    List<Long> versions = versions(directory);
    deleteManifests(versions.subList(0, Math.max(0, versions.size() - kept)));
  }

  private void deleteManifests(List<Long> old) {
    Set<String> unneeded = Manifest.namedBy(readable(old));
    for (long version : old) {
      directory.delete(name(version));
    }
    directory.sync();
    deleteUnneeded(unneeded);
  }

  /** Deletes those of some files that nothing needs any more. */
  private void deleteUnneeded(Set<String> names) {
    deletable.addAll(names);
    Optional<Set<String>> needed = needed();
    if (needed.isPresent()) {
      Predicate<String> unneeded = name -> names.contains(name) && !needed.get().contains(name);
      delete(unneeded);
      deletable.removeIf(unneeded);
    }
  }

  /** What the manifests and snapshots on disk name, if all of them can be read. */
  private Optional<Set<String>> needed() {
    List<Long> versions = versions(directory);
    List<Manifest> manifests = readable(versions);
    if (manifests.size() < versions.size()) {
      return Optional.empty();
    }
    return snapshots
        .manifests()
        .map(kept -> {
          manifests.addAll(kept);
          return Manifest.namedBy(manifests);
        });
  }

  /** Those of some manifests that can be read. The state is in the newest one only. */
  private List<Manifest> readable(List<Long> versions) {
    List<Manifest> manifests = new ArrayList<>();
    for (long version : versions) {
      try {
        manifests.add(version == current.version() ? current : read(directory, version));
      } catch (VicinalException e) {
        logger.warn(
            "{}/{} is not needed but cannot be read, so that files stay which it may name",
            directory.location(),
            name(version),
            e);
      }
    }
    return manifests;
  }

  /** Readers do not mind: they have the files mapped or in memory. */
  private void delete(Predicate<String> unneeded) {
    for (String name : stored(unneeded)) {
      if (DeletesFile.isName(name)) {
        directory.delete(name);
      } else {
        directory.deleteSubdirectory(name);
      }
    }
  }

  /** The segments and the files of deletes on disk whose names a condition holds for. */
  private Set<String> stored(Predicate<String> wanted) {
    return Stream.concat(
            directory.subdirectories().stream().filter(name -> SegmentDescriptor.id(name) > 0),
            directory.list().stream().filter(DeletesFile::isName))
        .filter(wanted)
        .collect(Collectors.toSet());
  }

  /** The name of the manifest of a version. */
  public static String name(long version) {
    return "manifest-" + version + ".json";
  }

  /** Whether a file of that name is a manifest. */
  public static boolean isName(String file) {
    return NAME.matcher(file).matches();
  }

  /** The versions of the manifests of a directory, the newest last. */
  public static List<Long> versions(StorageDirectory directory) {
    List<Long> versions = new ArrayList<>();
    for (String file : directory.list()) {
      version(file).ifPresent(versions::add);
    }
    versions.sort(null);
    return versions;
  }

  private static Optional<Long> version(String file) {
    Matcher matcher = NAME.matcher(file);
    return matcher.matches() ? Optional.of(Long.parseLong(matcher.group(1))) : Optional.empty();
  }

  /**
   * Reads a manifest.
   *
   * @throws DamagedFileException when it is damaged or missing
   */
  public static Manifest read(StorageDirectory directory, long version) {
    String location = directory.location() + "/" + name(version);
    JsonNode document = ChecksummedJson.read(directory, name(version));
    Manifest manifest = Manifest.ofJson(StoredJson.of(document, location));
    if (manifest.version() != version) {
      throw new DamagedFileException(
          location, 0, "manifest " + version, "manifest " + manifest.version());
    }
    return manifest;
  }
}
