package io.vicinal.cluster.upgrade;

import java.util.Map;

/**
 * The format versions of a cluster, as one node knows them. Immutable.
 *
 * @param agreed the newest that is written
 * @param nodes the newest that each node said it can read, by name; without those not heard from
 */
public record ClusterVersions(int agreed, Map<String, Integer> nodes) {
  /** Copies the map. */
  public ClusterVersions {
    nodes = Map.copyOf(nodes);
  }
}
