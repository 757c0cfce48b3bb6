package io.vicinal.cluster.shared.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the owner of a store from a cluster on copies of its disks, which has the same identity.
 * Thread safe.
 *
 * <p>The owner keeps raising a number in its catalog, and writes the number to the store
 * afterwards. The store therefore never has a greater number than the owner's catalog. A copy finds
 * a greater one, and does not catch up, because it then raises its own number no more.
 */
public final class StoreGeneration {
  /** The key of the object. It is apart from the owner's, so that no renewal undoes a promotion. */
  public static final String KEY = "generation.json";

  /** A copy that is younger than this may pass for the owner, if it renews first. */
  public static final Duration INTERVAL = Duration.ofMinutes(1);

  private static final Logger logger = LoggerFactory.getLogger(StoreGeneration.class);
  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final String GENERATION = "generation";

  private final ObjectStore objects;
  private final Supplier<Set<UUID>> cluster;
  private final MetadataLog metadata;
  private final StorageDirectory disk;
  private volatile long dueAt;
  private volatile boolean isRenewing;
  private volatile boolean isFailing;

  /**
   * Sends no request yet.
   *
   * @param cluster see {@link StoreOwner}
   * @param now the time of the first renewal, in nanoseconds
   */
  public StoreGeneration(
      ObjectStore objects,
      Supplier<Set<UUID>> cluster,
      MetadataLog metadata,
      StorageDirectory disk,
      long now) {
    this.disk = disk;
    this.objects = objects;
    this.cluster = cluster;
    this.metadata = metadata;
    this.dueAt = now;
  }

  /**
   * Fails if this cluster runs on older disks than the one that has last used the store.
   *
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE} if it does
   */
  public void requireCurrent() {
    long stored = read();
    if (stored > metadata.storeGeneration()) {
      metadata.awaitLatest();
    }
    if (stored > metadata.storeGeneration()) {
      throw new VicinalException(
          ErrorCode.DIRECTORY_IN_USE,
          ("%s was used by a later state of this cluster: it has generation %d, and these disks"
                  + " have generation %d. To get the latest records, promote the store's versions"
                  + " on an empty cluster. To go on with these disks, give them a store that no"
                  + " other cluster uses, such as a copy of this one, and delete %s there. The"
                  + " nodes then delete the objects of all later writes in that store")
              .formatted(objects.location(), stored, metadata.storeGeneration(), KEY));
    }
  }

  /** The number in the store; 0 if there is none, or if a former owner has written it. */
  private long read() {
    Optional<StoredJson> json = objects.get(KEY).map(this::decode);
    json.ifPresent(some -> some.requireVersion(VERSIONS));
    return json.filter(some -> !Collections.disjoint(StoreOwner.readNodes(some), cluster.get()))
        .map(some -> some.number(GENERATION))
        .orElse(0L);
  }

  private StoredJson decode(ByteBuffer bytes) {
    String location = objects.location(KEY);
    try {
      return StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    } catch (DamagedFileException e) {
      throw new VicinalException(
          ErrorCode.DAMAGED_FILE,
          e.getMessage() + "; delete that object, and the owner of the store writes it anew",
          e);
    }
  }

  /** Starts a renewal if one is due, and this node leads the catalog. For one thread. */
  public void advance(Executor thread, long now) {
    if (isRenewing || now - dueAt < 0 || !metadata.isLeader() || !isStoreInUse()) {
      return;
    }
    dueAt = now + INTERVAL.toNanos();
    isRenewing = true;
    thread.execute(this::renewInBackground);
  }

  /** The objects of a collection outlast its sharing, and so must the renewals. */
  private boolean isStoreInUse() {
    return metadata.storeGeneration() > 0
        || metadata.entries().stream()
            .anyMatch(each -> SharingRules.isShared(each.spec().schema()));
  }

  private void renewInBackground() {
    try {
      renew();
      isFailing = false;
    } catch (RuntimeException e) {
      if (!isFailing && !Thread.currentThread().isInterrupted()) {
        logger.warn("Cannot renew the claim on the store of shared segments: {}", e.toString());
      }
      isFailing = true;
    } finally {
      isRenewing = false;
    }
  }

  private void renew() {
    // Copies of disks that the cluster has since replaced must find the number too.
    Set<UUID> nodes = new StoreOwner(objects, cluster.get()).read();
    if (Collections.disjoint(nodes, cluster.get())) {
      return;
    }
    nodes.addAll(cluster.get());
    requireCurrent();
    // A full disk would stop the log of a standalone node until its restart.
    DiskLevels.requireRoom(disk, 0, "raise the generation of the store");
    MetadataResult unused = metadata.raiseStoreGeneration();
    ObjectNode json = ChecksummedJson.create().put("formatVersion", VERSIONS.newest());
    StoreOwner.writeNodes(nodes, json);
    objects.put(KEY, ChecksummedJson.encode(json.put(GENERATION, metadata.storeGeneration())));
  }
}
