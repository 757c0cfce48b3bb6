package io.vicinal.cluster.shared.version;

import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.census.FolderUse;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.cluster.shared.store.StoredObjects;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.directory.VersionOrigin;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.shared.JobFolder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, reads and deletes the versions of shared collections. See docs/format/shared.md. Thread
 * safe.
 */
public final class VersionStore {
  private static final Logger logger = LoggerFactory.getLogger(VersionStore.class);

  private final SharedStore store;

  // No document is ever replaced, so what was read stays true until its version is deleted.
  private final Map<VersionFolder, VersionOrigin> origins = new ConcurrentHashMap<>();

  /** When the versions with a time of the future count as published. */
  private final Map<VersionFolder, Instant> corrected = new ConcurrentHashMap<>();

  private final Map<String, List<JobFolder>> pins = new ConcurrentHashMap<>();

  /** The versions and the drafts of one collection, as one listing has found them. */
  record Listing(String collection, StoredObjects<VersionFolder> objects) {
    /** The versions and the drafts, the oldest first. */
    List<VersionFolder> all() {
      return objects.folders().stream()
          .filter(each -> each.collection().equals(collection))
          .sorted(Comparator.comparing(VersionFolder::id))
          .toList();
    }

    boolean isPublished(VersionFolder version) {
      return objects.keys(version).contains(version.manifest());
    }

    /** The newest version that is no draft. */
    Optional<VersionFolder> latest() {
      return all().stream().filter(this::isPublished).reduce((older, newer) -> newer);
    }

    /** A new name, above that of every draft, since a former leader may still publish one. */
    VersionFolder next() {
      Optional<VersionId> last = VersionId.greatest(all().stream().map(VersionFolder::id).toList());
      return new VersionFolder(collection, new VersionId(VersionId.after(last), UUID.randomUUID()));
    }
  }

  public VersionStore(SharedStore store) {
    this.store = store;
  }

  Listing list(String collection) {
    Listing listing =
        new Listing(collection, store.listVersions(VersionFolder.directory(collection) + "/"));
    origins
        .keySet()
        .removeIf(each -> each.collection().equals(collection) && !listing.isPublished(each));
    return listing;
  }

  /** One listing for each name that has a version or a draft. */
  List<Listing> listAll() {
    StoredObjects<VersionFolder> objects = store.listVersions(VersionFolder.ALL);
    origins.keySet().retainAll(Set.copyOf(objects.folders()));
    return objects.folders().stream()
        .map(VersionFolder::collection)
        .distinct()
        .map(name -> new Listing(name, objects))
        .toList();
  }

  /** Reads the manifest of a version, unless it has been deleted. */
  Optional<DirectoryManifest> manifest(VersionFolder version) {
    return store.get(version.manifest(), DirectoryManifest::decode);
  }

  /** Says who has published a version, unless it has been deleted. */
  Optional<VersionOrigin> origin(VersionFolder version) {
    return cached(origins, version, () -> manifest(version).flatMap(DirectoryManifest::origin));
  }

