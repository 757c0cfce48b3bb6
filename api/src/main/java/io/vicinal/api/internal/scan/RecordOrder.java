package io.vicinal.api.internal.scan;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SortField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A total order of the records of a collection, as sort keys that compare as unsigned bytes.
 * Immutable.
 *
 * @param columns those that were asked for, then the primary key; each once
 */
public record RecordOrder(List<Column> columns) {
  /**
   * A stored column whose values have an order.
   *
   * @param sort its stored name and its direction
   * @param type of its values
   * @param isId whether it is the id and no attribute
   */
  public record Column(SortField sort, AttributeType type, boolean isId) {
    /**
     * Finds a column in a schema.
     *
     * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, or {@link
     *     ErrorCode#INVALID_ARGUMENT} if its values have no order
     */
    public static Column of(CollectionSchema schema, SortField wanted) {
      String name = storedName(schema, wanted.field());
      boolean isId = name.equals(schema.idColumn());
      ScalarType idType = schema.idType() == IdType.INT64 ? ScalarType.INT64 : ScalarType.STRING;
      AttributeType type = isId ? idType : schema.attribute(name).type();
      if (!type.isOrdered()) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            ("the values of attribute '%s' have no order; expected the id, or an attribute"
                    + " that is no list, map, struct, binary, variant or JSON")
                .formatted(name));
      }
      return new Column(new SortField(name, wanted.descending(), wanted.nullsFirst()), type, isId);
    }

    /** The stored name. */
    public String name() {
      return sort.field();
    }

    /** The sort key of a value in this column alone. */
    public byte[] key(Object value) {
      return new SortKeyWriter().add(sort, type, value).finish();
    }

    private @Nullable Object valueIn(VectorRecord record) {
      if (!isId) {
        return record.attributes().get(name());
      }
      return record.id() instanceof RecordId.Int64 id
          ? (Object) id.value()
          : record.id().toString();
    }
  }

  /** The order by some fields; throws as {@link Column#of} does. */
  public static RecordOrder of(CollectionSchema schema, List<SortField> orderBy) {
    boolean keyIsOrdered =
        schema.key().columns().stream().allMatch(each -> each.type().isOrdered());
    List<String> key =
        keyIsOrdered && schema.idType() == IdType.STRING
            ? schema.key().names()
            : List.of(schema.idColumn());
    Map<String, Column> byName = new LinkedHashMap<>();
    Stream.concat(orderBy.stream(), key.stream().map(SortField::ascending))
        .map(field -> Column.of(schema, field))
        .forEach(column -> byName.putIfAbsent(column.name(), column));
    return new RecordOrder(List.copyOf(byName.values()));
  }

  /** The stored column of a name: as in filters, {@code id} is the id unless a column is. */
  public static String storedName(CollectionSchema schema, String name) {
    return name.equals(CollectionSchema.ID) && !schema.layout().order().contains(name)
        ? schema.idColumn()
        : name;
  }

  /** The fields from which {@link #of} makes this order again. */
  public List<SortField> fields() {
    return columns.stream().map(Column::sort).toList();
  }

  /** Whether it is the ascending order of integer ids. */
  public boolean isByIntegerId() {
    Column first = columns.get(0);
    return first.isId() && first.type() == ScalarType.INT64 && !first.sort().descending();
  }

  /** A projection with the columns of this order; the same one if it has them. */
  public Projection covering(Projection wanted, CollectionSchema schema) {
    wanted.check(schema);
    Set<String> fields = wanted.allFields(schema);
    return fields.addAll(
            columns.stream().filter(column -> !column.isId()).map(Column::name).toList())
        ? Projection.of(fields.toArray(String[]::new))
        : wanted;
  }

  /** The sort key of a record that was read with the columns of this order. */
  public byte[] keyOf(VectorRecord record) {
    return key(column -> column.valueIn(record));
  }

  /** The sort key of the record that has these values. */
  public byte[] key(Function<Column, @Nullable Object> values) {
    SortKeyWriter key = new SortKeyWriter();
    for (Column column : columns) {
      key.add(column.sort(), column.type(), values.apply(column));
    }
    return key.finish();
  }
}
