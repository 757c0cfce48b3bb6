package io.vicinal.spark.read;

import io.vicinal.protocol.AggregateJson;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.connection.CollectionHandle;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.expressions.aggregate.Aggregation;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownAggregates;
import org.apache.spark.sql.connector.read.SupportsPushDownLimit;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.SupportsPushDownTopN;
import org.apache.spark.sql.connector.read.SupportsPushDownV2Filters;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Collects what of a query the store does itself: columns, filters, and then a limit, with or
 * without an order, or aggregates.
 */
public final class VicinalScanBuilder
    implements SupportsPushDownV2Filters,
        SupportsPushDownRequiredColumns,
        SupportsPushDownLimit,
        SupportsPushDownTopN,
        SupportsPushDownAggregates {
  private final CollectionHandle collection;
  private final CaseInsensitiveStringMap options;
  private final Optional<VersionReader> version;
  private final ScanFilter filter;
  private StructType columns;

  private OptionalLong limit = OptionalLong.empty();
  private List<SortOrder> order = List.of();
  private Optional<List<AggregateJson>> aggregates = Optional.empty();

  public VicinalScanBuilder(
      CollectionHandle collection,
      StructType columns,
      CaseInsensitiveStringMap options,
      Optional<VersionReader> version) {
    this.version = version;
    this.collection = collection;
    this.options = options;
    this.filter = new ScanFilter(collection.schema(), options);
    this.columns = columns;
  }

  @Override
  public Predicate[] pushPredicates(Predicate[] predicates) {
    return filter.push(predicates);
  }

  @Override
  public Predicate[] pushedPredicates() {
    return filter.pushed();
  }

  @Override
  public void pruneColumns(StructType required) {
    columns = required;
  }

  @Override
  public boolean pushLimit(int most) {
    limit = OptionalLong.of(most);
    return true;
  }

  @Override
  public boolean pushTopN(SortOrder[] orders, int most) {
    if (most < 1 || first(records(OptionalLong.of(most)), List.of(orders)).isEmpty()) {
      return false;
    }
    order = List.of(orders);
    return pushLimit(most);
  }

  /** Each shard returns its own, and Spark combines them. */
  @Override
  public boolean pushAggregation(Aggregation aggregation) {
    aggregates = AggregateScan.translate(aggregation, collection.schema());
    return aggregates.isPresent();
  }

  /** Each shard returns as many: Spark takes the limit of them all. */
  @Override
  public boolean isPartiallyPushed() {
    return true;
  }

  @Override
  public Scan build() {
    VicinalScan records = records(limit);
    if (aggregates.isPresent()) {
      return new AggregateScan(records, aggregates.get());
    }
    // A plain scan says why there is no such column.
    boolean hasDistance =
        columns.getFieldIndex(DistanceColumn.of(collection.schema()).name()).isDefined();
    return order.isEmpty() || hasDistance ? records : first(records, order).orElseThrow();
  }

  private VicinalScan records(OptionalLong most) {
    return new VicinalScan(collection, columns, filter.filter(), most, options, version);
  }

  private static Optional<NodeScan> first(VicinalScan records, List<SortOrder> order) {
    return OrderedScan.of(records, order).or(() -> SearchScan.of(records, order));
  }
}
