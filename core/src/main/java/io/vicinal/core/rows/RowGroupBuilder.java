package io.vicinal.core.rows;

import io.vicinal.arrow.AbsentVectors;
import io.vicinal.arrow.ArrowSchemas;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/** Gathers rows from Arrow batches into a row group. For one thread. */
public final class RowGroupBuilder implements AutoCloseable {
  private final VectorSchemaRoot root;
  private int rows;
  private boolean finished;

  private RowGroupBuilder(VectorSchemaRoot root) {
    this.root = root;
  }

  /** A builder of row groups with that schema, with memory for about so many rows. */
  public static RowGroupBuilder create(Schema schema, int expectedRows, BufferAllocator allocator) {
    return allocate(VectorSchemaRoot.create(schema, allocator), expectedRows);
  }

  /**
   * A builder for the rows of one write batch. Null vectors that take no room in the batch take
   * none here.
   */
  public static RowGroupBuilder forRowsOf(
      VectorSchemaRoot batch, Schema schema, int expectedRows, BufferAllocator allocator) {
    Predicate<Field> isAbsent = field -> batch.getVector(field.getName()) instanceof AbsentVectors;
    List<Field> fields = schema.getFields().stream().map(field -> layoutIn(batch, field)).toList();
    Schema layout = new Schema(fields, schema.getCustomMetadata());
    return allocate(AbsentVectors.batch(layout, isAbsent, allocator), expectedRows);
  }

  private static Field layoutIn(VectorSchemaRoot batch, Field field) {
    return field.getType() instanceof ArrowType.FixedSizeList
            && batch.getVector(field.getName()) instanceof ListVector
        ? ArrowSchemas.variableSize(field)
        : field;
  }

  /** Some rows of a write batch, in a row group whose first user is the caller. */
  public static RowGroup copy(VectorSchemaRoot batch, BitSet rows, BufferAllocator allocator) {
    try (RowGroupBuilder builder =
        forRowsOf(batch, batch.getSchema(), rows.cardinality(), allocator)) {
      builder.append(batch, rows);
      return builder.finish();
    }
  }

  private static RowGroupBuilder allocate(VectorSchemaRoot root, int expectedRows) {
    try {
      for (FieldVector column : root.getFieldVectors()) {
        column.setInitialCapacity(Math.max(1, expectedRows));
        column.allocateNew();
      }
      return new RowGroupBuilder(root);
    } catch (RuntimeException e) {
      root.close();
      throw e;
    }
  }

  /** How many rows were gathered. */
  public int rows() {
    return rows;
  }

  /** Copies a run of rows from a batch that has every column of the schema. */
  public void append(VectorSchemaRoot source, int from, int count) {
    for (FieldVector target : root.getFieldVectors()) {
      ColumnCopy.append(column(source, target), from, count, target, rows);
    }
    rows += count;
  }

  /** Copies some rows from such a batch. */
  public void append(VectorSchemaRoot source, BitSet selected) {
    for (int from = selected.nextSetBit(0); from >= 0; ) {
      int end = selected.nextClearBit(from);
      append(source, from, end - from);
      from = selected.nextSetBit(end);
    }
  }

  /** Copies a run of rows from a batch without sequence numbers; all get the one given. */
  public void append(VectorSchemaRoot source, int from, int count, long sequenceNumber) {
    BigIntVector numbers = SegmentSchema.sequenceNumbers(root);
    for (int i = 0; i < count; i++) {
      numbers.setSafe(rows + i, sequenceNumber);
    }
    List<FieldVector> targets = root.getFieldVectors();
    for (FieldVector target : targets.subList(1, targets.size())) {
      ColumnCopy.append(column(source, target), from, count, target, rows);
    }
    rows += count;
  }

  /** Copies a row, each column from where a function of its name says. */
  public void appendRow(Function<String, Cell> source) {
    for (FieldVector target : root.getFieldVectors()) {
      Cell cell = source.apply(target.getName());
      ColumnCopy.append(column(cell.batch(), target), cell.row(), 1, target, rows);
    }
    rows++;
  }

  /** A row of a batch that has a column. */
  public record Cell(VectorSchemaRoot batch, int row) {}

  /** The rows gathered, of which the builder's next ones do not change any. */
  public VectorSchemaRoot columns() {
    return root;
  }

  /**
   * The row group of all rows gathered, whose first user is the caller; the builder is then done.
   */
  public RowGroup finish() {
    root.setRowCount(rows);
    RowGroup rowGroup = RowGroup.of(root);
    finished = true;
    return rowGroup;
  }

  /** Frees what was gathered unless it was finished. */
  @Override
  public void close() {
    if (!finished) {
      root.close();
    }
  }

  private static FieldVector column(VectorSchemaRoot source, FieldVector target) {
    FieldVector column = source.getVector(target.getName());
    if (column == null) {
      throw new IllegalStateException(
          "no column '" + target.getName() + "' in " + source.getSchema());
    }
    return column;
  }
}
