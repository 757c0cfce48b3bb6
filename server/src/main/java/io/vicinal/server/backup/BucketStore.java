package io.vicinal.server.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.CancellableStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.backup.ShelvedBackup;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.config.Bucket;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.store.ObjectStores;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps backups in a bucket of any cloud. The node starts without waiting for the bucket. */
public final class BucketStore implements ConfiguredStore {
  private static final Logger LOG = LoggerFactory.getLogger(BucketStore.class);

  /** Other nodes make and delete backups, too. */
  private static final long REFRESH_MINUTES = 10;

  private final String name;
  private final SegmentStore objects;
  private final Supplier<Set<UUID>> cluster;
  private final Compression compression;
  private final NewestBackups newest = new NewestBackups();
  private final ExecutorService requests;
  private final ScheduledExecutorService timer;
  private volatile Encryption encryption;
  private volatile BackupStore store;

  private BucketStore(
      String name,
      SegmentStore objects,
      Supplier<Set<UUID>> cluster,
      Compression compression,
      Encryption encryption) {
    this.name = name;
    this.requests = Executors.newCachedThreadPool(DatabaseThreads.named(name));
    this.timer =
        Executors.newSingleThreadScheduledExecutor(DatabaseThreads.named(name + "-metrics"));
    this.objects = objects;
    this.cluster = cluster;
    this.compression = compression;
    this.encryption = encryption;
    this.store = newStore();
  }

  /**
   * Makes the client, and lists the backups in the background, which logs what is wrong.
   *
   * @param cluster see {@link StoreOwner}
   */
  public static ConfiguredStore open(
      LakeLocation location,
      ObjectStores stores,
      Supplier<Set<UUID>> cluster,
      Compression compression,
      Encryption encryption) {
    Bucket.Cloud cloud = location.bucket().orElseThrow().cloud();
    SegmentStore objects = stores.open(location, NodeConfiguration.Backups.optionOf(cloud));
    BucketStore opened = new BucketStore(cloud.label(), objects, cluster, compression, encryption);
    Future<?> unused =
        opened.timer.scheduleWithFixedDelay(
            () -> opened.newest.refresh(opened.store), 0, REFRESH_MINUTES, TimeUnit.MINUTES);
    return opened;
  }

  private BackupStore newStore() {
    return BackupStore.of(objects, compression, encryption, requests, InstantSource.system());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public BackupStore backups() {
    return store;
  }

  @Override
  public NewestBackups newest() {
    return newest;
  }

  @Override
  public boolean mayNeedFormerKey() {
    return encryption.keys().size() > 1;
  }

  @Override
  public synchronized void changeKey(KeyEncryptionKey key) {
    encryption = encryption.followedBy(key);
    if (new StoreOwner(objects, cluster.get()).isAnother()) {
      LOG.warn(
          "{} belongs to another cluster, and may still need the former key", objects.location());
      store = newStore();
    } else {
      store.changeKey(key);
    }
  }

  @Override
  public void requireOwned(Progress progress) {
    if (!new StoreOwner(new CancellableStore(objects, requests, progress), cluster.get()).renew()) {
      throw new VicinalException(
          ErrorCode.DIRECTORY_IN_USE,
          objects.location()
              + " holds the backups of another cluster, which this one may only read. Choose"
              + " another prefix. Or, if this one replaces it, restore a backup and then run"
              + " 'vicinal backup claim "
              + name
              + "', which lets it prune them");
    }
  }

  @Override
  public synchronized void claim() {
    // Refuses a cluster that lacks the key.
    List<ShelvedBackup> unused = store.list();
    new StoreOwner(objects, cluster.get()).claim();
    encryption.keys().stream().findFirst().ifPresent(store::changeKey);
  }

  @Override
  public void close() {
    store.close();
    timer.shutdownNow();
    requests.shutdownNow();
    objects.close();
  }
}
