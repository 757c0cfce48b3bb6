package io.vicinal.cluster.shared.store;

import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.SegmentStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Holds one listing of objects and unfinished uploads, by their folders.
 *
 * @param <F> what names a folder
 */
public final class StoredObjects<F> {
  private final SegmentStore store;
  private final Map<F, Contents> folders = new LinkedHashMap<>();

  private record Contents(List<String> keys, List<SegmentStore.Upload> unfinished) {}

  private StoredObjects(SegmentStore store) {
    this.store = store;
  }

  /** Lists what lies below a prefix, and leaves out the keys that have no folder. */
  static <F> StoredObjects<F> list(
      SegmentStore store, String prefix, Function<String, Optional<F>> folderOf) {
    StoredObjects<F> listing = new StoredObjects<>(store);
    // In this order, an upload that finishes in between is seen.
    for (SegmentStore.Upload upload : store.unfinished(prefix)) {
      folderOf.apply(upload.key()).ifPresent(each -> listing.of(each).unfinished().add(upload));
    }
    for (ObjectStore.Entry object : store.list(prefix)) {
      folderOf.apply(object.key()).ifPresent(each -> listing.of(each).keys().add(object.key()));
    }
    return listing;
  }

  private Contents of(F folder) {
    return folders.computeIfAbsent(
        folder, any -> new Contents(new ArrayList<>(), new ArrayList<>()));
  }

  /** The folders that have anything, in the order of the listing. */
  public List<F> folders() {
    return List.copyOf(folders.keySet());
  }

  /** The keys of a folder's objects, sorted. */
  public List<String> keys(F folder) {
    Contents contents = folders.get(folder);
    return contents == null ? List.of() : contents.keys();
  }

  /** Deletes what the listing has found in a folder, in the order of the keys. */
  public void delete(F folder) {
    Contents contents = of(folder);
    contents.unfinished().forEach(SegmentStore.Upload::abort);
    contents.keys().forEach(store::delete);
  }
}
