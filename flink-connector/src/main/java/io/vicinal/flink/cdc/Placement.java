package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.flink.connection.CollectionWatch;
import java.util.List;
import java.util.Optional;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.table.api.ValidationException;

/** Says where in a collection the values of a column go. */
record Placement(CollectionSchema schema, Destination destination) {
  /** A part of a record. */
  enum Place {
    VECTOR,
    ATTRIBUTE,
    /** A key of the JSON object in {@link Destination#extraColumns}. */
    EXTRA
  }

  /** Whether a vector field or an attribute has the column's name. */
  boolean hasField(Column column) {
    return schema.findVectorField(column.getName()).isPresent() || attribute(column).isPresent();
  }

  /** The attributes that the collection needs for columns; none if these are to go into JSON. */
  List<Attribute> lacking(List<Column> columns) {
    Optional<Attribute> extra = destination.extraColumns();
    if (extra.isPresent()) {
      return schema.fieldNames().contains(extra.get().name()) ? List.of() : List.of(extra.get());
    }
    return columns.stream()
        .filter(column -> !hasField(column))
        .map(column ->
            new Attribute(
                column.getName(), PipelineTypes.attribute(column.getType(), destination.types())))
        .toList();
  }

  /**
   * The place of a column that is not the key.
   *
   * @throws ValidationException if it has none, or its values do not fit there
   */
  Place of(Column column) {
    if (schema.findVectorField(column.getName()).isPresent()) {
      Vectors.components(column);
      return Place.VECTOR;
    }
    Optional<Attribute> attribute = attribute(column);
    if (attribute.isEmpty()) {
      requireExtra(column);
      return Place.EXTRA;
    }
    AttributeType type = attribute.get().type();
    if (!PipelineTypes.fit(column.getType(), type)) {
      throw new ValidationException(
          "column %s needs an attribute of type %s; that of the collection is %s. %s"
              .formatted(
                  column.asSummaryString(),
                  PipelineTypes.needed(column.getType()),
                  type,
                  CollectionWatch.RELOAD));
    }
    return Place.ATTRIBUTE;
  }

  /** Those of the key and of the extra columns are no other column's, whatever its name. */
  private Optional<Attribute> attribute(Column column) {
    return schema
        .findAttribute(column.getName())
        .filter(found -> !schema.key().columns().contains(found))
        .filter(found -> !destination.extraColumns().equals(Optional.of(found)));
  }

  private void requireExtra(Column column) {
    if (destination.extraColumns().filter(schema.attributes()::contains).isEmpty()) {
      throw new ValidationException(
          "column %s has no attribute; expected '%s' to name one of type json among %s"
              .formatted(
                  column.asSummaryString(),
                  Destination.EXTRA_COLUMNS.key(),
                  schema.attributes().stream().map(Attribute::name).toList()));
    }
  }
}
