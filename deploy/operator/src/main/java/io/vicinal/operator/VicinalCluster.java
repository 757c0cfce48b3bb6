package io.vicinal.operator;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;

/** The custom resource, which the Helm chart defines and renders. */
@Group("vicinal.io")
@Version("v1alpha1")
public final class VicinalCluster extends CustomResource<VicinalCluster.Spec, VicinalCluster.Status>
    implements Namespaced {
  private static final long serialVersionUID = 1;

  /**
   * The desired state.
   *
   * @param nodes three or more
   * @param peerDomain the DNS name of the headless service
   * @param statefulSet without replicas and update strategy, which the operator sets
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Spec(int nodes, String peerDomain, StatefulSetSpec statefulSet) {}

  /** A report for people and for {@code kubectl wait}. No decision depends on it. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Status(long observedGeneration, int readyNodes, List<Condition> conditions) {}

  Names names() {
    return new Names(getMetadata().getName(), getSpec().peerDomain());
  }
}
