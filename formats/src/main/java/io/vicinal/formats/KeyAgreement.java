package io.vicinal.formats;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.FormatOptions.Tombstones;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the keys of a topic are the ids that {@code id-field} gives. A key that only chooses the
 * partition is fine, until a tombstone has nothing but that: it would delete nothing, or another
 * record. So a tombstone is refused if its key was seen with another id, or if most keys were.
 */
final class KeyAgreement {
  private static final Logger logger = LoggerFactory.getLogger(KeyAgreement.class);

  /** After so many that are no ids, no key is trusted and none is read. */
  private static final int MOST_STRAYS = 1_000;

  private final Set<RecordId> strays = new HashSet<>();
  private int unreadable;

  /** How many more rows had their id as the key than had not. */
  private long majority;

  /** Takes note of a row with an id, and of what its key would name in a tombstone. */
  void note(RecordId id, Supplier<RecordId> key) {
    if (isExhausted()) {
      return;
    }
    try {
      RecordId named = key.get();
      if (named.equals(id)) {
        majority++;
        return;
      }
      warnOnce(id, "the key is " + named);
      strays.add(named);
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.USER) {
        throw e;
      }
      warnOnce(id, String.valueOf(e.getMessage()));
      unreadable++;
    }
    majority--;
  }

  void checkTombstone(RecordId named) {
    if (majority < 0 || isExhausted() || strays.contains(named)) {
      throw Refusal.advising(
          "a tombstone of %s in a topic whose keys are not the ids; expected the id as the key,"
              + " or a row with the flag that %s names,"
              + " or %s if such a row precedes it",
          Refusal.show(named.toString()),
          Remedy.option(FormatOptions.DELETE_FIELD),
          Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.IGNORE));
    }
  }

  private boolean isExhausted() {
    return strays.size() + unreadable >= MOST_STRAYS;
  }

  private void warnOnce(RecordId id, String key) {
    if (strays.isEmpty() && unreadable == 0) {
      logger.warn(
          "a tombstone could not delete record {}, whose key is not its '{}': {}. After a restart"
              + " one could delete another record; expected {} if the topic has none, or else {}",
          Printable.of(id.toString()),
          FormatOptions.ID_FIELD,
          Printable.of(key),
          Remedy.set(FormatOptions.TOMBSTONES, Tombstones.FAIL).text(),
          Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.IGNORE).text());
    }
  }
}
