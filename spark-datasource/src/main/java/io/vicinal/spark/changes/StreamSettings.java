package io.vicinal.spark.changes;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.TableOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The options of a streaming read.
 *
 * @param start of a query without a checkpoint
 * @param maxRows about the most rows of a micro-batch; any number if empty
 * @param keepFor how long a position stays
 * @param skipsDeletes whether a stream that cannot show deletes goes on when there are some
 */
record StreamSettings(
    Start start, Optional<Integer> maxRows, Duration keepFor, boolean skipsDeletes) {
  private static final int MOST_HOURS = (int) Snapshot.MAX_POSITION_KEEP.toHours();

  /** Where a stream begins. */
  sealed interface Start {
    /** With the records that there are, as inserts. */
    record All() implements Start {}

    /** With what changes from now on. */
    record New() implements Start {}

    /** With what has changed since a snapshot. */
    record After(String snapshot) implements Start {}
  }

  /**
   * Reads them.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} naming one that is wrong
   */
  static StreamSettings of(CaseInsensitiveStringMap options) {
    return new StreamSettings(
        start(TableOption.STREAM_START.require(options, "all").trim()),
        TableOption.STREAM_MAX_ROWS.findPositive(options, Integer.MAX_VALUE),
        Duration.ofHours(TableOption.STREAM_KEEP.findPositive(options, MOST_HOURS).orElseThrow()),
        TableOption.STREAM_DELETES.choose(options, List.of("fail", "skip")).equals("skip"));
  }

  private static Start start(String text) {
    if (text.equalsIgnoreCase("all")) {
      return new Start.All();
    } else if (text.equalsIgnoreCase("new")) {
      return new Start.New();
    } else if (text.startsWith("@")) {
      return new Start.After(text.substring(1));
    }
    throw new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "option '%s' is '%s'; expected all, new, or a snapshot as in @monday"
            .formatted(TableOption.STREAM_START.key(), text));
  }
}
