package io.vicinal.spark.write.job;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.write.row.InvalidRowHandler;
import io.vicinal.spark.write.row.InvalidRowWriter;
import io.vicinal.spark.write.row.OnError;
import io.vicinal.spark.write.row.RowCheck;
import io.vicinal.spark.write.row.RowColumns;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

/**
 * Checks rows and writes none, ahead of a step that cannot be taken back or that checks nothing.
 */
public final class DryRun {
  private DryRun() {}

  /** Fails as any write of rows with these columns to such a collection would. */
  public static void checkColumns(StructType columns, CollectionSpec spec) {
    RowColumns unused = RowColumns.of(spec.schema(), columns);
  }

  /** Runs a job that fails as a write would that leaves bad rows out: if the query does. */
  public static void runQuery(Dataset<Row> rows) {
    long unused = rows.queryExecution().toRdd().count();
  }

  /** Runs a job that fails as a write of these rows to such a collection would. */
  public static void run(Dataset<Row> rows, CollectionSpec spec) {
    SerialSpec target = SerialSpec.of(spec);
    StructType columns = rows.schema();
    rows.queryExecution()
        .toRdd()
        .toJavaRDD()
        .foreachPartition(
            some -> some.forEachRemaining(new RowCheck(target.read().schema(), columns)::admit));
  }

  /**
   * Runs a job that fails as a write would whose tasks make records of these rows.
   *
   * @param columns of the rows that tasks upsert
   */
  public static void run(
      Dataset<Row> rows, CollectionSpec spec, StructType columns, NumberedJob.Tasks tasks) {
    SerialSpec target = SerialSpec.of(spec);
    InvalidRowHandler failing =
        new InvalidRowHandler(spec.name(), columns, new OnError.Fail(), null);
    rows.queryExecution()
        .toRdd()
        .toJavaRDD()
        .foreachPartition(some -> {
          CollectionSchema schema = target.read().schema();
          try (InvalidRowWriter writer =
              new InvalidRowWriter(
                  new Checking(new RowCheck(schema, columns)), failing, "rehearsal")) {
            NumberedJob.Task task =
                tasks.open(new NumberedJob.Output(writer, schema, columns, CommitMode.REPLACE));
            while (some.hasNext()) {
              task.accept(some.next());
            }
            task.finish();
          }
        });
  }

  /** Refuses what a real writer would, and keeps nothing. */
  private record Checking(RowCheck check) implements DeltaWriter<InternalRow> {
    @Override
    public void insert(InternalRow row) {
      RowCheck.Admitted unused = check.admit(row);
    }

    @Override
    public void update(InternalRow metadata, InternalRow id, InternalRow row) {
      insert(row);
    }

    @Override
    public void delete(InternalRow metadata, InternalRow id) {}

    @Override
    public WriterCommitMessage commit() {
      throw new IllegalStateException("a dry run commits nothing");
    }

    @Override
    public void abort() {}

    @Override
    public void close() {}
  }
}
