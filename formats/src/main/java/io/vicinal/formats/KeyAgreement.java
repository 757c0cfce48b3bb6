package io.vicinal.formats;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.Tombstones;
import io.vicinal.formats.value.OptionValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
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
 * <p>A stray is a key that came with another id. The {@link KeyEvidence} counts a topic's strays,
 * names the first few, and knows whether any row had its id as the key. A row without a key, or
 * with one that cannot be read, shows nothing. The first line that holds decides on a tombstone:
 *
 * <ol>
 *   <li>Its key is a named stray: it is refused.
 *   <li>The options say that tombstones delete: it deletes.
 *   <li>The topic has a stray: it is refused.
 *   <li>A key of the topic was the id, or this key names the id's field: it deletes.
 *   <li>No record exists or is on its way: it is passed over. A delete could be overtaken by a row
 *       of another partition, and remove that.
 *   <li>It is an {@link UndecidedTombstone}.
 * </ol>
 */
final class KeyAgreement {
  private static final Logger logger = LoggerFactory.getLogger(KeyAgreement.class);

  /** Each takes room among the collection's facts. */
  private static final int NAMED_STRAYS = 8;

  /** Each costs an exception, so keys are not read after so many in a row, unless some were ids. */
  private static final int MAX_UNREADABLE = 1_000;

  private static final Remedy IF_KEYS_ARE_IDS =
      Remedy.of(
          "%s if the keys of tombstones are ids",
          Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.DELETE));

  private final FormatOptions options;
  private final KeyEvidence evidence;
  private final String topic;

  /** The fact that counts strays. Other options make other ids of the same messages. */
  private final String strayCount;

  /** The fact that a row had its id as the key. */
  private final String agreement;

  /** The fact that an upgraded reader has searched the topic for a row, which can take long. */
  private final String searched;

  private final Set<RecordId> strays = new HashSet<>();
  private int unreadable;
  private boolean warned;

  /** Whether keys are taken for ids without evidence, as the first release took them. */
  private boolean assumed;

  KeyAgreement(FormatOptions options, KeyEvidence evidence, String topic) {
    this.options = options;
    this.evidence = evidence;
    this.topic = topic;
    String keyFormat = options.keyFormatGiven ? OptionValues.nameOf(options.keyFormat) : "";
    this.strayCount = String.join("\n", topic, options.idField.orElseThrow(), keyFormat);
    this.agreement = "keys are ids\n" + strayCount;
    this.searched = "no row shows the keys\n" + strayCount;
  }

  /** Takes note of what the key of a row with an id would name in a tombstone. */
  void note(RecordId id, Supplier<RecordId> key) {
    boolean deletesUnasked = options.tombstonesGiven && options.tombstones == Tombstones.DELETE;
    if ((unreadable >= MAX_UNREADABLE && !deletesUnasked && evidence.cachedCount(agreement) == 0)
        || (warned && evidence.cachedCount(strayCount) > NAMED_STRAYS)) {
      return;
    }
    RecordId named;
    try {
      named = key.get();
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.USER) {
        throw e;
      }
      // Its tombstone is unreadable, too, and another converter may read both.
      unreadable++;
      warnOnce(id, String.valueOf(e.getMessage()));
      return;
    }
    unreadable = 0;
    if (!named.equals(id)) {
      noteStray(named);
      warnOnce(id, "the key is " + named);
    } else if (!options.tombstonesGiven) {
      evidence.establish(agreement);
    }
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
    long number = Math.min(evidence.count(strayCount), NAMED_STRAYS) + 1;
    while (!evidence.raise(strayCount, number) && number <= NAMED_STRAYS) {
      number++;
    }
    return number;
  }

  private void warnOnce(RecordId id, String key) {
    if (!warned && options.tombstones == Tombstones.DELETE) {
      logger.warn(
          "rows of record {} replace each other whatever their keys, and a tombstone could not"
              + " delete that record, whose key is not its '{}': {}",
          Printable.of(id.toString()),
          FormatOptions.ID_FIELD,
          Printable.of(key));
    }
    warned = true;
  }

  /**
   * Whether a tombstone deletes, or else is passed over. Refuses one whose key may be no id.
   *
   * @param namesField whether the key holds the id under the name of its field
   */
  boolean deletes(Message tombstone, RecordId key, boolean namesField) {
    refuseIfStraying(key);
    if (options.tombstonesGiven || namesField || isKnown() || !evidence.hasCollection()) {
      return true;
    }
    if (evidence.cachedCount(searched) > 0 && assumeIfUpgraded()) {
      return true;
    }
    // The first release may have left rows that are not committed yet.
    if (evidence.hasNothingToDelete() && !evidence.isUpgraded(topic)) {
      return false;
    }
    unreadable = 0;
    Remedy words =
        Remedy.of(
            "a tombstone of %s, and no row of the topic has shown whether its keys are the ids"
                + " in '%s'; expected %s, or %s if a row with a flag deletes the record",
            Refusal.show(key.toString()),
            options.idField.orElseThrow(),
            IF_KEYS_ARE_IDS,
            Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.IGNORE));
    throw new UndecidedTombstone(tombstone, key, this, words);
  }

  /** Whether a row of the topic has shown anything, or the search for one is over. */
  boolean isKnown() {
    return assumed || evidence.cachedCount(agreement) > 0 || evidence.cachedCount(strayCount) > 0;
  }

  /** Takes keys for ids, until one strays, if the reader continues the first release. */
  boolean assumeIfUpgraded() {
    assumed = evidence.isUpgraded(topic);
    if (assumed) {
      evidence.establish(searched);
    }
    return assumed;
  }

  void refresh() {
    evidence.refresh();
  }

  void refuseIfStraying(RecordId key) {
    if (evidence.cachedCount(strayCount) == 0) {
      return;
    }
    if (evidence.count(stray(key)) > 0) {
      throw refusal(key, Remedy.NONE);
    }
    if (!options.tombstonesGiven) {
      throw refusal(key, Remedy.of(", or %s", IF_KEYS_ARE_IDS));
    }
  }

  private String stray(RecordId key) {
    return strayCount + "\n" + key;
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
