package io.vicinal.spark.changes;

import io.vicinal.api.ChangeRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a stream has come: all ranges before one, and the first parts of that. Checkpoints have
 * it as JSON, so its components keep their names.
 *
 * @param follower the name under which the stream keeps its positions
 * @param from where the range begins; with no records if absent
 * @param to where it ends
 * @param parts into which its changes are divided; 0 if it has no rows for the stream
 * @param done how many of them are read
 */
record Progress(String follower, @Nullable String from, String to, int parts, int done) {
  /** At the start of a range. */
  static Progress before(String follower, ChangeRange range, int parts) {
    return new Progress(follower, range.from().orElse(null), range.to(), parts, 0);
  }

  ChangeRange range() {
    return new ChangeRange(Optional.ofNullable(from), to);
  }

  boolean isAtEnd() {
    return done == parts;
  }

  /** After so many more parts, or all that are left. */
  Progress after(int more) {
    return new Progress(follower, from, to, parts, done + Math.min(more, parts - done));
  }

  /** The oldest snapshot that is needed to go on from here. */
  String oldestNeeded() {
    return isAtEnd() || from == null ? to : from;
  }
}
