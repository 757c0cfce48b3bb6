package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.VectorField;
import io.vicinal.flink.columns.VectorOptions;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.cdc.common.data.RecordData;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.types.DataType;
import org.apache.flink.cdc.common.types.DataTypeFamily;
import org.apache.flink.table.api.ValidationException;

/** A table as a source of records: its primary key is the id, other columns go by their names. */
record TableShape(Schema table, Destination destination) implements Serializable {
  /** Refuses a table whose rows have no id. */
  TableShape {
    if (table.primaryKeys().size() != 1) {
      throw new ValidationException(
          "a table with the primary key %s; expected one column, which a transform can compute"
              .formatted(table.primaryKeys()));
    }
  }

  Column key() {
    return table.getColumn(table.primaryKeys().get(0)).orElseThrow();
  }

  /** All columns but the key. */
  List<Column> values() {
    Column key = key();
    return table.getColumns().stream().filter(column -> !column.equals(key)).toList();
  }

  /** Reads a column, also the nulls of one that is said to have none. */
  RecordData.FieldGetter getter(Column column) {
    return RecordData.createFieldGetter(
        column.getType().nullable(), table.getColumns().indexOf(column));
  }

  IdType idType() {
    DataType type = key().getType();
    if (type.is(DataTypeFamily.INTEGER_NUMERIC)) {
      return IdType.INT64;
    }
    if (type.is(DataTypeFamily.CHARACTER_STRING)) {
      return IdType.STRING;
    }
    throw new ValidationException(
        "primary key %s; expected a whole number or text".formatted(key().asSummaryString()));
  }

  /** The schema of a collection made for this table. */
  CollectionSchema newSchema() {
    Map<String, VectorOptions> options = destination.vectors();
    List<VectorField> vectors = new ArrayList<>();
    List<Attribute> attributes = new ArrayList<>();
    for (Column column : values()) {
      VectorOptions vector = options.get(column.getName());
      Integer dimension = vector == null ? null : vector.dimension();
      if (vector != null && dimension != null) {
        Vectors.require(column);
        vectors.add(VectorField.of(column.getName(), dimension, vector.metricOrDefault()));
      } else {
        destination.attributeFor(column).ifPresent(attributes::add);
      }
    }
    if (vectors.isEmpty()) {
      throw new ValidationException(
          "a new collection needs 'vector.<column>.dimension' for one of the columns "
              + table.getColumnNames());
    }
    destination.extraColumns().ifPresent(attributes::add);
    return new CollectionSchema(idType(), vectors, attributes);
  }

  /** Refuses a collection that the rows do not fit, naming the column. */
  void requireFits(CollectionSchema schema) {
    if (idType() != schema.idType()) {
      throw new ValidationException(
          "primary key %s; the ids of the collection are %s"
              .formatted(key().asSummaryString(), schema.idType()));
    }
    values().forEach(new Placement(schema, destination)::of);
    for (VectorField field : schema.vectorFields()) {
      if (values().stream().noneMatch(column -> column.getName().equals(field.name()))) {
        throw new ValidationException(
            "no column for the vector field '%s'; the columns are %s"
                .formatted(field.name(), table.getColumnNames()));
      }
    }
  }
}
