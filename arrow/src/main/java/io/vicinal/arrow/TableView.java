package io.vicinal.arrow;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.ListType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Shows the columns of {@link ArrowSchemas#records} as the table that was declared: its order,
 * types and nullability, and no derived id. Columns that a read adds, such as distances, keep their
 * places before and after the table's. Immutable.
 *
 * <p>A column's comment is its metadata {@value #COMMENT}. The table's properties and {@value
 * PrimaryKey#PROPERTY} are metadata of the schema. A collection that declares nothing beyond its
 * storage is shown as it is stored.
 */
public final class TableView {
  /** The metadata key of a column or a struct's field with its comment. */
  public static final String COMMENT = "comment";

  /** Shows batches as they are. */
  public static final TableView STORAGE = new TableView(Optional.empty(), false);

  private final Optional<CollectionSchema> table;
  private final boolean changes;

  private TableView(Optional<CollectionSchema> table, boolean changes) {
    this.table = table;
    this.changes = changes;
  }

  /** The view of a collection's records. */
  public static TableView of(CollectionSchema schema) {
    return isPlain(schema) ? STORAGE : new TableView(Optional.of(schema), false);
  }

  /** The view of its changes, in which a delete has nulls in all columns but those of the key. */
  public TableView ofChanges() {
    return new TableView(table, true);
  }

  /** The columns that are shown for those of a read. */
  public Schema schema(Schema stored) {
    return table.map(schema -> show(schema, stored)).orElse(stored);
  }

  /** A batch that shows whatever a root holds, which stays the caller's. */
  public TableBatch open(VectorSchemaRoot stored) {
    return new TableBatch(schema(stored.getSchema()), stored);
  }

  private static boolean isPlain(CollectionSchema schema) {
    return schema.hasPlainLayout()
        && schema.vectorFields().stream()
            .allMatch(field -> field.elementType() == ElementType.FLOAT32 && !field.nullable())
        && schema.attributes().stream()
            .allMatch(each ->
                each.nullable()
                    && (each.type() instanceof ScalarType || each.type() instanceof ListType));
  }

  private Schema show(CollectionSchema schema, Schema stored) {
    Set<String> read = stored.getFields().stream().map(Field::getName).collect(Collectors.toSet());
    Set<String> own = Set.copyOf(schema.fieldNames());
    List<Field> fields = new ArrayList<>();
    for (Field field : stored.getFields()) {
      if (field.getName().equals(schema.idColumn())) {
        schema.columns().stream()
            .filter(column -> read.contains(column.name()))
            .forEach(column -> fields.add(column(schema, column, stored.findField(column.name()))));
      } else if (!own.contains(field.getName())) {
        fields.add(field);
      }
    }
    Map<String, String> metadata = new HashMap<>(schema.layout().properties());
    metadata.put(PrimaryKey.PROPERTY, schema.key().toProperty());
    metadata.putAll(stored.getCustomMetadata());
    return new Schema(fields, metadata);
  }

  private Field column(CollectionSchema schema, TableColumn column, Field stored) {
    List<Field> children = stored.getChildren();
    if (column instanceof VectorField vector) {
      children =
          List.of(Field.notNullable(children.get(0).getName(), component(vector.elementType())));
    } else if (column instanceof Attribute attribute) {
      children = children(attribute.type(), stored);
    }
    boolean nullable =
        column.nullable() || (changes && !schema.key().names().contains(column.name()));
    return field(
        stored,
        nullable,
        Optional.ofNullable(schema.layout().comments().get(column.name())),
        children);
  }

  private static List<Field> children(AttributeType type, Field stored) {
    List<Field> children = stored.getChildren();
    if (type instanceof AttributeType.Array array) {
      return List.of(slot(children.get(0), array.element(), array.nullableElements()));
    }
    if (type instanceof AttributeType.Map map) {
      List<Field> parts = children.get(0).getChildren();
      List<Field> entry =
          List.of(
              slot(parts.get(0), map.key(), false),
              slot(parts.get(1), map.value(), map.nullableValues()));
      return List.of(field(children.get(0), false, Optional.empty(), entry));
    }
    if (type instanceof AttributeType.Struct struct) {
      List<Field> fields = new ArrayList<>();
      for (AttributeType.Struct.Field declared : struct.fields()) {
        Field child = children.get(fields.size());
        fields.add(
            field(
                child, declared.nullable(), declared.comment(), children(declared.type(), child)));
      }
      return Collections.unmodifiableList(fields);
    }
    return children;
  }

  private static Field slot(Field stored, AttributeType type, boolean nullable) {
    return field(stored, nullable, Optional.empty(), children(type, stored));
  }

  private static Field field(
      Field stored, boolean nullable, Optional<String> comment, List<Field> children) {
    Map<String, String> metadata = new HashMap<>(stored.getMetadata());
    comment.ifPresent(text -> metadata.put(COMMENT, text));
    return new Field(
        stored.getName(), new FieldType(nullable, stored.getType(), null, metadata), children);
  }

  private static ArrowType component(ElementType type) {
    return new ArrowType.FloatingPoint(
        switch (type) {
          case FLOAT16 -> FloatingPointPrecision.HALF;
          case FLOAT32 -> FloatingPointPrecision.SINGLE;
          case FLOAT64 -> FloatingPointPrecision.DOUBLE;
        });
  }
}
