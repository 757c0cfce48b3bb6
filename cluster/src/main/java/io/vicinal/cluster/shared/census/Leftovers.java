package io.vicinal.cluster.shared.census;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.shared.store.StoredObjects;
import io.vicinal.core.shared.JobFolder;
import java.util.List;
import java.util.Optional;

/**
 * Describes the garbage that a sweep has had to leave in the store.
 *
 * @param exist whether a node still needs any of it, or could not tell
 * @param delayPurge whether a purge must wait for a later sweep
 * @param obstacle why nothing could be deleted, such as a node that does not answer
 */
public record Leftovers(boolean exist, boolean delayPurge, Optional<VicinalException> obstacle) {
  public static final Leftovers NONE = new Leftovers(false, false, Optional.empty());

  /**
   * Deletes those of some folders that no node needs. Their shards' ledgers must lack them.
   *
   * @param entry a replica that has not applied this entry keeps all folders of its shard
   */
  public static Leftovers ofDeleting(
      List<JobFolder> garbage,
      StoredObjects<JobFolder> stored,
      long entry,
      Census census,
      Optional<Census.Purge> purge) {
    if (garbage.isEmpty()) {
      return NONE;
    }
    FolderUse use;
    try {
      use = census.take(purge).holdingUntil(entry, garbage);
    } catch (VicinalException e) {
      return new Leftovers(true, true, Optional.of(e));
    }
    garbage.stream().filter(folder -> !use.needs(folder)).forEach(stored::delete);
    List<JobFolder> left = garbage.stream().filter(use::needs).toList();
    return new Leftovers(
        !left.isEmpty(), left.stream().anyMatch(use::delaysPurge), Optional.empty());
  }

  /** The same after a sweep that must be repeated in any case. */
  public Leftovers incomplete() {
    return new Leftovers(true, delayPurge, obstacle);
  }

  /** Throws the obstacle, if there was one. */
  public void requireNoObstacle() {
    if (obstacle.isPresent()) {
      throw obstacle.get();
    }
  }
}
