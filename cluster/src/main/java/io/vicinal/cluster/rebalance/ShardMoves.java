package io.vicinal.cluster.rebalance;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.placement.ReplicaPlacement;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.raft.entry.ShardMove;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has shards go over to other nodes, step by step, as {@link ShardNodes} says. Every step is in the
 * log of the metadata. The node that leads the log of a shard takes the next one, whoever wanted
 * the move, so that it goes on when nodes are lost. Thread safe.
 */
public final class ShardMoves {
  private static final Logger logger = LoggerFactory.getLogger(ShardMoves.class);

  private final CollectionLifecycle lifecycle;
  private final OpenCollections collections;
  private final ShardContext context;
  private final RaftReconfiguration members;

  public ShardMoves(
      CollectionLifecycle lifecycle,
      OpenCollections collections,
      ShardContext context,
      RaftReconfiguration members) {
    this.lifecycle = lifecycle;
    this.collections = collections;
    this.context = context;
    this.members = members;
  }

  /** Begins the next step of the shards whose log this node leads. To be called repeatedly. */
  public void advance() {
    for (OpenCollection collection : collections.all()) {
      for (ShardLocation home : collection.homes()) {
        collection
            .shard(home.shard())
            .filter(shard -> shard.isLeader() && isDue(home.nodes(), shard))
            .ifPresent(shard ->
                members.begin(
                    home.group(), home.name(), () -> step(collection, home.shard(), shard)));
      }
    }
  }

  /** Also without a move: a leader that stood still may have taken a step of a former one. */
  private static boolean isDue(ShardNodes nodes, LocalShard shard) {
    return !nodes.isSettled() || !shard.log().members().equals(Set.copyOf(nodes.voters()));
  }

  /**
   * The log first, then the catalog: nobody is asked before it is a member, and nobody deletes what
   * it has while it is one.
   */
  private void step(OpenCollection collection, int number, LocalShard shard) {
    lifecycle.catchUp();
    ShardLocation home = collection.home(number);
    ShardNodes nodes = home.nodes();
    if (members.change(home.group(), shard.log(), nodes.voters()) && !nodes.isSettled()) {
      ShardNodes next = nodes.isSwitched() ? nodes.settled() : nodes.switched();
      ShardMove move = new ShardMove(home.entry().id(), number, nodes, next);
      if (lifecycle.metadata().move(move) == MetadataResult.DONE) {
        logger.info("{} is on {}; {} keep its log", home.name(), next.replicas(), next.members());
      }
    }
  }

  /**
   * Begins to have a shard on one more node, on one less, or on another instead.
   *
   * @param from a node that is to have it no longer
   * @param to a node that is to have it
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, {@link
   *     ErrorCode#UNKNOWN_COLLECTION}, or {@link ErrorCode#UNAVAILABLE} without a majority
   */
  void begin(String collection, int shard, Optional<String> from, Optional<String> to) {
    if (from.isEmpty() && to.isEmpty()) {
      throw Invalid.argument("a move from no node and to none; expected 'from', 'to', or both");
    }
    // A former move of the shard may take a step between the look at the catalog and the entry.
    MetadataResult result;
    do {
      result = lifecycle.metadata().move(move(lifecycle.placement(collection), shard, from, to));
    } while (result != MetadataResult.DONE);
  }

  private ShardMove move(
      CatalogEntry entry, int shard, Optional<String> from, Optional<String> to) {
    String name = "shard " + shard + " of collection '" + entry.spec().name() + "'";
    if (shard < 0 || shard >= entry.spec().shards()) {
      throw Invalid.argument(name + "; expected 0.." + (entry.spec().shards() - 1));
    }
    if (entry.splits().pending().isPresent()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, name + " is being split; move it when that is done");
    }
    ShardNodes present = entry.nodes().get(shard);
    // Where it goes to at present, if it does.
    List<String> now = present.switched().replicas();
    List<String> wanted = new ArrayList<>(now);
    if (from.isPresent() && !wanted.remove(from.get())) {
      throw Invalid.argument(name + " is not on node '" + from.get() + "'; it is on " + now);
    }
    if (to.isPresent()) {
      if (now.contains(to.get())) {
        throw Invalid.argument(name + " is on node '" + to.get() + "' already; it is on " + now);
      }
      requireAvailable(to.get());
      wanted.add(to.get());
    }
    if (wanted.size() < Math.min(ReplicaPlacement.MIN_REPLICAS, now.size())) {
      throw Invalid.argument(
          name
              + " would be on "
              + wanted
              + "; expected "
              + ReplicaPlacement.MIN_REPLICAS
              + " nodes or more");
    }
    ShardNodes next = present.movingTo(wanted);
    if (next.joining().size() >= next.replicas().size()) {
      // Ratis refuses that: those that are members could elect no leader without the new ones.
      throw Invalid.argument(
          name
              + " would go to "
              + next.joining()
              + " at once; expected fewer nodes than have it: wait for the moves under way");
    }
    return new ShardMove(entry.id(), shard, present, next);
  }

  /** Refuses a replica count that the shards of a collection cannot go to in one step. */
  void requireReachable(String collection, int replicas) {
    int fewest =
        lifecycle.latest(collection).replicas().stream().mapToInt(List::size).min().orElseThrow();
    String wanted = replicas + " replicas of collection '" + collection + "'";
    List<String> available = context.nodes().available();
    if (replicas < ReplicaPlacement.MIN_REPLICAS || replicas > available.size()) {
      throw Invalid.argument(
          wanted
              + "; expected "
              + ReplicaPlacement.MIN_REPLICAS
              + " or more, and at most one on each of "
              + available);
    }
    if (replicas >= 2 * fewest) {
      throw Invalid.argument(
          wanted
              + ", which has "
              + fewest
              + "; expected at most "
              + (2 * fewest - 1)
              + " in one step");
    }
  }

  private void requireAvailable(String node) {
    if (!context.nodes().names().contains(node)) {
      throw Invalid.argument("no node '" + node + "'; the nodes are " + context.nodes().names());
    }
    if (!context.nodes().available().contains(node)) {
      throw Invalid.argument("node '" + node + "' is drained; undrain it before");
    }
  }
}
