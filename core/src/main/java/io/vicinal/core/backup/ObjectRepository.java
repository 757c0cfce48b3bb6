package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.ObjectLayout.Chunk;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.io.UnsupportedFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backups in an object store, which all nodes of a cluster use at once. Each is a document that
 * names chunks in the {@link BackupChunkStore} of its collection.
 */
final class ObjectRepository implements BackupRepository {
  private static final Logger logger = LoggerFactory.getLogger(ObjectRepository.class);

  /** After this long without a new chunk, an upload is neither running nor about to be resumed. */
  static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  private final EncryptedObjects objects;
  private final ObjectStore store;
  private final Executor executor;
  private final InstantSource clock;

  /** Saves a request for each backup in each listing. */
  private final Map<ObjectStore.Entry, SoftReference<ShelvedBackup>> cache;

  /** Markers of uploads that have ended here, until the store has deleted them. */
  private final Set<String> endedUploads;

  /** The chunks of the backups that were deleted since the last garbage collection. */
  private final Set<String> released = ConcurrentHashMap.newKeySet();

  ObjectRepository(EncryptedObjects objects, Executor executor, InstantSource clock) {
    this(objects, executor, clock, new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet());
  }

  private ObjectRepository(
      EncryptedObjects objects,
      Executor executor,
      InstantSource clock,
      Map<ObjectStore.Entry, SoftReference<ShelvedBackup>> cache,
      Set<String> endedUploads) {
    this.objects = objects;
    this.store = objects.store();
    this.executor = executor;
    this.clock = clock;
    this.cache = cache;
    this.endedUploads = endedUploads;
  }

