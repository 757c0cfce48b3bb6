package io.vicinal.spark.join;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.Filter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.directory.DirectoryScan;
import io.vicinal.spark.neighbors.index.NodeIndex;
import io.vicinal.spark.read.VicinalScan;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** The index of a collection, which its nodes search. */
record CollectionIndex(VicinalScan scan) implements TargetIndex {
  /** A second of a node counts as so many of an executor: others wait for its answers, too. */
  private static final double NODE_WEIGHT = 2;

  /** About how long the nodes take to publish a version. */
  private static final double LEASE_SECONDS = 1;

  private static final int RERANKED_STREAMS = 4;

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

  /**
   * The segments of a shared collection in its store, if a hint asks for them, or if fetching them
   * costs less than the nodes are spared.
   *
   * @param cost what the join costs on the nodes
   */
  Optional<TargetIndex> inStore(Optional<JoinStrategy> hint, double cost) {
    if (scan.version().isEmpty()) {
      return Optional.empty();
    }
    boolean isWanted =
        hint.map(each -> each == JoinStrategy.SEGMENTS || each == JoinStrategy.PARTITIONED_SEGMENTS)
            .orElseGet(() -> cost - cost / NODE_WEIGHT > LEASE_SECONDS + fetchSeconds());
    Optional<Scan> version = isWanted ? scan.inStore() : Optional.empty();
    return version.map(
        each -> new DirectoryIndex((DirectoryScan) each, false).searchedFor(cost / NODE_WEIGHT));
  }

  private double fetchSeconds() {
    long components = schema().vectorFields().stream().mapToLong(VectorField::dimension).sum();
    long records = scan.collection().open().statistics().records();
    return DirectoryIndex.FETCH_BYTE * Float.BYTES * components * records;
  }

  @Override
  public Placement place(JoinStrategy strategy, int tasks) {
    return place(NearestSettings.streams(options()));
  }

  /** A node's model serves all tasks in turns, so with many tasks each would time out. */
  Placement placeReranked() {
    return place(NearestSettings.streams(options()).or(() -> Optional.of(RERANKED_STREAMS)));
  }

  private Placement place(Optional<Integer> streamsOfNode) {
    List<ConnectionSettings> nodes = nodes();
    return new Placement(
        new NodeIndex(scan.collection().pinned(), nodes),
        streamsOfNode.map(streams -> streams * nodes.size()));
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
