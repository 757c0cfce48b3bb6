package io.vicinal.operator;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetUpdateStrategy;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * The Kubernetes objects of a cluster, read from the API server, since a cache could still show a
 * pod that was just evicted. Changes are conditional on what was read, so an operator that was
 * paused cannot undo the work of its successor.
 */
record Workload(
    KubernetesClient client,
    VicinalCluster cluster,
    Optional<StatefulSet> set,
    Optional<ConfigMap> roster,
    Map<Integer, Pod> pods,
    Map<Integer, PersistentVolumeClaim> claims)
    implements Actions.OnKubernetes {
  /** The label of a claim whose node was drained and removed. */
  static final String RETIRED = "vicinal.io/retired";

  /** The annotation of a StatefulSet that says which spec it was made from. */
  private static final String APPLIED = "vicinal.io/applied";

  static Workload read(KubernetesClient client, VicinalCluster cluster) {
    Names names = cluster.names();
    return new Workload(
        client,
        cluster,
        Optional.ofNullable(client.resources(StatefulSet.class).withName(names.cluster()).get()),
        Optional.ofNullable(client.configMaps().withName(names.roster()).get()),
        byOrdinal(client, cluster, Pod.class, names::pod),
        byOrdinal(client, cluster, PersistentVolumeClaim.class, names::claim));
  }

  private static <T extends HasMetadata> Map<Integer, T> byOrdinal(
      KubernetesClient client, VicinalCluster cluster, Class<T> kind, IntFunction<String> name) {
    Map<Integer, T> found = new TreeMap<>();
    for (T each : client.resources(kind).withLabels(selector(cluster)).list().getItems()) {
      String actual = each.getMetadata().getName();
      String ordinal = actual.substring(actual.lastIndexOf('-') + 1);
      if (ordinal.matches("\\d{1,4}") && name.apply(Integer.parseInt(ordinal)).equals(actual)) {
        found.put(Integer.valueOf(ordinal), each);
      }
    }
    return found;
  }

  private static Map<String, String> selector(VicinalCluster cluster) {
    return cluster.getSpec().statefulSet().getSelector().getMatchLabels();
  }

  boolean isApplied(StatefulSet found) {
    return specVersion().equals(found.getMetadata().getAnnotations().get(APPLIED));
  }

  private String specVersion() {
    return cluster.getMetadata().getUid() + "/" + cluster.getMetadata().getGeneration();
  }

  @Override
  public void publish(Roster next) {
    ConfigMap map =
        new ConfigMapBuilder()
            .withMetadata(metadata(cluster.names().roster(), roster).build())
            .withData(next.data(cluster.names()))
            .build();
    if (roster.isPresent()) {
      client.resource(map).update();
    } else {
      client.resource(map).create();
    }
  }

  @Override
  public void applyStatefulSet(int replicas) {
    StatefulSet next = new StatefulSet();
    next.setMetadata(
        metadata(cluster.names().cluster(), set).addToAnnotations(APPLIED, specVersion()).build());
    next.addOwnerReference(cluster).setController(true);
    next.setSpec(
        cluster
            .getSpec()
            .statefulSet()
            .edit()
            .withReplicas(replicas)
            .withUpdateStrategy(new StatefulSetUpdateStrategy(null, "OnDelete"))
            .build());
    client.resource(next).fieldManager("vicinal-operator").forceConflicts().serverSideApply();
  }

  @Override
  public void evictPod(int ordinal) {
    Pod pod = Objects.requireNonNull(pods.get(ordinal));
    Eviction eviction = new Eviction();
    eviction.setMetadata(metadata(pod.getMetadata().getName(), Optional.empty()).build());
    eviction.setDeleteOptions(
        new DeleteOptionsBuilder().withNewPreconditions(null, pod.getMetadata().getUid()).build());
    if (!client.pods().resource(pod).evict(eviction)) {
      throw new KubernetesClientException("the disruption budget does not allow it yet");
    }
  }

  @Override
  public void deletePod(int ordinal) {
    delete(Objects.requireNonNull(pods.get(ordinal)));
  }

  @Override
  public void retireClaim(int ordinal) {
    PersistentVolumeClaim claim = Objects.requireNonNull(claims.get(ordinal));
    client
        .resource(claim.edit().editMetadata().addToLabels(RETIRED, "true").endMetadata().build())
        .update();
  }

  @Override
  public void deleteClaim(int ordinal) {
    delete(Objects.requireNonNull(claims.get(ordinal)));
  }

  private void delete(HasMetadata object) {
    client.resource(object).lockResourceVersion(object.getMetadata().getResourceVersion()).delete();
  }

  private ObjectMetaBuilder metadata(String name, Optional<? extends HasMetadata> observed) {
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace(cluster.getMetadata().getNamespace())
        .withLabels(selector(cluster))
        .withResourceVersion(
            observed.map(each -> each.getMetadata().getResourceVersion()).orElse(null));
  }
}
