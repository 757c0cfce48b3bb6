package io.vicinal.spark.read;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.changes.ChangeStream;
import io.vicinal.spark.changes.ChangeTasks;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.PositionOptions;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A read of the changes of a collection.
 *
 * @param collection the collection
 * @param columns what is read, in this order
 * @param range of a batch; a stream has none
 * @param options of the table and the read
 */
public record ChangeScan(
    CollectionHandle collection,
    StructType columns,
    Optional<ChangeRange> range,
    CaseInsensitiveStringMap options)
    implements Scan, Batch {
  /** A builder of this scan, with those of its columns that a query needs. */
  public ScanBuilder builder() {
    return new SupportsPushDownRequiredColumns() {
      private StructType needed = columns;

      @Override
      public void pruneColumns(StructType required) {
        needed = required;
      }

      @Override
      public Scan build() {
        return new ChangeScan(collection, needed, range, options);
      }
    };
  }

  /** The stream of a collection's own table: its records as they are inserted and updated. */
  static MicroBatchStream records(
      CollectionHandle collection, StructType columns, CaseInsensitiveStringMap options) {
    DistanceColumn.of(collection.schema())
        .refuseIn(columns, "collection '" + collection.name() + "'");
    PositionOptions.in(options).checkStreamOfRecords(collection.spec().name());
    Set<ChangeType> written = Set.of(ChangeType.INSERT, ChangeType.UPDATE_POSTIMAGE);
    return new ChangeStream(tasks(collection, columns, ChangeSelection.ALL.only(written)), options);
  }

  @Override
  public StructType readSchema() {
    return columns;
  }

  @Override
  public String description() {
    return "changes of "
        + collection
        + range
            .map(each -> each.from().map(from -> ", from " + from).orElse("") + ", to " + each.to())
            .orElse("");
  }

  @Override
  public MicroBatchStream toMicroBatchStream(String checkpointLocation) {
    if (range.isPresent()) {
      throw invalid("a stream with bounds", "none, and the option 'stream-start'");
    }
    return new ChangeStream(tasks(), options);
  }

  @Override
  public Batch toBatch() {
    PositionOptions.in(options).checkChangeRange();
    return this;
  }

  @Override
  public InputPartition[] planInputPartitions() {
    return tasks()
        .of(
            range.orElseThrow(() ->
                invalid(
                    "a batch without bounds",
                    "FROM and TO, vicinal_changes(TABLE, FROM, TO), or a stream")));
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return tasks().readers();
  }

  @Override
  public ColumnarSupportMode columnarSupportMode() {
    return ColumnarSupportMode.SUPPORTED;
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return ScanMetrics.all();
  }

  private ChangeTasks tasks() {
    return tasks(collection, columns, ChangeSelection.ALL);
  }

  private static ChangeTasks tasks(
      CollectionHandle collection, StructType columns, ChangeSelection rows) {
    return new ChangeTasks(
        collection,
        rows.returning(ArrowColumns.of(collection.schema(), columns).projection()),
        ShardPartition::new,
        new ScanReaders(collection.connection(), ArrowColumns.of(collection.schema(), columns)));
  }

  private VicinalException invalid(String found, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "changes of collection '" + collection.name() + "' as " + found + "; expected " + expected);
  }

  /** Without the options, among which is a key. */
  @Override
  public String toString() {
    return description();
  }
}
