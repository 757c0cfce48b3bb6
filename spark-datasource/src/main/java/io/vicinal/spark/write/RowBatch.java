package io.vicinal.spark.write;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.spark.columns.VectorWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;

/** Spark's rows as a batch of upserts, in memory that is filled again and again. */
final class RowBatch implements AutoCloseable {
  /** Batches stay well below the size of the messages that a node takes. */
  static final long MAX_BYTES = 8L << 20;

  private final VectorSchemaRoot root;
  private final TinyIntVector operations;
  private final RowCheck check;
  private final ColumnWriter id;
  private final int idOrdinal;
  private final List<FixedSizeListVector> vectors = new ArrayList<>();
  private final List<Column> attributes = new ArrayList<>();
  private final int maxRows;
  private int rows;
  private long bytes;

  private record Column(int ordinal, FieldVector vector, ColumnWriter writer) {}

  private RowBatch(
      VectorSchemaRoot root, CollectionSchema schema, StructType columns, int maxRows) {
    this.root = root;
    this.check = new RowCheck(schema, columns);
    this.maxRows = maxRows;
    this.operations = (TinyIntVector) root.getVector(WriteBatches.OPERATION);
    this.id = ColumnWriter.ofId(schema.idType(), root.getVector(CollectionSchema.ID));
    this.idOrdinal = columns.fieldIndex(CollectionSchema.ID);
    for (VectorField field : schema.vectorFields()) {
      vectors.add((FixedSizeListVector) root.getVector(field.name()));
    }
    for (Attribute attribute : check.attributes()) {
      FieldVector vector = root.getVector(attribute.name());
      attributes.add(
          new Column(
              columns.fieldIndex(attribute.name()),
              vector,
              ColumnWriter.of(attribute.type(), vector)));
    }
  }

  /**
   * An empty batch.
   *
   * @param columns the columns of the rows that come; attributes that are not among them are null
   */
  static RowBatch create(
      CollectionSchema schema, StructType columns, int maxRows, BufferAllocator allocator) {
    VectorSchemaRoot root = VectorSchemaRoot.create(ArrowSchemas.writes(schema), allocator);
    try {
      return new RowBatch(root, schema, columns, maxRows);
    } catch (RuntimeException e) {
      root.close();
      throw e;
    }
  }

  /**
   * Adds a row, or nothing of it.
   *
   * @throws RefusedRowException if the collection cannot hold it
   */
  void add(InternalRow row) {
    float[][] components = check.admit(row);
    bytes += id.write(row, idOrdinal, rows);
    for (int i = 0; i < components.length; i++) {
      VectorWriter.set(vectors.get(i), rows, components[i]);
      bytes += (long) components[i].length * Float.BYTES;
    }
    for (Column column : attributes) {
      bytes += write(column, row);
    }
    operations.setSafe(rows, WriteBatches.UPSERT);
    rows++;
  }

  int rows() {
    return rows;
  }

  long bytes() {
    return bytes;
  }

  /** Of its buffers, which have room for more, and for nulls. */
  long allocatedBytes() {
    return root.getFieldVectors().stream()
        .flatMap(column -> Arrays.stream(column.getBuffers(false)))
        .mapToLong(ArrowBuf::capacity)
        .sum();
  }

  boolean isFull() {
    return rows >= maxRows || bytes >= MAX_BYTES;
  }

  /** The rows added so far, as a batch to send. */
  VectorSchemaRoot finish() {
    root.setRowCount(rows);
    return root;
  }

  /** Forgets the rows, and keeps the memory. */
  void clear() {
    root.getFieldVectors().forEach(FieldVector::reset);
    root.setRowCount(0);
    rows = 0;
    bytes = 0;
  }

  @Override
  public void close() {
    root.close();
  }

  private long write(Column column, InternalRow row) {
    if (row.isNullAt(column.ordinal())) {
      column.vector().setNull(rows);
      return 0;
    }
    return column.writer().write(row, column.ordinal(), rows);
  }
}
