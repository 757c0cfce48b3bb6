package io.vicinal.spark.sync;

import io.vicinal.api.RecordId;
import io.vicinal.spark.write.job.NumberedJob;
import java.io.IOException;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * Turns the source's rows into records, in one task. A load passes them to {@link #accept}; an
 * update passes each key once, in a row that the task may keep.
 */
interface SyncTask extends NumberedJob.Task {
  /** The id that the key of a row makes, unless it is invalid. */
  Optional<RecordId> idOf(InternalRow row);

  void insert(InternalRow row) throws IOException;

  void update(InternalRow row) throws IOException;

  /** Takes a row that has lost all copied columns but its key, which makes that id. */
  void delete(RecordId id, InternalRow row) throws IOException;
}
