package io.vicinal.server;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.server.backup.BackupJobs;
import io.vicinal.server.backup.BucketStore;
import io.vicinal.server.backup.ConfiguredStore;
import io.vicinal.server.backup.DirectoryStore;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.rest.BackupService;
import io.vicinal.server.store.ObjectStores;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The stores of a node's backups, which are encrypted as its collections are. Thread safe.
 *
 * @param stores the default one first
 * @param database that of the node, once it is open
 */
record NodeBackups(List<ConfiguredStore> stores, Supplier<ShardedDatabase> database)
    implements BackupService, AutoCloseable {
  /**
   * Opens those that are configured.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if one can never be used
   */
  static NodeBackups open(
      NodeConfiguration.Backups options,
      CloudOptions clouds,
      Encryption encryption,
      Supplier<ShardedDatabase> database) {
    List<ConfiguredStore> stores = new ArrayList<>();
    try {
      options
          .directory()
          .ifPresent(
              path -> stores.add(DirectoryStore.open(path, options.compression(), encryption)));
      for (LakeLocation location : options.inBuckets()) {
        stores.add(
            BucketStore.open(
                location,
                new ObjectStores(options.s3(), clouds),
                () -> database.get().admin().dataDirectories(),
                options.compression(),
                encryption));
      }
      return new NodeBackups(List.copyOf(stores), database);
    } catch (RuntimeException e) {
      stores.forEach(ConfiguredStore::close);
      throw e;
    }
  }

  @Override
  public BackupJobs in(Optional<String> name) {
    if (stores.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "this node has no backups; set backups.directory, backups.s3.uri, backups.azure.uri or"
              + " backups.gcs.uri, and start it again");
    }
    String wanted = name.orElse(stores.get(0).name());
    for (ConfiguredStore store : stores) {
      if (store.name().equals(wanted)) {
        return new BackupJobs(store, database.get());
      }
    }
    // An address in its place might contain credentials.
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        (wanted.matches("[\\w-]*") ? "no store '" + wanted + "'" : "no such store")
            + "; expected the name of one that this node has: "
            + stores.stream().map(ConfiguredStore::name).toList());
  }

  boolean mayNeedFormerKey() {
    return stores.stream().anyMatch(ConfiguredStore::mayNeedFormerKey);
  }

  /** See {@link ConfiguredStore#changeKey}. */
  void changeKey(KeyEncryptionKey key) {
    stores.forEach(store -> store.changeKey(key));
  }

  /** The time of each collection's newest backup in any store. */
  Map<String, Instant> newest() {
    return stores.stream()
        .flatMap(store -> store.newest().ofCollections().entrySet().stream())
        .collect(
            Collectors.toMap(
                Map.Entry::getKey,
                Map.Entry::getValue,
                (one, other) -> one.isAfter(other) ? one : other));
  }

  @Override
  public void close() {
    stores.forEach(ConfiguredStore::close);
  }
}
