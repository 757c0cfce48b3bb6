package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * A node of a cluster.
 *
 * @param name which it keeps for ever
 * @param host by which the others reach it
 * @param port of its logs
 * @param drained whether it is to have no shards
 * @param zone the failure domain that it has announced, such as a rack; empty if none
 * @param maintenance whether its replicas stay, however long it is unavailable
 */
public record ClusterNode(
    String name, String host, int port, boolean drained, String zone, boolean maintenance) {
  private static final String NAME = "name";
  private static final String HOST = "host";
  private static final String PORT = "port";
  private static final String DRAINED = "drained";
  private static final String ZONE = "zone";
  private static final String MAINTENANCE = "maintenance";

  /** A node without a zone. */
  public ClusterNode(String name, String host, int port, boolean drained) {
    this(name, host, port, drained, "", false);
  }

  /** The same node at another address. */
  public ClusterNode at(String otherHost, int otherPort) {
    return new ClusterNode(name, otherHost, otherPort, drained, zone, maintenance);
  }

  /** The same node in another zone. */
  public ClusterNode inZone(String other) {
    return new ClusterNode(name, host, port, drained, other, maintenance);
  }

  /** Whether it has announced a zone. */
  public boolean hasZone() {
    return !zone.isEmpty();
  }

  /** The same node when it is to have no shards. */
  public ClusterNode drain() {
    return new ClusterNode(name, host, port, true, zone, maintenance);
  }

  /** The same node when it may have shards. */
  public ClusterNode undrain() {
    return new ClusterNode(name, host, port, false, zone, maintenance);
  }

  /** The same node under maintenance. */
  public ClusterNode beginMaintenance() {
    return new ClusterNode(name, host, port, drained, zone, true);
  }

  /** The same node after its maintenance. */
  public ClusterNode endMaintenance() {
    return new ClusterNode(name, host, port, drained, zone, false);
  }

  /** The names of some nodes. */
  public static List<String> names(List<ClusterNode> nodes) {
    return nodes.stream().map(ClusterNode::name).toList();
  }

  /** Adds nodes to a JSON array. */
  public static void write(List<ClusterNode> nodes, ArrayNode json) {
    for (ClusterNode node : nodes) {
      ObjectNode object = json.addObject();
      object.put(NAME, node.name()).put(HOST, node.host()).put(PORT, node.port());
      if (node.drained()) {
        object.put(DRAINED, true);
      }
      if (node.maintenance()) {
        object.put(MAINTENANCE, true);
      }
      if (node.hasZone()) {
        object.put(ZONE, node.zone());
      }
    }
  }

  /** The inverse of {@link #write}. */
  public static List<ClusterNode> read(JsonNode json) {
    List<ClusterNode> nodes = new ArrayList<>();
    for (JsonNode node : json) {
      nodes.add(
          new ClusterNode(
              node.path(NAME).asText(),
              node.path(HOST).asText(),
              node.path(PORT).asInt(),
              node.path(DRAINED).asBoolean(),
              node.path(ZONE).asText(),
              node.path(MAINTENANCE).asBoolean()));
    }
    return List.copyOf(nodes);
  }
}
