package io.vicinal.cluster.replica;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.BackingStore;
import io.vicinal.core.shared.SegmentReference;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the files that one copy of a shard leaves in the object store. For one thread. */
final class StoredFiles {
  private static final Logger logger = LoggerFactory.getLogger(StoredFiles.class);

  private final BackingStore store;
  private boolean takesAll;

  StoredFiles(BackingStore store) {
    this.store = store;
  }

  /** For a copy that takes every file that its source has. */
  static StoredFiles none() {
    StoredFiles none = new StoredFiles(BackingStore.NONE);
    none.takesAll = true;
    return none;
  }

  /** The evictable files of a segment that the store lists; none once the store has failed. */
  Set<String> of(SegmentReference reference) {
    Set<String> files = new HashSet<>(reference.evictable());
    try {
      if (!takesAll && !files.isEmpty()) {
        files.retainAll(store.list(reference.folder().path()));
        return Collections.unmodifiableSet(files);
      }
    } catch (VicinalException e) {
      logger.info("a copy of a shard takes all files from its source: {}", e.getMessage());
      takesAll = true;
    }
    return Set.of();
  }
}
