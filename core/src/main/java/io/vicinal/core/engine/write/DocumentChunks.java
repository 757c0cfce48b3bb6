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
import io.vicinal.core.key.Keys;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.transaction.DocumentRules;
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
 * Lists the ids that may be chunks of the documents which a write changes. Chunks can have any
 * numbers, so one scan by the documents' key columns finds them. Its result does not depend on
 * which indexes a replica has.
 */
final class DocumentChunks {
  /** By the id of chunk 0. */
  private final Map<RecordId, Set<RecordId>> candidates = new HashMap<>();

  private DocumentChunks() {}

  /** Looks for the documents that a batch needs whole, among the records and in the batch. */
  static DocumentChunks of(
      EntryBatch entry, CollectionSchema schema, PendingRecords records, MemoryBudget budget) {
    VectorSchemaRoot batch = entry.changes();
    boolean hasWholeDocuments = entry.rules() == DocumentRules.WHOLE_DOCUMENTS;
    if (!hasWholeDocuments && !WriteBatches.hasReplace(batch)) {
      return new DocumentChunks();
    }
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector ids = WriteBatches.ids(batch);
    List<RecordId> wanted =
        IntStream.range(0, batch.getRowCount())
            .filter(row -> changes.isReplace(row) || (hasWholeDocuments && !changes.isDelete(row)))
            .mapToObj(row -> Keys.id(ids, row))
            .toList();
    DocumentChunks found = around(wanted, schema, records, budget);
    IntStream.range(0, batch.getRowCount()).forEach(row -> found.add(Keys.id(ids, row)));
    return found;
  }

  /** Looks for the documents of some chunks among the records. */
  static DocumentChunks around(
      List<RecordId> chunks, CollectionSchema schema, PendingRecords records, MemoryBudget budget) {
    DocumentChunks found = new DocumentChunks();
    if (!chunks.isEmpty()) {
      chunks.forEach(
          id -> found.candidates.computeIfAbsent(DocumentKey.first(id), first -> new HashSet<>()));
      records.changedIds().forEach(found::add);
      found.addStored(schema, records.segments(), budget);
    }
    return found;
  }

  private void addStored(CollectionSchema schema, List<SegmentView> segments, MemoryBudget budget) {
    Filter filter = FilterBinding.bind(DocumentKey.of(schema).around(candidates.keySet()), schema);
    FilterPlanner planner = new FilterPlanner(RowFilter.verifying(filter), budget);
    try (RowSelection stored =
        RowSelection.of(segments, Optional.of(planner), OptionalLong.empty())) {
      while (stored.nextVerified(List.of())) {
        FieldVector ids = stored.rowGroup().ids();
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
