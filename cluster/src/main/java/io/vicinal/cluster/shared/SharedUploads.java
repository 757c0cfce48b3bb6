package io.vicinal.cluster.shared;

import io.vicinal.api.StagedPart;
import io.vicinal.cluster.transaction.StoreUploads;
import io.vicinal.core.directory.DirectoryPaths;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;

/** Gives {@link StoreUploads} the store of this node. Thread safe. */
public final class SharedUploads {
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
  SharedUploads(
      SharedStore store, BackedDisk.Store backing, Runnable requireAgreed, Runnable onRead) {
    this.store = store;
    this.backing = backing;
    this.requireAgreed = requireAgreed;
    this.onRead = onRead;
  }

  /** See {@link StoreUploads#begin}. */
  public JobFolder begin(StoreUploads collection, StoreUploads.Request request) {
    requireOpen(collection);
    return collection.begin(request);
  }

  /** See {@link StoreUploads#stage}. */
  public StagedPart stage(
      StoreUploads collection, StoreUploads.Request request, StagedPart upload) {
    requireOpen(collection);
    try {
      StorageDirectory objects = backing.evicted().directory(backing.location().store().reader());
      return collection.stage(
          request, upload, folder -> DirectoryPaths.folder(objects, folder.path()));
    } finally {
      backing.evicted().forgetDirectories();
      onRead.run();
    }
  }

  private void requireOpen(StoreUploads collection) {
    requireAgreed.run();
    if (backing.keys().isEncrypted()) {
      throw collection.refusal("only the nodes have the keys of an encrypted store");
    }
    store.requireOwned();
  }
}
