package io.vicinal.operator;

import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Everything that a decision depends on. The maps are by ordinal.
 *
 * @param wanted the desired number of nodes
 * @param view empty if no node could reach a majority
 */
record Observation(
    Names names,
    int wanted,
    Optional<Roster> roster,
    Optional<SetState> set,
    Map<Integer, PodState> pods,
    Map<Integer, ClaimState> claims,
    Optional<ClusterView> view) {

  /**
   * The StatefulSet.
   *
   * @param applied whether it has the resource's present spec
   * @param observed whether its controller has seen that, so that pods can be told to be outdated
   */
  record SetState(int replicas, boolean applied, boolean observed) {}

  /**
   * A pod and its node.
   *
   * @param outdated whether it has an old template, and is not terminating
   * @param running whether its process runs, and so may vote
   * @param problem why it is not healthy
   */
  record PodState(boolean outdated, boolean running, Optional<String> problem) {
    static final PodState MISSING = new PodState(false, false, Optional.of("no pod yet"));

    boolean isHealthy() {
      return problem.isEmpty();
    }
  }

  enum ClaimState {
    /** May hold data. */
    LIVE,
    /** Its node was drained and removed. */
    RETIRED,
    DELETING
  }

  PodState pod(int ordinal) {
    return pods.getOrDefault(ordinal, PodState.MISSING);
  }

  /** The ordinals below a bound whose nodes are not healthy. */
  IntStream unhealthy(int bound) {
    return IntStream.range(0, bound).filter(ordinal -> !pod(ordinal).isHealthy());
  }

  /** Waits for the nodes below a bound; empty if all of them are healthy. */
  Optional<Step> awaitHealthy(int bound) {
    return unhealthy(bound)
        .mapToObj(ordinal -> names.pod(ordinal) + " (" + pod(ordinal).problem().orElseThrow() + ")")
        .reduce((some, next) -> some + ", " + next)
        .map(Step::waitFor);
  }
}
