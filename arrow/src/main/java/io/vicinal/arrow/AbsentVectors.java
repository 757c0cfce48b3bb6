package io.vicinal.arrow;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The column of a vector field in a batch that only deletes. Its rows are null and take a bit each,
 * where Arrow's own column has room for a vector in every row. Nothing can be written to it.
 *
 * <p>In a message its components have the length 0. The first release fills them up when it applies
 * the entry, too late to refuse it for memory, so it is sent {@link #filledUp} batches. Other
 * implementations refuse it: it must not be sent to clients or by them.
 */
public final class AbsentVectors extends FixedSizeListVector {
  private AbsentVectors(Field field, BufferAllocator allocator) {
    super(field, allocator, null);
  }

  /** Whether a column is of the type that this can stand for. */
  static boolean fits(Field field) {
    return field.getType() instanceof ArrowType.FixedSizeList;
  }

  /** A column of so many rows, which the caller closes. */
  static FieldVector of(Field field, int rows, BufferAllocator allocator) {
    AbsentVectors column = new AbsentVectors(field, allocator);
    column.initializeChildrenFromFields(field.getChildren());
    column.setValueCount(rows);
    return column;
  }

  /** A batch without rows, which the caller closes, in which some columns are of this class. */
  public static VectorSchemaRoot batch(
      Schema schema, Predicate<Field> isAbsent, BufferAllocator allocator) {
    List<FieldVector> columns =
        schema.getFields().stream()
            .map(
                each -> isAbsent.test(each) ? of(each, 0, allocator) : each.createVector(allocator))
            .toList();
    return new VectorSchemaRoot(schema, columns, 0);
  }

  /** Makes a call with ordinary null vectors in place of these, charged to the current request. */
  public static <T> T filledUp(VectorSchemaRoot batch, Function<VectorSchemaRoot, T> call) {
    int rows = batch.getRowCount();
    List<FieldVector> columns = new ArrayList<>(batch.getFieldVectors());
    List<FieldVector> filled = new ArrayList<>();
    try (RequestMeter meter = RequestMeter.current().part()) {
      for (int i = 0; i < columns.size(); i++) {
        if (columns.get(i) instanceof AbsentVectors absent) {
          Field field = batch.getSchema().getFields().get(i);
          meter.take(rows * ColumnWidth.of(field));
          columns.set(
              i, BatchConversion.absent(batch.getSchema(), field, rows, absent.getAllocator()));
          filled.add(columns.get(i));
        }
      }
      return call.apply(new VectorSchemaRoot(batch.getSchema(), columns, rows));
    } finally {
      filled.forEach(FieldVector::close);
    }
  }

  @Override
  public void setInitialCapacity(int rows) {
    // It has no values to make room for.
  }

  @Override
  public void allocateNew() {
    clear();
  }

  @Override
  public void setValueCount(int rows) {
    clear();
    if (rows > 0) {
      // Arrow makes the bits that say null, and leaves the components alone.
      loadFieldBuffers(new ArrowFieldNode(rows, rows), List.of(getAllocator().getEmpty()));
    }
  }
}
