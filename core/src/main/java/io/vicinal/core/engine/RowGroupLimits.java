package io.vicinal.core.engine;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float2Vector;
import org.apache.arrow.vector.ValueVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Limits the rows and bytes of a row group. A row group of one row may have more bytes. Immutable.
 *
 * @param rows rows at most
 * @param bytes bytes of the values of all columns at most
 */
public record RowGroupLimits(int rows, long bytes) {
  /** Batches of this size are also good to send. */
  private static final int MOST_ROWS = 8192;

  /** Far below the 2 GiB at which Arrow's offsets and a mapping end. */
  private static final long MOST_BYTES = 64L << 20;

  /** Far below what a message may have, which leaves room for columns that are added. */
  private static final long MOST_BATCH_BYTES = 16L << 20;

  /** So many row groups fit into the share of merges. */
  private static final int COPIES = 8;

  /** The limits of a collection: not more rows than have room for their vectors. */
  public static RowGroupLimits of(CollectionSchema schema) {
    return of(schema, MOST_BYTES);
  }

  /** The limits of a collection whose memory may be too short for row groups of the usual size. */
  public static RowGroupLimits of(CollectionSchema schema, long room) {
    long bytes = Math.min(MOST_BYTES, room);
    int rows = (int) Math.max(1, Math.min(MOST_ROWS, bytes / vectorBytes(schema)));
    return new RowGroupLimits(rows, bytes);
  }

  /** The limits for copying rows in the memory of merges. */
  public static RowGroupLimits ofCopies(CollectionSchema schema, MemoryBudget budget) {
    return of(schema, Math.min(budget.limit(MemoryPart.MERGES), budget.limits().direct()) / COPIES);
  }

  /** The size of all dense vectors of one row, as they are written. */
  public static long vectorBytes(CollectionSchema schema) {
    return schema.vectorFields().stream().mapToLong(f -> (long) f.dimension() * Float.BYTES).sum();
  }

  /**
   * The limits of batches that are made of a segment's rows for readers. A null vector grows to the
   * size of a vector in them, which {@link #bytes(VectorSchemaRoot, int, int)} does not foresee.
   * They are lower for a request to a node with little memory.
   */
  public static RowGroupLimits ofBatches(Schema columns) {
    long bytesPerRow =
        columns.getFields().stream()
            .mapToLong(column ->
                column.getType() instanceof ArrowType.FixedSizeList vectors
                    ? (long) vectors.getListSize() * Float.BYTES
                    : 0)
            .sum();
    long bytes = Math.min(MOST_BATCH_BYTES, RequestMeter.current().batchBytes());
    long rows = bytes / Math.max(1, bytesPerRow);
    return new RowGroupLimits((int) Math.max(1, Math.min(MOST_ROWS, rows)), bytes);
  }

  /**
   * Where those of a batch's rows {@code from} to {@code to − 1} end that a row group has room for;
   * {@code from} if there is no room. An empty row group has room for a row of any size.
   *
   * @param usedRows rows that the row group has
   * @param usedBytes the {@link #bytes(VectorSchemaRoot, int, int)} of them
   */
  public int endOfFitting(VectorSchemaRoot batch, int from, int to, int usedRows, long usedBytes) {
    int least = usedRows == 0 ? from + 1 : from;
    int end = Math.min(to, from + rows - usedRows);
    if (end <= least || bytes(batch, from, end) <= bytes - usedBytes) {
      return end;
    }
    int fits = least;
    while (fits < end) {
      int middle = fits + (end - fits + 1) / 2;
      if (bytes(batch, from, middle) <= bytes - usedBytes) {
        fits = middle;
      } else {
        end = middle - 1;
      }
    }
    return fits;
  }

  /** The size of the values in some rows of a batch, without the bits that say what is null. */
  public static long bytes(VectorSchemaRoot batch, int from, int to) {
    long bytes = 0;
    for (FieldVector column : batch.getFieldVectors()) {
      bytes += bytes(column, from, to);
    }
    return bytes;
  }

  /** The same of one column. */
  public static long bytes(ValueVector column, int from, int to) {
    if (from == to) {
      return 0;
    } else if (column instanceof FixedSizeListVector lists) {
      int width = lists.getListSize();
      return bytes(lists.getDataVector(), from * width, to * width);
    } else if (column instanceof Float2Vector) {
      // As they are written and read.
      return (long) (to - from) * Float.BYTES;
    } else if (column instanceof BaseFixedWidthVector values) {
      return (long) (to - from) * values.getTypeWidth();
    } else if (column instanceof StructVector struct) {
      return struct.getChildrenFromFields().stream().mapToLong(c -> bytes(c, from, to)).sum();
    }
    long offsets = (long) (to - from) * Integer.BYTES;
    if (column instanceof BaseVariableWidthVector values) {
      return offsets + values.getEndOffset(to - 1) - values.getStartOffset(from);
    } else if (column instanceof ListVector lists) {
      int start = lists.getElementStartIndex(from);
      return offsets + bytes(lists.getDataVector(), start, lists.getElementEndIndex(to - 1));
    }
    throw new IllegalStateException("no field has the column " + column.getField());
  }
}
