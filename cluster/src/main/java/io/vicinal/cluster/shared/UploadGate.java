package io.vicinal.cluster.shared;

import io.vicinal.api.StagedPart;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.cluster.transaction.StoreUploads;
import io.vicinal.core.directory.DirectoryPaths;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;

/** Checks that this node's store takes the uploads of writers, and reads them. Thread safe. */
public final class UploadGate {
  private final SharedStore store;
  private final BackedDisk.Store backing;
  private final Runnable requireAgreed;
  private final Runnable onRead;

  /**
   * Sends no request yet.
   *
   * @param requireAgreed fails unless all nodes know shared segments
   * @param onRead is called after pages of an upload may have entered the cache
   */
  UploadGate(SharedStore store, BackedDisk.Store backing, Runnable requireAgreed, Runnable onRead) {
    this.store = store;
    this.backing = backing;
    this.requireAgreed = requireAgreed;
    this.onRead = onRead;
  }

  /** See {@link StoreUploads#begin}. */
  public JobFolder begin(StoreUploads uploads, StoreUploads.Request request) {
    requireOpen(uploads);
    store.requireOwned();
    return uploads.begin(request);
  }

  /** See {@link StoreUploads#stage}. */
  public StagedPart stage(StoreUploads uploads, StoreUploads.Request request, StagedPart upload) {
    requireOpen(uploads);
    try {
      StorageDirectory objects = backing.evicted().directory(backing.location().store().reader());
      return uploads.stage(
          request, upload, folder -> DirectoryPaths.folder(objects, folder.path()));
    } finally {
      backing.evicted().forgetDirectories();
      onRead.run();
    }
  }

  private void requireOpen(StoreUploads uploads) {
    requireAgreed.run();
    if (backing.keys().isEncrypted()) {
      throw uploads.refusal("only the nodes have the keys of an encrypted store");
    }
  }
}
