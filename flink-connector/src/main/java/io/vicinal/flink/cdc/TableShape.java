package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.LogicalType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.columns.DocumentTables;
import io.vicinal.flink.columns.KeyNames;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.TableBinding;
import io.vicinal.flink.columns.VectorOptions;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.cdc.common.data.RecordData;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.types.DataTypeFamily;
import org.apache.flink.cdc.common.types.TimestampType;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;

/** A table as a source of records: its key makes the id, other columns go by their names. */
record TableShape(Schema table, Destination destination) implements Serializable {
  /** Refuses a table whose rows have no id. */
  TableShape {
    keyNames(table);
  }

  private static List<String> keyNames(Schema table) {
    if (!table.primaryKeys().isEmpty()) {
      return table.primaryKeys();
    }
    try {
      return PrimaryKey.resolve(Optional.empty(), table.getColumnNames());
    } catch (VicinalException e) {
      throw new ValidationException(
          "a table without a primary key or a column id; name its 'primary-keys' in a transform",
          e);
    }
  }

  /** Whether the rows are documents, of which a collection keeps the chunks. */
  boolean isOfDocuments(CollectionSchema collection) {
    return DocumentTables.isOfDocuments(keyNames(table), collection);
  }

  /** The schema that the rows must fit. */
  CollectionSchema rowSchema(CollectionSchema collection) {
    return DocumentTables.rowSchema(keyNames(table), collection);
  }

  /** The columns of the key. */
  List<Column> key() {
    return columns(keyNames(table));
  }

  /**
   * The same in the order of a collection's key.
   *
   * @throws ValidationException if that is another
   */
  List<Column> key(CollectionSchema schema) {
    List<Attribute> own = schema.key().columns();
    List<Column> key = columns(KeyNames.match(keyNames(table), schema).orElse(List.of()));
    if (key.isEmpty()
        || !IntStream.range(0, key.size()).allMatch(i -> fits(key.get(i), own.get(i)))) {
      throw Misfits.of(
          "primary key %s; expected that of the collection, %s"
              .formatted(
                  key().stream().map(Column::asSummaryString).toList(),
                  own.stream().map(each -> each.name() + " " + each.type()).toList()));
    }
    return key;
  }

  /**
   * The id of a collection's string key is never made of another type, nor a local time of an
   * instant: two could become one.
   */
  private static boolean fits(Column key, Attribute own) {
    return PipelineTypes.fit(key.getType(), own.type())
        && (own.type() != LogicalType.TIMESTAMP_NTZ || key.getType() instanceof TimestampType)
        && (own.type() != ScalarType.STRING || key.getType().is(DataTypeFamily.CHARACTER_STRING));
  }

  private List<Column> columns(List<String> names) {
    return names.stream().map(name -> table.getColumn(name).orElseThrow()).toList();
  }

  /** All columns but those of the key. */
  List<Column> values() {
    List<Column> key = key();
    return table.getColumns().stream().filter(column -> !key.contains(column)).toList();
  }

  /** Reads a column, also the nulls of one that is said to have none. */
  RecordData.FieldGetter getter(Column column) {
    return Values.getter(column.getType(), table.getColumns().indexOf(column));
  }

  /** The schema of a collection made for this table. */
  CollectionSchema newSchema() {
    Misfits misfits = new Misfits();
    List<TableColumn> columns = new ArrayList<>();
    Map<String, String> comments = new HashMap<>();
    for (Column column : table.getColumns()) {
      misfits.attempt(() -> columns.add(stored(column)));
      text(column.getComment()).ifPresent(comment -> comments.put(column.getName(), comment));
    }
    misfits.refuseAny();
    if (columns.stream().noneMatch(VectorField.class::isInstance)) {
      throw Misfits.of(
          "a new collection needs 'vector.<column>.dimension' for one of the columns "
              + table.getColumnNames());
    }
    destination.extraColumns().ifPresent(columns::add);
    CollectionSchema schema = CollectionSchema.ofTable(columns, keyNames(table));
    Map<String, String> properties =
        text(table.comment()).map(comment -> Map.of("comment", comment)).orElse(Map.of());
    return schema.withLayout(schema.layout().withComments(comments).withProperties(properties));
  }

  private static Optional<String> text(@Nullable String comment) {
    return Optional.ofNullable(comment).filter(text -> !text.isEmpty());
  }

  private TableColumn stored(Column column) {
    VectorOptions vector = destination.vectors().get(column.getName());
    if (vector != null && vector.dimension() != null) {
      return vector.field(column.getName(), Vectors.components(column));
    }
    if (!key().contains(column)) {
      return new Attribute(
          column.getName(), PipelineTypes.attribute(column.getType(), destination.types()));
    }
    // A sequence that runs out is widened, and the key of a collection cannot be.
    boolean serial =
        key().equals(List.of(column)) && column.getType().is(DataTypeFamily.INTEGER_NUMERIC);
    return new Attribute(
        column.getName(), serial ? ScalarType.INT64 : PipelineTypes.attribute(column.getType()));
  }

  /** Refuses a collection that the rows do not fit, naming all such columns. */
  void requireFits(CollectionSchema schema) {
    Misfits misfits = new Misfits();
    misfits.attempt(() -> key(schema));
    Placement placement = new Placement(schema, destination);
    values().forEach(column -> misfits.attempt(() -> placement.of(column)));
    List<String> names = values().stream().map(Column::getName).toList();
    TableBinding.required(schema).stream()
        .filter(column -> !names.contains(column.name()))
        .forEach(column -> misfits.add(TableBinding.lacking(column, table.getColumnNames())));
    misfits.refuseAny();
    TableBinding.warnIfUnversioned(schema, table.getColumnNames());
  }
}
