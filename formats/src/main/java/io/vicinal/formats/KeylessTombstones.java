package io.vicinal.formats;

import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.formats.FormatOptions.Tombstones;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tombstones without a key, in a topic whose deletes are messages of their own. One that follows a
 * delete repeats it. Any other stands for a delete that names no record.
 *
 * <p>The two are the same bytes, so only the previous message tells them apart. With {@code
 * tombstones=ignore} or {@code fail}, it does not count.
 */
final class KeylessTombstones {
  private static final Logger logger = LoggerFactory.getLogger(KeylessTombstones.class);

  private @Nullable Message last;
  private boolean lastDeleted;
  private long unexplained;

  /** Takes note of the change that a message stands for. */
  void note(Message message, Mutation change) {
    last = message;
    lastDeleted = change instanceof Mutation.Delete;
  }

  /** Refuses one that is known to follow no delete. After a restart, that is not known. */
  void passOver(Message tombstone) {
    boolean followsLast =
        last != null
            && last.offset() == tombstone.offset() - 1
            && last.partition() == tombstone.partition()
            && last.topic().equals(tombstone.topic());
    if (followsLast && !lastDeleted) {
      throw Refusal.advising(
          "a tombstone without a key that follows no delete; expected the id of the record as its"
              + " key, or a message that deletes the record just before it in its partition, or"
              + " %s",
          Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.IGNORE));
    }
    // The first, second, fourth and so on.
    if (!followsLast && Long.bitCount(++unexplained) == 1) {
      logger.warn(
          "{}: a tombstone without a key is passed over, though this reader has not seen a delete"
              + " just before it ({} so far). The option {}=ignore or fail treats all alike",
          Printable.of(tombstone.toString()),
          unexplained,
          FormatOptions.TOMBSTONES);
    }
  }
}
