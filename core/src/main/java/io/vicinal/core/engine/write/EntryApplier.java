package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.growing.GrowingSegment;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.RowGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Applies one log entry to the segments of a collection. For one thread.
 *
 * <p>First the new rows are appended, which no reader sees because its view ends before them. Then
 * the changes are gone through in their order: each deletes the row that its id addresses, and an
 * upsert makes the id address its own row. The caller publishes the outcome in one step.
 */
final class EntryApplier {
  private final long sequenceNumber;
  private final GrowingSegment growing;
  private final List<SegmentView> segments;
  private final Deletions deletions;
  private int nextRow;

  /**
   * An entry for the segments of a view, the last of which is the growing one.
   *
   * @param sequenceNumber the entry's position in the log
   */
  EntryApplier(long sequenceNumber, List<SegmentView> before, GrowingSegment growing) {
    this.sequenceNumber = sequenceNumber;
    this.growing = growing;
    this.segments = new ArrayList<>(before);
    this.deletions = new Deletions(segments);
    this.nextRow = growing.rows().count();
  }

  /** Appends the rows of all upserts. */
  void appendRows(
      List<VectorSchemaRoot> batches,
      CollectionSchema schema,
      Schema columns,
      BufferAllocator allocator) {
    List<RowGroup> rowGroups;
    try (RowGatherer rows = new RowGatherer(columns, RowGroupLimits.of(schema), allocator)) {
      for (VectorSchemaRoot batch : batches) {
        rows.addRecords(batch, sequenceNumber);
      }
      rowGroups = rows.finish();
    }
    if (!rowGroups.isEmpty()) {
      growing.append(rowGroups);
    }
    int last = segments.size() - 1;
    segments.set(last, segments.get(last).with(growing, growing.rows()));
  }

  /** Applies the changes of one batch, the records of which were appended. */
  BatchOutcome applyChanges(ResolvedBatch batch) {
    return batch
        .changes()
        .map(changes -> BatchOutcome.of(applyChanges(changes, batch.removed())))
        .or(() -> batch.conflict().map(why -> BatchOutcome.refused(sequenceNumber, why)))
        .orElseGet(() -> BatchOutcome.of(WriteResult.ofReplay(sequenceNumber)));
  }

  private WriteResult applyChanges(VectorSchemaRoot batch, Set<RecordId> removed) {
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector ids = WriteBatches.ids(batch);
    long upserted = 0;
    long deleted = 0;
    for (int i = 0; i < batch.getRowCount(); i++) {
      RecordId id = Keys.id(ids, i);
      boolean existed = deletions.delete(id);
      if (!changes.isDelete(i)) {
        growing.put(id, nextRow++);
        upserted++;
      } else if (existed && !changes.isEviction(i)) {
        deleted++;
      }
    }
    for (RecordId id : removed) {
      deleted += deletions.delete(id) ? 1 : 0;
    }
    return new WriteResult(sequenceNumber, upserted, deleted);
  }

  /** The segments after the changes. */
  List<SegmentView> outcome() {
    return deletions.applied();
  }
}
