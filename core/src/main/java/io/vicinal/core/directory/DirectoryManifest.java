package io.vicinal.core.directory;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.catalog.SchemaJson;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a directory holds: the document of docs/format/directory.md.
 *
 * @param keepHours how long a superseded version stays
 * @param lastAppend the last version that appended or synced rows, or 0
 * @param sync which source the rows equal, and at which of its commits; empty if none
 * @param revision of the indexes that jobs add
 * @param origin present in the version of a shared collection, which only its nodes write
 */
public record DirectoryManifest(
    CollectionSpec spec,
    List<ShippedSegment> segments,
    long keepHours,
    long lastAppend,
    Map<String, String> sync,
    IndexRevision revision,
    Optional<VersionOrigin> origin) {
  private static final long DEFAULT_KEEP_HOURS = 24;
  private static final String IVF_VERSION = "ivfVersion";
  private static final int WITH_ORIGIN = 4;
  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_ORIGIN);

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
    this(spec, segments, keepHours, lastAppend, sync, IndexRevision.INITIAL, Optional.empty());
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

  /** That of a version of a shared collection. */
  public static DirectoryManifest of(
      CollectionSpec spec, List<ShippedSegment> segments, VersionOrigin origin) {
    return new DirectoryManifest(
        spec,
        segments,
        DEFAULT_KEEP_HOURS,
        0,
        Map.of(),
        IndexRevision.INITIAL,
        Optional.of(origin));
  }

  public DirectoryManifest with(IndexRevision other) {
    return new DirectoryManifest(spec, segments, keepHours, lastAppend, sync, other, origin);
  }

  /** The schemas in which the segments name their columns. Readers use the current one. */
  public SchemaHistory schemas() {
    return origin.map(VersionOrigin::schemas).orElseGet(() -> SchemaHistory.of(spec.schema()));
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
    SchemaJson.writeCollection(spec, schemas(), json.putObject("collection"));
    origin.ifPresent(some -> some.write(json.putObject("origin")));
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
    ShippedSegmentJson.write(segments, json);
    return ChecksummedJson.encode(json);
  }

  /**
   * A reader of version 1 would take deleted rows for live ones. One of version 2 would load
   * removed rows into a collection. Both can read all else.
   */
  private int formatVersion() {
    if (origin.isPresent()) {
      return WITH_ORIGIN;
    }
    if (hasRemovals()) {
      return 3;
    }
    return deletes().findAny().isPresent() ? 2 : 1;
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
    CollectionSpec spec = SpecJson.read(collection.node());
    Optional<VersionOrigin> origin =
        json.findObject("origin")
            .map(some ->
                VersionOrigin.read(some, SchemaJson.read(collection.node(), spec.schema())));
    return new DirectoryManifest(
        spec,
        origin.isPresent() ? ShippedSegmentJson.readShared(json) : ShippedSegmentJson.read(json),
        json.numberOr("keepVersionsHours", DEFAULT_KEEP_HOURS),
        json.numberOr("lastAppend", 0),
        json.findObject("sync").map(StoredJson::texts).orElse(Map.of()),
        IndexRevision.ofIvfVersion(json.numberOr(IVF_VERSION, 1)),
        origin);
  }
}
