package io.vicinal.arrow;

import io.vicinal.api.Attribute;
import io.vicinal.api.ListType;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScalarType;
import io.vicinal.api.internal.schema.SchemaMapping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.types.pojo.Field;

/** Turns the write batches of one version of a schema into those of a later one. Immutable. */
public final class WriteMapping {
  private static final ListType NAMES = new ListType(ScalarType.STRING);

  private final SchemaMapping mapping;

  /** The operation, then the columns of records. */
  private final List<ColumnMapping> plain = new ArrayList<>();

  /** The columns that say what a patch changes, and the two of conditions. */
  private final List<ColumnMapping> control = new ArrayList<>();

  /** The later name of each column that was not dropped. */
  private final Map<String, String> names = new HashMap<>();

  /** Maps the batches of the source to the target. */
  public WriteMapping(SchemaMapping mapping) {
    this.mapping = mapping;
    List<Field> from = ArrowSchemas.conditionalWrites(mapping.source().schema()).getFields();
    List<Field> to = ArrowSchemas.conditionalWrites(mapping.target().schema()).getFields();
    plain.add(ColumnMapping.renamed(from.get(0).getName(), to.get(0)));
    plain.addAll(ColumnMapping.ofRecords(mapping));
    for (int back = to.size() - plain.size(); back > 0; back--) {
      control.add(
          ColumnMapping.renamed(from.get(from.size() - back).getName(), to.get(to.size() - back)));
    }
    for (ColumnMapping column : plain.subList(2, plain.size())) {
      column.source().ifPresent(source -> names.put(source, column.field().getName()));
    }
  }

  /** Returns the same changes in a new batch, which the caller closes. The given one stays. */
  public VectorSchemaRoot apply(VectorSchemaRoot batch, BufferAllocator allocator) {
    int rows = batch.getRowCount();
    List<FieldVector> columns = new ArrayList<>();
    List<Field> fields = new ArrayList<>();
    try {
      for (ColumnMapping column : plain) {
        columns.add(
            column.apply(column.source().map(batch::getVector).orElse(null), rows, allocator));
        fields.add(column.field());
      }
      for (ColumnMapping column :
          WriteBatches.isConditional(batch) ? control : List.<ColumnMapping>of()) {
        FieldVector values = batch.getVector(column.source().orElseThrow());
        columns.add(
            values instanceof ListVector
                ? patchedFields(values, column.field(), allocator)
                : column.apply(values, rows, allocator));
        fields.add(column.field());
      }
      return new VectorSchemaRoot(fields, columns, rows);
    } catch (RuntimeException | Error e) {
      columns.forEach(FieldVector::close);
      throw e;
    }
  }

  /** Maps a patch that fits the earlier schema. It is empty if all its columns were dropped. */
  public RecordPatch apply(RecordPatch patch, BufferAllocator allocator) {
    Map<String, Object> attributes = new HashMap<>();
    for (ColumnMapping column : plain) {
      column
          .source()
          .map(patch.attributes()::get)
          .ifPresent(
              value -> attributes.put(column.field().getName(), mapped(column, value, allocator)));
    }
    return new RecordPatch(
        renamed(patch.vectors()),
        renamed(patch.sparseVectors()),
        attributes,
        patch.removed().stream()
            .filter(names::containsKey)
            .map(names::get)
            .collect(Collectors.toSet()));
  }

  private Object mapped(ColumnMapping column, Object value, BufferAllocator allocator) {
    Attribute from = mapping.source().schema().attribute(column.source().orElseThrow());
    Attribute to = mapping.target().schema().attribute(column.field().getName());
    try (FieldVector earlier = ArrowSchemas.attribute(from).createVector(allocator)) {
      ColumnValues.write(from.type(), earlier, 0, value);
      earlier.setValueCount(1);
      try (FieldVector later = column.apply(earlier, 1, allocator)) {
        return ColumnValues.read(to.type(), later, 0);
      }
    }
  }

  private <T> Map<String, T> renamed(Map<String, T> values) {
    return values.keySet().stream()
        .filter(names::containsKey)
        .collect(Collectors.toMap(names::get, values::get));
  }

  private FieldVector patchedFields(FieldVector earlier, Field field, BufferAllocator allocator) {
    FieldVector column = field.createVector(allocator);
    try {
      column.allocateNew();
      for (int row = 0; row < earlier.getValueCount(); row++) {
        if (!earlier.isNull(row)) {
          List<?> before = (List<?>) ColumnValues.read(NAMES, earlier, row);
          ColumnValues.write(
              NAMES,
              column,
              row,
              before.stream().filter(names::containsKey).map(names::get).toList());
        }
      }
      column.setValueCount(earlier.getValueCount());
      return column;
    } catch (RuntimeException | Error e) {
      column.close();
      throw e;
    }
  }
}
