package io.vicinal.core.rows;

import io.vicinal.core.vector.MarkedRows;
import java.util.Arrays;
import java.util.BitSet;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/**
 * Some rows of a segment, as searches ask for them. Immutable.
 *
 * <p>Many rows are bits, which a graph search tests fastest. Few rows are a sorted array, so that
 * the memory of a set and the time to go through it follow its own size and not the segment's.
 */
public abstract sealed class RowSet extends MarkedRows {
  /** With fewer than one row in so many, most cache lines of bits would be empty. */
  private static final int SPARSE = 512;

  private RowSet() {}

  /** The rows whose bits are set. */
  public static RowSet copyOf(BitSet rows) {
    int count = rows.cardinality();
    return isSparse(count, rows.length())
        ? new Sorted(rows.stream().toArray())
        : new Bits((BitSet) rows.clone(), count);
  }

  /** The rows of a bitmap. */
  public static RowSet copyOf(RoaringBitmap rows) {
    int count = rows.getCardinality();
    return count == 0 || isSparse(count, rows.last())
        ? new Sorted(rows.toArray())
        : new Bits(BitSetUtil.bitsetOf(rows), count);
  }

  private static boolean isSparse(int count, int span) {
    return count <= span / SPARSE;
  }

  /** Those of these rows that are not among some others. */
  public abstract RowSet without(RoaringBitmap others);

  /** Those of these rows that are among some others. */
  abstract RowSet within(RoaringBitmap others);

  /** What it takes of the heap. */
  public abstract long memoryBytes();

  private static final class Sorted extends RowSet {
    private final int[] rows;

    Sorted(int[] rows) {
      this.rows = rows;
    }

    @Override
    public boolean test(int row) {
      return Arrays.binarySearch(rows, row) >= 0;
    }

    @Override
    public int next(int from) {
      int found = Arrays.binarySearch(rows, from);
      int place = found >= 0 ? found : -found - 1;
      return place < rows.length ? rows[place] : Integer.MAX_VALUE;
    }

    @Override
    public int count() {
      return rows.length;
    }

    @Override
    public RowSet without(RoaringBitmap others) {
      if (others.isEmpty()) {
        return this;
      }
      int[] left = new int[rows.length];
      int count = 0;
      for (int row : rows) {
        if (!others.contains(row)) {
          left[count++] = row;
        }
      }
      return count == rows.length ? this : new Sorted(Arrays.copyOf(left, count));
    }

    @Override
    RowSet within(RoaringBitmap others) {
      return new Sorted(Arrays.stream(rows).filter(others::contains).toArray());
    }

    @Override
    public long memoryBytes() {
      return (long) rows.length * Integer.BYTES;
    }
  }

  private static final class Bits extends RowSet {
    private final BitSet rows;
    private final int count;

    Bits(BitSet rows, int count) {
      this.rows = rows;
      this.count = count;
    }

    @Override
    public boolean test(int row) {
      return rows.get(row);
    }

    @Override
    public int next(int from) {
      int row = rows.nextSetBit(from);
      return row < 0 ? Integer.MAX_VALUE : row;
    }

    @Override
    public int count() {
      return count;
    }

    @Override
    public RowSet without(RoaringBitmap others) {
      if (others.isEmpty()) {
        return this;
      }
      BitSet left = (BitSet) rows.clone();
      left.andNot(BitSetUtil.bitsetOf(others));
      return new Bits(left, left.cardinality());
    }

    @Override
    RowSet within(RoaringBitmap others) {
      BitSet both = BitSetUtil.bitsetOf(others);
      both.and(rows);
      return new Bits(both, both.cardinality());
    }

    @Override
    public long memoryBytes() {
      return rows.size() / Byte.SIZE;
    }
  }
}
