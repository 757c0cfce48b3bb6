package io.vicinal.spark.join;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.filter.Filter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.neighbors.index.NodeIndex;
import io.vicinal.spark.read.VicinalScan;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** The index of a collection, which its nodes search. */
record CollectionIndex(VicinalScan scan) implements TargetIndex {
  /** A second of a node counts as so many of an executor: others wait for its answers, too. */
  private static final double NODE_WEIGHT = 2;

  CollectionIndex {
    // The index stands in for the batch read, which Spark then never asks for.
    PositionOptions.in(scan.options()).checkBatch();
  }

  @Override
  public CollectionSchema schema() {
    return scan.collection().schema();
  }

  @Override
  public Optional<Filter> filter() {
    return scan.filter();
  }

  @Override
  public CaseInsensitiveStringMap options() {
    return scan.options();
  }

  @Override
  public List<JoinStrategy> strategies(SQLConf session) {
    return List.of(JoinStrategy.PROBE);
  }

  @Override
  public int graphs() {
    return scan.collection().spec().shards();
  }

  @Override
  public double cost(double searchSeconds) {
    return NODE_WEIGHT * searchSeconds;
  }

  @Override
  public Placement place(JoinStrategy strategy, int tasks) {
    List<ConnectionSettings> nodes = nodes();
    return new Placement(
        new NodeIndex(scan.collection().pinned(), nodes),
        NearestSettings.streams(options()).map(streams -> streams * nodes.size()));
  }

  /** Those that a scan would read from: they have shards, and can answer for all. */
  private List<ConnectionSettings> nodes() {
    ConnectionSettings known = scan.collection().connection();
    RemoteCollection collection = scan.collection().pinned().openToRead();
    if (!collection.members().isEmpty()) {
      return List.of(known);
    }
    return collection
        .planScan(new ScanRequest(Optional.empty(), Projection.ID_ONLY, OptionalLong.empty()))
        .stream()
        .map(ScanEndpoint::uri)
        .distinct()
        .sorted()
        .map(known::at)
        .toList();
  }
}
