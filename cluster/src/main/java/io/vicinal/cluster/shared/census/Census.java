package io.vicinal.cluster.shared.census;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.core.shared.JobFolder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Finds the folders of the store that any node needs, in two rounds. In the first round each node
 * lists its references and its ledgers. In the second round it names every folder that it has held
 * since the first began. A folder that neither round names was needed nowhere between the rounds,
 * and only a reference or a ledger can pass a folder on, so it is never needed again.
 */
@FunctionalInterface
public interface Census {
  /** The purge of an entry in the log of a shard. */
  record Purge(UUID group, long entry) {}

  /** The answer of a node in the first round. */
  record Listing(FolderHolds.Mark mark, FolderUse use) {}

  /** One node. Its calls fail with {@link ErrorCode#UNAVAILABLE} if it cannot tell. */
  interface Member {
    Listing list(Optional<Purge> purge);

    Set<JobFolder> heldSince(FolderHolds.Mark mark);
  }

  /**
   * Takes a census.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if a node cannot tell
   */
  FolderUse take(Optional<Purge> purge);

  /** Takes the two rounds. */
  static FolderUse among(List<? extends Member> nodes, Optional<Purge> purge) {
    List<Listing> listings = nodes.stream().map(node -> node.list(purge)).toList();
    FolderUse all = FolderUse.NONE;
    for (int i = 0; i < nodes.size(); i++) {
      Listing listing = listings.get(i);
      Set<JobFolder> held = nodes.get(i).heldSince(listing.mark());
      all = all.and(listing.use()).and(FolderUse.ofHeld(held));
    }
    return all;
  }
}
