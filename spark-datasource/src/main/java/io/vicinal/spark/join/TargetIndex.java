package io.vicinal.spark.join;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.Filter;
import io.vicinal.spark.directory.DirectoryScan;
import io.vicinal.spark.neighbors.index.IndexLocation;
import io.vicinal.spark.read.VicinalScan;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A read of one of our tables as the target side of a k-NN join, whose index can stand in for it.
 */
sealed interface TargetIndex permits CollectionIndex, DirectoryIndex {
  /** The index of what a scan reads, if it has one. */
  static Optional<TargetIndex> of(Scan scan) {
    if (scan instanceof DirectoryScan directory) {
      return Optional.of(new DirectoryIndex(directory, false));
    }
    return scan instanceof VicinalScan collection && collection.limit().isEmpty()
        ? Optional.of(new CollectionIndex(collection))
        : Optional.empty();
  }

  CollectionSchema schema();

  /** What all neighbours pass. */
  Optional<Filter> filter();

  /** Of the table and the read. */
  CaseInsensitiveStringMap options();

  /** The strategies that search this index, the one that suits it first. */
  List<JoinStrategy> strategies(SQLConf session);

  /** The number of graphs that a query is searched in, as far as the driver knows. */
  int graphs();

  /** The seconds of a processor that a join costs, of which searching takes so many. */
  double cost(double searchSeconds);

  /**
   * Where tasks find the index.
   *
   * @param strategy one of its {@link #strategies}
   * @param tasks how many the executors run at a time
   */
  Placement place(JoinStrategy strategy, int tasks);

  /**
   * An index as tasks reach it.
   *
   * @param queryParts the number of partitions that the queries are to be in; as they are if empty
   */
  record Placement(IndexLocation location, Optional<Integer> queryParts) {}
}
