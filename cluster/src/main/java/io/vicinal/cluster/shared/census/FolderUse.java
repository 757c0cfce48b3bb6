package io.vicinal.cluster.shared.census;

import io.vicinal.core.shared.JobFolder;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says which folders of the store a node, or the whole cluster, still needs.
 *
 * @param kept those of the references on the disks, of the ledgers, and of staged uploads
 * @param held those that were held in memory, which happens only for a short time without a
 *     reference
 * @param awaited those that a replica has yet to give up for the purge in question
 * @param replicas those that the nodes have open, of any shard
 */
public record FolderUse(
    Set<JobFolder> kept, Set<JobFolder> held, Set<JobFolder> awaited, Set<Replica> replicas) {
  static final FolderUse NONE = new FolderUse(Set.of(), Set.of(), Set.of(), Set.of());

  /** How far a replica had applied the log of its shard before it listed its folders. */
  record Replica(UUID group, long applied) {}

  public static FolderUse ofKept(Set<JobFolder> kept) {
    return new FolderUse(kept, Set.of(), Set.of(), Set.of());
  }

  static FolderUse ofHeld(Set<JobFolder> held) {
    return new FolderUse(Set.of(), held, Set.of(), Set.of());
  }

  public FolderUse and(FolderUse other) {
    return new FolderUse(
        union(kept, other.kept),
        union(held, other.held),
        union(awaited, other.awaited),
        union(replicas, other.replicas));
  }

  /**
   * Also holds those of some folders whose shard has a replica that lacks an entry. Such a replica
   * may yet get a reference from its log, with a segment that a writer has uploaded.
   */
  FolderUse holdingUntil(long entry, List<JobFolder> folders) {
    Set<UUID> lagging =
        replicas.stream()
            .filter(replica -> replica.applied() < entry)
            .map(Replica::group)
            .collect(Collectors.toSet());
    return and(
        ofHeld(
            folders.stream()
                .filter(folder -> lagging.contains(folder.group()))
                .collect(Collectors.toSet())));
  }

  private static <T> Set<T> union(Set<T> some, Set<T> others) {
    return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
  }

  boolean needs(JobFolder folder) {
    return kept.contains(folder) || held.contains(folder);
  }

  /** Whether a purge must wait for a folder. It does not wait for a snapshot or a clone. */
  boolean delaysPurge(JobFolder folder) {
    return awaited.contains(folder) || (held.contains(folder) && !kept.contains(folder));
  }
}
