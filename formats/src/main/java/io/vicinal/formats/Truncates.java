package io.vicinal.formats;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.Truncate;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds Debezium's events of a {@code TRUNCATE}, and treats them as the options say. */
final class Truncates {
  private static final Logger logger = LoggerFactory.getLogger(Truncates.class);

  private final FormatOptions options;
  private final SourcePartitions sources;

  /**
   * The command and Connect ask Kafka instead. The option may be set only at the first truncate.
   */
  private final boolean notesSources;

  Truncates(FormatOptions options, KeyEvidence evidence) {
    this.notesSources = evidence.isWithoutKafka() && options.format.isDebezium();
    this.sources = new SourcePartitions(evidence);
    this.options = options;
  }

  /**
   * Whether a message is a truncate that is passed over.
   *
   * @throws TruncatedTable if it is any other truncate
   */
  boolean ignores(@Nullable Object value, Message origin) {
    if (options.truncate == Truncate.APPLY && origin.partition() > 0) {
      // The event lies in one partition, and has no order with the rows of the others.
      throw FormatOptions.refused(
          FormatOptions.TRUNCATE,
          "is 'apply', and the topic has several partitions; expected a topic of one, or no such"
              + " option");
    }
    if (notesSources) {
      sources.note(origin);
    }
    if (!options.format.isDebezium()
        || !(value instanceof Map<?, ?> envelope)
        || !"t".equals(String.valueOf(envelope.get("op")))) {
      return false;
    }
    if (options.truncate == Truncate.APPLY && notesSources && sources.areSeveral()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          TruncatedTable.cannotEmpty("it also has the rows of another topic or partition"));
    }
    if (options.truncate != Truncate.IGNORE) {
      throw TruncatedTable.of(origin, options.truncate);
    }
    logger.warn(
        "{}: the table was truncated, and the collection keeps its records",
        Printable.of(origin.toString()));
    return true;
  }
}
