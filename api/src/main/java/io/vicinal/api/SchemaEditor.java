package io.vicinal.api;

import io.vicinal.api.SchemaChange.Add;
import io.vicinal.api.SchemaChange.Drop;
import io.vicinal.api.SchemaChange.MakeNullable;
import io.vicinal.api.SchemaChange.Move;
import io.vicinal.api.SchemaChange.Rename;
import io.vicinal.api.SchemaChange.SetComment;
import io.vicinal.api.SchemaChange.SetProperty;
import io.vicinal.api.SchemaChange.Widen;
import io.vicinal.api.SchemaChange.WidenVector;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Applies one {@link SchemaChange} to a schema, or refuses it. Used once. */
final class SchemaEditor {
  private final CollectionSchema before;

  /** In the order of storage, which a change of the table's order leaves alone. */
  private final List<TableColumn> columns = new ArrayList<>();

  private final List<String> order;
  private final List<String> key;
  private final Map<String, String> comments;
  private final Map<String, String> properties;
  private Optional<String> versionField;
  private Optional<String> partitionKey;

  SchemaEditor(CollectionSchema before) {
    this.before = before;
    columns.addAll(before.key().isDerived() ? List.of() : before.key().columns());
    columns.addAll(before.vectorFields());
    columns.addAll(before.sparseFields());
    columns.addAll(before.attributes());
    this.order = new ArrayList<>(before.layout().order());
    this.key = new ArrayList<>(before.key().names());
    this.comments = new HashMap<>(before.layout().comments());
    this.properties = new HashMap<>(before.layout().properties());
    this.versionField = before.versionField();
    this.partitionKey = before.partitionKey();
  }

  CollectionSchema apply(SchemaChange change) {
    if (change instanceof Add add) {
      add(add.parent(), add.column());
    } else if (change instanceof Drop drop) {
      edit(drop.path(), this::drop, StructEditor::drop);
    } else if (change instanceof Rename to) {
      edit(to.path(), each -> rename(each, to.name()), field -> field.rename(to.name()));
    } else if (change instanceof Widen to) {
      edit(to.path(), each -> widen(each, to.type()), field -> field.widen(to.type()));
    } else if (change instanceof WidenVector to) {
      widen(before.vectorField(to.column()), to.type());
    } else if (change instanceof MakeNullable nullable) {
      edit(nullable.path(), this::makeNullable, StructEditor::makeNullable);
    } else if (change instanceof Move to) {
      edit(to.path(), each -> move(each, to.after()), field -> field.move(to.after()));
    } else if (change instanceof SetComment to) {
      edit(
          to.path(),
          each -> set(comments, each.name(), to.comment()),
          field -> field.comment(to.comment()));
    } else {
      SetProperty property = (SetProperty) change;
      set(properties, property.key(), property.value());
    }
    return build();
  }

  private void edit(
      List<String> path, Consumer<TableColumn> ofColumn, Consumer<StructEditor> ofField) {
    if (path.size() == 1) {
      ofColumn.accept(find(path.get(0)));
    } else {
      editStruct(path, ofField);
    }
  }

  private void editStruct(List<String> path, Consumer<StructEditor> edit) {
    if (!(find(path.get(0)) instanceof Attribute column)) {
      throw invalid("Cannot change a field in '%s': it is a vector; name a struct", path.get(0));
    }
    AttributeType edited = StructEditor.edit(column.type(), path, edit);
    replace(column, new Attribute(column.name(), edited, column.nullable()));
  }

  private void add(List<String> parent, TableColumn column) {
    List<String> path = Stream.concat(parent.stream(), Stream.of(column.name())).toList();
    if (!column.nullable()) {
      throw invalid(
          "Cannot add '%s' as NOT NULL: present records lack it; declare it nullable",
          String.join(".", path));
    }
    if (parent.isEmpty()) {
      requireFree(column.name());
      if (column instanceof VectorField field) {
        field.hnsw().checkNew();
      }
      columns.add(column);
      order.add(column.name());
    } else if (column instanceof Attribute field) {
      editStruct(path, struct -> struct.add(field.type()));
    } else {
      throw invalid(
          "Cannot add the vector '%s' to a struct; add it to the table", String.join(".", path));
    }
  }

  private void drop(TableColumn column) {
    String name = column.name();
    role(column)
        .ifPresent(role -> {
          throw invalid(
              "Cannot drop column '%s': it is %s; copy the records to a new collection",
              name, role);
        });
    if (before.vectorFields().equals(List.of(column))) {
      throw invalid("Cannot drop column '%s': it is the last vector; add another first", name);
    }
    for (String property : List.of(Expiry.COLUMN, ChunkingProperties.TEXT)) {
      if (name.equals(properties.get(property))) {
        throw invalid(
            "Cannot drop column '%s': the property '%s' names it; unset that first",
            name, property);
      }
    }
    FieldSuccession.allIn(before).stream()
        .filter(each -> each.former().equals(name))
        .forEach(each -> each.dropFormer(before, properties));
    ChunkingProperties.OF_OFFSETS.forEach(property -> properties.remove(property, name));
    for (String field : order) {
      if (properties.remove(ColumnProperties.source(field), name)) {
        properties.remove(ColumnProperties.mode(field));
      }
    }
    columns.remove(column);
    order.remove(name);
    comments.remove(name);
    ColumnProperties.names(name).forEach(properties::remove);
  }

  private List<String> sourceProperties() {
    return order.stream().map(ColumnProperties::source).toList();
  }

