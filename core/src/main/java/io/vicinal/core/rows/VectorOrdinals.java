package io.vicinal.core.rows;

import io.vicinal.core.vector.MarkedRows;
import java.util.Arrays;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.roaringbitmap.RoaringBitmap;

/**
 * Which rows of a segment have a vector in a field. The field's index holds these rows only, and
 * numbers them from 0 in their order: these numbers are the ordinals (Lucene's {@code ordToDoc}).
 * So a row without a vector has no part in the graph, the quantizer or the recall calibration.
 *
 * <p>The mapping is not stored: it follows from the validity bits of the column. Where every row
 * has a vector, an ordinal is its row and the mapping takes no memory. Immutable.
 */
public final class VectorOrdinals {
  private static final int[] NO_ROWS = {};
  private static final RoaringBitmap NO_SET = new RoaringBitmap();

  /** Those of a segment without rows. */
  public static final VectorOrdinals EMPTY = complete(0);

  /** Those of any number of rows without a vector. */
  public static final VectorOrdinals NONE =
      new VectorOrdinals(Integer.MAX_VALUE, 0, NO_ROWS, NO_SET);

  private final int rowCount;
  private final int size;

  /** The row of each ordinal, unless complete. {@link #append} may use the array beyond these. */
  private final int[] rows;

  /** The same rows as a set, perhaps with some beyond {@link #rowCount}; unless complete. */
  private final RoaringBitmap set;

  private VectorOrdinals(int rowCount, int size, int[] rows, RoaringBitmap set) {
    this.rowCount = rowCount;
    this.size = size;
    this.rows = rows;
    this.set = set;
  }

  /** Those of rows that all have a vector. */
  public static VectorOrdinals complete(int rowCount) {
    return new VectorOrdinals(rowCount, rowCount, NO_ROWS, NO_SET);
  }

  /**
   * The ordinals after the rows of some columns were added. Call it at most once on an instance
   * that has rows, and not on a result of {@link #limit}: they share an array.
   */
  public VectorOrdinals append(List<FieldVector> columns) {
    int allRows = rowCount + columns.stream().mapToInt(FieldVector::getValueCount).sum();
    int nulls = rowCount - size + columns.stream().mapToInt(FieldVector::getNullCount).sum();
    if (nulls == 0) {
      return complete(allRows);
    }
    int allVectors = allRows - nulls;
    int[] grown =
        allVectors <= rows.length
            ? rows
            : Arrays.copyOf(rows, Math.max(allVectors, 2 * rows.length));
    int known = isComplete() ? 0 : size;
    for (int ordinal = known; ordinal < size; ordinal++) {
      grown[ordinal] = ordinal;
    }
    collect(columns, rowCount, grown, size);
    RoaringBitmap grownSet = set.clone();
    grownSet.addN(grown, known, allVectors - known);
    return new VectorOrdinals(allRows, allVectors, grown, grownSet);
  }

  private static void collect(List<FieldVector> columns, int firstRow, int[] into, int offset) {
    int row = firstRow;
    int next = offset;
    for (FieldVector column : columns) {
      for (int i = 0; i < column.getValueCount(); i++, row++) {
        if (!column.isNull(i)) {
          into[next++] = row;
        }
      }
    }
  }

  /** The ordinals of the first rows. */
  public VectorOrdinals limit(int firstRows) {
    if (firstRows >= rowCount) {
      return this;
    }
    int vectors = ordinal(firstRows);
    return vectors == firstRows
        ? complete(firstRows)
        : new VectorOrdinals(firstRows, vectors, rows, set);
  }

  /** The number of rows that have a vector. */
  public int size() {
    return size;
  }

  /** The row of an ordinal below {@link #size}. */
  public int row(int ordinal) {
    return isComplete() ? ordinal : rows[ordinal];
  }

  /** The number of vectors before a row, which is its ordinal if it has one. */
  public int ordinal(int row) {
    if (isComplete()) {
      return row;
    }
    int found = Arrays.binarySearch(rows, 0, size, row);
    return found >= 0 ? found : -found - 1;
  }

  /** How many of some rows have a vector. */
  public int count(RoaringBitmap some) {
    return isComplete() ? some.getCardinality() : RoaringBitmap.andCardinality(some, set);
  }

  /** The ordinals of those of some rows that have a vector. */
  public MarkedRows among(RowSet some) {
    return isComplete() ? some : new MarkedOrdinals(some.within(set));
  }

  /** The memory that the mapping takes. */
  public long memoryBytes() {
    return isComplete() ? 0 : (long) rows.length * Integer.BYTES + set.getLongSizeInBytes();
  }

  private boolean isComplete() {
    return size == rowCount;
  }

  /** Translates on demand: a graph search tests few rows, and a filter may accept millions. */
  private final class MarkedOrdinals extends MarkedRows {
    /** Rows, all of which have a vector. */
    private final RowSet marked;

    MarkedOrdinals(RowSet marked) {
      this.marked = marked;
    }

    @Override
    public boolean test(int ordinal) {
      return ordinal < size && marked.test(rows[ordinal]);
    }

    @Override
    public int next(int from) {
      int row = from < size ? marked.next(rows[from]) : Integer.MAX_VALUE;
      if (row == Integer.MAX_VALUE) {
        return Integer.MAX_VALUE;
      }
      // Ordinals are no further apart than their rows.
      return Arrays.binarySearch(rows, from, Math.min(size, from + (row - rows[from]) + 1), row);
    }

    @Override
    public int count() {
      return marked.count();
    }
  }
}
