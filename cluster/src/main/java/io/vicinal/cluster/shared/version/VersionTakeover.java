package io.vicinal.cluster.shared.version;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.shared.store.EvictedObjects;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.DirectoryPaths;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Makes the store this cluster's, and prepares the files of a collection from the latest version
 * that another cluster has left there. For one thread.
 */
public final class VersionTakeover {
  private final SharedStore store;
  private final VersionStore versions;
  private final EvictedObjects pages;
  private final String collection;

  /** A version, with its manifest. */
  public record Version(VersionFolder folder, DirectoryManifest manifest) {}

  VersionTakeover(
      SharedStore store, VersionStore versions, EvictedObjects pages, String collection) {
    this.store = store;
    this.versions = versions;
    this.pages = pages;
    this.collection = collection;
  }

  /**
   * Reads the latest version.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if there is none
   */
  public Version latest() {
    Optional<VersionFolder> latest = versions.list(collection).latest();
    return latest
        .flatMap(folder -> versions.manifest(folder).map(manifest -> new Version(folder, manifest)))
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_COLLECTION,
                "shared.location has no version of '%s'; it has versions of %s"
                    .formatted(
                        collection,
                        versions.listAll().stream()
                            .filter(each -> each.latest().isPresent())
                            .map(VersionStore.Listing::collection)
                            .toList())));
  }

  /** Ends the former owner's uploads and deletes, and returns the version that stays the latest. */
  public Version claim() {
    store.claim();
    return latest();
  }

  /**
   * Downloads what each shard always keeps on a disk, and lets the new collection publish later
   * versions.
   *
   * @param promoted the UUID of the new collection
   * @param shards gives the empty directory for a shard's number
   */
  public void download(Version version, UUID promoted, IntFunction<StorageDirectory> shards) {
    VersionFolder folder = version.folder();
    StorageDirectory root = pages.directory(store.versionFiles(collection));
    try (BufferAllocator allocator = DatabaseMemory.newAllocator()) {
      for (int shard = 0; shard < version.manifest().spec().shards(); shard++) {
        StorageDirectory target = DiskLevels.guard(shards.apply(shard), "promote a collection");
        DirectoryPaths.read(root, folder.shard(shard), ShardVersion::decode)
            .restore(
                root, folder.tombstones(shard), version.manifest().schemas(), target, allocator);
      }
    } finally {
      pages.forgetDirectories();
    }
    store.put(folder.promotion(promoted), ByteBuffer.allocate(0));
  }
}
