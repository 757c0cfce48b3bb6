package io.vicinal.core.engine.view;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowEquality;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/**
 * Refers to a row of a batch or of a segment's row group.
 *
 * @param columns with those of records at least
 * @param row its number in them
 * @param rowGroup that has the columns, if the row is one of a segment
 */
public record StoredRow(VectorSchemaRoot columns, int row, @Nullable RowGroup rowGroup) {
  /** A row of a batch. */
  public StoredRow(VectorSchemaRoot columns, int row) {
    this(columns, row, null);
  }

  /**
   * A row of a segment, which can be read for as long as its row group stays among the open ones.
   */
  public static StoredRow of(Rows rows, int row, OpenRowGroups rowGroups) {
    int index = rows.rowGroupOf(row);
    RowGroup rowGroup = rowGroups.open(rows.rowGroups().get(index));
    return new StoredRow(rowGroup.columns(), row - rows.start(index), rowGroup);
  }

  /** The row that an id addresses, if there is one. */
  public static Optional<StoredRow> find(
      List<SegmentView> segments, RecordId id, OpenRowGroups rowGroups) {
    for (int s = segments.size() - 1; s >= 0; s--) {
      SegmentView segment = segments.get(s);
      int row = segment.segment().find(id, segment.rows());
      if (row >= 0 && segment.isLive(row)) {
        return Optional.of(of(segment.rows(), row, rowGroups));
      }
    }
    return Optional.empty();
  }

  /** Whether an id addresses a row. */
  public static boolean exists(List<SegmentView> segments, RecordId id) {
    return segments.stream().anyMatch(segment -> segment.holds(id));
  }

  /** This row, after all its values were verified. */
  public StoredRow verified(RowVerifier verifier) {
    return verified(verifier, columns.getSchema().getFields());
  }

  /** This row, after its id and some of its values were verified. */
  public StoredRow verified(RowVerifier verifier, List<Field> wanted) {
    if (rowGroup != null) {
      verifier.verify(rowGroup, wanted, row, row + 1);
    }
    return this;
  }

  public byte[] sortKey(RecordOrder order) {
    return RecordBatches.sortKey(order, columns, row);
  }

  public RecordId id() {
    return Keys.id(WriteBatches.ids(columns), row);
  }

  /** Whether a row of a segment holds what this one of a segment does. */
  public boolean isSameRecord(StoredRow other) {
    return RowEquality.isSameRecord(columns, row, other.columns, other.row);
  }
}
