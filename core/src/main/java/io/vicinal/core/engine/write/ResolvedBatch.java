package io.vicinal.core.engine.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.transaction.Conflict;
import java.util.Optional;
import java.util.Set;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Holds a batch of plain upserts and deletes, or the conflict that refused it.
 *
 * @param changes the columns of {@link io.vicinal.arrow.ArrowSchemas#writes}; a row that was a
 *     patch or a merge is a whole record, whatever its operation says
 * @param removed the chunks that their documents no longer have; deleted after the changes
 * @param memory of the changes, to be released after their use
 * @param conflict why it is refused
 * @param filledField present if the changes only give vectors to records that lack them in this
 *     field, and an overlay may take those
 */
record ResolvedBatch(
    Optional<VectorSchemaRoot> changes,
    Set<RecordId> removed,
    Optional<RowGroup> memory,
    Optional<Conflict> conflict,
    Optional<String> filledField) {
  /** A transaction that was committed before: neither changes nor a conflict. */
  static final ResolvedBatch REPLAY =
      new ResolvedBatch(Optional.empty(), Set.of(), Optional.empty(), Optional.empty());

  private ResolvedBatch(
      Optional<VectorSchemaRoot> changes,
      Set<RecordId> removed,
      Optional<RowGroup> memory,
      Optional<Conflict> conflict) {
    this(changes, removed, memory, conflict, Optional.empty());
  }

  static ResolvedBatch of(RowGroup changes, Set<RecordId> removed) {
    return new ResolvedBatch(
        Optional.of(changes.columns()), removed, Optional.of(changes), Optional.empty());
  }

  /** A batch that was plain, whose memory is its owner's. */
  static ResolvedBatch plain(VectorSchemaRoot batch) {
    return new ResolvedBatch(Optional.of(batch), Set.of(), Optional.empty(), Optional.empty());
  }

  static ResolvedBatch refused(ErrorCode code, String message) {
    return new ResolvedBatch(
        Optional.empty(), Set.of(), Optional.empty(), Optional.of(new Conflict(code, message)));
  }

  ResolvedBatch filling(Optional<String> field) {
    return changes.isEmpty() ? this : new ResolvedBatch(changes, removed, memory, conflict, field);
  }

  void release() {
    memory.ifPresent(RowGroup::release);
  }
}
