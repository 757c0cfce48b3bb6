package io.vicinal.cluster.collection;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.replica.RemoteLog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node whose catalog lags from leading reads and writes of a retained collection.
 *
 * <p>A drop returns only when, for each shard, all its nodes have confirmed the drop or its log has
 * a fence. The fence is an entry, so it binds every later leader, until {@link FenceRemoval} ends
 * it. It is raised after the catalog has changed: a crash in between leaves nothing to undo, and no
 * caller who was told of a success. Thread safe.
 */
record DropFence(
    MetadataLog metadata,
    CatalogAnnouncer announcer,
    OpenCollections collections,
    Peers peers,
    Membership membership) {
  private static final Logger logger = LoggerFactory.getLogger(DropFence.class);

  /** A shard of a retained collection, as the catalog has it: it need not be open here. */
  private record Shard(CatalogEntry retained, int number, List<String> members) {
    UUID group() {
      return Placement.group(retained.uuid(), number);
    }

    DroppedCollection drop() {
      return retained.dropped().orElseThrow();
    }
  }

  /**
   * Announces that collections are retained, and fences the shards of nodes that do not confirm.
   * Earlier collections of their names are fenced too: the caller may be repeating a replacement
   * that ended before its fence.
   *
   * @param names those that they had
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if a shard may still take writes
   */
  void raise(List<String> names) {
    if (names.isEmpty()) {
      return;
    }
    Set<String> lagging = announcer.announce();
    Set<UUID> unfenced = fenceAndWait(retainedOn(lagging, names));
    if (!unfenced.isEmpty()) {
      requireConfirmed(names, unfenced, announcer.announceTo(lagging));
    }
  }

  /** The shards that some nodes have of the retained collections of some names. */
  private List<Shard> retainedOn(Set<String> nodes, List<String> names) {
    return metadata.entries().stream()
        .filter(entry -> entry.dropped().filter(drop -> names.contains(drop.name())).isPresent())
        .flatMap(this::shards)
        .filter(shard -> !Collections.disjoint(shard.members(), nodes))
        .toList();
  }

  private Stream<Shard> shards(CatalogEntry retained) {
    List<ShardNodes> nodes = retained.naming(membership.names()).nodes();
    return IntStream.range(0, nodes.size())
        .mapToObj(number -> new Shard(retained, number, nodes.get(number).members()));
  }

  /** Returns the groups that stay unfenced. All share the 20 seconds of waiting for a leader. */
  private Set<UUID> fenceAndWait(List<Shard> shards) {
    List<CompletableFuture<Optional<UUID>>> attempts = shards.stream().map(this::fence).toList();
    Set<UUID> unfenced = new HashSet<>();
    for (CompletableFuture<Optional<UUID>> attempt : attempts) {
      FutureValue.of(attempt).ifPresent(unfenced::add);
    }
    return unfenced;
  }

  /** Completes with its group if it is not fenced. */
  private CompletableFuture<Optional<UUID>> fence(Shard shard) {
    String self = membership.node();
    String name = "the dropped collection '" + shard.drop().name() + "', shard " + shard.number();
    List<String> others = shard.members().stream().filter(node -> !node.equals(self)).toList();
    ByteBuffer entry = FreezeEntries.freeze(FreezeEntries.fence(shard.drop().id())).encode();
    return new RemoteLog(name, others, self, () -> collections.shard(shard.group()))
        .client(peers)
        .call(new PeerRequest(Kind.FENCE, shard.group(), entry))
        .thenApply(done -> Optional.<UUID>empty())
        .exceptionally(failure -> {
          logger.warn("cannot fence {}: {}", name, FutureValue.cause(failure).toString());
          return Optional.of(shard.group());
        });
  }

  /** A shard needs no fence if its nodes have confirmed since, or it is retained no more. */
  private void requireConfirmed(List<String> names, Set<UUID> unfenced, Set<String> lagging) {
    List<Shard> open =
        retainedOn(lagging, names).stream()
            .filter(shard -> unfenced.contains(shard.group()))
            .toList();
    if (!open.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          ("the drop or replacement is made and need not be repeated, but the nodes %s have not"
                  + " confirmed it, and no leader answers for the retained %s. Until those nodes"
                  + " reach the others, they may acknowledge writes to these shards. Reconnect"
                  + " them. If they are lost, each drop or replacement of such a name ends with"
                  + " this error while the shards are retained%s")
              .formatted(
                  lagging,
                  describe(open),
                  DroppedRemedy.of(open.stream().map(Shard::retained).distinct().toList())));
    }
  }

  private static String describe(List<Shard> shards) {
    Map<DroppedCollection, List<Integer>> numbers =
        shards.stream()
            .collect(groupingBy(Shard::drop, LinkedHashMap::new, mapping(Shard::number, toList())));
    return numbers.entrySet().stream()
        .map(each ->
            "shards %s of '%s' with id %d"
                .formatted(each.getValue(), each.getKey().name(), each.getKey().id()))
        .collect(joining(", "));
  }
}
