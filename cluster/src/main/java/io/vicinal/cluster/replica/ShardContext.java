package io.vicinal.cluster.replica;

import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.search.SearchCache;
import io.vicinal.cluster.search.remote.PeerLoads;
import io.vicinal.cluster.transaction.SegmentAdmission;
import io.vicinal.cluster.write.WriteBudget;
import io.vicinal.cluster.write.WriteThrottle;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentVersions;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/**
 * What the shards of a database share.
 *
 * @param mode how they are opened
 * @param engineOptions for every engine
 * @param memory of every engine, and of batches on their way into one
 * @param budget of writes that are not in an engine yet
 * @param forwarded of writes that wait for the leader of their log
 * @param throttle slows the writes to shards whose uploads lag
 * @param searchers the threads that help callers to search
 * @param openers where shards are opened and closed beside each other
 * @param membership who this node is
 * @param nodes who else there is
 * @param begun which of them have been complete
 * @param loads of other nodes
 * @param cache of repeated searches
 * @param room for segments from outside
 * @param uploads holds those segments until they are staged. It is no collection's directory, which
 *     a split deletes
 * @param disk refuses new data before the disk is full
 */
public record ShardContext(
    ShardMode mode,
    EngineOptions engineOptions,
    DatabaseMemory memory,
    WriteBudget budget,
    WriteBudget forwarded,
    WriteThrottle throttle,
    Executor searchers,
    Executor openers,
    Membership membership,
    ClusterNodes nodes,
    InitializedShards begun,
    PeerLoads loads,
    SearchCache cache,
    SegmentAdmission room,
    StorageDirectory uploads,
    DiskGuard disk) {
  /** The directory of a node, and the guard of its disk. */
  public record NodeDisk(StorageDirectory files, DiskGuard guard) {}

  /**
   * What the shards of a node share.
   *
   * @param agreedVersion the format version that all nodes have
   */
  public static ShardContext of(
      ShardMode mode,
      NodeDisk node,
      ShardedOptions options,
      Membership membership,
      DatabaseMemory memory,
      DatabaseThreads threads,
      IntSupplier agreedVersion) {
    SegmentVersions segmentVersions =
        new SegmentVersions(
            () -> agreedVersion.getAsInt() >= Feature.BLOCK_CHECKSUMS.version(),
            () ->
                agreedVersion.getAsInt() >= Feature.IVF_CELLS.version()
                    ? IndexRevision.CELLS
                    : IndexRevision.INITIAL);

    return new ShardContext(
        mode,
        mode.engineOptions(threads.engineOptions(options).with(segmentVersions)),
        memory,
        new WriteBudget(options.maxWriteBytes(), options.budget()),
        new WriteBudget(options.maxWriteBytes(), options.budget()),
        new WriteThrottle(node.guard()::room, options.maxWriteBytes() / 4, System::nanoTime),
        threads.searchers(),
        threads.openers(),
        membership,
        new ClusterNodes(membership),
        new InitializedShards(node.files()),
        new PeerLoads(),
        new SearchCache(options.searchCacheBytes(), options.budget()),
        new SegmentAdmission(node.files()::freeBytes, options.budget()),
        node.files(),
        node.guard());
  }
}
