package io.vicinal.operator;

import static io.vicinal.operator.Step.Reason.RESTARTING;

import io.vicinal.operator.Observation.PodState;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the next outdated pod to replace. Unhealthy pods go first, since the new template may be
 * their cure, and the metadata's leader goes last, which saves elections.
 */
record RollingRestart(Observation seen, Roster roster) {
  /** The smallest Raft group that keeps its majority without one member. */
  private static final int MIN_REPLICAS = 3;

  /** Empty if no pod is outdated, or none can be spared before another is healthy. */
  Optional<Step> next() {
    return ordinals()
        .filter(ordinal -> seen.pod(ordinal).outdated() && canBeSpared(ordinal))
        .min(Comparator.comparing(this::isLeader).thenComparing(Comparator.reverseOrder()))
        .map(this::restart);
  }

  private boolean canBeSpared(int ordinal) {
    return seen.pod(ordinal).running()
        ? seen.unhealthy(roster.size()).allMatch(other -> other == ordinal)
        : ordinals().map(seen::pod).noneMatch(this::discreditsTemplate);
  }

  /**
   * A stopped pod has no vote to lose, but it may recover, and with a broken template it would not.
   * Without a majority no node gets healthy, so running is all that can be asked then.
   */
  private boolean discreditsTemplate(PodState pod) {
    return !pod.outdated() && !(seen.view().isPresent() ? pod.isHealthy() : pod.running());
  }

  private Step restart(int ordinal) {
    String pod = seen.names().pod(ordinal);
    if (!seen.pod(ordinal).running()) {
      return Step.onKubernetes(RESTARTING, "replacing " + pod, api -> api.deletePod(ordinal));
    }
    String node = roster.nodes().get(ordinal);
    return seen.view().orElseThrow().shards().stream()
        .filter(shard -> shard.nodes().contains(node) && shard.nodes().size() < MIN_REPLICAS)
        .findFirst()
        .map(shard ->
            Step.waitFor(
                "collection '%s' to have %d replicas: a shard on %s cannot spare %s"
                    .formatted(shard.collection(), MIN_REPLICAS, shard.nodes(), pod)))
        .orElse(Step.onKubernetes(RESTARTING, "restarting " + pod, api -> api.evictPod(ordinal)));
  }

  private boolean isLeader(int ordinal) {
    String node = roster.nodes().get(ordinal);
    return seen.view().filter(view -> node.equals(view.metadata().leader())).isPresent();
  }

  private Stream<Integer> ordinals() {
    return IntStream.range(0, roster.size()).boxed();
  }
}
