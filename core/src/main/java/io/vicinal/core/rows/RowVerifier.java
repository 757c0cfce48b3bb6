package io.vicinal.core.rows;

import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * Verifies the values of mapped rows as they are now, against the checksums of their blocks. Rows
 * in memory pass at once. It reads each block only once, so it serves one operation, on one thread.
 *
 * <p>Every method throws {@link io.vicinal.api.ErrorCode#DAMAGED_FILE} if a block has changed.
 */
public final class RowVerifier {
  /** A reader of single rows has so many verified at once, which is about as cheap as one. */
  private static final int RUN_ROWS = 16;

  private final Map<StoredBatch, RowGroupCheck> rowGroups = new HashMap<>();

  /** Verifies the id and some columns of the selected rows. */
  public void verify(RowGroup rowGroup, List<Field> columns, BitSet rows) {
    if (rowGroup.isRemote()) {
      IntStream.range(0, RowGroup.PREFETCH_STEPS)
          .forEach(step -> eachRun(rows, (from, to) -> rowGroup.prefetch(columns, from, to, step)));
    }
    eachRun(rows, (from, to) -> verify(rowGroup, columns, from, to));
  }

  private interface Run {
    void accept(int from, int to);
  }

  private static void eachRun(BitSet rows, Run run) {
    for (int from = rows.nextSetBit(0); from >= 0; ) {
      int to = rows.nextClearBit(from);
      run.accept(from, to);
      from = rows.nextSetBit(to);
    }
  }

  /** Verifies the id and some columns of the rows {@code from} to {@code to − 1}. */
  public void verify(RowGroup rowGroup, List<Field> columns, int from, int to) {
    StoredBatch batch = rowGroup.mapped();
    if (batch != null) {
      RowGroupCheck check = check(batch);
      check.values(rowGroup.ids(), from, to);
      columns.forEach(column -> check.values(rowGroup.unverified(column.getName()), from, to));
    }
  }

  /**
   * Verifies some columns of a row that a search has found. Hits lie all over a segment, so narrow
   * buffers are compared with their cached copies: ids, offsets, scalars and short texts.
   */
  public static void verifyHit(RowGroup rowGroup, List<Field> columns, int row) {
    StoredBatch batch = rowGroup.mapped();
    if (batch != null) {
      long narrow =
          batch.isPositional() ? 0 : (long) BatchLayout.NARROW_BYTES * rowGroup.rowCount();
      RowGroupCheck check = new RowGroupCheck(batch, narrow);
      for (Field column : columns) {
        check.values(rowGroup.unverified(column.getName()), row, row + 1);
      }
    }
  }

  /**
   * Returns what verifies some columns of a row of a row group, for a reader that goes row by row.
   */
  public IntConsumer ofColumns(RowGroup rowGroup, Collection<String> names) {
    StoredBatch batch = rowGroup.mapped();
    if (batch == null) {
      return row -> {};
    }
    RowGroupCheck check = check(batch);
    List<FieldVector> columns = names.stream().map(rowGroup::unverified).toList();
    BitSet runs = new BitSet();
    return row -> {
      int run = row / RUN_ROWS;
      if (!runs.get(run)) {
        int end = Math.min(rowGroup.rowCount(), (run + 1) * RUN_ROWS);
        columns.forEach(column -> check.values(column, run * RUN_ROWS, end));
        runs.set(run);
      }
    };
  }

  /** A partial copy knows itself what it has read. */
  private RowGroupCheck check(StoredBatch batch) {
    return batch.isPartial()
        ? new RowGroupCheck(batch)
        : rowGroups.computeIfAbsent(batch, RowGroupCheck::new);
  }

  /** Follows Arrow's layout from rows to bytes. Offsets are verified before they are used. */
  private static final class RowGroupCheck {
    private final StoredBatch batch;
    private final BitSet seen = new BitSet();

    /** Buffers of at most so many bytes are verified by their cached copies. */
    private final long comparedBytes;

    RowGroupCheck(StoredBatch batch) {
      this(batch, 0);
    }

    RowGroupCheck(StoredBatch batch, long comparedBytes) {
      this.batch = batch;
      this.comparedBytes = comparedBytes;
    }

    void values(FieldVector column, int from, int to) {
      if (from == to) {
        return;
      }
      if (column instanceof BitVector) {
        bits(column.getDataBuffer(), from, to);
      } else if (column instanceof BaseFixedWidthVector fixed) {
        elements(column.getDataBuffer(), fixed.getTypeWidth(), from, to);
      } else if (column instanceof BaseVariableWidthVector texts) {
        elements(column.getOffsetBuffer(), Integer.BYTES, from, to + 1);
        elements(column.getDataBuffer(), 1, texts.getStartOffset(from), texts.getEndOffset(to - 1));
      } else if (column instanceof ListVector lists) {
        elements(column.getOffsetBuffer(), Integer.BYTES, from, to + 1);
        values(
            lists.getDataVector(),
            lists.getElementStartIndex(from),
            lists.getElementEndIndex(to - 1));
      } else if (column instanceof FixedSizeListVector lists) {
        values(lists.getDataVector(), from * lists.getListSize(), to * lists.getListSize());
      } else if (column instanceof StructVector) {
        column.getChildrenFromFields().forEach(child -> values(child, from, to));
      } else {
        throw new IllegalStateException("no field has the column " + column.getField());
      }
      // A bit that can only be 1 needs no checksum, unless that is how its page is read.
      boolean isKnownValid =
          to - from == 1
              && !batch.isPartial()
              && !batch.isPositional()
              && batch.hasNoNulls(column)
              && !column.isNull(from);
      if (!isKnownValid) {
        bits(column.getValidityBuffer(), from, to);
      }
    }

    private void bits(ArrowBuf buffer, int from, int to) {
      elements(buffer, 1, from / Byte.SIZE, (to - 1) / Byte.SIZE + 1);
    }

    private void elements(ArrowBuf buffer, long width, int from, int to) {
      if (buffer.capacity() <= comparedBytes) {
        batch.verifyByCopy(buffer, from * width, to * width);
      } else if (comparedBytes > 0) {
        batch.verifyLone(buffer, from * width, to * width, seen);
      } else {
        batch.verify(buffer, from * width, to * width, seen);
      }
    }
  }
}
