package io.vicinal.flink.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.internal.schema.ColumnIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.api.ValidationException;

/** Finds the changes that give an attribute another type. Fields of structs go by their names. */
public final class TypeChanges {
  private final List<SchemaChange> changes = new ArrayList<>();

  private TypeChanges() {}

  /**
   * Drops, adds and moves fields, and then widens what is left. A part that Flink shows as wanted
   * keeps its type, as {@code uuid} does for {@code STRING}. Narrowing is for the schema to refuse.
   *
   * @throws ValidationException if a struct would both lose and gain fields
   */
  public static List<SchemaChange> between(Attribute column, AttributeType wanted) {
    TypeChanges found = new TypeChanges();
    AttributeType type = found.edit(List.of(column.name()), column.type(), wanted);
    found.changes.add(new SchemaChange.Widen(column.name(), type));
    return List.copyOf(found.changes);
  }

  private AttributeType edit(List<String> path, AttributeType present, AttributeType wanted) {
    if (present instanceof AttributeType.Array from && wanted instanceof AttributeType.Array to) {
      return AttributeType.Array.of(
          edit(path, from.element(), to.element()), to.nullableElements());
    }
    if (present instanceof AttributeType.Map from && wanted instanceof AttributeType.Map to) {
      return new AttributeType.Map(
          keptIfAlike(from.key(), to.key()),
          edit(path, from.value(), to.value()),
          to.nullableValues());
    }
    if (present instanceof Struct from && wanted instanceof Struct to) {
      return editFields(path, from, to);
    }
    return keptIfAlike(present, wanted);
  }

  private static AttributeType keptIfAlike(AttributeType present, AttributeType wanted) {
    return ColumnTypes.sql(present).equals(ColumnTypes.sql(wanted)) ? present : wanted;
  }

  private Struct editFields(List<String> path, Struct present, Struct wanted) {
    List<String> dropped = onlyIn(present, wanted);
    List<String> added = onlyIn(wanted, present);
    if (!dropped.isEmpty() && !added.isEmpty()) {
      throw new ValidationException(
          ("Cannot replace the fields %s of '%s' by %s: a rename would look the same, and lose"
                  + " their values. Add and drop in two statements, or rename by updateSchema")
              .formatted(dropped, String.join(".", path), added));
    }
    dropped.forEach(name -> changes.add(new SchemaChange.Drop(ColumnIds.child(path, name))));
    List<Struct.Field> fields = new ArrayList<>();
    Optional<String> previous = Optional.empty();
    for (Struct.Field field : wanted.fields()) {
      List<String> inner = ColumnIds.child(path, field.name());
      AttributeType type = field.type();
      if (added.contains(field.name())) {
        changes.add(
            new SchemaChange.Add(path, new Attribute(field.name(), type, field.nullable())));
      } else {
        type = edit(inner, present.findField(field.name()).orElseThrow().type(), type);
      }
      changes.add(new SchemaChange.Move(inner, previous));
      fields.add(new Struct.Field(field.name(), type, field.nullable(), field.comment()));
      previous = Optional.of(field.name());
    }
    return new Struct(fields);
  }

  private static List<String> onlyIn(Struct struct, Struct other) {
    return struct.fields().stream()
        .map(Struct.Field::name)
        .filter(name -> other.findField(name).isEmpty())
        .toList();
  }
}
