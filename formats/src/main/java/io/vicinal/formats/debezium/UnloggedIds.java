package io.vicinal.formats.debezium;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.mapping.RecordIds;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.ReplicaIdentity;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Guards the id that {@code id-field} finds in a flattened delete. PostgreSQL logs only the key of
 * a deleted row, unless the table has {@code REPLICA IDENTITY FULL}, and Debezium fills in the
 * other columns that cannot be null.
 */
public final class UnloggedIds {
  /** Zero, the empty text, the nil UUID and the epoch. */
  private static final Pattern FILLER = Pattern.compile("[0.-]*|1970-01-01.*");

  private final FormatOptions options;
  private final RecordIds ids;

  /** Creates the check for one decoder. */
  public UnloggedIds(FormatOptions options, RecordIds ids) {
    this.options = options;
    this.ids = ids;
  }

  /** A key that does not name its columns has to confirm only an id that looks like a filler. */
  public void check(RecordId id, Supplier<@Nullable Object> key, DebeziumHeaders headers) {
    if (options.replicaIdentity == ReplicaIdentity.FULL || !headers.mayBePostgres()) {
      return;
    }
    String field = options.idField.orElseThrow();
    boolean looksFilled = FILLER.matcher(id.toString()).matches();
    boolean logged;
    try {
      Object plain = key.get();
      logged =
          plain instanceof Map<?, ?> columns
              ? RecordIds.findInKey(field, columns) != null
              : !looksFilled || ids.ofTombstone(plain).equals(id);
    } catch (VicinalException e) {
      if (looksFilled || e.category() != ErrorCategory.USER) {
        throw e;
      }
      // The key only chooses the partition.
      return;
    }
    if (!logged) {
      throw Refusal.advising(
          "a delete of %s, which may be a filler since the key lacks '%s'; expected a table with"
              + " REPLICA IDENTITY FULL, or, if it has that, %s",
          Refusal.show(id.toString()),
          field,
          Remedy.waive(FormatOptions.REPLICA_IDENTITY, ReplicaIdentity.FULL));
    }
  }
}
