package io.vicinal.formats;

import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.formats.options.FormatOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of tombstones without a key, in a topic whose deletes are messages of their own. Each is
 * passed over, since it names no record. One that follows a delete only repeats it, and is not
 * worth a warning.
 */
final class KeylessTombstones {
  private static final Logger logger = LoggerFactory.getLogger(KeylessTombstones.class);

  private @Nullable Message lastDelete;
  private long unexplained;

  /** Takes note of the change that a message stands for. */
  void note(Message message, Mutation change) {
    lastDelete = change instanceof Mutation.Delete ? message : null;
  }

  void passOver(Message tombstone) {
    boolean followsDelete =
        lastDelete != null
            && lastDelete.offset() == tombstone.offset() - 1
            && lastDelete.partition() == tombstone.partition()
            && lastDelete.topic().equals(tombstone.topic());
    // The first, second, fourth and so on.
    if (!followsDelete && Long.bitCount(++unexplained) == 1) {
      logger.warn(
          "{}: a tombstone without a key is passed over, though this reader has not seen a delete"
              + " just before it ({} so far). The option {}=ignore ends this warning",
          Printable.of(tombstone.toString()),
          unexplained,
          FormatOptions.TOMBSTONES);
    }
  }
}
