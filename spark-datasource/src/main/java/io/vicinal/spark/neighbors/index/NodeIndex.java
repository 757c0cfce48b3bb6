package io.vicinal.spark.neighbors.index;

import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.PinnedCollection;
import io.vicinal.spark.neighbors.Cell;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.TaskContext;

/**
 * The index of a collection that nodes serve.
 *
 * @param collection with the schema that the join was planned in
 * @param nodes one or more; tasks take turns at them
 */
public record NodeIndex(PinnedCollection collection, List<ConnectionSettings> nodes)
    implements IndexLocation {
  private static final long serialVersionUID = 1L;

  /** Copies the nodes. */
  public NodeIndex {
    nodes = List.copyOf(nodes);
  }

  @Override
  public int parts() {
    return 1;
  }

  @Override
  public SearchChannel open(Cell cell) {
    // Another attempt goes to another node: that of the last may be down.
    int turn = cell.queryPart() + TaskContext.get().attemptNumber();
    ConnectionSettings node = nodes.get(turn % nodes.size());
    return new NodeChannel(collection.at(node));
  }

  /** Each replica has its own graphs and breaks ties its own way, and the records may change. */
  @Override
  public boolean isIndeterminate() {
    return true;
  }

  @Override
  public String toString() {
    return "collection "
        + collection.name()
        + " at "
        + nodes.stream().map(ConnectionSettings::uri).collect(Collectors.joining(" and "));
  }
}
