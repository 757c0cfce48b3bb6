package io.vicinal.core.engine.write;

import io.vicinal.arrow.WriteBatches;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Tells the operation of each row of a validated write batch. */
public final class ChangeColumn {
  private final VectorSchemaRoot batch;
  private final TinyIntVector operations;

  private ChangeColumn(VectorSchemaRoot batch) {
    this.batch = batch;
    this.operations = WriteBatches.operations(batch);
  }

  public static ChangeColumn of(VectorSchemaRoot batch) {
    return new ChangeColumn(batch);
  }

  public boolean isDelete(int row) {
    return WriteBatches.isDelete(operations.get(row));
  }

  /** Whether a row replaces or removes a document. It is a delete too: it has no record. */
  public boolean isReplace(int row) {
    return operations.get(row) == WriteBatches.REPLACE
        || operations.get(row) == WriteBatches.REMOVE;
  }

  public boolean isVersionedDelete(int row) {
    return operations.get(row) == WriteBatches.VERSIONED_DELETE;
  }

  boolean isEviction(int row) {
    return operations.get(row) == WriteBatches.EVICT;
  }

  /** Whether a row changes only some fields: a patch or a merge. */
  public boolean isPartial(int row) {
    return operations.get(row) == WriteBatches.PATCH || isMerge(row);
  }

  public boolean isMerge(int row) {
    return operations.get(row) == WriteBatches.MERGE;
  }

  /** Whether the record gets what a row has in a column, be it null. */
  public boolean writes(int row, String column) {
    return !isDelete(row) && (!isPartial(row) || WriteBatches.fields(batch, row).contains(column));
  }

  /** The first row from {@code row} on, and before {@code limit}, that does something else. */
  int endOfRun(int row, int limit) {
    byte operation = operations.get(row);
    int end = row + 1;
    while (end < limit && operations.get(end) == operation) {
      end++;
    }
    return end;
  }
}
