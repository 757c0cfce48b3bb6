package io.vicinal.server.lake;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.config.Bucket;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Options;
import io.vicinal.server.logging.Redaction;
import io.vicinal.server.store.ObjectStores;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the locations that a node's configuration allows, through one cache. The cache and the
 * clients of buckets are opened at their first use, so a node without attachments has neither.
 * Thread safe.
 */
final class LakeStorage implements AutoCloseable {
  private static final String CACHE = "lake-cache";

  /** The cache may take one of so many parts of the heap. */
  private static final int HEAP_PARTS = 4;

  private final NodeConfiguration.Lake options;
  private final ObjectStores stores;
  private final Path cacheDirectory;
  private final boolean isEncrypted;
  private final MemoryBudget budget;
  private final Function<String, RemoteFiles> sharedVersions;

  private volatile @Nullable Cache cache;

  // Guarded by this object's monitor.
  private final Map<Bucket, SegmentStore> buckets = new HashMap<>();
  private boolean closed;

  private record Cache(RangeCache ranges, DirectoryLock lock, Reservation memory) {}

  /**
   * Opens nothing yet.
   *
   * @param sharedVersions shows the versions of the collection with a name in the node's own store
   */
  LakeStorage(
      NodeConfiguration node, MemoryBudget budget, Function<String, RemoteFiles> sharedVersions) {
    this.sharedVersions = sharedVersions;
    this.options = node.lake();
    this.stores = new ObjectStores(options.s3(), node.clouds(), options.timeout(), System.getenv());
    this.cacheDirectory = options.cacheDirectory().orElse(node.dataDirectory().resolve(CACHE));
    this.isEncrypted = node.keys().key().isPresent();
    this.budget = budget;
    long needed = RangeCache.memoryBytes(options.cacheBytes());
    if (!options.locations().isEmpty() && needed > budget.limits().heap() / HEAP_PARTS) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s is %s, which takes %s of heap; expected a quarter at most. Lower it, or %s"
              .formatted(
                  Options.LAKE_CACHE_SIZE.key(),
                  MemoryBudget.describe(options.cacheBytes()),
                  MemoryBudget.describe(needed),
                  budget.moreMemory()));
    }
  }

  /**
   * The location that a text names, as the catalog spells it.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} unless it is legal and allowed
   */
  String spelled(String text) {
    return AttachmentEntry.sharedCollection(text).isPresent() ? text : allowed(text).toString();
  }

  private LakeLocation allowed(String text) {
    LakeLocation location =
        LakeLocation.parse(text)
            .orElseThrow(() ->
                new VicinalException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the location is '%s'; expected %s"
                        .formatted(Redaction.ofUri(text), LakeLocation.EXPECTED)));
    if (options.locations().stream().noneMatch(each -> each.contains(location))) {
      throw outside(location, "is");
    }
    return location;
  }

  /** Those who read a collection see this, so it does not tell what else is allowed. */
  private static VicinalException outside(LakeLocation location, String verb) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "%s %s outside this node's %s; add it or a parent there, and restart the node%s"
            .formatted(location, verb, Options.LAKE_LOCATIONS.key(), hint(location.toString())));
  }

  /** For those who have copied a URI. */
  private static String hint(String path) {
    return path.contains("%") ? ". A path is not decoded: write a space, not %20" : "";
  }

  /** Shows a location as it is now, if it is allowed. */
  StorageDirectory list(String text) {
    RemoteFiles files =
        AttachmentEntry.sharedCollection(text)
            .map(sharedVersions)
            .orElseGet(() -> files(allowed(text)));
    return ranges().directory(files);
  }

  private RemoteFiles files(LakeLocation location) {
    return location
        .bucket()
        .map(bucket -> opened(bucket).reader().below(location.path()))
        .orElseGet(() -> mounted(location));
  }

  private RemoteFiles mounted(LakeLocation location) {
    Path real = withoutLinks(location.folder());
    if (options.locations().stream()
        .filter(each -> each.contains(location))
        .noneMatch(each -> real.startsWith(withoutLinks(each.folder())))) {
      throw outside(location, "links to a folder");
    }
    return RemoteFiles.of(real);
  }

  private static Path withoutLinks(Path folder) {
    try {
      return folder.toRealPath();
    } catch (NoSuchFileException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "no folder %s; expected a directory that is mounted on every node%s"
              .formatted(folder, hint(folder.toString())),
          e);
    } catch (IOException e) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "cannot read " + folder + ": " + e, e);
    }
  }

  private synchronized SegmentStore opened(Bucket bucket) {
    requireOpen();
    return buckets.computeIfAbsent(bucket, each -> stores.open(each, Options.LAKE_LOCATIONS.key()));
  }

  private synchronized RangeCache ranges() {
    requireOpen();
    Cache open = cache;
    if (open == null) {
      open = openCache();
      cache = open;
    }
    return open.ranges();
  }

  private Cache openCache() {
    DirectoryLock lock = null;
    try {
      lock = FileSystemDirectory.open(cacheDirectory).lock();
      long bytes = options.cacheBytes();
      RangeCache ranges =
          isEncrypted
              ? RangeCache.openEncrypted(cacheDirectory, bytes)
              : RangeCache.open(cacheDirectory, bytes);
      return new Cache(
          ranges, lock, budget.charge(MemoryPart.CACHES, RangeCache.memoryBytes(bytes)));
    } catch (VicinalException e) {
      if (lock != null) {
        lock.close();
      }
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "%s: %s. Give each node a writable directory of its own"
              .formatted(Options.LAKE_CACHE_DIRECTORY.key(), e.getMessage()),
          e);
    }
  }

  private void requireOpen() {
    if (closed) {
      throw CloseReason.CLOSED.error("the node");
    }
  }

  /** What the cache has done; it waits for nobody. */
  RangeCache.Statistics statistics() {
    Cache open = cache;
    return open == null ? new RangeCache.Statistics(0, 0, 0, 0, 0) : open.ranges().statistics();
  }

  @Override
  public synchronized void close() {
    closed = true;
    Cache open = cache;
    if (open != null) {
      open.ranges().close();
      open.memory().close();
      open.lock().close();
    }
    buckets.values().forEach(SegmentStore::close);
  }
}
