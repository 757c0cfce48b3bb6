package io.vicinal.spark.sync;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.write.row.RefusedRowException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the failures of a sync's job, which Spark may have wrapped in its own. */
final class SyncFailures {
  private SyncFailures() {}

  /** Why all rows are to be loaded, if an update has failed for that. */
  static Optional<String> reasonToReload(Exception failure, LakeTable table) {
    return causes(failure)
        // A row that is too large would fail a reload as well.
        .filter(cause -> !(cause instanceof RefusedRowException))
        .filter(cause ->
            cause instanceof ReloadException
                || table.isLostHistory(cause)
                || (cause instanceof VicinalException own && own.code() == ErrorCode.TOO_LARGE))
        .findFirst()
        .map(cause -> String.valueOf(cause.getMessage()).lines().findFirst().orElse(""))
        .map(message -> "the changes cannot be applied: " + message);
  }

  /**
   * Throws a refused vector with its remedy, if that is the failure. The store's own message says
   * how to create a collection, which a sync does by itself.
   *
   * @param subject what was synced, in words
   */
  static void throwRemedy(
      Exception failure, String subject, Optional<? extends SyncTarget> target) {
    for (Throwable cause : causes(failure).toList()) {
      if (cause instanceof RefusedRowException refused
          && (refused.lacksVector()
              || (target.isPresent() && refused.code() == ErrorCode.INVALID_VECTOR))) {
        throw withRemedy(refused, subject);
      }
    }
  }

  private static VicinalException withRemedy(RefusedRowException refused, String subject) {
    String column = Printable.of(refused.column());
    if (!refused.lacksVector()) {
      return new VicinalException(
          refused.code(),
          ("Cannot sync %s: %s. Correct the row; or, if '%s' has a new embedding"
                  + " model, sync once with the option 'reload' set to true")
              .formatted(subject, refused.getMessage(), column),
          refused);
    }
    return new VicinalException(
        refused.code(),
        ("record %s has a null in '%s', which %s does not allow; to keep such rows,"
                + " sync once with the options 'vector.%s.nullable' and 'reload' set to true; to"
                + " leave them out, set 'on-error' to skip")
            .formatted(Printable.of(String.valueOf(refused.key())), column, subject, column),
        refused);
  }

  private static Stream<Throwable> causes(Exception failure) {
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause);
  }
}
