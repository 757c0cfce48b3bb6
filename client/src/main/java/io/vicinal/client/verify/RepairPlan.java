package io.vicinal.client.verify;

import io.vicinal.api.CollectionSchema;
import io.vicinal.arrow.digest.RecordHash;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes a repair for the {@link RepairGuard}.
 *
 * @param name of the collection or directory
 * @param lackingFields the paths of the struct fields that the source lacks in compared columns
 * @param records the number of all stored records
 * @param found the number of differences of each kind that was found
 * @param isVersioned whether the source has versions, and no key to repair {@link #lacksVersion}
 */
public record RepairPlan(
    String name,
    CollectionSchema schema,
    ComparedColumns columns,
    List<String> lackingFields,
    long records,
    Map<Difference, Long> found,
    boolean isVersioned) {
  /** Whether a key has a row or a record without a version, which no condition can protect. */
  public static boolean lacksVersion(@Nullable RecordHash row, @Nullable RecordHash stored) {
    return (row != null && row.version().isEmpty())
        || (stored != null && stored.version().isEmpty());
  }

  long count(Difference kind) {
    return found.getOrDefault(kind, 0L);
  }

  boolean changesAttributes() {
    return count(Difference.MISSING) + count(Difference.DIFFERING) > 0;
  }
}
