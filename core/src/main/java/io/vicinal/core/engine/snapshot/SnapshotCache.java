package io.vicinal.core.engine.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.view.EngineView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps snapshots open for their next reader, for all collections of a database and up to a limit
 * in bytes. The least recently read is evicted first.
 *
 * <p>A segment counts toward the limit only after its collection has dropped it, and counts once
 * however many snapshots share it. A library's cache cannot express this, since it needs a fixed
 * weight for each entry. Mapped files count too, because those of an encrypted collection may be in
 * memory. The snapshot that was read last stays open on every shard, however large it is. Its
 * readers need that memory anyway, and each of them would otherwise read the indexes again.
 *
 * <p>Thread safe.
 */
public final class SnapshotCache {
  private final long limit;

  /** The one that was read last is the last. */
  private final Map<Key, EngineView> open = new LinkedHashMap<>(16, 0.75f, true);

  /** A name is used again after its snapshot was deleted. */
  private record Key(SnapshotViews collection, String name, Instant createdAt) {
    static Key of(SnapshotViews collection, Snapshot snapshot) {
      return new Key(collection, snapshot.name(), snapshot.createdAt());
    }

    /** Shards have their snapshots of the same moment. */
    boolean isPartOf(Key other) {
      return name.equals(other.name) && createdAt.equals(other.createdAt);
    }
  }

  private SnapshotCache(long limit) {
    this.limit = limit;
  }

  /**
   * Room for so many bytes, 0 or more.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} otherwise
   */
  public static SnapshotCache of(long bytes) {
    if (bytes < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "memory of " + bytes + " bytes for snapshots; expected 0 or more");
    }
    return new SnapshotCache(bytes);
  }

  /** The view of a snapshot that is open, if it is; the caller closes it. */
  synchronized Optional<EngineView> find(SnapshotViews collection, Snapshot snapshot) {
    return Optional.ofNullable(open.get(Key.of(collection, snapshot))).map(EngineView::shared);
  }

  /** Keeps a view open that stays the caller's, unless there is one or the collection is closed. */
  void keep(SnapshotViews collection, Snapshot snapshot, EngineView view) {
    List<EngineView> excess;
    synchronized (this) {
      Key key = Key.of(collection, snapshot);
      if (collection.isClosed() || open.containsKey(key)) {
        return;
      }
      open.put(key, view.shared());
      excess = removeExcess();
    }
    excess.forEach(EngineView::close);
  }

  /** Lets go of all snapshots of a collection but these; who is reading finishes. */
  void retain(SnapshotViews collection, List<Snapshot> kept) {
    List<Key> keys = kept.stream().map(snapshot -> Key.of(collection, snapshot)).toList();
    remove(key -> key.collection() == collection && !keys.contains(key));
  }

  /** Lets go of the snapshots of a collection that have a name. */
  void remove(SnapshotViews collection, String name) {
    remove(key -> key.collection() == collection && key.name().equals(name));
  }

  /** Also enforces the limit: a collection may have merged away what it had in common with one. */
  private void remove(Predicate<Key> unwanted) {
    List<EngineView> removed = new ArrayList<>();
    synchronized (this) {
      Iterator<Map.Entry<Key, EngineView>> each = open.entrySet().iterator();
      while (each.hasNext()) {
        Map.Entry<Key, EngineView> entry = each.next();
        if (unwanted.test(entry.getKey())) {
          removed.add(entry.getValue());
          each.remove();
        }
      }
      removed.addAll(removeExcess());
    }
    // Unmapping files takes its time: readers of others do not wait for it.
    removed.forEach(EngineView::close);
  }

  /** Bytes that the opened snapshots of a collection take. */
  synchronized long bytes(SnapshotViews collection) {
    return bytes(key -> key.collection() == collection);
  }

  private long bytes(Predicate<Key> which) {
    return open.entrySet().stream()
        .filter(entry -> which.test(entry.getKey()))
        .flatMap(entry -> entry.getKey().collection().ownSegments(entry.getValue()))
        .distinct()
        .mapToLong(segment -> segment.memory().indexes() + segment.rowBytes())
        .sum();
  }

  private List<EngineView> removeExcess() {
    List<EngineView> removed = new ArrayList<>();
    Optional<Key> newest = open.keySet().stream().reduce((earlier, later) -> later);
    Iterator<Map.Entry<Key, EngineView>> oldest = open.entrySet().iterator();
    while (oldest.hasNext() && bytes(key -> true) > limit) {
      Map.Entry<Key, EngineView> entry = oldest.next();
      Key key = entry.getKey();
      boolean takesMemory = key.collection().ownSegments(entry.getValue()).findAny().isPresent();
      if (takesMemory && !key.isPartOf(newest.orElseThrow())) {
        removed.add(entry.getValue());
        oldest.remove();
      }
    }
    return removed;
  }
}
