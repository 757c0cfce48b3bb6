package io.vicinal.core.engine.search;

import io.vicinal.api.Attribute;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.core.engine.scan.RecordReader;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import java.util.Objects;
import java.util.Optional;
import org.apache.arrow.vector.FieldVector;
import org.jspecify.annotations.Nullable;

/**
 * Gives the hits of a request access to the rows of a segment. It outlives the search, so it holds
 * no filter's rows.
 *
 * @param field that is searched
 * @param groupBy null unless the request groups
 */
record SearchedRows(
    SegmentView segment, String field, @Nullable ValuePath groupBy, RecordReader reader) {
  RecordId id(int row) {
    return segment.rows().id(row);
  }

  VectorRecord read(int row) {
    return reader.read(segment.rows(), row);
  }

  int prefetch(int row, int step) {
    return reader.prefetch(segment.rows(), row, step);
  }

  void copyVector(int row, float[] into) {
    segment.segment().index(field).vector(segment.ordinals(field).ordinal(row), into);
  }

  /** The value of the attribute that the request groups by; empty if there is none. */
  Optional<Object> group(int row) {
    Rows rows = segment.rows();
    int rowGroup = rows.rowGroupOf(row);
    ValuePath path = Objects.requireNonNull(groupBy, "a request that does not group");
    Attribute attribute = path.attribute();
    try (RowGroup open = rows.rowGroups().get(rowGroup).openForRow()) {
      FieldVector column = open.column(attribute.name());
      int place = row - rows.start(rowGroup);
      return column.isNull(place)
          ? Optional.empty()
          : path.group(ColumnValues.read(attribute.type(), column, place));
    }
  }
}
