package io.vicinal.core.engine.snapshot;

import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.memory.MemoryBudget;

/**
 * Keeps the rewrites of a backfill out of the disk space that new data needs. For the thread that
 * makes a checkpoint.
 */
record RewriteRoom(StorageDirectory directory, ManifestStore manifests, MemoryBudget budget) {
  /** Deletes superseded segments unless so many bytes fit, and says whether they fit then. */
  boolean makeRoom(long bytes) {
    if (!fits(bytes)) {
      manifests.deleteSuperseded();
    }
    return fits(bytes);
  }

  /** The directory, where a write fails once merges or writers have taken the room. */
  StorageDirectory guarded() {
    long levels = headroom() - DiskLevels.of(directory).forFiles();
    return DiskLevels.guard(
        directory, () -> levels + budget.growing().unsealedBytes(), "rewrite a segment");
  }

  private boolean fits(long bytes) {
    return directory.totalBytes() == 0
        || bytes + headroom() + budget.growing().unsealedBytes() <= directory.freeBytes();
  }

  /** A node also keeps room for its logs and its reserve, which an engine does not know. */
  private long headroom() {
    DiskLevels levels = DiskLevels.of(directory);
    return levels.headroom() + 2 * levels.reserveFile();
  }
}
