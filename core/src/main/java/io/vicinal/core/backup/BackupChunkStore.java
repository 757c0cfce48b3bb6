package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.backup.ObjectLayout.Chunk;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ObjectStore;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the deduplicated file chunks that the backups of one collection share. Several nodes may
 * upload and delete chunks at the same time. Thread safe.
 *
 * <p>Each side announces itself, and then looks for the other:
 *
 * <pre>
 * upload                                  garbage collection
 * U1 writes its marker                    G1 writes the list of chunks that it retires
 * U2 reads the lists of retired chunks    G2 gives up if there is a marker; deletes abandoned ones
 * U3 lists chunks, reuses the unretired   G3 reads the documents, and spares their chunks
 * U4 writes the backup's document         G4 deletes the other retired chunks
 * U5 fails if its marker is gone          G5 deletes its list
 * U6 deletes its marker
 * </pre>
 *
 * <p>If U1 follows G2, then U2 sees the list or U3 follows G4, so the upload uses no chunk that is
 * deleted. If U1 precedes G2, the collector goes on only once the marker is gone. Then either U5
 * fails, or U4 preceded G3. Clocks only decide when to give up on an upload, so neither a pause nor
 * a wrong clock damages a backup that was acknowledged.
 */
record BackupChunkStore(EncryptedObjects objects, String collection) {
  private static final Logger logger = LoggerFactory.getLogger(BackupChunkStore.class);

  String key(String chunk) {
    return ObjectLayout.chunks(collection) + chunk;
  }

  /** The key of the object that says that an upload is running. */
  String marker(String upload) {
    return ObjectLayout.uploads(collection) + upload;
  }

  /** U1 to U3; returns the names of the reusable chunks by their content. */
  Map<String, String> beginUpload(String upload) {
    objects.writeDocument(marker(upload), ObjectLayout.newDocument());
    Set<String> retired = new HashSet<>();
    retiredLists().values().forEach(retired::addAll);
    Map<String, String> reusable = new HashMap<>();
    chunks().stream()
        .filter(chunk -> !retired.contains(chunk.name()))
        .forEach(chunk -> reusable.putIfAbsent(chunk.content(), chunk.name()));
    return reusable;
  }

  /** Whether no collector has taken an upload for abandoned. */
  boolean isRunning(String upload) {
    return objects.store().get(marker(upload)).isPresent();
  }

  /** The names of the chunks that are stored. */
  Set<String> names() {
    return namesOf(chunks());
  }

  private static Set<String> namesOf(List<Chunk> chunks) {
    return chunks.stream().map(Chunk::name).collect(Collectors.toCollection(HashSet::new));
  }

  private List<Chunk> chunks() {
    return ObjectLayout.chunksIn(objects.store().list(ObjectLayout.chunks(collection)));
  }

  /** Leaves out what others keep in the bucket. */
  private List<ObjectStore.Entry> withIds(String prefix) {
    return objects.store().list(prefix).stream()
        .filter(entry -> ObjectLayout.isId(entry.key().substring(prefix.length())))
        .toList();
  }

  /** Keeps later uploads from reusing chunks; returns the key of the list. */
  String retire(Collection<String> chunks) {
    ObjectNode list = ObjectLayout.newDocument();
    chunks.forEach(list.putArray("chunks")::add);
    String key = ObjectLayout.retired(collection) + ObjectLayout.newId();
    objects.writeDocument(key, list);
    return key;
  }

  private Map<String, List<String>> retiredLists() {
    Map<String, List<String>> lists = new HashMap<>();
    for (ObjectStore.Entry entry : withIds(ObjectLayout.retired(collection))) {
      retiredBy(entry).ifPresent(chunks -> lists.put(entry.key(), chunks));
    }
    return lists;
  }

  /** A damaged list may have named any chunk that is not younger, and so retires them all. */
  private Optional<List<String>> retiredBy(ObjectStore.Entry list) {
    try {
      return objects.readDocument(list.key()).map(ObjectLayout::chunkNames);
    } catch (DamagedFileException e) {
      logger.warn("backups of '{}' reuse no chunk from before a damaged list", collection, e);
      return Optional.of(
          chunks().stream()
              .filter(chunk -> !chunk.modifiedAt().isAfter(list.modifiedAt()))
              .map(Chunk::name)
              .toList());
    }
  }

  /**
   * Deletes chunks that no backup uses, unless an upload is running.
   *
   * @param chunks all that are stored
   * @param candidates those that no failed backup is expected to resume with
   * @param used reads the names of the chunks of all backups
   * @param idleSince an upload that has written nothing since then is abandoned
   */
  void collectGarbage(
      List<Chunk> chunks,
      List<Chunk> candidates,
      Supplier<Set<String>> used,
      Instant idleSince,
      RequestWindow<String> requests) {
    Set<String> garbage = namesOf(candidates);
    garbage.removeAll(used.get());
    if (garbage.isEmpty() || !clearUploads(chunks, idleSince)) {
      return;
    }
    String list = retire(garbage);
    if (clearUploads(chunks, idleSince)) {
      garbage.removeAll(used.get());
      for (String chunk : garbage) {
        requests.submit(() -> {
          objects.store().delete(key(chunk));
          return chunk;
        });
      }
      requests.awaitAll();
    }
    // Not after a failure: a delete may still be on its way.
    objects.store().delete(list);
    deleteSpentLists();
  }

  /** The uploads that have written a chunk after a moment. */
  static Set<String> uploadsSince(Instant moment, List<Chunk> chunks) {
    return chunks.stream()
        .filter(chunk -> chunk.modifiedAt().isAfter(moment))
        .map(Chunk::upload)
        .collect(Collectors.toSet());
  }

  /** G2; returns whether no upload is left. */
  private boolean clearUploads(List<Chunk> chunks, Instant idleSince) {
    Set<String> active = uploadsSince(idleSince, chunks);
    for (ObjectStore.Entry marker : withIds(ObjectLayout.uploads(collection))) {
      if (marker.modifiedAt().isAfter(idleSince) || active.contains(marker.name())) {
        logger.info("unused chunks of '{}' stay for now: a backup may be running", collection);
        return false;
      }
      objects.store().delete(marker.key());
    }
    return true;
  }

  /** Deletes the lists whose chunks are all gone: of damaged files, or of collectors that died. */
  private void deleteSpentLists() {
    Map<String, List<String>> lists = retiredLists();
    Set<String> stored = lists.isEmpty() ? Set.of() : names();
    lists.forEach((key, chunks) -> {
      if (chunks.stream().noneMatch(stored::contains)) {
        objects.store().delete(key);
      }
    });
  }
}
