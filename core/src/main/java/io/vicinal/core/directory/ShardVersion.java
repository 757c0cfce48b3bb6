package io.vicinal.core.directory;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.segment.SegmentSkeleton;
import io.vicinal.core.shared.JobFolder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Holds one shard's part of a version of a shared collection. While its document is in the store,
 * no sweep deletes the folders of its segments. Immutable.
 *
 * @param manifest the leader's manifest at the start of a new log, with the writers' positions
 * @param segments where the store has each segment of that manifest, in the same order
 * @param purge the entry of the shard's last purge, or 0
 */
public record ShardVersion(Manifest manifest, List<ShippedSegment> segments, long purge) {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** Copies the list. */
  public ShardVersion {
    segments = List.copyOf(segments);
  }

  /** The folders of the segments. */
  public List<JobFolder> folders() {
    return segments.stream().map(each -> JobFolder.ofPath(each.folder()).orElseThrow()).toList();
  }

  /** The bytes of its document. */
  public ByteBuffer encode() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", VERSIONS.newest());
    json.put("purge", purge);
    json.set("manifest", manifest.toJson());
    ShippedSegmentJson.write(segments, json);
    return ChecksummedJson.encode(json);
  }

  /**
   * The inverse of {@link #encode}.
   *
   * @throws VicinalException if it is damaged, or of a later release
   */
  public static ShardVersion decode(ByteBuffer bytes, String location) {
    StoredJson json = StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    json.requireVersion(VERSIONS);
    Manifest manifest = Manifest.ofJson(json.object("manifest"));
    List<ShippedSegment> segments = ShippedSegmentJson.readShared(json);
    if (segments.size() != manifest.segments().size()) {
      throw json.damaged(manifest.segments().size() + " segments", "" + segments.size());
    }
    return new ShardVersion(manifest, segments, json.number("purge"));
  }

  /**
   * Has an empty directory hold the shard, for an engine to open. Evictable files stay in the
   * store.
   *
   * @param root the index directory of the collection's versions
   * @param tombstones the path of the shard's tombstones there
   * @throws DamagedFileException naming an object that is missing or is not what was written
   */
  public void restore(
      StorageDirectory root,
      String tombstones,
      SchemaHistory schemas,
      StorageDirectory target,
      BufferAllocator allocator) {
    List<JobFolder> folders = folders();
    List<ManifestSegment> restored = new ArrayList<>();
    for (int i = 0; i < segments.size(); i++) {
      ShippedSegment shipped = segments.get(i);
      ManifestSegment entry = manifest.segments().get(i);
      SegmentFiles files = shipped.files(root, schemas);
      FileChecksum descriptor =
          SegmentSkeleton.download(
              files, shipped.descriptor(), folders.get(i), target, entry.id(), allocator);
      UUID owner = files.descriptor().uuid();
      Optional<ManifestDeletes> deletes =
          entry
              .deletes()
              .map(named ->
                  DeletesFile.write(
                      target, named.file(), owner, entry.rows(), shipped.deleted(root)));
      restored.add(new ManifestSegment(entry.id(), entry.rows(), descriptor, deletes));
    }
    manifest.tombstones().ifPresent(named -> copy(root, tombstones, named, target));
    target.sync();
    manifest.with(restored).write(target);
  }

  private static void copy(
      StorageDirectory root, String path, ManifestDeletes named, StorageDirectory target) {
    try (ReadableFile object = DirectoryPaths.open(root, path)) {
      named.checksum().verifyFramed(object);
      target.writeAtomically(named.file(), object.content());
    }
  }
}
