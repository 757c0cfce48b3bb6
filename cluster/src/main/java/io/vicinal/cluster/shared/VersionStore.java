package io.vicinal.cluster.shared;

import io.vicinal.api.internal.size.LruCache;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.directory.VersionOrigin;
import io.vicinal.core.shared.JobFolder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Lists, reads and deletes the versions of shared collections. See docs/format/shared.md. Thread
 * safe.
 */
final class VersionStore {
  private static final int CACHED_DOCUMENTS = 4096;

  private final SharedStore store;

  // No document is ever replaced, so what was read of a key stays true.
  private final LruCache<String, VersionOrigin> origins = new LruCache<>(CACHED_DOCUMENTS);
  private final LruCache<String, List<JobFolder>> pins = new LruCache<>(CACHED_DOCUMENTS);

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

    boolean isPromoted(VersionFolder version) {
      return objects.keys(version).contains(version.key(version.promotion()));
    }
  }

  VersionStore(SharedStore store) {
    this.store = store;
  }

  Listing list(String collection) {
    return new Listing(collection, store.listVersions(VersionFolder.directory(collection) + "/"));
  }

  /** One listing for each collection that has a version or a draft. */
  List<Listing> listAll() {
    StoredObjects<VersionFolder> objects = store.listVersions(VersionFolder.ALL);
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
    return cached(
        origins, version.manifest(), () -> manifest(version).flatMap(DirectoryManifest::origin));
  }

  private <T> Optional<T> cached(
      LruCache<String, T> cache, String key, Supplier<Optional<T>> read) {
    return find(cache, key).or(() -> read.get().map(value -> keep(cache, key, value)));
  }

  private synchronized <T> Optional<T> find(LruCache<String, T> cache, String key) {
    return Optional.ofNullable(cache.get(key));
  }

  private synchronized <T> T keep(LruCache<String, T> cache, String key, T value) {
    cache.put(key, value);
    return value;
  }

  /**
   * Adds to a census the folders that versions and drafts name. A node holds a folder until it has
   * written such a document, so a folder that the census has missed is found here.
   */
  Census pinning(Census nodes) {
    return purge -> {
      FolderUse use = nodes.take(purge).and(new FolderUse(pinned(), Set.of(), Set.of()));
      // Last, because a promoted standby claims the store before it chooses its version.
      store.requireOwned();
      return use;
    };
  }

  private Set<JobFolder> pinned() {
    StoredObjects<VersionFolder> objects = store.listVersions(VersionFolder.ALL);
    return objects.folders().stream()
        .flatMap(version -> objects.keys(version).stream())
        .filter(VersionFolder::isShard)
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
    List<VersionFolder> all = listing.all();
    List<VersionFolder> expired = new ArrayList<>();
    Instant replacedAt = present.get().createdAt();
    for (int i = all.indexOf(latest.orElseThrow()) - 1; i >= 0; i--) {
      Optional<VersionOrigin> older =
          Optional.of(all.get(i)).filter(listing::isPublished).flatMap(this::origin);
      boolean isReadable = now.isBefore(replacedAt.plus(retention));
      if (older.isEmpty()
          || present.get().isPurgedSince(older.get())
          || (!isReadable && !now.isBefore(older.get().keepUntil()))) {
        expired.add(0, all.get(i));
      }
      replacedAt = older.map(VersionOrigin::createdAt).orElse(replacedAt);
    }
    delete(listing, expired);
  }

  /** Deletes versions in their order, each with its manifest first. */
  void delete(Listing listing, List<VersionFolder> versions) {
    if (!versions.isEmpty()) {
      store.requireOwned();
      versions.forEach(listing.objects()::delete);
    }
  }

  /** Whether the latest version is of a former owner of the store, and nothing continues it. */
  boolean awaitsPromotion(Listing listing) {
    return isOfFormerOwner(listing) && !listing.isPromoted(listing.latest().orElseThrow());
  }

  /** Whether the latest version is of a former owner of the store. */
  boolean isOfFormerOwner(Listing listing) {
    return listing.latest().flatMap(this::origin).filter(store::isOfFormerOwner).isPresent();
  }
}
