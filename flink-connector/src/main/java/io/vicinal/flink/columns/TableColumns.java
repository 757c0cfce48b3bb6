package io.vicinal.flink.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeDuplicator;
import org.jspecify.annotations.Nullable;

/**
 * The columns that a table declares; {@link TableBinding} matches them with a collection's.
 *
 * @param columns in their order
 * @param key the names of those of the primary key; none for the result of a search function
 * @param vectors by column, what the table's options say
 */
public record TableColumns(
    List<Column> columns, List<String> key, Map<String, VectorOptions> vectors)
    implements Serializable {
  /** A column. */
  public record Column(String name, LogicalType type) implements Serializable {
    /**
     * What a collection gets for this column.
     *
     * @param vector makes it a vector field
     * @throws ValidationException if nothing can hold it
     */
    public TableColumn toStored(@Nullable VectorOptions vector) {
      if (vector != null && vector.sparse()) {
        SparseRows unused = SparseRows.of(this);
        SparseField field = new SparseField(name);
        vector.check(field);
        return field;
      }
      if (vector != null) {
        return vector.field(name, ColumnTypes.components(type).orElseThrow(this::noVector));
      }
      Optional<AttributeType> attribute = ColumnTypes.attribute(type);
      if (attribute.isEmpty()) {
        throw new ValidationException(
            "column "
                + this
                + " has a type that no attribute holds; CAST it to a number or STRING");
      }
      return new Attribute(name, attribute.get(), type.isNullable());
    }

    /** The refusal of this column for a vector field. */
    public ValidationException noVector() {
      return new ValidationException(
          "column " + this + " is a vector field; expected ARRAY<FLOAT> or ARRAY<DOUBLE>");
    }

    @Override
    public String toString() {
      return "'" + name + "' " + type.asSummaryString();
    }
  }

  /** Refuses options of columns that are not there. */
  public TableColumns {
    columns = List.copyOf(columns);
    key = List.copyOf(key);
    vectors = Map.copyOf(vectors);
    for (String vector : vectors.keySet()) {
      if (columns.stream().map(Column::name).noneMatch(vector::equals)) {
        throw Misfits.of(
            "options for the vector field '%s', which is no column; the columns are %s"
                .formatted(vector, columns));
      }
    }
  }

  /** The names of the columns, in their order. */
  public List<String> names() {
    return columns.stream().map(Column::name).toList();
  }

  /** The same with {@code STRING} for each {@code CHAR} and {@code VARCHAR}, at any depth. */
  public TableColumns withoutLengths() {
    LogicalTypeDuplicator unlimited =
        new LogicalTypeDuplicator() {
          @Override
          protected LogicalType defaultMethod(LogicalType type) {
            return type.is(LogicalTypeFamily.CHARACTER_STRING)
                ? VarCharType.STRING_TYPE.copy(type.isNullable())
                : type;
          }
        };
    List<Column> plain =
        columns.stream()
            .map(each -> new Column(each.name(), each.type().accept(unlimited)))
            .toList();
    return new TableColumns(plain, key, vectors);
  }

  /**
   * The schema of a collection made for this table.
   *
   * @throws ValidationException naming all columns that no collection can have
   */
  public CollectionSchema newSchema() {
    Misfits misfits = new Misfits();
    List<TableColumn> stored = new ArrayList<>();
    for (Column column : columns) {
      misfits.attempt(() -> stored.add(column.toStored(vectors.get(column.name()))));
    }
    if (vectors.values().stream().allMatch(VectorOptions::sparse)) {
      misfits.add(
          "a new collection needs 'vector.<column>.dimension' for an ARRAY<FLOAT> or ARRAY<DOUBLE>"
              + " column; the columns are "
              + columns);
    }
    misfits.refuseAny();
    try {
      return CollectionSchema.ofTable(stored, key);
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
  }
}
