package io.vicinal.spark.write.row;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.spark.columns.SparkValues;
import io.vicinal.spark.columns.VectorWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** Spark's rows as a batch of upserts, in memory that is filled again and again. */
public final class RowBatch implements AutoCloseable {
  /** Batches stay well below the size of the messages that a node takes. */
  public static final long MAX_BYTES = 8L << 20;

  private final VectorSchemaRoot root;
  private final TinyIntVector operations;
  private final RowCheck check;
  private final FieldVector ids;
  private final List<FixedSizeListVector> vectors = new ArrayList<>();
  private final List<FieldVector> sparse = new ArrayList<>();
  private final List<Column> attributes = new ArrayList<>();
  private final int maxRows;
  private int rows;
  private long bytes;

  private record Column(
      int ordinal, AttributeType type, FieldVector vector, Optional<ColumnWriter> writer) {}

  private RowBatch(
      VectorSchemaRoot root, CollectionSchema schema, StructType columns, int maxRows) {
    this.root = root;
    this.check = new RowCheck(schema, columns);
    this.maxRows = maxRows;
    this.operations = WriteBatches.operations(root);
    this.ids = WriteBatches.ids(root);
    for (VectorField field : schema.vectorFields()) {
      vectors.add((FixedSizeListVector) root.getVector(field.name()));
    }
    schema.sparseFields().forEach(field -> sparse.add(root.getVector(field.name())));
    for (Attribute attribute : check.attributes()) {
      FieldVector vector = root.getVector(attribute.name());
      attributes.add(
          new Column(
              check.ordinal(attribute),
              attribute.type(),
              vector,
              ColumnWriter.of(attribute.type(), vector)));
    }
  }

  /**
   * An empty batch.
   *
   * @param columns the columns of the rows that come; attributes that are not among them are null
   */
  public static RowBatch create(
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
   * @return its id
   * @throws RefusedRowException if the collection cannot hold it
   */
  public RecordId add(InternalRow row) {
    RowCheck.Admitted admitted = check.admit(row);
    ColumnValues.writeId(ids, rows, admitted.id);
    bytes += ids instanceof VarCharVector texts ? texts.getValueLength(rows) : Long.BYTES;
    for (int i = 0; i < admitted.vectors.length; i++) {
      FixedSizeListVector column = vectors.get(i);
      if (admitted.vectors[i] == null) {
        column.setNull(rows);
      } else {
        VectorWriter.set(column, rows, admitted.vectors[i]);
      }
      // A null takes the room of a vector, too.
      bytes += (long) column.getListSize() * Float.BYTES;
    }
    for (int i = 0; i < admitted.sparse.length; i++) {
      SparseVector vector = admitted.sparse[i];
      if (vector != null) {
        ColumnValues.writeSparse(sparse.get(i), rows, vector);
        bytes += (long) vector.size() * (Integer.BYTES + Float.BYTES);
      }
    }
    for (int i = 0; i < admitted.values.length; i++) {
      bytes += write(attributes.get(i), row, admitted.values[i]);
    }
    operations.setSafe(rows, WriteBatches.UPSERT);
    rows++;
    return admitted.id;
  }

  public int rows() {
    return rows;
  }

  public long bytes() {
    return bytes;
  }

  /** Of its buffers, which have room for more, and for nulls. */
  public long allocatedBytes() {
    return root.getFieldVectors().stream()
        .flatMap(column -> Arrays.stream(column.getBuffers(false)))
        .mapToLong(ArrowBuf::capacity)
        .sum();
  }

  public boolean isFull() {
    return rows >= maxRows || bytes >= MAX_BYTES;
  }

  /** The rows added so far, as a batch to send. */
  public VectorSchemaRoot finish() {
    root.setRowCount(rows);
    return root;
  }

  /** Forgets the rows, and keeps the memory. */
  public void clear() {
    root.getFieldVectors().forEach(FieldVector::reset);
    root.setRowCount(0);
    rows = 0;
    bytes = 0;
  }

  @Override
  public void close() {
    root.close();
  }

  private long write(Column column, InternalRow row, @Nullable Object read) {
    if (read != null) {
      ColumnValues.write(column.type(), column.vector(), rows, read);
      return SparkValues.size(read);
    }
    if (row.isNullAt(column.ordinal())) {
      column.vector().setNull(rows);
      return 0;
    }
    return column.writer().orElseThrow().write(row, column.ordinal(), rows);
  }
}
