package io.vicinal.spark.write.row;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import io.vicinal.client.deadletter.DeadLetterFile;
import io.vicinal.client.deadletter.RefusalLog;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.write.metrics.RefusedRows;
import io.vicinal.spark.write.metrics.WriteMetrics;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.jspecify.annotations.Nullable;

/** Fails, skips or dead-letters the rows that a task's writer refuses, as {@link OnError} says. */
public final class InvalidRowWriter implements DeltaWriter<InternalRow> {
  /** Spark would leave out nulls, and cut timestamps to milliseconds. */
  private static final Map<String, String> ROW_FORMAT =
      Map.of("ignoreNullFields", "false", "timestampFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX");

  private final DataWriter<InternalRow> writer;

  private final InvalidRowHandler invalidRows;
  private final String write;
  private final RefusalLog log = new RefusalLog(System::nanoTime);
  private final Function<InternalRow, Object> json;
  private final @Nullable DeadLetterFile<?> letters;

  /** The name of the finished file of letters. */
  private @Nullable String file;

  private long written;
  private long refused;

  /**
   * What a task has done.
   *
   * @param written the message of its writer
   * @param refused the number of rows that it left out
   * @param letters the file of these, if there is one
   */
  @DefaultSerializer(JavaSerializer.class) // Spark's Kryo cannot serialize a record.
  record Sifted(WriterCommitMessage written, long refused, @Nullable String letters)
      implements WriterCommitMessage {
    private static final long serialVersionUID = 1L;
  }

  /** Around a writer, which is a {@link DeltaWriter} if rows are updated or deleted. */
  public InvalidRowWriter(
      DataWriter<InternalRow> writer, InvalidRowHandler invalidRows, String write) {
    this.writer = writer;
    this.invalidRows = invalidRows;
    this.write = write;
    this.json = Spark40.jsonWriter(invalidRows.columns(), ROW_FORMAT, "UTC");
    DeadLetterFolder folder = invalidRows.letters();
    this.letters = folder == null ? null : new DeadLetterFile<>(folder.ofAttempts(write));
  }

  @Override
  public void insert(InternalRow row) throws IOException {
    try {
      writer.write(row);
      written++;
    } catch (RefusedRowException e) {
      refuse(row, e);
    }
  }

  @Override
  public void update(InternalRow metadata, InternalRow id, InternalRow row) throws IOException {
    try {
      ((DeltaWriter<InternalRow>) writer).update(metadata, id, row);
      written++;
    } catch (RefusedRowException e) {
      refuse(row, e);
    }
  }

  @Override
  public void delete(InternalRow metadata, InternalRow id) throws IOException {
    ((DeltaWriter<InternalRow>) writer).delete(metadata, id);
  }

  /** How many rows it has left out. */
  public long refused() {
    return refused;
  }

  public void refuse(InternalRow row, RefusedRowException refusal) {
    if (invalidRows.onError() instanceof OnError.Fail) {
      throw refusal;
    }
    refused++;
    log.refused(refusal);
    if (letters != null) {
      letters.addRow(
          invalidRows.collection(),
          refusal.key(),
          refusal.column(),
          json.apply(row).toString(),
          refusal);
    }
  }

  @Override
  public CustomTaskMetric[] currentMetricsValues() {
    return Stream.concat(
            Arrays.stream(writer.currentMetricsValues()), Stream.of(RefusedRows.value(refused)))
        .toArray(CustomTaskMetric[]::new);
  }

  @Override
  public WriterCommitMessage commit() throws IOException {
    finishLetters();
    WriteMetrics.reportOutput(written, writer.currentMetricsValues());
    return new Sifted(writer.commit(), refused, file);
  }

  @Override
  public void abort() throws IOException {
    try {
      writer.abort();
    } finally {
      finishLetters();
      if (file != null) {
        Objects.requireNonNull(invalidRows.letters()).discard(write, file);
      }
    }
  }

  private void finishLetters() {
    if (letters != null && file == null) {
      file = letters.finish().orElse(null);
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
    writer.close();
  }
}
