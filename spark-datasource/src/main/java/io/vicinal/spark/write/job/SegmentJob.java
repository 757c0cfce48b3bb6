package io.vicinal.spark.write.job;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.LogicalType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.columns.SystemColumns;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.write.SegmentSizes;
import io.vicinal.spark.write.ShuffleKeyFunction;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.metrics.BuildProgress;
import io.vicinal.spark.write.metrics.RefusedRows;
import io.vicinal.spark.write.metrics.ReplacedRows;
import io.vicinal.spark.write.row.InvalidRowHandler;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;
import scala.Option;

/**
 * A job that makes sealed segments of rows without a node. An id is in one of them, once: of rows
 * with the same id the last of the last partition is kept, as in a write to a collection.
 *
 * <p>Rows are numbered, shuffled by shard and sorted by id, the latest first. So one task sees all
 * rows of an id, one after the other, and in the same order in each attempt.
 */
public final class SegmentJob {

  private SegmentJob() {}

  /** Keeps segments somewhere. It runs on executors, also in attempts that fail or are dropped. */
  public interface Keeper<T extends Serializable> extends Serializable {
    /** Copies the directory of a segment, which is deleted afterwards, and says where it is. */
    T keep(Path segment, CollectionSchema schema);

    /** The revision of the indexes that it takes. */
    IndexRevision revision();

    /** Returns what fills the missing vectors of one task's batches, before they are indexed. */
    default Consumer<VectorSchemaRoot> embedding() {
      return batch -> {};
    }
  }

  /**
   * What the tasks of a job have made.
   *
   * @param removed the ids that they have deleted, which none of the segments has
   */
  public record Built<T>(List<T> segments, List<IdList> removed) {}

  /** Where the segments of a job go. It stays on the driver; plans show its {@code toString}. */
  public interface Destination<T extends Serializable> {
    /** For the tasks. */
    Keeper<T> keeper();

    /** What the segments are to be like. */
    SegmentSizes sizes();

    /** Ends the job with what the successful attempt of each task has kept. */
    void commit(Built<T> built);

    /** Ends a job that has failed, also if it has failed in {@link #commit}. */
    void abort();
  }

  /**
   * Runs the job.
   *
   * @param rows with a column for each field of the schema
   */
  public static <T extends Serializable> void run(
      Dataset<Row> rows, CollectionSpec spec, WriteSettings settings, Destination<T> destination) {
    Dataset<Row> sorted = sorted(rows, spec, settings);
    execute(
        sorted,
        InvalidRowHandler.create(destination.toString(), sorted.schema(), settings.onError())
            .aroundJob(
                new Write<>(spec, sorted.schema(), settings, destination),
                UUID.randomUUID().toString()));
  }

  /**
   * Runs a job whose tasks make upserts and deletes of the rows.
   *
   * @param rows of which those of an id follow each other in one partition, as after {@link
   *     #sorted}
   */
  public static <T extends Serializable> void run(
      Dataset<Row> rows,
      Translation translation,
      CollectionSpec spec,
      WriteSettings settings,
      Destination<T> destination) {
    translation.execute(
        rows,
        new Write<>(spec, translation.columns(), settings, destination),
        destination.toString(),
        spec,
        settings.onError());
  }

  /** Shuffles rows by shard, and sorts them by id, the latest first. */
  public static Dataset<Row> sorted(
      Dataset<Row> rows, CollectionSpec spec, WriteSettings settings) {
    return sorted(
        asStored(rows, spec.schema()),
        spec.schema(),
        settings.bulk().tasksFor(spec.shards(), rows));
  }

  /** Rows are shuffled by their keys, so a UUID must have its one spelling before that. */
  public static Dataset<Row> asStored(Dataset<Row> rows, CollectionSchema schema) {
    Dataset<Row> stored = rows;
    for (TableColumn column : schema.columns()) {
      String name = column.name();
      Column given = functions.col(ColumnNames.quoted(name));
      if (column instanceof Attribute attribute && attribute.type() == LogicalType.UUID) {
        stored = stored.withColumn(name, functions.lower(given));
      } else if (column instanceof VectorField
          && ColumnNames.find(rows.schema(), name)
              .filter(found -> StoredTypes.vectorElements(found.dataType()).isEmpty())
              .isPresent()) {
        stored = stored.withColumn(name, given.cast(SparkTypes.VECTOR));
      }
    }
    return stored;
  }

  private static Dataset<Row> sorted(Dataset<Row> rows, CollectionSchema schema, int tasks) {
    String position = SystemColumns.name(schema, "_position");
    List<String> key = schema.key().names();
    Stream<Column> byId =
        key.stream().map(name -> ColumnNames.uncollated(rows.schema().apply(name)));

    List<String> shuffled = shuffledPartitionKey(schema).map(List::of).orElse(key);
    return rows.withColumn(position, functions.monotonically_increasing_id())
        .repartition(tasks, ShuffleKeyFunction.column(rows, shuffled, tasks))
        .sortWithinPartitions(
            Stream.concat(byId, Stream.of(functions.col(position).desc())).toArray(Column[]::new))
        .drop(position);
  }

  /**
   * The rows of an id must meet in one task, so a partition key counts only as a part of the id.
   */
  static Optional<String> shuffledPartitionKey(CollectionSchema schema) {
    return schema.partitionKey().filter(schema.key().names()::contains);
  }

  @SuppressWarnings("deprecation") // The one plan of a write without a table; streams run on it.
  static void execute(Dataset<Row> rows, BatchWrite write) {
    Spark40.rows(
            rows.sparkSession(),
            new org.apache.spark.sql.execution.datasources.v2.WriteToDataSourceV2(
                Option.empty(),
                write,
                rows.queryExecution().analyzed(),
                Seqs.<CustomMetric>of(new RefusedRows())))
        .collectAsList();
  }

  private record Write<T extends Serializable>(
      CollectionSpec spec, StructType columns, WriteSettings settings, Destination<T> destination)
      implements BatchWrite {
    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      return new Writers<>(
          SerialSpec.of(spec),
          columns,
          settings,
          BuildProgress.begin(),
          destination.keeper(),
          destination.sizes(),
          info.numPartitions());
    }

    @Override
    @SuppressWarnings("unchecked") // They are the messages of its own writers.
    public void commit(WriterCommitMessage[] messages) {
      List<SortedRowsWriter.Kept<T>> tasks =
          Arrays.stream(messages).map(task -> (SortedRowsWriter.Kept<T>) task).toList();
      destination.commit(
          new Built<>(
              tasks.stream().flatMap(task -> task.segments().stream()).toList(),
              tasks.stream()
                  .map(SortedRowsWriter.Kept::removed)
                  .filter(ids -> ids.size() > 0)
                  .toList()));
      ReplacedRows.count(destination.toString(), messages);
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
      destination.abort();
    }

    @Override
    public String toString() {
      return destination.toString();
    }
  }

  /** What the tasks of a job share. */
  record Writers<T extends Serializable>(
      SerialSpec spec,
      StructType columns,
      WriteSettings settings,
      BuildProgress progress,
      Keeper<T> keeper,
      SegmentSizes sizes,
      int tasks)
      implements DataWriterFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
      return new SortedRowsWriter<>(this);
    }
  }
}
