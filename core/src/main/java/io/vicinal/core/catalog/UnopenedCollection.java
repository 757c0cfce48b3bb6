package io.vicinal.core.catalog;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamageRemedy;
import java.io.IOException;

/**
 * A collection that exists and could not be opened, or was closed because it is damaged. The others
 * are open all the same; of this one it is known what it is called, and it can be dropped. It is
 * tried again when the database is opened the next time.
 *
 * @param entry the collection
 * @param part what of it could not be opened, for messages
 * @param cause why
 * @param remedy one of {@link DamageRemedy}, which is given only if the cause is damage
 */
public record UnopenedCollection(
    CatalogEntry entry, String part, RuntimeException cause, String remedy) {
  /** One without other replicas. */
  public UnopenedCollection(CatalogEntry entry, String part, RuntimeException cause) {
    this(entry, part, cause, DamageRemedy.ONLY_COPY);
  }

  /** The same, as a later catalog has it. */
  public UnopenedCollection as(CatalogEntry latest) {
    return new UnopenedCollection(latest, part, cause, remedy);
  }

  /** The name of the collection. */
  public String name() {
    return entry.spec().name();
  }

  /** A new error for somebody who asks for the collection. */
  public VicinalException error() {
    if (code() == ErrorCode.UNAVAILABLE
        || code() == ErrorCode.OVERLOADED
        || code() == ErrorCode.INVALID_CONFIGURATION) {
      // Nothing is known to be wrong with its files.
      return new VicinalException(code(), part + " is not open: " + cause.getMessage(), cause);
    }
    if (code() == ErrorCode.DAMAGED_FILE) {
      return DamageRemedy.error(part, cause, remedy);
    }
    return new VicinalException(
        code(),
        part
            + " could not be opened: "
            + cause.getMessage()
            + "; remove that cause and restart. Its files are not known to be damaged",
        cause);
  }

  /** What was wrong at first: that nothing is written after it is but a consequence. */
  private ErrorCode code() {
    ErrorCode code = ErrorCode.INTERNAL;
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof VicinalException known && known.code() != ErrorCode.READ_ONLY) {
        code = known.code();
        if (code.category() == ErrorCategory.DAMAGED) {
          return code;
        }
      } else if (each instanceof IOException && code == ErrorCode.INTERNAL) {
        code = ErrorCode.STORAGE_FAILURE;
      }
    }
    return code;
  }
}
