package io.vicinal.formats;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.Truncate;
import io.vicinal.formats.value.Remedy;
import java.util.List;

/**
 * Debezium's event of a {@code TRUNCATE}, which no single change stands for. If it {@linkplain
 * #isToBeApplied is to be applied}, a reader empties the collection and goes on. Any other reader
 * stops with this error. It must not become a dead letter, which would leave the table's former
 * rows in the collection.
 */
public final class TruncatedTable extends VicinalException {
  private static final long serialVersionUID = 1L;

  private static final String RELOAD =
      "load a new collection from a new snapshot of the table, in a new topic";

  private final String place;
  private final boolean toBeApplied;
  private final transient List<Suggestion> suggestions;

  private TruncatedTable(Message message, Truncate choice, Remedy words) {
    super(ErrorCode.INVALID_CONFIGURATION, message + ": " + words.text());
    this.place = message.toString();
    this.toBeApplied = choice == Truncate.APPLY;
    this.suggestions = Suggestion.allOf(words);
  }

  static TruncatedTable of(Message message, Truncate choice) {
    return new TruncatedTable(
        message,
        choice,
        choice == Truncate.APPLY
            ? Remedy.of("the table was truncated; expected a reader that empties the collection")
            : Remedy.of(
                "the table was truncated, and the collection still has its rows; expected %s,"
                    + " which empties the collection and needs a topic of one partition, or %s,"
                    + " which keeps the records. Otherwise %s",
                Remedy.waive(FormatOptions.TRUNCATE, Truncate.APPLY),
                Remedy.waive(FormatOptions.TRUNCATE, Truncate.IGNORE),
                RELOAD));
  }

  /** Whether the options ask for the collection to be emptied. */
  public boolean isToBeApplied() {
    return toBeApplied;
  }

  /** The error of a reader that cannot empty the collection, for a reason that follows "since". */
  public VicinalException impossible(String reason) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION, place + ": " + cannotEmpty(reason));
  }

  static String cannotEmpty(String reason) {
    return ("the table was truncated, and the collection cannot be emptied since %s. Set the"
            + " option '%s' to 'ignore' to keep the records, or %s")
        .formatted(reason, FormatOptions.TRUNCATE, RELOAD);
  }

  List<Suggestion> suggestions() {
    return suggestions;
  }
}
