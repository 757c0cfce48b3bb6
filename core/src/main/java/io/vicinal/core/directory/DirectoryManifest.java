package io.vicinal.core.directory;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a directory holds: the document of docs/format/directory.md.
 *
 * @param keepHours how long a superseded version stays
 * @param lastAppend the last version that appended or synced rows, or 0
 * @param sync which source the rows equal, and at which of its commits; empty if none
 * @param revision of the indexes that jobs add
 */
public record DirectoryManifest(
    CollectionSpec spec,
    List<ShippedSegment> segments,
    long keepHours,
    long lastAppend,
    Map<String, String> sync,
    IndexRevision revision) {
  private static final long DEFAULT_KEEP_HOURS = 24;
  private static final String BY_RANGE = "searchedByRange";
  private static final String IVF_VERSION = "ivfVersion";
  private static final FormatVersions VERSIONS = new FormatVersions(1, 3);

  /** Nothing that leads out of the directory. */
  private static final Pattern FOLDER = Pattern.compile("[\\w-]+/[\\w-]+");

  public DirectoryManifest {
    segments = List.copyOf(segments);
    sync = Map.copyOf(sync);
  }

  /** That of a directory with the initial revision. */
  public DirectoryManifest(
      CollectionSpec spec,
      List<ShippedSegment> segments,
      long keepHours,
      long lastAppend,
      Map<String, String> sync) {
    this(spec, segments, keepHours, lastAppend, sync, IndexRevision.INITIAL);
  }

  /** That of a directory that follows no source. */
  public DirectoryManifest(
      CollectionSpec spec, List<ShippedSegment> segments, long keepHours, long lastAppend) {
    this(spec, segments, keepHours, lastAppend, Map.of());
  }

  /** That of a new directory. */
  public DirectoryManifest(CollectionSpec spec, List<ShippedSegment> segments) {
    this(spec, segments, DEFAULT_KEEP_HOURS, 0);
  }

  public DirectoryManifest with(IndexRevision other) {
    return new DirectoryManifest(spec, segments, keepHours, lastAppend, sync, other);
  }

  public long rows() {
    return segments.stream().mapToLong(ShippedSegment::liveRows).sum();
  }

  /** Whether a row may be deleted although no later segment has its id. */
  public boolean hasRemovals() {
    return !sync.isEmpty() && deletes().findAny().isPresent();
  }

  /** The folders of its segments and the files of their deletion vectors. */
  public Set<String> paths() {
    return Stream.concat(
            segments.stream().map(ShippedSegment::folder), deletes().map(DeletionVector::file))
        .collect(Collectors.toSet());
  }

  private Stream<DeletionVector> deletes() {
    return segments.stream().flatMap(segment -> Stream.ofNullable(segment.deletes()));
  }

  public ByteBuffer encode() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", formatVersion());
    SpecJson.write(spec, json.putObject("collection").put("formatVersion", SpecJson.version(spec)));
    if (keepHours != DEFAULT_KEEP_HOURS) {
      json.put("keepVersionsHours", keepHours);
    }
    if (lastAppend != 0) {
      json.put("lastAppend", lastAppend);
    }
    if (!sync.isEmpty()) {
      new TreeMap<>(sync).forEach(json.putObject("sync")::put);
    }
    if (revision != IndexRevision.INITIAL) {
      json.put(IVF_VERSION, revision.ivfVersion());
    }
    ArrayNode list = json.putArray("segments");
    for (ShippedSegment segment : segments) {
      ObjectNode entry =
          list.addObject()
              .put("folder", segment.folder())
              .put("rows", segment.rows())
              .put("bytes", segment.bytes());
      put(entry.putObject("descriptor"), segment.descriptor());
      if (segment.searchedByRange()) {
        entry.put(BY_RANGE, true);
      }
      DeletionVector deletes = segment.deletes();
      if (deletes != null) {
        put(
            entry.putObject("deletes").put("file", deletes.file()).put("rows", deletes.rows()),
            deletes.checksum());
      }
    }
    return ChecksummedJson.encode(json);
  }

  /**
   * A reader of version 1 would take deleted rows for live ones. One of version 2 would load
   * removed rows into a collection. Both can read all else.
   */
  private int formatVersion() {
    if (hasRemovals()) {
      return 3;
    }
    return deletes().findAny().isPresent() ? 2 : 1;
  }

  private static void put(ObjectNode json, FileChecksum checksum) {
    json.put("length", checksum.length()).put("crc32c", checksum.hex());
  }

  /**
   * The inverse of {@link #encode}.
   *
   * @param location of the file, for messages
   * @throws io.vicinal.api.VicinalException if it is damaged, or of a later release
   */
  public static DirectoryManifest decode(ByteBuffer bytes, String location) {
    StoredJson json = StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    json.requireVersion(VERSIONS);
    StoredJson collection = json.object("collection");
    collection.requireVersion(SpecJson.VERSIONS);
    return new DirectoryManifest(
        SpecJson.read(collection.node()),
        json.list("segments").stream().map(DirectoryManifest::segment).toList(),
        json.numberOr("keepVersionsHours", DEFAULT_KEEP_HOURS),
        json.numberOr("lastAppend", 0),
        json.findObject("sync").map(StoredJson::texts).orElse(Map.of()),
        IndexRevision.ofIvfVersion(json.numberOr(IVF_VERSION, 1)));
  }

  private static ShippedSegment segment(StoredJson json) {
    ShippedSegment files =
        ShippedSegment.of(
            path(json, "folder"),
            json.number("rows"),
            json.number("bytes"),
            json.object("descriptor").checksum());
    ShippedSegment whole =
        json.node().has(BY_RANGE) && json.flag(BY_RANGE) ? files.asSearchedByRange() : files;
    return json.findObject("deletes")
        .map(DirectoryManifest::deletionVector)
        .map(whole::with)
        .orElse(whole);
  }

  private static DeletionVector deletionVector(StoredJson json) {
    FileChecksum checksum = json.checksum();
    return new DeletionVector(
        path(json, "file"), json.number("rows"), checksum.length(), checksum.crc32c());
  }

  private static String path(StoredJson json, String field) {
    String path = json.text(field);
    if (!FOLDER.matcher(path).matches()) {
      throw json.damaged("a " + field + " in the folder of a job", path);
    }
    return path;
  }
}
