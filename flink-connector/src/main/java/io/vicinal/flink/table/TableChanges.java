package io.vicinal.flink.table;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.flink.columns.ColumnTypes;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.SparseRows;
import io.vicinal.flink.columns.TableColumns;
import io.vicinal.flink.columns.TypeChanges;
import io.vicinal.flink.columns.VectorOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.TableChange;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Translates an {@code ALTER TABLE} into changes of a collection's schema.
 *
 * <p>{@code ADD} takes no options. So those of a new vector field are {@code SET} first, and wait
 * among the properties until their column comes.
 */
final class TableChanges {
  /** The new attributes that could have been vector fields. */
  private final List<String> addedArrays = new ArrayList<>();

  private final List<SchemaChange> made = new ArrayList<>();
  private final SparseColumns sparse;

  /** The schema after the changes until now. */
  private CollectionSchema schema;

  private TableChanges(CollectionSchema schema, SparseColumns sparse) {
    this.schema = schema;
    this.sparse = sparse;
  }

  /**
   * The changes of a statement.
   *
   * @param tableComment that of the table after the changes
   * @throws ValidationException naming all that a collection cannot follow
   */
  static List<SchemaChange> plan(
      CollectionSchema schema,
      List<TableChange> changes,
      String tableComment,
      SparseColumns sparse) {
    TableChanges altered = new TableChanges(schema, sparse);
    Misfits misfits = new Misfits();
    changes.forEach(change -> misfits.attempt(() -> altered.apply(change, tableComment)));
    misfits.attempt(altered::checkAddedArrays);
    misfits.refuseAny();
    return List.copyOf(altered.made);
  }

  /** Whether a whole new schema says the same as a statement, so that older nodes can follow. */
  static boolean keepsColumns(List<TableChange> changes) {
    return changes.stream()
        .noneMatch(change ->
            change instanceof TableChange.DropColumn
                || change instanceof TableChange.ModifyColumnName
                || change instanceof TableChange.ModifyPhysicalColumnType
                || (change instanceof TableChange.SetOption set && isNullability(set)));
  }

  /** Whether a statement adds a sparse field, which no whole schema may. */
  static boolean addsSparseField(List<SchemaChange> planned) {
    return planned.stream()
        .anyMatch(change ->
            change instanceof SchemaChange.Add add && add.column() instanceof SparseField);
  }

  private static boolean isNullability(TableChange.SetOption set) {
    return VectorOptions.parse(Map.of(set.getKey(), set.getValue())).values().stream()
        .anyMatch(options -> Boolean.TRUE.equals(options.nullable()));
  }

  private void make(SchemaChange change) {
    schema = SchemaChange.applyAll(schema, List.of(change));
    made.add(change);
  }

  /** An attribute never becomes a vector field, so a misspelt option must not make one. */
  private void checkAddedArrays() {
    List<String> waiting =
        schema.layout().properties().keySet().stream()
            .filter(key -> key.startsWith(VectorOptions.PREFIX))
            .sorted()
            .toList();
    if (!addedArrays.isEmpty() && !waiting.isEmpty()) {
      String column = addedArrays.get(0);
      throw new ValidationException(
          ("column '%s' would be an attribute without an index, while the options %s wait for"
                  + " another column; add that one first or RESET them, and set"
                  + " 'vector.%s.dimension' if this one holds vectors")
              .formatted(column, waiting, column));
    }
  }

  private void apply(TableChange change, String tableComment) {
    if (change instanceof TableChange.AddColumn add && add.getColumn().isPhysical()) {
      add(add.getColumn());
      move(add.getColumn().getName(), add.getPosition());
    } else if (change instanceof TableChange.DropColumn drop) {
      make(new SchemaChange.Drop(drop.getColumnName()));
    } else if (change instanceof TableChange.ModifyColumnName rename) {
      make(new SchemaChange.Rename(rename.getOldColumnName(), rename.getNewColumnName()));
    } else if (change instanceof TableChange.ModifyPhysicalColumnType modify) {
      retype(modify.getNewColumn());
    } else if (change instanceof TableChange.ModifyColumnPosition move) {
      move(move.getOldColumn().getName(), move.getNewPosition());
    } else if (change instanceof TableChange.ModifyColumnComment comment) {
      comment(comment.getNewColumn());
    } else if (change instanceof TableChange.SetOption set) {
      set(set);
    } else if (change instanceof TableChange.ResetOption reset) {
      setProperty(property(reset.getKey()), null);
    } else if (change.getClass().getSimpleName().equals("ModifyTableComment")) {
      // By name, as the class is new in Flink 2.3.
      setProperty(TableProperties.COMMENT, tableComment);
    } else {
      throw new ValidationException(
          ("a collection cannot follow %s; expected a change of physical columns, comments or"
                  + " properties")
              .formatted(change));
    }
  }

