package io.vicinal.spark.read;

import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.SortKey;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.NullOrdering;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.types.StructType;

/**
 * The first records of each shard by the key or by attributes, of which Spark takes the first.
 *
 * @param records with the limit
 */
record OrderedScan(VicinalScan records, List<SortKey> order)
    implements NodeScan, SupportsReportStatistics {
  /** 64 MiB of vectors, which leaves most of what a node keeps for a scan to the attributes. */
  private static final long MAX_COMPONENTS = 1 << 24;

  /** The first of some records in an order, if the store can find them. */
  static Optional<NodeScan> of(VicinalScan records, List<SortOrder> orders) {
    PredicateTranslation fields = new PredicateTranslation(records.collection().schema());
    List<SortKey> keys =
        orders.stream()
            .flatMap(
                each -> fields.orderedColumn(each.expression()).map(at -> key(at, each)).stream())
            .toList();
    return keys.size() == orders.size()
            && keys.size() <= FlightScanRequest.MAX_TERMS
            && records.limit().orElseThrow() <= FlightScanRequest.MAX_ORDERED
            && records.mostComponents() <= MAX_COMPONENTS
        ? Optional.of(new OrderedScan(records, keys))
        : Optional.empty();
  }

  private static SortKey key(String column, SortOrder order) {
    return new SortKey(
        column,
        order.direction() == SortDirection.DESCENDING,
        order.nullOrdering() == NullOrdering.NULLS_FIRST);
  }

  @Override
  public StructType readSchema() {
    return records.columns();
  }

  @Override
  public InputPartition[] planInputPartitions() {
    return ShardPartition.of(
        records.collection().plan(remote -> remote.planScan(records.request(), order)));
  }

  @Override
  public Statistics estimateStatistics() {
    return records.estimateStatistics();
  }

  @Override
  public String description() {
    return records.description() + ", ordered by " + order;
  }
}
