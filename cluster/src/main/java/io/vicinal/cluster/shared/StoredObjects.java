package io.vicinal.cluster.shared;

import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Holds one listing of the objects and unfinished uploads of segments, by their folders. */
final class StoredObjects {
  private final SegmentStore store;
  private final Map<JobFolder, Contents> folders = new LinkedHashMap<>();

  private record Contents(List<String> keys, List<SegmentStore.Upload> unfinished) {}

  private StoredObjects(SegmentStore store) {
    this.store = store;
  }

  /** Lists what lies below a prefix. */
  static StoredObjects list(SegmentStore store, String prefix) {
    StoredObjects listing = new StoredObjects(store);
    // In this order, an upload that finishes in between is seen.
    for (SegmentStore.Upload upload : store.unfinished(prefix)) {
      JobFolder.ofKey(upload.key()).ifPresent(each -> listing.of(each).unfinished().add(upload));
    }
    for (ObjectStore.Entry object : store.list(prefix)) {
      JobFolder.ofKey(object.key()).ifPresent(each -> listing.of(each).keys().add(object.key()));
    }
    return listing;
  }

  private Contents of(JobFolder folder) {
    return folders.computeIfAbsent(
        folder, any -> new Contents(new ArrayList<>(), new ArrayList<>()));
  }

  /** The folders that have anything, in the order of the listing. */
  List<JobFolder> folders() {
    return List.copyOf(folders.keySet());
  }

  /** How many objects a folder has. */
  int objects(JobFolder folder) {
    Contents contents = folders.get(folder);
    return contents == null ? 0 : contents.keys().size();
  }

  /** Deletes what the listing has found in a folder. */
  void delete(JobFolder folder) {
    Contents contents = of(folder);
    contents.unfinished().forEach(SegmentStore.Upload::abort);
    contents.keys().forEach(store::delete);
  }
}
