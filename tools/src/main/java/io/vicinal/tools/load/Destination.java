package io.vicinal.tools.load;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Where the records of an import go, unseen until the commit unless they are {@link
 * DocumentWrites}. For one thread, but for {@link #abort} and {@link #deleteFiles}, which a
 * shutdown hook may call at any time.
 */
interface Destination extends AutoCloseable {
  /** What an import that is killed has staged expires after this time at the latest. */
  Duration KEEP = Duration.ofDays(1);

  /** The collection that gets them. */
  RemoteCollection collection();

  /**
   * Writes changes that fit into one message; of two with one id the later replaces the earlier.
   */
  void write(List<Mutation> changes);

  /** Makes all records visible at once. */
  void commit();

  /** How many records the commit has written, if it says so. */
  default OptionalLong written() {
    return OptionalLong.empty();
  }

  /** Removes what was written, unless it is committed; idempotent. */
  void abort();

  /** Deletes its local files, also while another call waits for the node. */
  default void deleteFiles() {}

  /** The error of a step that comes after an abort. */
  static VicinalException interrupted() {
    return new VicinalException(ErrorCode.CONDITION_FAILED, "the import was interrupted");
  }

  /** Frees the memory of the thread that writes. */
  @Override
  default void close() {}
}
