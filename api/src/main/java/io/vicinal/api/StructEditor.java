package io.vicinal.api;

import io.vicinal.api.AttributeType.Array;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.AttributeType.Struct.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Changes one field of a struct within an attribute's type, for {@link SchemaEditor}. */
final class StructEditor {
  private final List<Field> fields;
  private final List<String> path;

  private StructEditor(Struct struct, List<String> path) {
    this.fields = new ArrayList<>(struct.fields());
    this.path = path;
  }

  /**
   * Returns the type of a column after an edit.
   *
   * @param path of the field, from the column's name on
   */
  static AttributeType edit(AttributeType type, List<String> path, Consumer<StructEditor> edit) {
    return edit(type, path, 1, edit);
  }

  private static AttributeType edit(
      AttributeType type, List<String> path, int depth, Consumer<StructEditor> edit) {
    if (type instanceof Array array) {
      return Array.of(edit(array.element(), path, depth, edit), array.nullableElements());
    }
    if (type instanceof AttributeType.Map map) {
      AttributeType value = edit(map.value(), path, depth, edit);
      return new AttributeType.Map(map.key(), value, map.nullableValues());
    }
    if (!(type instanceof Struct struct)) {
      throw SchemaEditor.invalid(
          "Cannot change a field in '%s': it holds %s; name a struct, or widen a list or map"
              + " by its whole type",
          String.join(".", path.subList(0, depth)), TypeText.format(type));
    }
    StructEditor editor = new StructEditor(struct, path.subList(0, depth + 1));
    if (depth == path.size() - 1) {
      edit.accept(editor);
    } else {
      editor.retype(edit(editor.field().type(), path, depth + 1, edit));
    }
    return new Struct(editor.fields);
  }

  void add(AttributeType type) {
    requireFree(name());
    fields.add(new Field(name(), type));
  }

  void drop() {
    fields.remove(field());
    if (fields.isEmpty()) {
      throw SchemaEditor.invalid(
          "Cannot drop '%s': it is the last field of its struct; drop the struct", shown());
    }
  }

  void rename(String other) {
    if (!other.equals(name())) {
      requireFree(other);
    }
    replace(field -> new Field(other, field.type(), field.nullable(), field.comment()));
  }

  void widen(AttributeType type) {
    SchemaEditor.requireWider(shown(), field().type(), type);
    retype(type);
  }

  void makeNullable() {
    replace(field -> new Field(field.name(), field.type(), true, field.comment()));
  }

  void move(Optional<String> after) {
    SchemaEditor.move(fields, field(), after.map(this::find));
  }

  void comment(Optional<String> comment) {
    replace(field -> new Field(field.name(), field.type(), field.nullable(), comment));
  }

  private void retype(AttributeType type) {
    replace(field -> new Field(field.name(), type, field.nullable(), field.comment()));
  }

  private void replace(UnaryOperator<Field> change) {
    Field field = field();
    fields.set(fields.indexOf(field), change.apply(field));
  }

  private Field field() {
    return find(name());
  }

  private Field find(String name) {
    return new Struct(fields)
        .findField(name)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                ("Cannot find field '%s' in '%s'; the fields are %s. A path has no step for the"
                        + " elements of a list or map")
                    .formatted(name, parent(), fields.stream().map(Field::name).toList())));
  }

  private void requireFree(String name) {
    if (new Struct(fields).findField(name).isPresent()) {
      throw SchemaEditor.invalid(
          "Cannot name a field '%s': '%s' has one; choose another name", name, parent());
    }
  }

  private String name() {
    return path.get(path.size() - 1);
  }

  private String parent() {
    return String.join(".", path.subList(0, path.size() - 1));
  }

  private String shown() {
    return String.join(".", path);
  }
}
