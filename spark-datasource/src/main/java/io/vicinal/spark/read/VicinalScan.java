package io.vicinal.spark.read;

import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterText;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.connection.CollectionHandle;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A read of a collection, one partition for each shard.
 *
 * @param collection the collection
 * @param columns what is read, in this order
 * @param filter which records; all if empty
 * @param limit at most so many of each shard; all if empty
 * @param options of the table and the read
 * @param version present if a read without a limit is to come from the collection's store
 */
public record VicinalScan(
    CollectionHandle collection,
    StructType columns,
    Optional<Filter> filter,
    OptionalLong limit,
    CaseInsensitiveStringMap options,
    Optional<VersionReader> version)
    implements NodeScan, SupportsReportStatistics {

  /** The components of all vectors of as many records as its limit, which it has, allows. */
  long mostComponents() {
    return limit.orElseThrow()
        * collection.schema().vectorFields().stream().mapToLong(VectorField::dimension).sum();
  }

  @Override
  public StructType readSchema() {
    return columns;
  }

  @Override
  public String description() {
    if (limit.isPresent()) {
      return source() + ", limit of each shard: " + limit.getAsLong();
    }
    return source() + (version.isPresent() ? ", from the shared store" : "");
  }

  /** The same read of the collection's store, if it can and may be read there. */
  public Optional<Scan> inStore() {
    return version.filter(any -> limit.isEmpty()).flatMap(reader -> reader.scan(this));
  }

  @Override
  public Batch toBatch() {
    Batch ofNodes = NodeScan.super.toBatch();
    return inStore().map(Scan::toBatch).orElse(ofNodes);
  }

  /** The collection and the filter, for people who read a plan. */
  String source() {
    return collection + ", filter: " + filter.map(FilterText::toSql).orElse("none");
  }

  @Override
  public VicinalScan records() {
    return this;
  }

  /** Spark leaves neither conditions nor limits to a stream. */
  @Override
  public MicroBatchStream toMicroBatchStream(String checkpointLocation) {
    return ChangeScan.records(collection, columns, options);
  }

  @Override
  public InputPartition[] planInputPartitions() {
    DistanceColumn.of(collection.schema())
        .refuseIn(columns, "collection '" + collection.name() + "'");
    return ShardPartition.of(collection.plan(remote -> remote.planScan(request())));
  }

  ScanRequest request() {
    return new ScanRequest(filter, projection(), limit);
  }

  /** Rows of the collection, filtered or not: how many pass a filter is not known beforehand. */
  @Override
  public Statistics estimateStatistics() {
    long records = collection.open().statistics().records();
    long rows = limit.isPresent() ? Math.min(records, limit.getAsLong()) : records;
    return ScanStatistics.of(rows, collection.schema(), columns, filter);
  }

  /** The fields that the columns need. */
  Projection projection() {
    return ArrowColumns.of(collection.schema(), columns).projection();
  }

  @Override
  public String toString() {
    return description();
  }
}
