package io.vicinal.core.engine.write;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.key.Keys;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * Fetches the evicted rows on which a batch depends, such as the records that it patches, into the
 * caches. It takes no lock and changes nothing, so it can wait for the store or fail where applying
 * the batch must not. Thread safe.
 */
public record EvictedRows(EngineState state) {
  /** The rows of one round of requests. Their pages must not push each other out of the cache. */
  private static final int ROUND_ROWS = 256;

  /** Fetches for a batch that is valid, if the present records have evicted rows at all. */
  public void fetchFor(EntryBatch batch) {
    if (!state.hasEvictedRows() || !batch.isConditional()) {
      return;
    }
    KnownSchemas schemas = state.schemas();
    try (EngineView view = state.acquire()) {
      if (batch.transaction().filter(view.transactions().writers()::haveCommitted).isPresent()) {
        return;
      }
      SchemaVersion version = schemas.version(Math.max(batch.schemaId(), view.schema().id()));
      List<SegmentView> segments = view.as(version).segments();
      try (MappedBatches mapped = new MappedBatches(schemas, version, state.allocator());
          OpenRowGroups open = new OpenRowGroups()) {
        EntryBatch changes = mapped.map(batch);
        fetchInRounds(changedRows(changes, segments), version, open);
        // A trial finds whatever else the batch reads, such as the chunks of its documents.
        TombstoneDraft none = new TombstoneDraft(Tombstones.NONE, 0);
        new ChangeResolver(
                version.schema(), segments, open, none, state.allocator(), state.budget())
            .resolve(changes, mapped.laterColumns(batch))
            .release();
      }
    }
  }

  private record Place(Rows rows, int row) {
    void announce(List<Field> columns, int step) {
      int rowGroup = rows.rowGroupOf(row);
      rows.rowGroups().get(rowGroup).prefetchRow(columns, row - rows.start(rowGroup), step);
    }
  }

  /** The evicted rows that a batch patches or tests. */
  private static List<Place> changedRows(EntryBatch batch, List<SegmentView> segments) {
    ChangeColumn changes = ChangeColumn.of(batch.changes());
    FieldVector ids = WriteBatches.ids(batch.changes());
    Set<RecordId> wanted =
        IntStream.range(0, batch.changes().getRowCount())
            .filter(row -> batch.guard().isPresent() || changes.isPartial(row))
            .mapToObj(row -> Keys.id(ids, row))
            .collect(Collectors.toSet());
    return segments.stream()
        .filter(segment -> segment.rows().isRemote())
        .flatMap(each -> each.live(wanted).stream().mapToObj(row -> new Place(each.rows(), row)))
        .toList();
  }

  private static void fetchInRounds(List<Place> places, SchemaVersion version, OpenRowGroups open) {
    List<Field> columns = SegmentSchema.of(version.schema()).getFields();
    RowVerifier verifier = new RowVerifier();
    for (int from = 0; from < places.size(); from += ROUND_ROWS) {
      List<Place> round = places.subList(from, Math.min(places.size(), from + ROUND_ROWS));
      for (int step = 0; step < RowGroup.PREFETCH_STEPS; step++) {
        for (Place place : round) {
          place.announce(columns, step);
        }
      }
      for (Place place : round) {
        open.trim();
        StoredRow unused = StoredRow.of(place.rows(), place.row(), open).verified(verifier);
      }
    }
  }
}
