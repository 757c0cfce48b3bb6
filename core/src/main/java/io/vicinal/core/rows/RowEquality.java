package io.vicinal.core.rows;

import java.util.List;
import org.apache.arrow.memory.util.ByteFunctionHelpers;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.compare.Range;
import org.apache.arrow.vector.compare.RangeEqualsVisitor;
import org.apache.arrow.vector.complex.BaseListVector;

/** Compares rows of the segments of one collection, bit by bit. */
public final class RowEquality {
  private RowEquality() {}

  /** Whether two rows hold the same record, whichever writes they came with. */
  public static boolean isSameRecord(
      VectorSchemaRoot columns, int row, VectorSchemaRoot others, int other) {
    List<FieldVector> all = columns.getFieldVectors();
    for (FieldVector column : all.subList(1, all.size())) {
      if (!isSameValue(column, row, others.getVector(column.getName()), other)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSameValue(FieldVector column, int row, FieldVector others, int other) {
    if (VectorColumn.holdsVectors(column)) {
      return isSameVector(column, row, others, other);
    }
    // The types are those of one schema, and need not be compared for each row.
    return new RangeEqualsVisitor(column, others, (left, right) -> true)
        .rangeEquals(new Range(row, other, 1));
  }

  /** As blocks, where Arrow would compare component by component. */
  private static boolean isSameVector(FieldVector vectors, int row, FieldVector others, int other) {
    if (vectors.isNull(row) || others.isNull(other)) {
      return vectors.isNull(row) && others.isNull(other);
    }
    BaseListVector lists = (BaseListVector) vectors;
    BaseListVector otherLists = (BaseListVector) others;
    long width = VectorColumn.width(vectors);
    return ByteFunctionHelpers.equal(
            VectorColumn.components(vectors).getDataBuffer(),
            lists.getElementStartIndex(row) * width,
            lists.getElementEndIndex(row) * width,
            VectorColumn.components(others).getDataBuffer(),
            otherLists.getElementStartIndex(other) * width,
            otherLists.getElementEndIndex(other) * width)
        == 1;
  }
}