  private void set(TableChange.SetOption set) {
    Optional<VectorField> field =
        VectorOptions.parse(Map.of(set.getKey(), set.getValue())).keySet().stream()
            .flatMap(column -> schema.findVectorField(column).stream())
            .findFirst();
    if (field.isPresent() && isNullability(set)) {
      make(new SchemaChange.MakeNullable(field.get().name()));
    } else {
      setProperty(property(set.getKey()), set.getValue());
      IdleOptions.checkStored(set.getKey());
    }
  }

  /** Flink sees every vector as nullable, so only an option makes one so. */
  private void retype(Column column) {
    String name = column.getName();
    LogicalType type = column.getDataType().getLogicalType();
    TableColumn present =
        schema.columns().stream()
            .filter(each -> each.name().equals(name))
            .findAny()
            .orElseThrow(() ->
                new ValidationException(
                    "Cannot change column '" + name + "': it has just been dropped"));
    if (present.nullable() && !type.isNullable()) {
      throw new ValidationException(
          "Cannot make column '%s' NOT NULL: records may lack it; leave it nullable"
              .formatted(name));
    }
    TableColumns.Column declared = new TableColumns.Column(name, type);
    if (present instanceof SparseField) {
      throw new ValidationException(
          "Cannot change column %s: a sparse vector field has the type %s"
              .formatted(declared, SparseRows.TYPE));
    }
    if (!(present instanceof Attribute attribute)) {
      make(
          new SchemaChange.WidenVector(
              name, ColumnTypes.components(type).orElseThrow(declared::noVector)));
      return;
    }
    TypeChanges.between(attribute, ((Attribute) declared.toStored(null)).type())
        .forEach(this::make);
    if (type.isNullable() && !attribute.nullable()) {
      make(new SchemaChange.MakeNullable(name));
    }
  }

  private void add(Column column) {
    String name = column.getName();
    Map<String, String> waiting = new HashMap<>(schema.layout().properties());
    waiting.keySet().retainAll(VectorOptions.keys(name));
    TableColumns.Column declared =
        new TableColumns.Column(name, column.getDataType().getLogicalType());
    TableColumn added = declared.toStored(VectorOptions.parse(waiting).get(name));
    sparse.requireShown(List.of(added));
    if (added instanceof VectorField field && declared.type().isNullable()) {
      added = field.asNullable();
    }
    if (added instanceof Attribute && ColumnTypes.components(declared.type()).isPresent()) {
      addedArrays.add(name);
    }
    make(new SchemaChange.Add(added));
    waiting.keySet().forEach(key -> setProperty(key, null));
    comment(column);
  }

  private void move(String column, TableChange.@Nullable ColumnPosition position) {
    if (position != null) {
      Optional<String> previous =
          position instanceof TableChange.After after
              ? Optional.of(after.column())
              : Optional.empty();
      make(new SchemaChange.Move(List.of(column), previous));
    }
  }

  private void comment(Column column) {
    make(new SchemaChange.SetComment(List.of(column.getName()), column.getComment()));
  }

  private String property(String option) {
    if (option.equals(VicinalTableOptions.VERSION_FIELD.key()) && schema.versionField().isEmpty()) {
      // Release 0.2.0 took it for a property.
      return option;
    }
    boolean ofNewVector =
        option.startsWith(VectorOptions.PREFIX)
            && schema.layout().order().stream()
                .noneMatch(column -> VectorOptions.keys(column).contains(option));
    return (ofNewVector ? Optional.of(option) : TableProperties.property(option))
        .orElseThrow(() ->
            new ValidationException(
                ("option '%s' cannot be changed; expected a property of your own, or an option"
                        + " of a vector field that is yet to be added")
                    .formatted(option)));
  }

  private void setProperty(String name, @Nullable String value) {
    make(new SchemaChange.SetProperty(name, Optional.ofNullable(value)));
  }
}
