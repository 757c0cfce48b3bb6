package io.vicinal.operator;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vicinal.operator.Observation.PodState;
import io.vicinal.operator.Step.Reason;
import io.vicinal.operator.VicinalCluster.Status;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes a cluster, takes one step, and reports it in the resource's status. */
@ControllerConfiguration(
    name = "vicinal-operator",
    maxReconciliationInterval =
        @MaxReconciliationInterval(interval = 30, timeUnit = TimeUnit.SECONDS))
final class ClusterReconciler implements Reconciler<VicinalCluster> {
  private static final Logger logger = LoggerFactory.getLogger(ClusterReconciler.class);

  /** Nodes send no events, so unfinished work is polled. */
  private static final Duration POLL = Duration.ofSeconds(2);

  private final RestClient rest;
  private final Executor probes;
  private final Clock clock;

  ClusterReconciler(RestClient rest, Executor probes, Clock clock) {
    this.rest = rest;
    this.probes = probes;
    this.clock = clock;
  }

  @Override
  public List<EventSource<?, VicinalCluster>> prepareEventSources(
      EventSourceContext<VicinalCluster> context) {
    InformerEventSourceConfiguration<StatefulSet> sets =
        InformerEventSourceConfiguration.from(StatefulSet.class, VicinalCluster.class)
            .withNamespacesInheritedFromController()
            .build();
    return List.of(new InformerEventSource<>(sets, context));
  }

  @Override
  public UpdateControl<VicinalCluster> reconcile(
      VicinalCluster cluster, Context<VicinalCluster> context) {
    Workload workload = Workload.read(context.getClient(), cluster);
    Nodes nodes = new Nodes(rest, cluster.names());
    Observation seen = new Observer(workload, nodes, probes, clock.instant()).observe();
    Step step = take(Planner.next(seen), new Actions(workload, nodes));

    int ready = (int) seen.pods().values().stream().filter(PodState::isHealthy).count();
    Status status =
        new Status(cluster.getMetadata().getGeneration(), ready, List.of(condition(cluster, step)));
    UpdateControl<VicinalCluster> control = UpdateControl.noUpdate();
    if (!status.equals(cluster.getStatus())) {
      logger.info("{}: {}", cluster.getMetadata().getName(), step.message());
      control = UpdateControl.patchStatus(statusPatch(cluster, status));
    }
    return step.reason() == Reason.READY ? control : control.rescheduleAfter(POLL);
  }

  private static Step take(Step step, Actions actions) {
    try {
      step.change().accept(actions);
      return step;
    } catch (KubernetesClientException e) {
      return failed(step, e.getStatus() == null ? e.getMessage() : e.getStatus().getMessage());
    } catch (NodeException e) {
      return failed(step, e.getMessage());
    }
  }

  private static Step failed(Step step, @Nullable String why) {
    return Step.report(Reason.RETRYING, step.message() + " failed: " + why);
  }

  private Condition condition(VicinalCluster cluster, Step step) {
    String ready = step.reason() == Reason.READY ? "True" : "False";
    String reason = step.reason().name();
    return new ConditionBuilder()
        .withType("Ready")
        .withStatus(ready)
        .withReason(reason.charAt(0) + reason.substring(1).toLowerCase(Locale.ROOT))
        .withMessage(step.message())
        .withObservedGeneration(cluster.getMetadata().getGeneration())
        .withLastTransitionTime(
            cluster.getStatus().conditions().stream()
                .filter(former -> former.getStatus().equals(ready))
                .map(Condition::getLastTransitionTime)
                .findAny()
                .orElseGet(() -> clock.instant().truncatedTo(ChronoUnit.SECONDS).toString()))
        .build();
  }

  private static VicinalCluster statusPatch(VicinalCluster cluster, Status status) {
    VicinalCluster patch = new VicinalCluster();
    patch.setMetadata(
        new ObjectMetaBuilder()
            .withName(cluster.getMetadata().getName())
            .withNamespace(cluster.getMetadata().getNamespace())
            .build());
    patch.setStatus(status);
    return patch;
  }
}
