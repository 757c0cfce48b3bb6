package io.vicinal.protocol.search;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Grouping;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnValues;
import java.util.Optional;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;

/** Writes and reads the column with the value that the neighbours of a group share. */
public record GroupColumn(String name, Attribute attribute) {
  /** The column's name, unless the table has a column of that name. */
  public static final String NAME = "_group";

  /** The column of a grouping that fits the schema. */
  public static GroupColumn of(CollectionSchema schema, Grouping grouping) {
    return new GroupColumn(
        schema.systemColumn(NAME), ValuePath.of(schema, grouping.attribute()).column());
  }

  /** The column's field, which has the type of the attribute. */
  public Field field() {
    Field stored = ArrowSchemas.attribute(attribute);
    return new Field(name, stored.getFieldType(), stored.getChildren());
  }

  /** Leaves the row null for the group of the records without a value. */
  public void write(VectorSchemaRoot batch, int row, Optional<Object> value) {
    value.ifPresent(some -> ColumnValues.write(attribute.type(), batch.getVector(name), row, some));
  }

  /** The value in a row. */
  public Optional<Object> read(VectorSchemaRoot batch, int row) {
    FieldVector column = batch.getVector(name);
    return column.isNull(row)
        ? Optional.empty()
        : Optional.of(ColumnValues.read(attribute.type(), column, row));
  }
}
