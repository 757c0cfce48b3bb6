package io.vicinal.protocol.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.ElementType;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.CollectionJson.VectorFieldJson;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.json.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a {@link SchemaChange}: {@code {"op": "rename", "path": ["title"], "name": "heading"}}.
 *
 * @param op the kind of change, which decides what other keys it takes
 * @param path of the column or the field
 * @param type of an attribute, {@code sparse} for a new sparse field, or that of a vector's
 *     components
 * @param vector a new vector field, which is nullable
 * @param name the new name, or that of a property
 * @param after the sibling that it is moved behind; it becomes the first if absent
 * @param value the comment or the property; it is removed if absent
 */
public record SchemaChangeJson(
    String op,
    @Nullable List<String> path,
    @Nullable String type,
    @Nullable VectorFieldJson vector,
    @Nullable String name,
    @Nullable String after,
    @Nullable String value) {
  private static final String SPARSE = "sparse";

  /** The keys that each kind of change takes. */
  private static final Map<String, List<String>> KEYS =
      Map.of(
          "add", List.of("path", "type", "vector"),
          "drop", List.of("path"),
          "rename", List.of("path", "name"),
          "widen", List.of("path", "type"),
          "widen-vector", List.of("path", "type"),
          "make-nullable", List.of("path"),
          "move", List.of("path", "after"),
          "set-comment", List.of("path", "value"),
          "set-property", List.of("name", "value"));

  /** Refuses an unknown kind of change. */
  public SchemaChangeJson {
    op = Required.present(op, "op");
    path = path == null ? null : Required.elements(path, "path");
    if (!KEYS.containsKey(op)) {
      throw invalid("Unknown op '%s'; use one of %s", op, new TreeSet<>(KEYS.keySet()));
    }
  }

  /**
   * The JSON form of a change.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it adds a NOT NULL column
   */
  public static SchemaChangeJson of(SchemaChange change) {
    if (change instanceof SchemaChange.Add add) {
      return ofAddition(add);
    }
    if (change instanceof SchemaChange.Drop drop) {
      return of("drop", drop.path(), null);
    }
    if (change instanceof SchemaChange.Rename rename) {
      return new SchemaChangeJson("rename", rename.path(), null, null, rename.name(), null, null);
    }
    if (change instanceof SchemaChange.Widen widen) {
      return of("widen", widen.path(), TypeNames.of(widen.type()));
    }
    if (change instanceof SchemaChange.WidenVector widen) {
      return of("widen-vector", List.of(widen.column()), TypeNames.ofConstant(widen.type()));
    }
    if (change instanceof SchemaChange.MakeNullable nullable) {
      return of("make-nullable", nullable.path(), null);
    }
    if (change instanceof SchemaChange.Move move) {
      return new SchemaChangeJson(
          "move", move.path(), null, null, null, move.after().orElse(null), null);
    }
    if (change instanceof SchemaChange.SetComment set) {
      return new SchemaChangeJson(
          "set-comment", set.path(), null, null, null, null, set.comment().orElse(null));
    }
    SchemaChange.SetProperty set = (SchemaChange.SetProperty) change;
    return new SchemaChangeJson(
        "set-property", null, null, null, set.key(), null, set.value().orElse(null));
  }

  private static SchemaChangeJson of(String op, List<String> path, @Nullable String type) {
    return new SchemaChangeJson(op, path, type, null, null, null, null);
  }

  private static SchemaChangeJson ofAddition(SchemaChange.Add add) {
    TableColumn column = add.column();
    List<String> path = Stream.concat(add.parent().stream(), Stream.of(column.name())).toList();
    if (!column.nullable()) {
      throw invalid(
          "Cannot add '%s' as NOT NULL: present records lack it; declare it nullable",
          String.join(".", path));
    }
    if (column instanceof VectorField field) {
      return new SchemaChangeJson("add", path, null, VectorFieldJson.of(field), null, null, null);
    }
    return of("add", path, column instanceof Attribute each ? TypeNames.of(each.type()) : SPARSE);
  }

  /**
   * The change, and after a new vector field those that declare its source.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if a key is missing or out of place
   */
  public List<SchemaChange> toChanges() {
    SchemaChange change = toChange();
    List<SchemaChange> changes = new ArrayList<>(List.of(change));
    if (vector != null && change instanceof SchemaChange.Add add) {
      vector
          .toSource(add.column().name(), EmbeddingSource.BUILT_IN_MODEL)
          .ifPresent(source -> changes.addAll(source.changes()));
    }
    return changes;
  }

  private SchemaChange toChange() {
    checkKeys();
    if (op.equals("set-property")) {
      return new SchemaChange.SetProperty(
          Required.present(name, "name"), Optional.ofNullable(value));
    }
    List<String> target = Required.present(path, "path");
    if (target.isEmpty()) {
      throw invalid("Cannot %s a column with an empty path; name the column", op);
    }
    return switch (op) {
      case "add" ->
          new SchemaChange.Add(
              target.subList(0, target.size() - 1), newColumn(target.get(target.size() - 1)));
      case "drop" -> new SchemaChange.Drop(target);
      case "rename" -> new SchemaChange.Rename(target, Required.present(name, "name"));
      case "widen" ->
          new SchemaChange.Widen(target, TypeNames.attributeType(Required.present(type, "type")));
      case "widen-vector" -> widenedVector(target);
      case "make-nullable" -> new SchemaChange.MakeNullable(target);
      case "move" -> new SchemaChange.Move(target, Optional.ofNullable(after));
      default -> new SchemaChange.SetComment(target, Optional.ofNullable(value));
    };
  }

  private void checkKeys() {
    List<String> allowed = Objects.requireNonNull(KEYS.get(op));
    Json.writeTree(this)
        .fieldNames()
        .forEachRemaining(key -> {
          if (!key.equals("op") && !allowed.contains(key)) {
            throw invalid("Cannot use key '%s' with op '%s'; it takes %s", key, op, allowed);
          }
        });
  }

  private TableColumn newColumn(String column) {
    if (vector == null) {
      String text = Required.present(type, "type");
      return text.equals(SPARSE)
          ? new SparseField(column)
          : new Attribute(column, TypeNames.attributeType(text));
    }
    if (type != null) {
      throw invalid("Cannot add '%s' with both 'type' and 'vector'; leave one out", column);
    }
    if (vector.splitter() != null) {
      throw invalid(
          "Cannot add '%s' with a splitter: all fields share the chunks of a collection; leave it"
              + " out, or set the properties 'chunking.*'",
          column);
    }
    VectorField field = vector.toField(column);
    return vector.nullable() == null ? field.asNullable() : field;
  }

  private SchemaChange widenedVector(List<String> target) {
    if (target.size() > 1) {
      throw invalid("Cannot widen the vector %s: structs hold no vectors; name a column", target);
    }
    return new SchemaChange.WidenVector(
        target.get(0), TypeNames.parse(ElementType.class, Required.present(type, "type")));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is no dependency.
  private static VicinalException invalid(String format, Object... values) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, format.formatted(values));
  }
}
