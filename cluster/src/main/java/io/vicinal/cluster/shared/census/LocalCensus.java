package io.vicinal.cluster.shared.census;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.shared.JobFolder;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Answers a census for this node. Thread safe.
 *
 * @param replicas those that are open
 * @param hasOtherFiles whether the node has files of the shard with some log outside an open
 *     replica, as during a copy
 */
public record LocalCensus(
    BackedDisk disk, Supplier<List<LocalShard>> replicas, Predicate<UUID> hasOtherFiles)
    implements Census.Member {
  @Override
  public Census.Listing list(Optional<Census.Purge> purge) {
    FolderHolds.Mark mark = disk.holds().mark();
    // First, so that the listing has no reference that a finished purge has deleted.
    Optional<Set<JobFolder>> awaited = purge.map(this::awaitedBy).orElse(Optional.of(Set.of()));
    Set<JobFolder> kept = new HashSet<>();
    Set<FolderUse.Replica> progress = new HashSet<>();
    for (LocalShard shard : replicas.get()) {
      progress.add(new FolderUse.Replica(shard.group(), progressOf(shard)));
      kept.addAll(foldersOfLog(shard));
    }
    Set<JobFolder> references = disk.references();
    kept.addAll(references);
    return new Census.Listing(
        mark, new FolderUse(kept, Set.of(), awaited.orElse(references), progress));
  }

  /** Empty while files of the shard lie outside an open replica, so that any folder may count. */
  private Optional<Set<JobFolder>> awaitedBy(Census.Purge purge) {
    if (hasOtherFiles.test(purge.group())) {
      return Optional.empty();
    }
    return Optional.of(
        replicas.get().stream()
            .filter(shard -> shard.group().equals(purge.group()))
            .findAny()
            .map(shard -> shard.engine().maintenance().purge().awaitedFolders(purge.entry()))
            .orElse(Set.of()));
  }

  /**
   * A replica that could give its uploads to a new one counts as that new replica would. It could
   * while its log has its beginning, and while a copy of its state is under way.
   */
  private long progressOf(LocalShard shard) {
    long applied = shard.appliedSequence();
    long firstUpload = shard.engine().transactions().ledger().firstUpload();
    boolean mayBeReplayed =
        firstUpload > 0
            && (hasOtherFiles.test(shard.group()) || shard.log().hasEntriesBefore(firstUpload));
    return mayBeReplayed ? 0 : applied;
  }

  private static Set<JobFolder> foldersOfLog(LocalShard shard) {
    SegmentExchange exchange = shard.engine().maintenance().exchange();
    if (!exchange.isInUse()) {
      return Set.of();
    }
    // Its log may end with an entry that publishes a folder, and that is yet to be applied.
    if (!shard.isReady()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, shard.name() + " has not caught up");
    }
    return shard.engine().transactions().folders(shard.group());
  }

  @Override
  public Set<JobFolder> heldSince(FolderHolds.Mark mark) {
    return disk.holds().heldSince(mark);
  }
}
