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
 * record.
 *
 * <p>A stray is a key that came with another id. The {@link KeyEvidence} counts a topic's strays
 * and names the first few. In a topic that has any, a tombstone is refused:
 *
 * <ul>
 *   <li>if its key is a named stray;
 *   <li>if there are more strays than are named, or this reader has not seen that at least half of
 *       the keys are ids; unless the options say that tombstones delete.
 * </ul>
 */
final class KeyAgreement {
  private static final Logger logger = LoggerFactory.getLogger(KeyAgreement.class);

  /** Each takes one of the collection's few thousand writers. */
  private static final int NAMED_STRAYS = 8;

  /** Once so many more rows lack their id as the key than have it, keys are not read any more. */
  private static final int DECISIVE_LEAD = 1_000;

  private final FormatOptions options;
  private final KeyEvidence evidence;

  /** The fact that counts strays. Other options make other ids of the same messages. */
  private final String topic;

  private final Set<RecordId> strays = new HashSet<>();
  private long agreeing;
  private long differing;

  KeyAgreement(FormatOptions options, KeyEvidence evidence, String topic) {
    this.options = options;
    this.evidence = evidence;
    this.topic =
        String.join(
            "\n", topic, options.idField.orElseThrow(), FormatOptions.nameOf(options.keyFormat));
  }

  /** Takes note of a row with an id, and of what its key would name in a tombstone. */
  void note(RecordId id, Supplier<RecordId> key) {
    if (differing > 0 && evidence.cachedCount(topic) > NAMED_STRAYS) {
      return;
    }
    RecordId named;
    try {
      named = key.get();
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.USER) {
        throw e;
      }
      noteUnreadable(id, e);
      return;
    }
    if (named.equals(id)) {
      agreeing++;
    } else {
      noteStray(named);
      noteDiffering(id, "the key is " + named);
    }
  }

  /** It needs no name: a tombstone with that key is unreadable, too. */
  private void noteUnreadable(RecordId id, VicinalException reason) {
    long count = differing - agreeing < DECISIVE_LEAD ? 1 : NAMED_STRAYS + 1;
    if (evidence.cachedCount(topic) < count) {
      evidence.raise(topic, count);
    }
    noteDiffering(id, String.valueOf(reason.getMessage()));
  }

  /** The count goes first: names are looked up only in a topic that has one. */
  private void noteStray(RecordId key) {
    if (!strays.contains(key) && evidence.count(stray(key)) == 0 && countStray() <= NAMED_STRAYS) {
      evidence.raise(stray(key), 1);
    }
    strays.add(key);
  }

  /** The number of one more stray. Readers that start together never share one that has a name. */
  private long countStray() {
    long number = Math.min(evidence.count(topic), NAMED_STRAYS) + 1;
    while (!evidence.raise(topic, number) && number <= NAMED_STRAYS) {
      number++;
    }
    return number;
  }

  private void noteDiffering(RecordId id, String key) {
    if (differing++ == 0 && options.tombstones == Tombstones.DELETE) {
      logger.warn(
          "a tombstone could not delete record {}, whose key is not its '{}': {}",
          Printable.of(id.toString()),
          FormatOptions.ID_FIELD,
          Printable.of(key));
    }
  }

  void checkTombstone(RecordId key) {
    long count = evidence.cachedCount(topic);
    if (count == 0 && differing == 0) {
      return;
    }
    if (strays.contains(key) || evidence.count(stray(key)) > 0) {
      throw refusal(key, Remedy.NONE);
    }
    if (!options.tombstonesGiven
        && (count > NAMED_STRAYS || agreeing < Math.max(differing, count))) {
      throw refusal(
          key,
          Remedy.of(
              ", or %s if the keys of tombstones are ids",
              Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.DELETE)));
    }
  }

  private String stray(RecordId key) {
    return topic + "\n" + key;
  }

  private static VicinalException refusal(RecordId key, Remedy more) {
    return Refusal.advising(
        "a tombstone of %s in a topic whose keys are not the ids; expected the id as the key,"
            + " or a row with the flag that %s names, or %s if such a row precedes it%s",
        Refusal.show(key.toString()),
        Remedy.option(FormatOptions.DELETE_FIELD),
        Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.IGNORE),
        more);
  }
}
