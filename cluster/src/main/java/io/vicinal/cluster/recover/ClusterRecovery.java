package io.vicinal.cluster.recover;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.membership.NodeFile;
import io.vicinal.cluster.node.Closer;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.remote.SegmentStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Makes the data directory of a standalone node from the directories of stopped members of a
 * cluster that has lost its majority. The survivors are locked and only read. For one thread.
 *
 * <p>Every entry in a survivor's log counts, since a follower cannot tell which ones its leader has
 * acknowledged. The result has a new identity, so no member of the old cluster takes it for a peer.
 *
 * <p>The first file of the result is {@link DataDirectory#RECOVERING}, with which nothing opens it.
 * That file is deleted when all others are durable.
 */
public final class ClusterRecovery implements AutoCloseable {

  private final Closer locks;
  private final ShardedOptions options;
  private final RecoveredCatalog catalog;
  private final List<CollectionPlan> collections;
  private final List<String> warnings;
  private final Path target;

  private ClusterRecovery(
      Closer locks,
      ShardedOptions options,
      RecoveredCatalog catalog,
      List<CollectionPlan> collections,
      List<String> warnings,
      Path target) {
    this.locks = locks;
    this.options = options;
    this.catalog = catalog;
    this.collections = collections;
    this.warnings = warnings;
    this.target = target;
  }

  /**
   * Locks the survivors, verifies their files, and finds out what can be recovered. Writes nothing.
   *
   * @param directories one or more
   * @param into the new directory, which is empty or absent
   * @param options their encryption is that of the survivors and of the result
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE} if a node runs; {@link
   *     ErrorCode#INVALID_ARGUMENT} for directories of different clusters, or a target in use
   */
  public static ClusterRecovery plan(List<Path> directories, Path into, ShardedOptions options) {
    Closer locks = new Closer();
    try {
      List<Survivor> survivors = Survivors.open(directories, options.encryption(), locks);
      Path target = RecoveryTarget.require(into, survivors);
      List<String> warnings = new ArrayList<>();
      RecoveredCatalog catalog = RecoveredCatalog.of(survivors, warnings::add);
      LostEntries.ofCatalog(catalog, survivors).ifPresent(warnings::add);
      List<CollectionPlan> collections =
          catalog.catalog().entries().stream()
              .map(entry -> CollectionPlan.of(entry, catalog, survivors))
              .toList();
      return new ClusterRecovery(locks, options, catalog, collections, warnings, target);
    } catch (RuntimeException | Error e) {
      locks.runAfter(e);
      throw e;
    }
  }

  /** Says where each shard comes from and what may be missing, in lines for an operator. */
  public List<String> report() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "collections, aliases and API keys: from node '%s' up to entry %d"
            .formatted(catalog.source().node(), catalog.end().sequenceNumber()));
    lines.addAll(warnings);
    collections.forEach(plan -> lines.addAll(plan.report()));
    if (catalog.catalog().entries().stream()
        .anyMatch(entry -> SharingRules.isShared(entry.spec().schema()))) {
      lines.add(
          "shared collections may have records only in the store: keep its objects, delete its"
              + " owner.json, and start the new node with the same shared.location");
    }
    lines.add(
        "%d collections, %d shards, %d of them missing"
            .formatted(
                collections.size(),
                collections.stream().mapToInt(plan -> plan.shards().size()).sum(),
                collections.stream().mapToLong(CollectionPlan::missingShards).sum()));
    return lines;
  }

  /**
   * Writes the new directory. If that fails, what is left of it cannot be opened.
   *
   * @param losses is told of those that only writing reveals
   */
  public void run(Consumer<String> losses) {
    run(Optional.empty(), losses);
  }

  /**
   * Writes the new directory of a node that may have a store of shared segments.
   *
   * @param store that of the cluster's shared segments, from which the logs' patches read evicted
   *     rows; it is only read
   */
  public void run(Optional<SegmentStore> store, Consumer<String> losses) {
    Optional<SharedLocation> location =
        store.map(some -> new SharedLocation(some, target, OptionalLong.empty()));
    try (BackedDisk disk =
        new BackedDisk(FileSystemDirectory.openPrivate(target), location, options)) {
      run(disk.directory(), losses);
    }
  }

  /** Writes the new directory through a view of the target. */
  void run(StorageDirectory directory, Consumer<String> losses) {
    DirectoryLock lock = directory.lock();
    try {
      RecoveryTarget.requireEmpty(target);
      directory.create(DataDirectory.RECOVERING).close();
      directory.sync();
      StorageDirectory home = options.encryption().open(directory).files();
      MembersFile.create(home, Feature.NEWEST_VERSION);
      catalog.writeTo(home);
      writeShards(home, losses);
      // Last, because older releases do not know the mark, and refuse a catalog without this.
      NodeFile.createStandalone(home);
      directory.delete(DataDirectory.RECOVERING);
      directory.sync();
    } finally {
      lock.close();
    }
  }

  private void writeShards(StorageDirectory home, Consumer<String> losses) {
    DatabaseMemory memory = new DatabaseMemory(home.location(), DatabaseMemory.newAllocator());
    try (DatabaseThreads threads = DatabaseThreads.start(options)) {
      ShardRebuild rebuild =
          new ShardRebuild(home, threads.engineOptions(options).keepingExpired(), memory, losses);
      for (CollectionPlan plan : collections) {
        for (int shard = 0; shard < plan.shards().size(); shard++) {
          rebuild.write(plan, shard);
        }
      }
    } finally {
      memory.release();
    }
  }

  /** Unlocks the survivors. */
  @Override
  public void close() {
    locks.run();
  }
}
