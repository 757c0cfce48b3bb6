package io.vicinal.cluster.shared.store;

import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.core.io.BackingStore;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;
import java.util.Optional;
import java.util.Set;

/**
 * Joins the data directory of a node to its store of shared segments. It exists before any replica
 * is opened, since applying a log may read evicted rows. A node without a store has one too,
 * because it can get references from other nodes. Thread safe.
 */
public final class BackedDisk implements AutoCloseable {
  private final FolderHolds holds = new FolderHolds();
  private final Optional<Store> store;
  private final ReferringDirectory directory;

  /** The parts that only a node with a store has. */
  public record Store(
      SharedLocation location, CacheSize size, StoreKeys keys, EvictedObjects evicted) {}

  /** Sends no request, and writes nothing. */
  public BackedDisk(
      StorageDirectory home, Optional<SharedLocation> location, ShardedOptions options) {
    this.store = location.map(some -> connect(some, CacheSize.of(some, home), options));
    BackingStore backing = store.<BackingStore>map(Store::evicted).orElse(BackingStore.NONE);
    this.directory = new ReferringDirectory(home, backing, holds);
  }

  private Store connect(SharedLocation location, CacheSize size, ShardedOptions options) {
    StoreKeys keys = new StoreKeys(location.store(), options.encryption());
    return new Store(
        location,
        size,
        keys,
        new EvictedObjects(location, size.pageBytes(), keys, holds, options.budget()));
  }

  /** The data directory, through which all files of the node must be opened. */
  public StorageDirectory directory() {
    return directory;
  }

  /** Deletes the pages that a crash has left, which a purge would miss. It needs the lock. */
  public void deleteFormerPages() {
    directory.deleteSubdirectory(SharedLocation.PAGE_DIRECTORY);
  }

  public Optional<Store> store() {
    return store;
  }

  public FolderHolds holds() {
    return holds;
  }

  /** The folders of the references on the disk. */
  public Set<JobFolder> references() {
    return directory.references();
  }

  /** Fails all reads of evicted files, so that closing a replica waits for none. */
  @Override
  public void close() {
    store.ifPresent(some -> some.evicted().close());
  }
}
