package io.vicinal.cluster.job;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.replica.DamagedReplica;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.StateOffers;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.engine.collection.SegmentExchange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Tells how far the replicas on this node are with the purge of a collection. Thread safe. */
public record LocalPurges(
    CollectionLifecycle lifecycle,
    OpenCollections collections,
    StateOffers offers,
    SharedSegments shared) {
  private static final String AGAIN = ". Remove the cause, and purge again";
  private static final String RETRIED =
      ". The nodes retry the purge every minute; to wait for its end, run it again";

  /**
   * The answer to {@link Kind#PURGE_STATE}.
   *
   * @param isDone whether every purge that was acknowledged before the question is finished
   * @param failures why replicas do not get on, each with its remedy
   * @param snapshots those that may have deleted values
   * @param stagedBatches the ids of those that are neither committed nor discarded
   */
  record State(
      boolean isDone, List<String> failures, Set<String> snapshots, Set<UUID> stagedBatches) {}

  /** Answers the request of another node. */
  public ByteBuffer answer(UUID collection) {
    return PeerJson.encode(state(collection));
  }

  State state(UUID collection) {
    String name = nameOf(collection);
    OpenCollection open = collections.withLayout(collection);
    if (!open.missing().isEmpty()
        || open.homes().stream().anyMatch(home -> new DamagedReplica(home).hasRemains())) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "a replica of '" + name + "' is being copied here");
    }
    boolean isDone = true;
    boolean isShared = false;
    List<String> failures = new ArrayList<>();
    Set<String> snapshots = new HashSet<>();
    Set<UUID> staged = new HashSet<>();
    for (LocalShard shard : open.shards()) {
      shard.latest().run();
      // Sooner than the node's maintenance would.
      shard.purge().run(System.nanoTime());
      EnginePurge files = shard.engine().maintenance().purge();
      isDone &= shard.purge().isFinished() && !offers.keepsFilesOf(shard.group());
      files.failure().ifPresent(why -> failures.add(why + RETRIED));
      SegmentExchange exchange = shard.engine().maintenance().exchange();
      isShared |= exchange.isInUse();
      if (shard.isLeader()) {
        exchange.purgeFailure().ifPresent(why -> failures.add(why + RETRIED));
      }
      snapshots.addAll(files.snapshotsWithOwnValues());
      staged.addAll(shard.engine().transactions().parts().keySet());
    }
    // After the open ones: a replica is closed before its files are deleted.
    if (open.homes().stream()
        .anyMatch(home -> open.shard(home.shard()).isEmpty() && home.hasLeftFiles())) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "a replica of '" + name + "' has moved, and is not deleted yet");
    }
    if (isDone) {
      // Its shards from before a split may be among them.
      lifecycle.deleteLeftovers().forEach(why -> failures.add(why + AGAIN));
      isDone = purgeStore(isShared, why -> failures.add(why + AGAIN));
    }
    return new State(isDone && failures.isEmpty(), failures, snapshots, staged);
  }

  /** Returns whether the objects of other shards no longer have the collection's deleted values. */
  private boolean purgeStore(boolean isShared, Consumer<String> failures) {
    try {
      return isShared ? shared.purgeOtherShards() : shared.purgeOtherShardsIfAnyLeft();
    } catch (VicinalException e) {
      failures.accept("" + e.getMessage());
      return false;
    }
  }

  /** Its present name, by the latest catalog. */
  String nameOf(UUID collection) {
    lifecycle.catchUp();
    return lifecycle.metadata().entries().stream()
        .filter(entry -> entry.uuid().equals(collection) && !entry.isDropped())
        .map(entry -> entry.spec().name())
        .findAny()
        .orElseThrow(() -> ended(collection));
  }

  private VicinalException ended(UUID layout) {
    return lifecycle.wasSplit(layout)
        ? new VicinalException(
            ErrorCode.SHARD_FROZEN, "the collection was split during its purge; repeat it")
        : new VicinalException(
            ErrorCode.UNKNOWN_COLLECTION,
            "the collection was replaced or dropped during its purge; repeat it");
  }
}
