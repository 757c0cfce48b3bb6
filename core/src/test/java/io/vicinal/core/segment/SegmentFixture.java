package io.vicinal.core.segment;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Records as the rows of segments, and back. */
public final class SegmentFixture {
  private SegmentFixture() {}

  /** A row group of these records, with sequence numbers counted up from the first. */
  public static RowGroup rowGroup(
      CollectionSchema schema,
      List<VectorRecord> records,
      long firstSequence,
      BufferAllocator allocator) {
    VectorSchemaRoot root = VectorSchemaRoot.create(SegmentSchema.of(schema), allocator);
    RecordBatches batches = RecordBatches.of(schema, Projection.ALL);
    BigIntVector sequence = (BigIntVector) root.getVector(SegmentSchema.SEQUENCE);
    for (int i = 0; i < records.size(); i++) {
      batches.write(root, i, records.get(i));
      sequence.setSafe(i, firstSequence + i);
    }
    root.setRowCount(records.size());
    return RowGroup.of(root);
  }

  /** Rows in row groups of at most that many; the caller is their only user. */
  public static Rows rows(
      CollectionSchema schema,
      List<VectorRecord> records,
      int groupRows,
      BufferAllocator allocator) {
    List<RowGroup> rowGroups = new ArrayList<>();
    for (int first = 0; first < records.size(); first += groupRows) {
      int end = Math.min(records.size(), first + groupRows);
      rowGroups.add(rowGroup(schema, records.subList(first, end), first + 1, allocator));
    }
    Rows rows = Rows.of(rowGroups);
    rowGroups.forEach(RowGroup::release);
    return rows;
  }

  /** Writes a segment of these rows and closes it; says what the manifest would record of it. */
  public static SegmentDescriptor write(
      StorageDirectory directory,
      long id,
      CollectionSchema schema,
      Rows rows,
      IntPredicate exists,
      BufferAllocator allocator) {
    SealedSegment segment =
        new SegmentWriter(
                directory,
                SchemaVersion.first(schema),
                allocator,
                BuildOptions.onCaller(() -> {}),
                SegmentVersions.ALL,
                MemoryBudget.shared().blockCache())
            .write(
                id,
                rows.rowGroups(),
                exists,
                SegmentWriter.VectorIndexWriter.BUILD,
                SegmentWriter.Texts.built(TextIndexes.Key.of(schema)));
    segment.release();
    return segment.descriptor();
  }

  /** The record in a row. */
  public static VectorRecord record(CollectionSchema schema, Rows rows, int row) {
    int rowGroup = rows.rowGroupOf(row);
    return RecordBatches.of(schema, Projection.ALL)
        .read(rows.rowGroups().get(rowGroup).columns(), row - rows.start(rowGroup));
  }
}
