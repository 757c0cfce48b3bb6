package io.vicinal.spark.connection;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tells whether a name still means the column that it meant in an earlier schema. A client sees no
 * column ids, so it goes by the order of storage, which a drop, a rename and a swap all disturb.
 */
public final class KeptColumns {
  /** For a query that was planned before a column changed. */
  public static final String REMEDY = "Make the DataFrame or the view again, or restart the stream";

  private KeptColumns() {}

  /** The first column of an earlier schema that a later one has dropped, renamed or retyped. */
  public static Optional<String> firstChanged(CollectionSchema earlier, CollectionSchema later) {
    return firstChanged(earlier.key().columns(), later.key().columns())
        .or(() -> firstChanged(earlier.vectorFields(), later.vectorFields()))
        .or(() -> firstChanged(earlier.sparseFields(), later.sparseFields()))
        .or(() -> firstChanged(earlier.attributes(), later.attributes()));
  }

  /** The error of a query that was planned before a column of its table changed. */
  public static VicinalException changed(String collection, String column) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        ("Cannot run a query on collection '%s': column '%s' was dropped, renamed or retyped after"
                + " the query was planned. %s")
            .formatted(collection, Printable.of(column), REMEDY));
  }

  private static Optional<String> firstChanged(
      List<? extends TableColumn> earlier, List<? extends TableColumn> later) {
    return IntStream.range(0, earlier.size())
        .filter(i -> i >= later.size() || !keeps(earlier.get(i), later.get(i)))
        .mapToObj(i -> earlier.get(i).name())
        .findFirst();
  }

  private static boolean keeps(TableColumn earlier, TableColumn later) {
    return earlier.name().equals(later.name())
        && earlier.nullable() == later.nullable()
        && (!(earlier instanceof Attribute attribute)
            || keeps(attribute.type(), ((Attribute) later).type()));
  }

  private static boolean keeps(AttributeType earlier, AttributeType later) {
    if (earlier instanceof AttributeType.Array array && later instanceof AttributeType.Array next) {
      return array.nullableElements() == next.nullableElements()
          && keeps(array.element(), next.element());
    }
    if (earlier instanceof AttributeType.Map map && later instanceof AttributeType.Map next) {
      return map.nullableValues() == next.nullableValues() && keeps(map.value(), next.value());
    }
    if (earlier instanceof AttributeType.Struct struct
        && later instanceof AttributeType.Struct next) {
      List<AttributeType.Struct.Field> known =
          next.fields().stream().filter(each -> struct.findField(each.name()).isPresent()).toList();
      return known.size() == struct.fields().size()
          && IntStream.range(0, known.size())
              .allMatch(i -> keeps(struct.fields().get(i), known.get(i)));
    }
    return earlier.equals(later);
  }

  private static boolean keeps(
      AttributeType.Struct.Field earlier, AttributeType.Struct.Field later) {
    return earlier.name().equals(later.name())
        && earlier.nullable() == later.nullable()
        && keeps(earlier.type(), later.type());
  }
}
