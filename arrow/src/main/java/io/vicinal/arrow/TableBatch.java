package io.vicinal.arrow;

import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float2Vector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * A root that is loaded again and again, as a {@link TableView} shows it. Columns are shared; only
 * vectors that are declared as doubles or halves are copied. For one thread at a time.
 */
public final class TableBatch implements AutoCloseable {
  private final VectorSchemaRoot stored;
  private final VectorSchemaRoot root;
  private final List<FixedSizeListVector> copies = new ArrayList<>();

  TableBatch(Schema shown, VectorSchemaRoot stored) {
    this.stored = stored;
    this.root =
        shown.equals(stored.getSchema())
            ? stored
            : new VectorSchemaRoot(shown, shown.getFields().stream().map(this::column).toList(), 0);
  }

  /** The rows. Nullability and comments are in its schema, and not in the fields of its vectors. */
  public VectorSchemaRoot root() {
    return root;
  }

  /** Shows the rows that the stored root holds. */
  @SuppressWarnings("ReferenceEquality") // A root's equals compares all of its values.
  public void load() {
    copies.forEach(copy -> copy((FixedSizeListVector) stored.getVector(copy.getName()), copy));
    if (root != stored) {
      root.setRowCount(stored.getRowCount());
    }
  }

  @Override
  public void close() {
    copies.forEach(FieldVector::close);
  }

  private FieldVector column(Field shown) {
    FieldVector column = stored.getVector(shown.getName());
    if (!(column instanceof FixedSizeListVector vectors)
        || vectors
            .getDataVector()
            .getField()
            .getType()
            .equals(shown.getChildren().get(0).getType())) {
      return column;
    }
    FixedSizeListVector copy = (FixedSizeListVector) shown.createVector(column.getAllocator());
    copies.add(copy);
    return copy;
  }

  private void copy(FixedSizeListVector source, FixedSizeListVector target) {
    target.clear();
    target.setInitialCapacity(stored.getRowCount());
    target.allocateNew();
    Float4Vector floats = (Float4Vector) source.getDataVector();
    for (int row = 0; row < stored.getRowCount(); row++) {
      if (!source.isNull(row)) {
        int start = target.startNewValue(row);
        copy(floats, start, start + source.getListSize(), target.getDataVector());
      }
    }
  }

  private static void copy(Float4Vector floats, int from, int to, FieldVector target) {
    for (int i = from; i < to; i++) {
      float component = floats.getDataBuffer().getFloat((long) i * Float.BYTES);
      if (target instanceof Float8Vector doubles) {
        doubles.set(i, component);
      } else {
        ((Float2Vector) target).setWithPossibleTruncate(i, component);
      }
    }
  }
}
