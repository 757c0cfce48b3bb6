package io.vicinal.cluster;

import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardNodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which shards are to go where, so that a node has none, or that all have as many. Moves that are
 * under way are taken for done. It moves no more than it has to. For one thread.
 */
final class MovePlan {
  private final List<String> nodes;
  private final List<Place> places = new ArrayList<>();
  private final Map<String, Integer> loads = new HashMap<>();
  private final List<Move> moves = new ArrayList<>();

  /** A shard that is to go from a node, to another unless all others have it. */
  record Move(CatalogEntry entry, int shard, String from, Optional<String> to) {}

  /** A shard, the nodes that have it, and those that are to have it by the plan. */
  private record Place(CatalogEntry entry, int shard, List<String> present, List<String> nodes) {
    long arrivals() {
      return nodes.stream().filter(node -> !present.contains(node)).count();
    }
  }

  /**
   * A plan without moves.
   *
   * @param nodes that may have shards
   */
  MovePlan(List<String> nodes, List<CatalogEntry> collections) {
    this.nodes = nodes;
    for (CatalogEntry entry : collections) {
      for (int shard = 0; shard < entry.nodes().size(); shard++) {
        ShardNodes present = entry.nodes().get(shard);
        List<String> wanted = new ArrayList<>(present.switched().replicas());
        places.add(new Place(entry, shard, present.replicas(), wanted));
        wanted.forEach(node -> loads.merge(node, 1, Integer::sum));
      }
    }
  }

  /** Has a node give up every shard, each to the node with the fewest that has it not, if any. */
  List<Move> empty(String node) {
    for (Place place : places) {
      if (place.nodes().contains(node)) {
        move(place, node, target(place));
      }
    }
    return moves;
  }

  private Optional<String> target(Place place) {
    return nodes.stream()
        .filter(node -> !place.nodes().contains(node))
        .min(Comparator.comparingInt(this::load));
  }

  /** Has no node have two shards more than another that could take one. */
  List<Move> balance() {
    while (moveOne()) {
      // Each move brings two nodes closer to each other.
    }
    return moves;
  }

  private boolean moveOne() {
    List<String> byLoad = nodes.stream().sorted(Comparator.comparingInt(this::load)).toList();
    for (int most = byLoad.size() - 1; most > 0; most--) {
      for (int least = 0; least < most; least++) {
        String from = byLoad.get(most);
        String to = byLoad.get(least);
        if (load(from) - load(to) < 2) {
          break;
        }
        Optional<Place> movable =
            places.stream()
                .filter(place -> place.nodes().contains(from))
                .filter(place -> !place.nodes().contains(to))

                // Rather one that is not on its way already.
                .filter(place -> place.arrivals() + 1 < place.present().size())
                .min(Comparator.comparingLong(Place::arrivals));
        if (movable.isPresent()) {
          move(movable.get(), from, Optional.of(to));
          return true;
        }
      }
    }
    return false;
  }

  private void move(Place place, String from, Optional<String> to) {
    place.nodes().remove(from);
    loads.merge(from, -1, Integer::sum);
    to.ifPresent(place.nodes()::add);
    to.ifPresent(node -> loads.merge(node, 1, Integer::sum));
    moves.add(new Move(place.entry(), place.shard(), from, to));
  }

  private int load(String node) {
    return loads.getOrDefault(node, 0);
  }
}