  private Optional<String> role(TableColumn column) {
    Optional<String> name = Optional.of(column.name());
    if (key.contains(column.name())) {
      return Optional.of("in the primary key");
    }
    if (partitionKey.equals(name)) {
      return Optional.of("the partition key");
    }
    return versionField.equals(name) ? Optional.of("the version column") : Optional.empty();
  }

  private void rename(TableColumn column, String name) {
    String former = column.name();
    if (former.equals(name)) {
      return;
    }
    requireFree(name);
    UnaryOperator<String> renaming = each -> each.equals(former) ? name : each;
    replace(column, named(column, name));
    order.replaceAll(renaming);
    key.replaceAll(renaming);
    versionField = versionField.map(renaming);
    partitionKey = partitionKey.map(renaming);
    set(comments, name, Optional.ofNullable(comments.remove(former)));
    ChunkingProperties.OF_COLUMNS.forEach(property -> properties.replace(property, former, name));
    properties.replace(Expiry.COLUMN, former, name);
    sourceProperties().forEach(property -> properties.replace(property, former, name));
    order.forEach(each -> properties.replace(ColumnProperties.replaces(each), former, name));
    Iterator<String> renamed = ColumnProperties.names(name).iterator();
    for (String property : ColumnProperties.names(former)) {
      set(properties, renamed.next(), Optional.ofNullable(properties.remove(property)));
    }
  }

  private static TableColumn named(TableColumn column, String name) {
    if (column instanceof VectorField field) {
      return field.named(name);
    }
    return column instanceof Attribute attribute
        ? new Attribute(name, attribute.type(), attribute.nullable())
        : new SparseField(name);
  }

  private void widen(TableColumn column, AttributeType type) {
    String name = column.name();
    if (!(column instanceof Attribute attribute)) {
      throw invalid(
          "Cannot change the vector '%s' to %s; widen its components with widen-vector, or add a"
              + " column of that type",
          name, TypeText.format(type));
    }
    requireWider(name, attribute.type(), type);
    boolean isHashed = key.contains(name) || partitionKey.equals(Optional.of(name));
    if (isHashed && !Widening.keepsIds(type, attribute.type())) {
      throw invalid(
          "Cannot change key column '%s' from %s to %s: its records would get other ids or shards;"
              + " copy them to a new collection",
          name, TypeText.format(attribute.type()), TypeText.format(type));
    }
    replace(column, new Attribute(name, type, attribute.nullable()));
  }

  static void requireWider(String name, AttributeType present, AttributeType wanted) {
    boolean isContainer =
        present instanceof AttributeType.Array || present instanceof AttributeType.Map;
    if (isContainer && wanted.getClass() != present.getClass()) {
      throw invalid(
          "Cannot change '%s' from %s to %s; give the whole list or map type, with wider elements",
          name, TypeText.format(present), TypeText.format(wanted));
    }
    if (!Widening.holds(wanted, present)) {
      throw invalid(
          "Cannot change '%s' from %s to %s: not every value would fit; choose a wider type, or add"
              + " a column of that type",
          name, TypeText.format(present), TypeText.format(wanted));
    }
  }

  private void widen(VectorField field, ElementType type) {
    if (type.compareTo(field.elementType()) < 0) {
      throw invalid(
          "Cannot change the components of '%s' from %s to %s: not every value would fit; add a"
              + " vector field of that type",
          field.name(), field.elementType(), type);
    }
    replace(field, field.with(type));
  }

  private void makeNullable(TableColumn column) {
    if (key.contains(column.name())) {
      throw invalid(
          "Cannot make column '%s' nullable: it is in the primary key, which every record needs",
          column.name());
    }
    if (column instanceof VectorField field) {
      replace(column, field.asNullable());
    } else if (column instanceof Attribute attribute) {
      replace(column, new Attribute(attribute.name(), attribute.type()));
    }
  }

  private void move(TableColumn column, Optional<String> after) {
    move(order, column.name(), after.map(name -> find(name).name()));
  }

  /** Puts an element of a list after another one, or first. */
  static <T> void move(List<T> siblings, T moved, Optional<T> after) {
    if (!after.equals(Optional.of(moved))) {
      siblings.remove(moved);
      siblings.add(after.map(siblings::indexOf).orElse(-1) + 1, moved);
    }
  }

  private static void set(Map<String, String> texts, String key, Optional<String> value) {
    value.ifPresentOrElse(text -> texts.put(key, text), () -> texts.remove(key));
  }

  private TableColumn find(String name) {
    return columns.stream()
        .filter(column -> column.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "Cannot find column '%s'; the columns are %s".formatted(name, order)));
  }

  private void requireFree(String name) {
    if (order.contains(name)) {
      throw invalid("Cannot name a column '%s': the table has one; choose another name", name);
    }
    if (before.isSystemName(name)) {
      throw invalid("Cannot name a column '%s': a system column is; choose another name", name);
    }
  }

  private void replace(TableColumn column, TableColumn other) {
    columns.set(columns.indexOf(column), other);
  }

  /** A key that was widened to int64 or string is the id itself, and no attribute any more. */
  private CollectionSchema build() {
    PrimaryKey primary = new PrimaryKey(key.stream().map(name -> (Attribute) find(name)).toList());
    return new CollectionSchema(
        primary.idType(),
        CollectionSchema.ofKind(VectorField.class, columns),
        CollectionSchema.ofKind(SparseField.class, columns),
        CollectionSchema.ofKind(Attribute.class, columns).stream()
            .filter(each -> primary.isDerived() || !key.contains(each.name()))
            .toList(),
        versionField,
        new TableLayout(primary, order, comments, properties, partitionKey));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The module has no dependencies.
  static VicinalException invalid(String format, Object... values) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, format.formatted(values));
  }
}
