package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import io.vicinal.core.rows.SegmentSchema;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Gathers rows from many batches into as few row groups as they fit in. For one thread. */
public final class RowGatherer implements AutoCloseable {
  private final Schema columns;
  private final RowGroupLimits limits;
  private final BufferAllocator allocator;
  private final List<RowGroup> rowGroups = new ArrayList<>();
  private @Nullable RowGroupBuilder builder;
  private long builderBytes;

  /** For the rows of a segment of a collection. */
  public RowGatherer(CollectionSchema schema, BufferAllocator allocator) {
    this(SegmentSchema.of(schema), RowGroupLimits.of(schema), allocator);
  }

  public RowGatherer(Schema columns, RowGroupLimits limits, BufferAllocator allocator) {
    this.columns = columns;
    this.limits = limits;
    this.allocator = allocator;
  }

  /** Adds the rows of the batch that are records. */
  public void addRecords(VectorSchemaRoot batch, long sequenceNumber) {
    ChangeColumn changes = ChangeColumn.of(batch);
    int rows = batch.getRowCount();
    for (int row = 0; row < rows; ) {
      int end = changes.endOfRun(row, rows);
      if (!changes.isDelete(row)) {
        add(batch, row, end, sequenceNumber);
      }
      row = end;
    }
  }

  /** Adds some rows of a batch, which are records. */
  public void addRecords(VectorSchemaRoot batch, BitSet rows, long sequenceNumber) {
    for (int from = rows.nextSetBit(0); from >= 0; ) {
      int end = rows.nextClearBit(from);
      add(batch, from, end, sequenceNumber);
      from = rows.nextSetBit(end);
    }
  }

  /** Adds one record, without a sequence number. */
  void addRecord(StoredRow record) {
    add(record.columns(), record.row(), record.row() + 1, 0);
  }

  private void add(VectorSchemaRoot batch, int from, int to, long sequenceNumber) {
    for (int row = from; row < to; ) {
      RowGroupBuilder target = builder(batch.getRowCount() - row);
      int end = limits.endOfFitting(batch, row, to, target.rows(), builderBytes);
      if (end == row) {
        seal();
      } else {
        target.append(batch, row, end - row, sequenceNumber);
        builderBytes += RowGroupLimits.bytes(batch, row, end);
        row = end;
      }
    }
  }

  /** The row groups of all rows, of each of which the caller becomes the user. */
  public List<RowGroup> finish() {
    seal();
    List<RowGroup> finished = List.copyOf(rowGroups);
    rowGroups.clear();
    return finished;
  }

  /** Frees what was gathered and not handed out. */
  @Override
  public void close() {
    if (builder != null) {
      builder.close();
    }
    rowGroups.forEach(RowGroup::release);
  }

  private RowGroupBuilder builder(int expectedRows) {
    if (builder == null) {
      builder = RowGroupBuilder.create(columns, Math.min(limits.rows(), expectedRows), allocator);
      builderBytes = 0;
    }
    return builder;
  }

  private void seal() {
    if (builder != null && builder.rows() > 0) {
      rowGroups.add(builder.finish());
      builder = null;
    }
  }
}
