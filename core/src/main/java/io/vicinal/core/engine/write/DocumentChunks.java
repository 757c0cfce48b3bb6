package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.filter.FilterPlanner;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.Keys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Lists the ids that may be chunks of the documents which a batch replaces. Chunks can have any
 * numbers, so one scan by the documents' key columns finds them. Its result does not depend on
 * which indexes a replica has.
 */
final class DocumentChunks {
  /** By the id of chunk 0. */
  private final Map<RecordId, Set<RecordId>> candidates = new HashMap<>();

  private DocumentChunks() {}

  /**
   * Looks in some segments and in the batch itself.
   *
   * @param changed ids that were written since those segments
   */
  static DocumentChunks of(
      VectorSchemaRoot batch,
      CollectionSchema schema,
      List<SegmentView> segments,
      Set<RecordId> changed,
      MemoryBudget budget) {
    DocumentChunks found = new DocumentChunks();
    if (!WriteBatches.hasReplace(batch)) {
      return found;
    }
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector ids = WriteBatches.ids(batch);
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (changes.isReplace(row)) {
        found.candidates.put(DocumentKey.first(Keys.id(ids, row)), new HashSet<>());
      }
    }
    IntStream.range(0, batch.getRowCount()).forEach(row -> found.add(Keys.id(ids, row)));
    changed.forEach(found::add);
    found.addStored(schema, segments, budget);
    return found;
  }

  private void addStored(CollectionSchema schema, List<SegmentView> segments, MemoryBudget budget) {
    Filter filter = FilterBinding.bind(DocumentKey.of(schema).around(candidates.keySet()), schema);
    FilterPlanner planner = new FilterPlanner(RowFilter.verifying(filter), budget);
    try (RowSelection stored =
        RowSelection.of(segments, Optional.of(planner), OptionalLong.empty())) {
      while (stored.nextVerified(List.of())) {
        FieldVector ids = stored.chunk().ids();
        stored.rows().stream().forEach(row -> add(Keys.id(ids, row)));
      }
    }
  }

  private void add(RecordId id) {
    Set<RecordId> ofDocument = candidates.get(DocumentKey.first(id));
    if (ofDocument != null) {
      ofDocument.add(id);
    }
  }

  /** Those of the document whose chunk 0 has that id. */
  Set<RecordId> candidates(RecordId first) {
    return Objects.requireNonNull(candidates.get(first));
  }
}
