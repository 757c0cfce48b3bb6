package io.vicinal.cluster.shared;

import io.vicinal.core.shared.JobFolder;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says which folders of the store a node, or the whole cluster, still needs.
 *
 * @param kept those of the references on the disks, and of the ledgers
 * @param held those that were held in memory, which happens only for a short time without a
 *     reference
 * @param awaited those that a replica has yet to give up for the purge in question
 */
record FolderUse(Set<JobFolder> kept, Set<JobFolder> held, Set<JobFolder> awaited) {
  static final FolderUse NONE = new FolderUse(Set.of(), Set.of(), Set.of());

  FolderUse and(FolderUse other) {
    return new FolderUse(
        union(kept, other.kept), union(held, other.held), union(awaited, other.awaited));
  }

  private static Set<JobFolder> union(Set<JobFolder> some, Set<JobFolder> others) {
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
