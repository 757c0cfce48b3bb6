package io.vicinal.arrow;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.NullVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/** One run of {@link WriteBatches#conform}. The key comes first, so that faults name the record. */
final class BatchConversion {
  private final CollectionSchema collection;
  private final Faults faults = new Faults();
  private final BatchColumns source;
  private final ColumnConversion conversion;
  private final ForeignValues keys;
  private final int rows;
  private final BufferAllocator allocator;
  private final Map<String, FieldVector> converted = new HashMap<>();

  BatchConversion(
      CollectionSchema collection,
      List<Schema> layouts,
      VectorSchemaRoot batch,
      DictionaryProvider dictionaries,
      BufferAllocator allocator) {
    this.collection = collection;
    this.source = new BatchColumns(collection, layouts, batch, faults);
    this.conversion = new ColumnConversion(batch, dictionaries, allocator);
    this.keys = new ForeignValues(dictionaries, 0);
    this.rows = batch.getRowCount();
    this.allocator = allocator;
  }

  /** A column of a layout that a batch does not have: upserts, or nulls. */
  static FieldVector absent(Schema layout, Field field, int rows, BufferAllocator allocator) {
    FieldVector column = NullColumns.of(field, rows, allocator);
    if (field.equals(layout.getFields().get(0))) {
      for (int row = 0; row < rows; row++) {
        ((TinyIntVector) column).setSafe(row, WriteBatches.UPSERT);
      }
    }
    return column;
  }

  VectorSchemaRoot run() {
    List<String> key = collection.key().names();
    List<Field> fields = source.layout().getFields();
    try {
      key.forEach(name -> convert(source.layout().findField(name), row -> "row " + row));
      fields.stream()
          .filter(field -> !key.contains(field.getName()))
          .forEach(field -> convert(field, this::record));
      faults.check();
      List<FieldVector> columns =
          fields.stream().map(field -> converted.get(field.getName())).toList();
      VectorSchemaRoot batch = new VectorSchemaRoot(source.layout(), columns, rows);
      if (source.find(collection.idColumn()) == null) {
        KeyColumns.deriveIds(collection, batch);
      }
      return batch;
    } catch (RuntimeException | Error e) {
      converted.values().forEach(FieldVector::close);
      throw e;
    }
  }

  private void convert(Field field, IntFunction<String> owner) {
    FieldVector column = source.find(field.getName());
    boolean hasNoValues = column == null || column instanceof NullVector;
    if (hasNoValues && AbsentVectors.fits(field) && onlyDeletes()) {
      converted.put(field.getName(), AbsentVectors.of(field, rows, allocator));
      return;
    }
    if (column == null) {
      RequestMeter.current().take(rows * ColumnWidth.of(field));
    }
    try {
      converted.put(
          field.getName(),
          column == null
              ? absent(source.layout(), field, rows, allocator)
              : conversion.convert(column, field, owner));
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.TOO_LARGE || e.category() != ErrorCategory.USER) {
        throw e;
      }
      faults.add(e);
    }
  }

  /** The operations are converted before any vector, unless they have a fault. */
  private boolean onlyDeletes() {
    String name = source.layout().getFields().get(0).getName();
    return converted.get(name) instanceof TinyIntVector operations
        && IntStream.range(0, rows)
            .allMatch(row -> !operations.isNull(row) && WriteBatches.isDelete(operations.get(row)));
  }

  private String record(int row) {
    List<String> values = new ArrayList<>();
    for (String name : collection.key().names()) {
      FieldVector column = converted.get(name);
      if (column == null || column.isNull(row)) {
        return "row " + row;
      }
      values.add(ValueConversion.show(keys.read(column, row)));
    }
    return "record " + (values.size() == 1 ? values.get(0) : values) + " in row " + row;
  }
}
