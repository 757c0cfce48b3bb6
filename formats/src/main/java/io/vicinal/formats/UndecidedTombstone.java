package io.vicinal.formats;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.value.Remedy;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The refusal of a tombstone that came, under {@code id-field}, before any row that shows whether
 * the topic's keys are ids. Any row of the topic that a decoder reads with the same {@link
 * KeyEvidence} decides it, so a reader looks for one before it calls {@link #settle}. The message
 * is not at fault, and must not become a dead letter. For the decoder's thread.
 */
public final class UndecidedTombstone extends VicinalException {
  private static final long serialVersionUID = 1L;
  private static final Logger logger = LoggerFactory.getLogger(UndecidedTombstone.class);

  private final transient Message message;
  private final transient RecordId key;
  private final transient KeyAgreement agreement;
  private final transient List<Suggestion> suggestions;

  UndecidedTombstone(Message message, RecordId key, KeyAgreement agreement, Remedy words) {
    super(ErrorCode.INVALID_CONFIGURATION, message + ": " + words.text());
    this.message = message;
    this.key = key;
    this.agreement = agreement;
    this.suggestions = Suggestion.allOf(words);
  }

  /** The topic of which a row is wanted. */
  public String topic() {
    return message.topic();
  }

  /** The id of the record that it deletes if keys are ids. */
  public RecordId key() {
    return key;
  }

  /** Whether this reader has read such a row since, or knows of one. */
  public boolean isDecided() {
    return agreement.isKnown();
  }

  /** As {@link #isDecided}, after asking the collection what other readers have seen. */
  public boolean isDecidedByAnyReader() {
    agreement.refresh();
    return isDecided();
  }

  /**
   * Ends the search for a row. If none was found, a reader that continues the first release goes on
   * deleting by key as that did, and warns once for the topic.
   *
   * @throws VicinalException this if no row was found, and the reader is a new one
   */
  public void settle() {
    if (isDecidedByAnyReader()) {
      return;
    }
    if (!agreement.assumeIfUpgraded()) {
      throw this;
    }
    logger.warn(
        "deleting by key, as before the upgrade: {}", Printable.of(String.valueOf(getMessage())));
  }

  /**
   * The delete that the tombstone stands for.
   *
   * @throws VicinalException this if it is still undecided; another if the keys are not the ids
   */
  public Mutation change() {
    if (!isDecided()) {
      throw this;
    }
    try {
      agreement.refuseIfStraying(key);
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), message + ": " + e.getMessage(), e.getCause());
    }
    return new Mutation.Delete(key);
  }

  List<Suggestion> suggestions() {
    return suggestions;
  }
}
