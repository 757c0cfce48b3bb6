package io.vicinal.client.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Refuses an unsafe repair before it changes anything.
 *
 * @param keptVectors the vector fields that, as the user says, embed no compared column
 * @param maxDeletes the most records that the repair may delete; half of all records if empty
 */
public record RepairGuard(List<String> keptVectors, OptionalLong maxDeletes) {
  /** Refuses a negative limit. */
  public RepairGuard {
    if (maxDeletes.orElse(0) < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "option max-deletes is " + maxDeletes.getAsLong() + "; expected 0 or more");
    }
  }

  /**
   * Checks the repair of the differences that were found among some number of records.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming the remedy
   */
  public void check(
      String name,
      CollectionSchema schema,
      ComparedColumns columns,
      long records,
      Map<Difference, Long> found) {
    if (Chunking.in(schema).isPresent()) {
      throw refusal(
          name, "its records are chunks of documents. Write the reported documents again");
    }
    long extra = found.getOrDefault(Difference.EXTRA, 0L);
    if (extra > maxDeletes.orElse(records / 2)) {
      throw refusal(
          name,
          ("that would delete %d of its %d records. If the source is complete, confirm with the"
                  + " option max-deletes set to %d")
              .formatted(extra, records, extra));
    }
    List<String> required =
        columns.uncompared(schema).stream()
            .filter(column -> !column.nullable() && !columns.texts().containsKey(column.name()))
            .map(TableColumn::name)
            .toList();
    if (found.containsKey(Difference.MISSING) && !required.isEmpty()) {
      throw refusal(
          name,
          ("the missing records need the columns %s. Add them to the source, or name a vector's"
                  + " text with the option embed")
              .formatted(required));
    }
    List<String> unknown = new ArrayList<>(columns.vectorsOfUnknownText(schema));
    unknown.removeAll(keptVectors);
    if (found.containsKey(Difference.DIFFERING) && !unknown.isEmpty()) {
      throw refusal(
          name,
          ("the source lacks the vectors %s, whose texts the repair may change. Add them to the"
                  + " source, name their texts with the option embed, or list them in the option"
                  + " keep-vectors")
              .formatted(unknown));
    }
  }

  private static VicinalException refusal(String name, String reason) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot repair '%s': %s. Nothing was changed".formatted(name, reason));
  }
}
