package io.vicinal.flink.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.columns.TableColumns.Column;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Deletes the record of each row, for {@code DELETE FROM}. */
public final class RowDeletes implements MutationConverter<RowData> {
  private static final long serialVersionUID = 1L;

  private final TableColumns table;
  private final Removals removals;
  private transient @Nullable Binding binding;

  private record Binding(TableBinding columns, RowKey key) {}

  /** For rows of the columns that {@link #needed} has chosen. */
  public RowDeletes(TableColumns table, Removals removals) {
    this.table = table;
    this.removals = removals;
  }

  /** The key, and for versioned deletes each column that can be a version field. */
  public static TableColumns needed(TableColumns table, Removals removals) {
    List<Column> columns =
        table.columns().stream()
            .filter(column ->
                table.key().contains(column.name())
                    || (removals.areVersioned() && canBeVersion(column.type())))
            .toList();
    return new TableColumns(columns, table.key(), Map.of());
  }

  private static boolean canBeVersion(LogicalType type) {
    return type.isAnyOf(LogicalTypeFamily.INTEGER_NUMERIC, LogicalTypeFamily.TIMESTAMP);
  }

  @Override
  public boolean writesDocuments(CollectionSchema collection) {
    return false;
  }

  @Override
  public void open(CollectionSchema schema) {
    TableBinding columns = TableBinding.of(table, schema);
    binding = new Binding(columns, new RowKey(columns, table.columns()));
  }

  @Override
  public Mutation convert(RowData row) {
    Binding bound = Objects.requireNonNull(binding, "a row before open");
    CollectionSchema schema = bound.columns().schema();
    return removals.of(
        RowKind.DELETE, bound.key().id(row), schema, name -> value(schema.attribute(name), row));
  }

  private @Nullable Object value(Attribute attribute, RowData row) {
    int position = table.names().indexOf(attribute.name());
    return position < 0
        ? null
        : ApiValues.getter(table.columns().get(position).type(), position, attribute.type())
            .get(row);
  }
}
