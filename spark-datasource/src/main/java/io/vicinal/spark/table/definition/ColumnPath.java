package io.vicinal.spark.table.definition;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/**
 * Translates Spark's path of a column or a field. Spark names the {@code element} of an array and
 * the {@code value} of a map, which the paths of a {@link SchemaChange} pass through.
 *
 * @param shown Spark's path, for messages
 * @param names of the column and of the fields
 * @param type of what these name; empty for a vector
 * @param depth how many elements and values Spark's path then goes into
 */
record ColumnPath(String shown, List<String> names, Optional<AttributeType> type, int depth) {
  /** Finds a path, unless the schema lacks it. */
  static Optional<ColumnPath> find(CollectionSchema schema, List<String> parts) {
    String shown = String.join(".", parts);
    List<String> names = List.of(parts.get(0));
    TableColumn column =
        schema.columns().stream()
            .filter(each -> each.name().equals(parts.get(0)))
            .findFirst()
            .orElse(null);
    if (!(column instanceof Attribute attribute)) {
      return Optional.ofNullable(column)
          .map(vector -> new ColumnPath(shown, names, Optional.empty(), parts.size() - 1));
    }
    return new ColumnPath(shown, names, Optional.of(attribute.type()), 0)
        .descend(attribute.type(), parts.subList(1, parts.size()));
  }

  /** As {@link #find}, for a path that has to be there. */
  static ColumnPath of(CollectionSchema schema, List<String> parts) {
    return find(schema, parts)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "Cannot find '%s' among the columns %s"
                    .formatted(String.join(".", parts), SparkTypes.table(schema).toDDL())));
  }

  private Optional<ColumnPath> descend(AttributeType reached, List<String> parts) {
    if (parts.isEmpty()) {
      return Optional.of(this);
    }
    String part = parts.get(0);
    List<String> rest = parts.subList(1, parts.size());
    ColumnPath inner = new ColumnPath(shown, names, type, depth + 1);
    if (reached instanceof AttributeType.Struct struct) {
      return struct
          .findField(part)
          .flatMap(field ->
              new ColumnPath(shown, ColumnNames.child(names, part), Optional.of(field.type()), 0)
                  .descend(field.type(), rest));
    }
    if (reached instanceof AttributeType.Map map) {
      if (!part.equals("value")) {
        throw refusal("the keys of a map stay as they are; add a column of the new type");
      }
      return inner.descend(map.value(), rest);
    }
    return reached instanceof AttributeType.Array array && part.equals("element")
        ? inner.descend(array.element(), rest)
        : Optional.empty();
  }

  /** The path of a change that only a column or a field can take. */
  List<String> field() {
    if (depth > 0) {
      throw refusal("it is neither a column nor a field; name '" + String.join(".", names) + "'");
    }
    return names;
  }

  /** The change of {@code ALTER COLUMN … TYPE}. */
  SchemaChange widenedTo(DataType wanted) {
    if (type.isEmpty()) {
      ElementType elements =
          StoredTypes.vectorElements(depth == 0 ? wanted : DataTypes.createArrayType(wanted))
              .orElseThrow(() ->
                  refusal("a vector cannot hold " + wanted.sql() + "; expected FLOAT or DOUBLE"));
      return new SchemaChange.WidenVector(names.get(0), elements);
    }
    AttributeType stored = TableDefinition.stored(DataTypes.createStructField(shown, wanted, true));
    return new SchemaChange.Widen(
        names,
        edited(
            type.get(), depth, leaf -> SparkTypes.attribute(leaf).equals(wanted) ? leaf : stored));
  }

  /** The change of {@code ALTER COLUMN … DROP NOT NULL}. */
  SchemaChange madeNullable() {
    if (depth == 0 || type.isEmpty()) {
      return new SchemaChange.MakeNullable(field());
    }
    return new SchemaChange.Widen(names, edited(type.get(), depth - 1, ColumnPath::withNulls));
  }

  private static AttributeType withNulls(AttributeType container) {
    return container instanceof AttributeType.Map map
        ? new AttributeType.Map(map.key(), map.value(), true)
        : AttributeType.Array.of(((AttributeType.Array) container).element(), true);
  }

  private static AttributeType edited(
      AttributeType type, int depth, UnaryOperator<AttributeType> edit) {
    if (depth == 0) {
      return edit.apply(type);
    }
    if (type instanceof AttributeType.Map map) {
      return new AttributeType.Map(
          map.key(), edited(map.value(), depth - 1, edit), map.nullableValues());
    }
    AttributeType.Array array = (AttributeType.Array) type;
    return AttributeType.Array.of(
        edited(array.element(), depth - 1, edit), array.nullableElements());
  }

  VicinalException refusal(String why) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "Cannot change '" + shown + "': " + why);
  }
}
