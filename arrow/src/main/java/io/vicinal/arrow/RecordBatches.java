package io.vicinal.arrow;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.api.internal.size.HeapSize;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Records with projected fields as rows of Arrow batches, and back. Finds columns by name, so that
 * a batch may have more of them. Immutable; the batches are the caller's.
 */
public final class RecordBatches {
  private final CollectionSchema collection;
  private final List<VectorField> vectorFields;
  private final List<SparseField> sparseFields;
  private final List<Attribute> attributes;
  private final Schema schema;
  private final String idColumn;

  private RecordBatches(CollectionSchema collection, Projection projection) {
    this.collection = collection;
    this.idColumn = collection.idColumn();
    this.schema = ArrowSchemas.records(collection, projection);
    this.vectorFields =
        projection.vectorFields(collection).stream().map(collection::vectorField).toList();
    this.sparseFields =
        projection.sparseFields(collection).stream().map(collection::sparseField).toList();
    this.attributes =
        projection.attributes(collection).stream().map(collection::attribute).toList();
  }

  /**
   * The batches of a projection.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} if the projection names others
   */
  public static RecordBatches of(CollectionSchema collection, Projection projection) {
    return new RecordBatches(collection, projection);
  }

  /** The columns: id, vectors, sparse vectors, attributes. */
  public Schema schema() {
    return schema;
  }

  /** The attributes among its columns, in their order. */
  public List<Attribute> attributes() {
    return attributes;
  }

  /**
   * Writes a record to a row; fields that the record lacks become null, but for the columns of the
   * key. The rows of a batch are written in ascending order, and the caller sets the row count
   * after the last.
   */
  public void write(VectorSchemaRoot batch, int row, VectorRecord record) {
    ColumnValues.writeId(batch.getVector(idColumn), row, record.id());
    for (VectorField field : vectorFields) {
      DenseVector vector = record.vectors().get(field.name());
      if (vector != null) {
        ColumnValues.writeVector(batch.getVector(field.name()), row, vector);
      }
    }
    for (SparseField field : sparseFields) {
      SparseVector vector = record.sparseVectors().get(field.name());
      if (vector != null) {
        ColumnValues.writeSparse(batch.getVector(field.name()), row, vector);
      }
    }
    Map<String, Object> values = collection.withKeyColumns(record).attributes();
    for (Attribute attribute : attributes) {
      Object value = values.get(attribute.name());
      if (value != null) {
        ColumnValues.write(attribute.type(), batch.getVector(attribute.name()), row, value);
      }
    }
  }

  /** Makes records the rows of an empty batch, whose columns take the memory of just so many. */
  public void fill(VectorSchemaRoot batch, List<VectorRecord> records) {
    batch.getFieldVectors().forEach(column -> column.setInitialCapacity(records.size()));
    batch.allocateNew();
    for (int row = 0; row < records.size(); row++) {
      write(batch, row, records.get(row));
    }
    batch.setRowCount(records.size());
  }

  /** The record in a row, charged to the current request; null fields are absent from it. */
  public VectorRecord read(VectorSchemaRoot batch, int row) {
    return read(batch, row, readId(batch, row));
  }

  /**
   * Reads the record in a row whose id is known. That saves Arrow's slow lookup of the id column.
   */
  public VectorRecord read(VectorSchemaRoot batch, int row, RecordId id) {
    return charged(record(batch, row, id));
  }

  /** Charges a record that was read to the current request, and returns it. */
  public static VectorRecord charged(VectorRecord record) {
    RequestMeter meter = RequestMeter.current();
    if (!meter.equals(RequestMeter.none())) {
      meter.take(HeapSize.of(record));
    }
    return record;
  }

  private VectorRecord record(VectorSchemaRoot batch, int row, RecordId id) {
    return new VectorRecord(
        id,
        read(
            vectorFields,
            VectorField::name,
            batch,
            row,
            (field, column) -> ColumnValues.readVector(column, row)),
        read(
            sparseFields,
            SparseField::name,
            batch,
            row,
            (field, column) -> ColumnValues.readSparse(column, row)),
        read(
            attributes,
            Attribute::name,
            batch,
            row,
            (attribute, column) -> ColumnValues.read(attribute.type(), column, row)));
  }

  /** The values of a row in some columns, by their names; most searches want none of most kinds. */
  @SuppressWarnings("MixedMutabilityReturnType") // The record copies it; a view would slow that.
  private static <F, V> Map<String, V> read(
      List<F> fields,
      Function<F, String> names,
      VectorSchemaRoot batch,
      int row,
      BiFunction<F, FieldVector, V> values) {
    if (fields.isEmpty()) {
      return Map.of();
    }
    Map<String, V> read = new LinkedHashMap<>();
    for (F field : fields) {
      String name = names.apply(field);
      FieldVector column = batch.getVector(name);
      if (!column.isNull(row)) {
        read.put(name, values.apply(field, column));
      }
    }
    return read;
  }

  /** The sort key of a row, in a batch that has the columns of the order. */
  public static byte[] sortKey(RecordOrder order, VectorSchemaRoot batch, int row) {
    return order.key(column -> {
      FieldVector values = batch.getVector(column.name());
      return values.isNull(row) ? null : ColumnValues.read(column.type(), values, row);
    });
  }

  /** The key in a row. */
  public RecordId readId(VectorSchemaRoot batch, int row) {
    return ColumnValues.readId(collection.idType(), batch.getVector(idColumn), row);
  }
}
