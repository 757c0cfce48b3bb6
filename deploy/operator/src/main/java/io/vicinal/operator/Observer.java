package io.vicinal.operator;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.vicinal.operator.Nodes.Probe;
import io.vicinal.operator.Observation.ClaimState;
import io.vicinal.operator.Observation.PodState;
import io.vicinal.operator.Observation.SetState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Reduces Kubernetes objects, and the answers of their nodes, to an {@link Observation}. */
record Observer(Workload workload, Nodes nodes, Executor executor, Instant now) {
  private static final String CONTAINER = "vicinal";

  private record Probing(int ordinal, Pod pod, CompletableFuture<Probe> answer) {}

  Observation observe() {
    Map<Integer, PodState> pods = new TreeMap<>();
    Optional<ClusterView> view = Optional.empty();
    for (Probing each : workload.pods().entrySet().stream().map(this::startProbe).toList()) {
      Probe probe = each.answer().join();
      pods.put(each.ordinal(), state(each.pod(), probe));
      view = view.or(probe::view);
    }
    Map<Integer, ClaimState> claims = new TreeMap<>();
    workload.claims().forEach((ordinal, claim) -> claims.put(ordinal, state(claim)));
    return new Observation(
        nodes.names(),
        workload.cluster().getSpec().nodes(),
        workload.roster().flatMap(map -> Roster.parse(map.getData())),
        workload.set().map(this::state),
        pods,
        claims,
        view);
  }

  private Probing startProbe(Map.Entry<Integer, Pod> entry) {
    Optional<String> stopped = whyStopped(entry.getValue());
    return new Probing(
        entry.getKey(),
        entry.getValue(),
        stopped.isPresent()
            ? CompletableFuture.completedFuture(new Probe(Optional.empty(), stopped))
            : CompletableFuture.supplyAsync(() -> nodes.probe(entry.getKey()), executor));
  }

  private PodState state(Pod pod, Probe probe) {
    String revision = pod.getMetadata().getLabels().get("controller-revision-hash");
    Optional<String> latest = workload.set().map(set -> set.getStatus().getUpdateRevision());
    // Clients reach a node only when Kubernetes has seen that it is ready.
    Optional<String> unready =
        Readiness.isPodReady(pod) ? Optional.empty() : Optional.of("the pod is not ready");
    return new PodState(
        !pod.isMarkedForDeletion() && latest.filter(each -> !each.equals(revision)).isPresent(),
        whyStopped(pod).isEmpty(),
        probe.problem().or(() -> unready));
  }

  private SetState state(StatefulSet set) {
    return new SetState(
        set.getSpec().getReplicas(),
        workload.isApplied(set),
        set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration()));
  }

  private static ClaimState state(PersistentVolumeClaim claim) {
    if (claim.isMarkedForDeletion()) {
      return ClaimState.DELETING;
    }
    boolean retired = "true".equals(claim.getMetadata().getLabels().get(Workload.RETIRED));
    return retired ? ClaimState.RETIRED : ClaimState.LIVE;
  }

  private Optional<String> whyStopped(Pod pod) {
    if (pod.isMarkedForDeletion()) {
      boolean overdue = Instant.parse(pod.getMetadata().getDeletionTimestamp()).isBefore(now);
      return Optional.of(
          overdue ? "does not stop; if its host is off, delete that Node" : "Terminating");
    }
    Optional<ContainerState> state =
        pod.getStatus().getContainerStatuses().stream()
            .filter(container -> container.getName().equals(CONTAINER))
            .findAny()
            .map(ContainerStatus::getState);
    if (state.map(ContainerState::getRunning).isPresent()) {
      return Optional.empty();
    }
    return state
        .map(ContainerState::getWaiting)
        .map(ContainerStateWaiting::getReason)
        .or(() -> Optional.of(state.isPresent() ? "Terminated" : "Pending"));
  }
}
