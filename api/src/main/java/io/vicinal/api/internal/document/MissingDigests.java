package io.vicinal.api.internal.document;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.model.ReportedFields;
import io.vicinal.api.internal.rules.ChunkDigest;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;

/**
 * Warns that a collection of chunks has no {@link ChunkDigest}s. Batches are many and short-lived,
 * so it is the process that remembers which collections it has warned of. Thread-safe.
 */
public final class MissingDigests {
  private static final System.Logger LOG = System.getLogger(MissingDigests.class.getName());
  private static final ReportedFields REPORTED = new ReportedFields();

  private MissingDigests() {}

  /** Logs the warning, unless the collection has digests or was reported. */
  static void log(String collection, CollectionSchema schema) {
    if (!ChunkDigest.hasColumn(schema) && REPORTED.add(collection, ChunkDigest.COLUMN)) {
      LOG.log(Level.WARNING, warning(collection, schema));
    }
  }

  /** Tells the user of a command, whose later batches then log nothing. */
  public static void report(String collection, CollectionSchema schema, Consumer<String> user) {
    if (!ChunkDigest.hasColumn(schema)) {
      REPORTED.add(collection, ChunkDigest.COLUMN);
      user.accept(warning(collection, schema));
    }
  }

  private static String warning(String collection, CollectionSchema schema) {
    return "unchanged chunks are embedded again, as '%s' has no int64 column '%s'; %s"
        .formatted(
            collection,
            ChunkDigest.COLUMN,
            ChunkDigest.isNameTaken(schema)
                ? "rename the column of that name, and add it"
                : "add it");
  }
}
