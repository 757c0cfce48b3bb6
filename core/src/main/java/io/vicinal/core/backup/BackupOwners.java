package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which cluster made each backup in a directory, so that no other prunes it. An object
 * store has one {@link StoreOwner} instead, and no foreign backups. Thread safe.
 *
 * <p>Releases before 0.3 recorded no owner. Their backups count as a cluster's own only if it has a
 * data directory of such a release. So an upgraded node goes on pruning them, and one that starts
 * on an empty disk does not.
 *
 * <p>A name is that of a cluster backup, which covers its parts, or an address such as {@code
 * books@monday}.
 */
public final class BackupOwners {
  private static final Logger logger = LoggerFactory.getLogger(BackupOwners.class);

  private static final String FILE = "owners.json";

  /** The UUID version of data directories since release 0.3. Earlier ones have version 4. */
  private static final long ID_VERSION = 8;

  private static final int VERSION_SHIFT = 12;

  private static final Set<UUID> NOBODY = Set.of(new UUID(0, 0));

  private final ClusterShelf clusters;
  private final BackupRepository repository;
  private final StoreAccess access;
  private final Set<UUID> cluster;

  BackupOwners(
      ClusterShelf clusters, BackupRepository repository, StoreAccess access, Set<UUID> cluster) {
    this.clusters = clusters;
    this.repository = repository;
    this.access = access;
    this.cluster = Set.copyOf(cluster);
  }

  /** A random identity for a new data directory, which has made no backup without a record. */
  public static UUID newDirectoryId() {
    UUID random = UUID.randomUUID();
    long unversioned = random.getMostSignificantBits() & ~(0xFL << VERSION_SHIFT);
    return new UUID(unversioned | (ID_VERSION << VERSION_SHIFT), random.getLeastSignificantBits());
  }

  /** Whether a release before 0.3 made the data directory with that identity. */
  public static boolean isOfEarlierRelease(UUID directory) {
    return directory.version() != ID_VERSION;
  }

  /** The names of the backups of other clusters, sorted, with unfinished ones. */
  public List<String> foreign() {
    if (access.isShared()) {
      return List.of();
    }
    return read().entrySet().stream()
        .filter(each -> !isOwn(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Records a backup as this cluster's. One that does not exist yet stays until the next change.
   */
  public void add(String name) {
    change(owners -> owners.put(name, cluster));
  }

  /** Makes every backup this cluster's. */
  public void claim() {
    change(owners -> owners.replaceAll((name, former) -> cluster));
  }

  private boolean isOwn(Set<UUID> owner) {
    return owner.isEmpty()
        ? cluster.stream().anyMatch(BackupOwners::isOfEarlierRelease)
        : !Collections.disjoint(owner, cluster);
  }

  private void change(Consumer<Map<String, Set<UUID>>> change) {
    if (access.isShared()) {
      return;
    }
    synchronized (access) {
      Map<String, Set<UUID>> owners = read();
      // Nodes come and go, so the record follows the cluster.
      owners.replaceAll((name, owner) -> isOwn(owner) ? cluster : owner);
      change.accept(owners);
      ObjectNode json = ObjectLayout.newDocument();
      ObjectNode backups = json.putObject("backups");
      owners.forEach((name, owner) -> StoreOwner.writeNodes(owner, backups.putObject(name)));
      access.run(() -> repository.writeDocument(FILE, json));
    }
  }

  /** The owner of each existing backup; no nodes where none is recorded. */
  private Map<String, Set<UUID>> read() {
    Map<String, Set<UUID>> owners = new TreeMap<>();
    clusters.begun().forEach(name -> owners.put(name, Set.of()));
    for (SnapshotAddress address : access.call(repository::addresses)) {
      if (!owners.containsKey(address.snapshot())) {
        owners.put(address.toString(), Set.of());
      }
    }
    try {
      Optional<StoredJson> json = access.call(() -> repository.readDocument(FILE));
      if (json.isPresent()) {
        json.get().requireVersion(ObjectLayout.VERSIONS);
        json.get()
            .objects("backups")
            .forEach((name, owner) -> owners.replace(name, StoreOwner.readNodes(owner)));
      }
    } catch (DamagedFileException e) {
      logger.warn(
          "these backups are not pruned until the directory is claimed: {}", e.getMessage());
      owners.replaceAll((name, unknown) -> NOBODY);
    }
    return owners;
  }
}
