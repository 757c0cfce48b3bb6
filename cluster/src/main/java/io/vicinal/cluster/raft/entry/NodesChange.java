package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.io.StoredJson;
import java.util.List;
import java.util.stream.Stream;

/**
 * A change of the nodes of a cluster, an entry of the log of the metadata. It has no effect if they
 * are others by then, since whoever wanted it knew something else.
 */
public record NodesChange(List<ClusterNode> before, List<ClusterNode> after) {
  private static final String BEFORE = "before";
  private static final String AFTER = "after";

  /** Copies the lists. */
  public NodesChange {
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  /** The entry. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create();
    ClusterNode.write(before, json.putArray(BEFORE));
    ClusterNode.write(after, json.putArray(AFTER));
    return JsonPart.entry(feature(), EntryType.CHANGE_NODES, json);
  }

  private Feature feature() {
    List<ClusterNode> named = Stream.concat(before.stream(), after.stream()).toList();
    if (named.stream().anyMatch(ClusterNode::maintenance)) {
      return Feature.MAINTENANCE;
    }
    return named.stream().anyMatch(ClusterNode::hasZone) ? Feature.ZONES : Feature.MOVES;
  }

  /** What an entry of type {@link EntryType#CHANGE_NODES} changes. */
  public static NodesChange of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    return new NodesChange(
        ClusterNode.read(json.node().path(BEFORE)), ClusterNode.read(json.node().path(AFTER)));
  }

  /** Whether a node goes that has to do with a shard. */
  public boolean breaks(List<CatalogEntry> collections) {
    List<String> left = ClusterNode.names(after);
    return apply(collections).stream()
        .flatMap(entry -> entry.nodes().stream())
        .flatMap(nodes -> nodes.members().stream())
        .anyMatch(node -> !left.contains(node));
  }

  /** The collections after it: until then "every node" may have been the same for ever. */
  public List<CatalogEntry> apply(List<CatalogEntry> collections) {
    List<String> every = ClusterNode.names(before);
    return collections.stream().map(entry -> entry.naming(every)).toList();
  }
}
