package io.vicinal.api;

import io.vicinal.api.AttributeType.Array;
import io.vicinal.api.AttributeType.Decimal;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.AttributeType.Text;
import java.util.List;
import java.util.stream.IntStream;

/** Tells which types an attribute can take without a change of any value. */
public final class Widening {
  /** In ascending order, and the decimal digits that each needs. */
  private static final List<AttributeType> INTEGERS =
      List.of(LogicalType.INT8, LogicalType.INT16, ScalarType.INT32, ScalarType.INT64);

  private static final List<Integer> DIGITS = List.of(3, 5, 10, 19);

  private Widening() {}

  /**
   * Whether every value of a type is also one of another. That is so of
   *
   * <ul>
   *   <li>the same type;
   *   <li>a larger integer, or a decimal with enough digits before and after its point;
   *   <li>float64, for float32 and for integers of up to 32 bits;
   *   <li>a longer varchar or a string of the same collation, for char and varchar;
   *   <li>a list, map or struct of the same shape whose parts are wider, or may be null. The keys
   *       of a map keep their type.
   * </ul>
   */
  public static boolean holds(AttributeType wider, AttributeType type) {
    if (wider instanceof Array next && type instanceof Array array) {
      return holds(next.element(), array.element())
          && (next.nullableElements() || !array.nullableElements());
    }
    if (wider instanceof AttributeType.Map next && type instanceof AttributeType.Map map) {
      return next.key().equals(map.key())
          && holds(next.value(), map.value())
          && (next.nullableValues() || !map.nullableValues());
    }
    if (wider instanceof Struct next && type instanceof Struct struct) {
      return next.fields().size() == struct.fields().size()
          && IntStream.range(0, next.fields().size())
              .allMatch(i -> holds(next.fields().get(i), struct.fields().get(i)));
    }
    return wider.equals(type) || holdsNumbers(wider, type) || holdsTexts(wider, type);
  }

  private static boolean holds(Struct.Field wider, Struct.Field field) {
    return wider.name().equals(field.name())
        && holds(wider.type(), field.type())
        && (wider.nullable() || !field.nullable());
  }

  private static boolean holdsNumbers(AttributeType wider, AttributeType type) {
    int rank = INTEGERS.indexOf(type);
    if (wider instanceof Decimal next) {
      int digits = next.precision() - next.scale();
      return type instanceof Decimal decimal
          ? next.scale() >= decimal.scale() && digits >= decimal.precision() - decimal.scale()
          : rank >= 0 && digits >= DIGITS.get(rank);
    }
    if (wider == ScalarType.FLOAT64) {
      return type == ScalarType.FLOAT32 || (rank >= 0 && type != ScalarType.INT64);
    }
    return rank >= 0 && INTEGERS.indexOf(wider) > rank;
  }

  private static boolean holdsTexts(AttributeType wider, AttributeType type) {
    if (!(type instanceof Text text)) {
      return false;
    }
    if (!(wider instanceof Text next)) {
      return wider == ScalarType.STRING && text.collation().isEmpty();
    }
    return next.collation().equals(text.collation())
        && text.kind() != Text.Kind.STRING
        && (next.kind() == Text.Kind.STRING
            || (next.length() >= text.length()
                && (next.kind() == Text.Kind.VARCHAR || next.kind() == text.kind())));
  }

  /** Whether a widening leaves the ids alone that the values of a key's column make. */
  static boolean keepsIds(AttributeType wider, AttributeType type) {
    if (wider instanceof Decimal next) {
      return type instanceof Decimal decimal && next.scale() == decimal.scale();
    }
    // Only the ids of a CHAR are without trailing spaces.
    return wider != ScalarType.FLOAT64 && isChar(wider) == isChar(type);
  }

  private static boolean isChar(AttributeType type) {
    return type instanceof Text text && text.kind() == Text.Kind.CHAR;
  }
}
