package io.vicinal.arrow;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.api.internal.schema.SchemaMapping;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/**
 * Makes a column in one version of a schema from its values in another. The result shares the
 * memory of the source, except where numbers are widened or the source has no values. Immutable.
 *
 * @param field of the result; a dense vector keeps the layout of its source
 * @param source the name of the column that has the values; empty if they are all null
 * @param children for those of the field
 * @param conversion where the values need another Arrow type
 * @param isUnchanged whether the source can serve as it is
 */
public record ColumnMapping(
    Field field,
    Optional<String> source,
    List<ColumnMapping> children,
    Optional<Conversion> conversion,
    boolean isUnchanged) {

  /** Widens numbers. */
  public record Conversion(AttributeType from, AttributeType to) {
    private Object apply(Number value) {
      if (to instanceof AttributeType.Decimal) {
        return value instanceof BigDecimal ? value : BigDecimal.valueOf(value.longValue());
      }
      if (to == ScalarType.FLOAT64) {
        return value.doubleValue();
      }
      if (to == ScalarType.INT64) {
        return value.longValue();
      }
      return to == ScalarType.INT32 ? (Object) value.intValue() : (Object) value.shortValue();
    }
  }

  /** Those of the columns of {@link ArrowSchemas#records}, in their order. */
  public static List<ColumnMapping> ofRecords(SchemaMapping mapping) {
    return ofRecords(mapping, ArrowSchemas::vector);
  }

  /** The same of the records in a segment; see {@link ArrowSchemas#storedVector}. */
  public static List<ColumnMapping> ofStoredRecords(SchemaMapping mapping) {
    return ofRecords(mapping, ArrowSchemas::storedVector);
  }

  private static List<ColumnMapping> ofRecords(
      SchemaMapping mapping, Function<VectorField, Field> vectors) {
    CollectionSchema target = mapping.target().schema();
    List<ColumnMapping> columns = new ArrayList<>();
    columns.add(renamed(mapping.source().schema().idColumn(), ArrowSchemas.id(target)));
    target.vectorFields().forEach(each -> columns.add(of(vectors.apply(each), mapping)));
    target.sparseFields().forEach(each -> columns.add(of(ArrowSchemas.sparse(each), mapping)));
    for (Attribute each : target.attributes()) {
      Field field = ArrowSchemas.attribute(each);
      columns.add(
          mapping
              .sourceColumn(each.name())
              .map(Attribute.class::cast)
              .map(old -> of(field, List.of(each.name()), each.type(), old, mapping))
              .orElseGet(() -> absent(field)));
    }
    return List.copyOf(columns);
  }

  /** A column that has the values and the type of another. */
  public static ColumnMapping renamed(String source, Field field) {
    return new ColumnMapping(
        field,
        Optional.of(source),
        field.getChildren().stream().map(child -> renamed(child.getName(), child)).toList(),
        Optional.empty(),
        source.equals(field.getName()));
  }

  private static ColumnMapping absent(Field field) {
    return new ColumnMapping(field, Optional.empty(), List.of(), Optional.empty(), false);
  }

  private static ColumnMapping of(Field vectors, SchemaMapping mapping) {
    return mapping
        .sourceName(List.of(vectors.getName()))
        .map(name -> renamed(name, vectors))
        .orElseGet(() -> absent(vectors));
  }

  private static ColumnMapping of(
      Field field, List<String> path, AttributeType type, Attribute old, SchemaMapping mapping) {
    Field before = ArrowSchemas.attribute(old);
    List<ColumnMapping> children = children(field, path, type, old.type(), mapping);
    return new ColumnMapping(
        field,
        Optional.of(old.name()),
        children,
        field.getType().equals(before.getType())
            ? Optional.empty()
            : Optional.of(new Conversion(old.type(), type)),
        field.equals(before) && children.stream().allMatch(ColumnMapping::isUnchanged));
  }

  private static List<ColumnMapping> children(
      Field field,
      List<String> path,
      AttributeType type,
      AttributeType old,
      SchemaMapping mapping) {
    List<Field> fields = field.getChildren();
    if (type instanceof AttributeType.Array array && old instanceof AttributeType.Array before) {
      Attribute item = new Attribute(fields.get(0).getName(), before.element());
      return List.of(of(fields.get(0), path, array.element(), item, mapping));
    }
    if (type instanceof AttributeType.Map map && old instanceof AttributeType.Map before) {
      Field entries = fields.get(0);
      Field keys = entries.getChildren().get(0);
      Attribute value = new Attribute(MapVector.VALUE_NAME, before.value());
      ColumnMapping values = of(entries.getChildren().get(1), path, map.value(), value, mapping);
      return List.of(
          new ColumnMapping(
              entries,
              Optional.of(entries.getName()),
              List.of(renamed(keys.getName(), keys), values),
              Optional.empty(),
              values.isUnchanged()));
    }
    if (type instanceof AttributeType.Struct struct && old instanceof AttributeType.Struct before) {
      return struct.fields().stream().map(each -> field(each, path, before, mapping)).toList();
    }
    return renamed(field.getName(), field).children();
  }

  private static ColumnMapping field(
      AttributeType.Struct.Field wanted,
      List<String> parent,
      AttributeType.Struct before,
      SchemaMapping mapping) {
    List<String> path = ColumnIds.child(parent, wanted.name());
    Field field = ArrowSchemas.column(wanted.name(), wanted.type());
    return mapping
        .sourceName(path)
        .flatMap(before::findField)
        .map(old -> of(field, path, wanted.type(), new Attribute(old.name(), old.type()), mapping))
        .orElseGet(() -> absent(field));
  }

  /** Whether {@link #apply} reads values, which the caller must then have verified. */
  public boolean readsValues() {
    return conversion.isPresent() || children.stream().anyMatch(ColumnMapping::readsValues);
  }

  /**
   * Returns a new column, which the caller closes. Vectors that are all null get the layout in
   * which a null takes no room.
   *
   * @param values the column that {@link #source} names, if it names one
   */
  public FieldVector apply(@Nullable FieldVector values, int rows, BufferAllocator allocator) {
    if (values instanceof AbsentVectors) {
      return AbsentVectors.of(field, rows, allocator);
    }
    boolean isCompact = AbsentVectors.fits(field) && !(values instanceof FixedSizeListVector);
    Field layout = isCompact ? ArrowSchemas.variableSize(field) : field;
    if (values == null) {
      return NullColumns.of(layout, rows, allocator);
    }
    FieldVector column = layout.createVector(allocator);
    try {
      fill(column, values);
      return column;
    } catch (RuntimeException | Error e) {
      column.close();
      throw e;
    }
  }

  private void fill(FieldVector column, FieldVector values) {
    int rows = values.getValueCount();
    if (conversion.isPresent()) {
      convert(conversion.get(), values, column);
      return;
    }
    // Arrow needs the number of nulls only where there is no buffer that says which they are.
    column.loadFieldBuffers(new ArrowFieldNode(rows, 0), values.getFieldBuffers());
    for (int i = 0; i < children.size(); i++) {
      ColumnMapping child = children.get(i);
      FieldVector target = column.getChildrenFromFields().get(i);
      if (!(values instanceof StructVector struct)) {
        child.fill(target, values.getChildrenFromFields().get(i));
      } else if (child.source.isPresent()) {
        child.fill(target, struct.getChild(child.source.get()));
      } else {
        try (FieldVector nulls = NullColumns.of(child.field, rows, column.getAllocator())) {
          nulls.makeTransferPair(target).transfer();
        }
      }
    }
  }

  private static void convert(Conversion conversion, FieldVector values, FieldVector column) {
    column.setInitialCapacity(values.getValueCount());
    column.allocateNew();
    for (int row = 0; row < values.getValueCount(); row++) {
      if (!values.isNull(row)) {
        Number value = (Number) ColumnValues.read(conversion.from(), values, row);
        ColumnValues.write(conversion.to(), column, row, conversion.apply(value));
      }
    }
    column.setValueCount(values.getValueCount());
  }
}
