package io.vicinal.spark.write;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does what {@link OnError} says with the rows that the writer of a task refuses. */
final class SiftingWriter implements DeltaWriter<InternalRow> {
  private static final Logger logger = LoggerFactory.getLogger(SiftingWriter.class);
  private static final int MOST_LOGGED = 10;

  private final DataWriter<InternalRow> writer;
  private final OnError onError;
  private final @Nullable DeadLetterFile letters;
  private long refused;

  /**
   * What a task has done.
   *
   * @param written the message of its writer
   * @param refused the number of rows that it left out
   * @param letters the file of these, if there is one
   */
  record Sifted(WriterCommitMessage written, long refused, @Nullable String letters)
      implements WriterCommitMessage {
    private static final long serialVersionUID = 1L;
  }

  /** Around a writer, which is a {@link DeltaWriter} if rows are updated or deleted. */
  SiftingWriter(DataWriter<InternalRow> writer, OnError onError, @Nullable DeadLetterFile letters) {
    this.writer = writer;
    this.onError = onError;
    this.letters = letters;
  }

  @Override
  public void insert(InternalRow row) throws IOException {
    try {
      writer.write(row);
    } catch (RefusedRowException e) {
      refuse(row, e);
    }
  }

  @Override
  public void update(InternalRow metadata, InternalRow id, InternalRow row) throws IOException {
    try {
      ((DeltaWriter<InternalRow>) writer).update(metadata, id, row);
    } catch (RefusedRowException e) {
      refuse(row, e);
    }
  }

  @Override
  public void delete(InternalRow metadata, InternalRow id) throws IOException {
    ((DeltaWriter<InternalRow>) writer).delete(metadata, id);
  }

  private void refuse(InternalRow row, RefusedRowException refusal) {
    if (onError instanceof OnError.Fail) {
      throw refusal;
    }
    if (++refused <= MOST_LOGGED) {
      logger.warn("a row is left out (a task logs {}): {}", MOST_LOGGED, refusal.getMessage());
    }
    if (letters != null) {
      letters.add(row, refusal);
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
    String file = letters == null ? null : letters.finish();
    return new Sifted(writer.commit(), refused, file);
  }

  @Override
  public void abort() throws IOException {
    try {
      writer.abort();
    } finally {
      if (letters != null) {
        letters.discard();
      }
    }
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