  @Override
  public BackupRepository viewFor(Progress progress) {
    return new ObjectRepository(
        objects.through(new CancellableStore(store, executor, progress)),
        executor,
        clock,
        cache,
        endedUploads);
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public List<SnapshotAddress> addresses() {
    return store.list(ObjectLayout.BACKUPS).stream()
        .flatMap(entry -> ObjectLayout.address(entry).stream())
        .toList();
  }

  @Override
  public List<ShelvedBackup> list(Predicate<SnapshotAddress> wanted) {
    objects.refresh();
    List<ObjectStore.Entry> listing = store.list(ObjectLayout.BACKUPS);
    cache.keySet().retainAll(new HashSet<>(listing));
    return listing.stream()
        .filter(entry -> ObjectLayout.address(entry).filter(wanted).isPresent())
        .flatMap(entry -> cached(entry).stream())
        .toList();
  }

  private Optional<ShelvedBackup> cached(ObjectStore.Entry entry) {
    Optional<ShelvedBackup> found =
        Optional.ofNullable(cache.get(entry))
            .map(SoftReference::get)
            .or(() -> ObjectLayout.address(entry).flatMap(this::find));
    found
        .filter(backup -> backup.readable().isPresent())
        .ifPresent(backup -> cache.put(entry, new SoftReference<>(backup)));
    return found;
  }

  @Override
  public Optional<ShelvedBackup> find(SnapshotAddress address) {
    if (!ObjectLayout.isLegal(address)) {
      return Optional.empty();
    }
    String key = ObjectLayout.backup(address);
    String location = store.location(key);
    try {
      return objects
          .readDocument(key)
          .map(
              json -> ShelvedBackup.of(Backup.ofJson(json, location).requireAt(address, location)));
    } catch (DamagedFileException | UnsupportedFormatException e) {
      return Optional.of(ShelvedBackup.damaged(address, e));
    }
  }

  @Override
  public Writer begin(SnapshotAddress address, Compression compression, FileCopy copier) {
    ChunkWriter.requireAbsent(store, address);
    objects.prepareWrites();
    BackupChunkStore chunkStore = new BackupChunkStore(objects, address.collection());
    return new ChunkWriter(chunkStore, compression, copier, executor, this::release).begin();
  }

  private void release(String marker) {
    endedUploads.add(marker);
    try {
      deleteEndedUploads();
    } catch (VicinalException e) {
      logger.info("{} is deleted later: {}", store.location(marker), e.getMessage());
    }
  }

  private void deleteEndedUploads() {
    for (String marker : List.copyOf(endedUploads)) {
      store.delete(marker);
      endedUploads.remove(marker);
    }
  }

  @Override
  public void read(SnapshotAddress address, BackupFile file, OutputStream target, FileCopy copier) {
    BackupChunkStore chunkStore = new BackupChunkStore(objects, address.collection());
    String location = file.path() + " of '" + address + "' in " + location();
    ChunkStream chunks =
        new ChunkStream(
            chunkStore, file.chunks(), new RequestWindow<>(executor, copier::checkStopped));
    // Zstandard reads a sequence of frames as one, but an empty file has none.
    try (InputStream content = file.length() == 0 ? chunks : file.compression().reading(chunks)) {
      copier.read(content, file, target, location);
    } catch (IOException e) {
      throw retire(
          chunkStore,
          file,
          new DamagedFileException(location, 0, "what was compressed", "" + e.getMessage(), e));
    } catch (DamagedFileException | UnsupportedFormatException e) {
      throw retire(chunkStore, file, e);
    }
  }

  /** Has the next backup upload a damaged file afresh. */
  private static VicinalException retire(
      BackupChunkStore chunkStore, BackupFile file, VicinalException damage) {
    try {
      chunkStore.retire(file.chunks());
    } catch (VicinalException e) {
      logger.warn("later backups may reuse the damaged {}: {}", file.path(), e.getMessage());
    }
    return damage;
  }

  @Override
  public void delete(SnapshotAddress address) {
    find(address)
        .flatMap(ShelvedBackup::readable)
        .ifPresent(backup -> backup.files().forEach(file -> released.addAll(file.chunks())));
    store.delete(ObjectLayout.backup(address));
  }

  @Override
  public void collectGarbage(Set<String> collections, FileCopy copier) {
    objects.refresh();
    deleteEndedUploads();
    Instant idleSince = clock.instant().minus(ABANDONED_AFTER);
    Map<String, List<Chunk>> pools =
        ObjectLayout.chunksIn(store.list(ObjectLayout.CHUNKS)).stream()
            .collect(Collectors.groupingBy(Chunk::collection));
    pools.forEach((collection, chunks) -> {
      Set<String> resumable =
          collections.contains(collection)
              ? Set.of()
              : BackupChunkStore.uploadsSince(idleSince, chunks);
      List<Chunk> candidates =
          chunks.stream()
              .filter(
                  chunk -> released.contains(chunk.name()) || !resumable.contains(chunk.upload()))
              .toList();
      if (!candidates.isEmpty()) {
        try (RequestWindow<String> requests = new RequestWindow<>(executor, copier::checkStopped)) {
          new BackupChunkStore(objects, collection)
              .collectGarbage(
                  chunks, candidates, () -> usedChunks(collection), idleSince, requests);
        } catch (DamagedFileException | UnsupportedFormatException e) {
          logger.warn("unused chunks of '{}' stay: {}", collection, e.getMessage());
        }
      }
    });
    released.clear();
  }

  @Override
  public List<String> unfinished(Predicate<String> wanted) {
    objects.refresh();
    Set<String> found = new TreeSet<>();
    store.list(ObjectLayout.UPLOADS).stream()
        .flatMap(entry -> ObjectLayout.uploading(entry).stream())
        .filter(wanted)
        .forEach(found::add);
    List<Chunk> chunks = ObjectLayout.chunksIn(store.list(ObjectLayout.CHUNKS));
    Set<String> used =
        list(address -> wanted.test(address.collection())).stream()
            .flatMap(backup -> backup.readable().stream())
            .flatMap(backup -> backup.files().stream())
            .flatMap(file -> file.chunks().stream())
            .collect(Collectors.toSet());
    chunks.stream()
        .filter(chunk -> wanted.test(chunk.collection()) && !used.contains(chunk.name()))
        .forEach(chunk -> found.add(chunk.collection()));
    return List.copyOf(found);
  }

  /** Throws if a document cannot be read, since it might name any chunk. */
  private Set<String> usedChunks(String collection) {
    return store.list(ObjectLayout.backups(collection)).stream()
        .flatMap(entry -> cached(entry).stream())
        .flatMap(backup -> backup.orThrow().files().stream())
        .flatMap(file -> file.chunks().stream())
        .collect(Collectors.toSet());
  }

  @Override
  public List<String> documents() {
    return store.list(ObjectLayout.DOCUMENTS).stream().map(ObjectStore.Entry::name).toList();
  }

  @Override
  public Optional<StoredJson> readDocument(String name) {
    return StorageDirectory.isName(name)
        ? objects.readDocument(ObjectLayout.DOCUMENTS + name)
        : Optional.empty();
  }

  @Override
  public void writeDocument(String name, ObjectNode content) {
    objects.prepareWrites();
    objects.writeDocument(ObjectLayout.DOCUMENTS + name, content);
  }

  @Override
  public void deleteDocument(String name) {
    objects.refresh();
    store.delete(ObjectLayout.DOCUMENTS + name);
  }
}
