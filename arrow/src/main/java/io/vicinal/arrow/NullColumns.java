package io.vicinal.arrow;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.DensityAwareVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.Field;

/** Columns without values, for rows that were written without them. */
public final class NullColumns {
  private NullColumns() {}

  /** A column of so many nulls, which the caller closes. */
  public static FieldVector of(Field field, int rows, BufferAllocator allocator) {
    FieldVector column = field.createVector(allocator);
    try {
      if (column instanceof DensityAwareVector variable) {
        // No room for elements or bytes, of which there are none.
        variable.setInitialCapacity(rows, 0);
      } else {
        column.setInitialCapacity(rows);
      }
      column.allocateNew();
      column.setValueCount(rows);
      return column;
    } catch (RuntimeException | Error e) {
      column.close();
      throw e;
    }
  }
}
