package io.vicinal.operator;

import static io.vicinal.operator.Step.Reason.SCALING;

import io.vicinal.operator.Observation.ClaimState;
import java.util.List;
import java.util.Optional;

/**
 * Takes the membership to the desired size, one node at a time, and then balances the shards. The
 * desired size may change at any point. The roster and the view have the same nodes.
 */
record Scaling(Observation seen, Roster roster, ClusterView view) {
  /** Empty if nothing is left to do. */
  Optional<Step> next() {
    if (seen.wanted() == roster.size() && roster.scaling().isEmpty()) {
      return Optional.empty();
    }
    // Nodes that leave may be down: that is how a failed scale-out is taken back.
    return seen.awaitHealthy(staying())
        .or(this::requireReplicationFactors)
        .or(this::recordIntent)
        .or(this::undrain)
        .or(this::shrink)
        .or(this::retireClaims)
        .or(this::grow)
        .or(this::awaitMoves)
        .or(() -> Optional.of(new Step(SCALING, "balancing the shards", this::balance)));
  }

  private int staying() {
    return Math.min(seen.wanted(), roster.size());
  }

  /** A drain would lower them without a word. */
  private Optional<Step> requireReplicationFactors() {
    return view.shards().stream()
        .filter(shard -> shard.replicationFactor() > seen.wanted())
        .findFirst()
        .map(shard ->
            Step.blocked(
                ("collection '%1$s' has %2$d replicas, which %3$d nodes cannot hold;"
                        + " run 'vicinal cluster replicas %1$s %3$d', or keep more nodes")
                    .formatted(shard.collection(), shard.replicationFactor(), seen.wanted())));
  }

  private Optional<Step> recordIntent() {
    Roster scaling = roster.scalingFrom(staying());
    if (scaling.equals(roster)) {
      return Optional.empty();
    }
    String message = "scaling to " + seen.wanted() + " nodes";
    return Optional.of(Step.onKubernetes(SCALING, message, api -> api.publish(scaling)));
  }

  /** Takes back the drains of a scale-in that is no longer wanted. */
  private Optional<Step> undrain() {
    return roster.nodes().subList(roster.scaling().orElseThrow().from(), staying()).stream()
        .filter(view::isDrained)
        .findFirst()
        .map(node -> Step.onNodes("undraining " + node, api -> api.undrain(node)));
  }

  private Optional<Step> shrink() {
    List<String> leaving = roster.nodes().subList(staying(), roster.size());
    if (leaving.isEmpty()) {
      return Optional.empty();
    }
    // All are drained at once, so that no shard settles on a node that leaves next. A drain that
    // was cut short has started only some of its moves, and is repeated.
    return leaving.stream()
        .filter(node -> !view.isDrained(node) || (view.moves() == 0 && view.holdsShards(node)))
        .findFirst()
        .map(node -> Step.onNodes("draining " + node, api -> api.drain(node)))
        .or(this::awaitMoves)
        .or(this::removeLast);
  }

  private Optional<Step> removeLast() {
    int others = roster.size() - 1;
    if (2 * seen.unhealthy(others).count() >= others) {
      return seen.awaitHealthy(others);
    }
    String node = roster.nodes().get(others);
    return Optional.of(Step.onNodes("removing " + node, api -> api.remove(node)));
  }

  /** Marks the volumes of removed nodes while the roster still says whose they were. */
  private Optional<Step> retireClaims() {
    if (seen.pods().keySet().stream().anyMatch(pod -> pod >= roster.size())) {
      return Optional.of(Step.waitFor("the pods of removed nodes to stop"));
    }
    for (int ordinal = roster.size(); ordinal < roster.scaling().orElseThrow().to(); ordinal++) {
      if (seen.claims().get(ordinal) == ClaimState.LIVE) {
        return Optional.of(retire(ordinal));
      }
    }
    return Optional.empty();
  }

  private Step retire(int ordinal) {
    String message = "retiring the volume claim " + seen.names().claim(ordinal);
    return Step.onKubernetes(SCALING, message, api -> api.retireClaim(ordinal));
  }

  private Optional<Step> grow() {
    int ordinal = roster.size();
    if (ordinal == seen.wanted()) {
      return Optional.empty();
    }
    ClaimState claim = seen.claims().get(ordinal);
    return Optional.of(claim == null ? add(ordinal) : clear(ordinal, claim));
  }

  /** A cluster never takes a name twice, and the index of its log has grown since the last one. */
  private Step add(int ordinal) {
    String node = seen.names().pod(ordinal) + "." + view.metadata().committed();
    return Step.onNodes("adding " + node, api -> api.add(node, seen.names().raftAddress(ordinal)));
  }

  /** A new node needs an empty volume. */
  private Step clear(int ordinal, ClaimState state) {
    String claim = "volume claim " + seen.names().claim(ordinal);
    return switch (state) {
      case RETIRED ->
          Step.onKubernetes(
              SCALING, "deleting the retired " + claim, api -> api.deleteClaim(ordinal));
      case DELETING -> Step.waitFor("the deletion of the " + claim);
      case LIVE ->
          Step.blocked(
              "the "
                  + claim
                  + " was not left by a scale-in, and may hold data; copy what you need from it,"
                  + " then delete it to go on");
    };
  }

  private Optional<Step> awaitMoves() {
    return view.moves() == 0
        ? Optional.empty()
        : Optional.of(Step.waitFor("shard moves: " + view.moves() + " left"));
  }

  /** Only a call that finds nothing to move proves that an earlier one was not cut short. */
  private void balance(Actions actions) {
    if (actions.nodes().balance() == 0) {
      actions.kubernetes().publish(new Roster(roster.nodes(), Optional.empty()));
    }
  }
}
