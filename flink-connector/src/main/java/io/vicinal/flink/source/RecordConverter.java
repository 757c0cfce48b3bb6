package io.vicinal.flink.source;

import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorRecord;
import java.io.Serializable;

/**
 * Makes the elements of a stream of records. Each subtask has its own, and calls it in its thread.
 * An exception fails the job.
 *
 * @param <OUT> the elements
 */
@FunctionalInterface
public interface RecordConverter<OUT> extends Serializable {
  /** Called once before the first record, with what the collection looks like. */
  default void open(CollectionSchema schema) {}

  /**
   * The element of a record.
   *
   * @param type what has happened to it; in a snapshot always {@link ChangeType#INSERT}
   * @param record with the fields that the source was told to read
   */
  OUT convert(ChangeType type, VectorRecord record);
}
