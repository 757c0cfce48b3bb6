package io.vicinal.flink.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TombstoneRules;
import java.io.Serializable;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the deletes of a table's rows, with a version where the table asks for one. For the task's
 * thread.
 *
 * <p>A {@code -U} may be all that tells that a row has left a filter. It may also be the first half
 * of an update that keeps its version, whose {@code +U} a tombstone would hide. The sink cannot
 * wait to find out, since a checkpoint may come between the two, so the user says which it is.
 */
public final class Removals implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(Removals.class);

  @SuppressWarnings("serial") // Set.copyOf gives a serializable one.
  private final Set<RowKind> versioned;

  private transient boolean warned;

  /** The delete of the last row, if that was a {@code -U} with a version. */
  private transient Mutation.@Nullable Delete retracted;

  /** Gives a version to the deletes of the rows of these kinds. */
  public Removals(Set<RowKind> versioned) {
    this.versioned = Set.copyOf(versioned);
  }

  /** Whether any delete carries a version. */
  public boolean areVersioned() {
    return !versioned.isEmpty();
  }

  /**
   * The delete of a row.
   *
   * @param row reads a column by its name in the collection
   */
  Mutation.Delete of(
      RowKind kind, RecordId id, CollectionSchema schema, Function<String, @Nullable Object> row) {
    if (!versioned.contains(kind)) {
      return new Mutation.Delete(id);
    }
    Mutation.Delete delete = TombstoneRules.ofStream(schema, id, row);
    if (delete.version().isEmpty() && !warned) {
      warned = true;
      LOG.warn(
          "The delete of record {} has no version despite 'sink.versioned-deletes', so an older row"
              + " can bring the record back. Write the version column, and have the source send"
              + " whole deleted rows, as PostgreSQL does with REPLICA IDENTITY FULL. For"
              + " tombstones of upsert-kafka, see 'sink.whole-deletes'",
          Printable.of(id.toString()));
    }
    retracted = kind == RowKind.UPDATE_BEFORE && delete.version().isPresent() ? delete : null;
    return delete;
  }

  /** Whether the next row must pass {@link #requireRaisedVersion}. */
  boolean awaitsUpdate() {
    return retracted != null;
  }

  /** Stops at a row that the tombstone of the {@code -U} just before it would hide. */
  void requireRaisedVersion(
      RecordId id, CollectionSchema schema, Function<String, @Nullable Object> row) {
    Mutation.Delete before = retracted;
    retracted = null;
    if (before == null || !before.id().equals(id)) {
      return;
    }
    long former = before.version().orElseThrow();
    long next = TombstoneRules.ofStream(schema, id, row).version().orElse(0);
    if (next <= former) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot update record %s from version %d to %d with 'sink.versioned-updates'; expected a"
                  + " higher version. Set that option to 'false', and start the job again. Then"
                  + " raise '%s' of this row above %d in the source, since its record may stay"
                  + " deleted until then")
              .formatted(id, former, next, schema.versionField().orElseThrow(), former));
    }
  }
}