  /** As {@link #origin}, but empty also for a draft, and for a damaged version below the latest. */
  private Optional<VersionOrigin> usable(Listing listing, VersionFolder version) {
    try {
      return listing.isPublished(version) ? origin(version) : Optional.empty();
    } catch (DamagedFileException e) {
      if (listing.latest().equals(Optional.of(version))) {
        throw e;
      }
      logger.warn("A former version is damaged, and will be deleted: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private static <K, T> Optional<T> cached(Map<K, T> cache, K key, Supplier<Optional<T>> read) {
    Optional<T> found = Optional.ofNullable(cache.get(key)).or(read);
    found.ifPresent(value -> cache.put(key, value));
    return found;
  }

  /** Whether a collection has published a version, or was promoted from it. */
  boolean isOf(CatalogEntry collection, Listing listing, VersionFolder version) {
    UUID uuid = collection.firstUuid();
    return listing.objects().keys(version).contains(version.promotion(uuid))
        || usable(listing, version)
            .filter(each -> each.state().collection().equals(uuid))
            .isPresent();
  }

  /** Whether the latest version under a name is that of a collection. */
  boolean endsWith(CatalogEntry collection, Listing listing) {
    return listing.latest().filter(latest -> isOf(collection, listing, latest)).isPresent();
  }

  /**
   * Adds to a census the folders that versions and drafts name. A node holds a folder until it has
   * written such a document, so a folder that the census has missed is found here.
   */
  public Census pinning(Census nodes) {
    return purge -> {
      FolderUse use = nodes.take(purge).and(FolderUse.ofKept(pinned()));
      // Last, because a promoted standby claims the store before it chooses its version.
      store.requireStillOwned();
      return use;
    };
  }

  private Set<JobFolder> pinned() {
    StoredObjects<VersionFolder> objects = store.listVersions(VersionFolder.ALL);
    Set<String> shards =
        objects.folders().stream()
            .flatMap(version -> objects.keys(version).stream())
            .filter(VersionFolder::isShard)
            .collect(Collectors.toSet());
    pins.keySet().retainAll(shards);
    return shards.stream()
        .flatMap(key -> foldersOf(key).stream())
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  private Optional<List<JobFolder>> foldersOf(String shard) {
    return cached(
        pins, shard, () -> store.get(shard, ShardVersion::decode).map(ShardVersion::folders));
  }

  /**
   * Deletes the drafts below the latest version, and the older versions that no reader may use any
   * more.
   *
   * @param retention for how long a version stays after the next one has been published
   */
  void expire(Listing listing, Duration retention, Instant now) {
    Optional<VersionFolder> latest = listing.latest();
    Optional<VersionOrigin> present = latest.flatMap(this::origin);
    if (present.isEmpty()) {
      return;
    }
    corrected.keySet().retainAll(origins.keySet());
    List<VersionFolder> all = listing.all();
    List<VersionFolder> expired = new ArrayList<>();
    Instant replacedAt = present.get().times().publishedAt();
    for (int i = all.indexOf(latest.orElseThrow()) - 1; i >= 0; i--) {
      VersionFolder version = all.get(i);
      Optional<VersionOrigin> older = usable(listing, version);
      boolean isRetained = now.isBefore(replacedAt.plus(retention));
      Instant successorAt = replacedAt;
      Optional<VersionOrigin.Times> times =
          older.map(each -> believed(version, each.times(), successorAt, now));
      if (older.isEmpty()
          || present.get().state().isPurgedSince(older.get().state())
          || (!isRetained && !now.isBefore(times.orElseThrow().keepUntil()))) {
        expired.add(0, version);
      }
      replacedAt = times.map(VersionOrigin.Times::publishedAt).orElse(replacedAt);
    }
    delete(listing, expired);
  }

  /**
   * The times of a version. A clock that was ahead may have written times of the future, which
   * would keep the version until then. Such a version counts as published together with the
   * successor that it has at first, since that successor may expire before it.
   */
  private VersionOrigin.Times believed(
      VersionFolder version, VersionOrigin.Times written, Instant successorAt, Instant now) {
    if (!written.publishedAt().isAfter(now)) {
      return written;
    }
    Duration lease = Duration.between(written.publishedAt(), written.keepUntil());
    Instant at = corrected.merge(version, successorAt, BinaryOperator.minBy(Instant::compareTo));
    return new VersionOrigin.Times(at, at, at.plus(lease));
  }

  /** Deletes versions in their order, each with its manifest first. */
  void delete(Listing listing, List<VersionFolder> versions) {
    if (!versions.isEmpty()) {
      store.requireStillOwned();
      versions.forEach(listing.objects()::delete);
    }
  }

  /**
   * Whether the latest version is of a former owner of the store, and no collection of a catalog
   * continues it after a promotion or a recovery. The store must have an owner.
   */
  boolean awaitsPromotion(Listing listing, List<CatalogEntry> catalog) {
    return catalog.stream().noneMatch(entry -> endsWith(entry, listing))
        && listing.latest().flatMap(this::origin).filter(store::isOfFormerOwner).isPresent();
  }
}
