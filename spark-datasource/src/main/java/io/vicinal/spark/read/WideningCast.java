package io.vicinal.spark.read;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.util.TypeUtils;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.ShortType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/**
 * The casts with which Spark brings a column to the type of a comparison. For one thread.
 *
 * <p>Such a cast may round, as that of a BIGINT to a DOUBLE does, but it keeps the order. So the
 * values of the column that it takes to one value are a range. The values are numbered in their
 * order, and a binary search with Spark's own cast finds the ends of the range. No rule of rounding
 * is written down a second time.
 */
final class WideningCast {
  /** Of days: Spark cannot make a timestamp of a date much further from 1970. */
  private static final long FARTHEST_DAY = 100_000_000;

  /** Decimal digits that each FLOAT and each DOUBLE keeps. */
  private static final int FLOAT_DIGITS = 6;

  private static final int DOUBLE_DIGITS = 15;

  private final DataType stored;
  private final Expression cast;
  private final Comparator<Object> order;
  private final BigInteger first;
  private final BigInteger end;

  /** The numbers of some values of the column, from one up to another that is left out. */
  record Range(BigInteger from, BigInteger to) {
    boolean isEmpty() {
      return from.equals(to);
    }

    boolean isOneValue() {
      return from.add(BigInteger.ONE).equals(to);
    }
  }

  private WideningCast(DataType stored, Expression cast) {
    this.stored = stored;
    this.cast = cast;
    this.order = TypeUtils.getInterpretedOrdering(cast.dataType());
    BigInteger greatest = greatest(stored);
    // NaN comes after infinity, and the least integer has no positive counterpart.
    this.first = stored instanceof IntegralType ? greatest.not() : greatest.negate();
    this.end = greatest.add(isFloating(stored) ? BigInteger.TWO : BigInteger.ONE);
  }

  /**
   * Some casts of a column or of its elements, if they take every value and keep their order.
   *
   * @param casts one or more, the innermost first
   * @param part the type of a value, given that of the column
   */
  static Optional<WideningCast> of(List<Cast> casts, UnaryOperator<DataType> part) {
    DataType stored = part.apply(casts.get(0).child().dataType());
    Expression value = new BoundReference(0, stored, false);
    for (Cast step : casts) {
      DataType to = part.apply(step.dataType());
      if (!widens(value.dataType(), to)) {
        return Optional.empty();
      }
      value = new Cast(value, to, step.timeZoneId(), step.evalMode());
    }
    return Optional.of(new WideningCast(stored, value));
  }

  private static boolean widens(DataType from, DataType to) {
    if (from instanceof DateType) {
      return to instanceof TimestampType || to instanceof TimestampNTZType;
    }
    if (!(from instanceof NumericType) || isFloating(to)) {
      return from instanceof NumericType;
    }
    if (to instanceof DecimalType wide && !isFloating(from)) {
      DecimalType narrow = asDecimal(from);
      // Rounding 9.9 takes a digit more.
      int carry = wide.scale() < narrow.scale() ? 1 : 0;
      return narrow.scale() >= 0
          && wide.precision() - wide.scale() >= narrow.precision() - narrow.scale() + carry;
    }
    return isWiderInteger(from, to);
  }

  /** Whether both are integers, and the second has all values of the first. */
  static boolean isWiderInteger(DataType from, DataType to) {
    return from instanceof IntegralType
        && to instanceof IntegralType
        && to.defaultSize() >= from.defaultSize();
  }

  static boolean isFloating(DataType type) {
    return type instanceof FloatType || type instanceof DoubleType;
  }

  private static DecimalType asDecimal(DataType exact) {
    return exact instanceof DecimalType decimal
        ? decimal
        : new DecimalType(greatest(exact).toString().length(), 0);
  }

  /** Whether no two numbers become the same one. */
  boolean keepsNumbersApart() {
    for (Expression step = cast; step instanceof Cast each; step = each.child()) {
      if (!keepsApart(each.child().dataType(), each.dataType())) {
        return false;
      }
    }
    return true;
  }

  private static boolean keepsApart(DataType from, DataType to) {
    if (from instanceof DateType || isFloating(from)) {
      return to instanceof DoubleType;
    }
    if (isFloating(to)) {
      return asDecimal(from).precision()
          <= (to instanceof DoubleType ? DOUBLE_DIGITS : FLOAT_DIGITS);
    }
    return asDecimal(to).scale() >= asDecimal(from).scale();
  }

  /** The number of the greatest value but NaN. Floats are in the order of their bits. */
  private static BigInteger greatest(DataType type) {
    if (type instanceof DecimalType decimal) {
      return BigInteger.TEN.pow(decimal.precision()).subtract(BigInteger.ONE);
    } else if (type instanceof FloatType) {
      return BigInteger.valueOf(Float.floatToIntBits(Float.POSITIVE_INFINITY));
    } else if (type instanceof DoubleType) {
      return BigInteger.valueOf(Double.doubleToLongBits(Double.POSITIVE_INFINITY));
    } else if (type instanceof DateType) {
      return BigInteger.valueOf(FARTHEST_DAY);
    }
    return BigInteger.valueOf(Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * type.defaultSize()));
  }

  /** The type of the column. */
  DataType stored() {
    return stored;
  }

  /** All values of the column. */
  Range all() {
    return new Range(first, end);
  }

  /** The value of a number, as Spark holds it. */
  Object value(BigInteger number) {
    if (stored instanceof DecimalType type) {
      return Decimal.apply(new BigDecimal(number, type.scale()), type.precision(), type.scale());
    } else if (stored instanceof FloatType) {
      return number.signum() * Float.intBitsToFloat(number.abs().intValue());
    } else if (stored instanceof DoubleType) {
      return number.signum() * Double.longBitsToDouble(number.abs().longValue());
    } else if (stored instanceof LongType) {
      return number.longValue();
    } else if (stored instanceof ShortType) {
      return number.shortValue();
    } else if (stored instanceof ByteType) {
      return number.byteValue();
    }
    return number.intValue();
  }

  /**
   * The values that equal a value once they are cast. If none does, the range is where it would.
   */
  Range equalTo(Object compared) {
    BigInteger from = search(first, compared, 0);
    boolean isEqual = from.compareTo(end) < 0 && compare(from, compared) == 0;
    return new Range(from, isEqual ? search(from, compared, 1) : from);
  }

  /** The first number from a start on whose value compares with at least this sign. */
  private BigInteger search(BigInteger start, Object compared, int sign) {
    BigInteger low = start;
    BigInteger high = end;
    while (low.compareTo(high) < 0) {
      BigInteger middle = low.add(high).shiftRight(1);
      if (compare(middle, compared) >= sign) {
        high = middle;
      } else {
        low = middle.add(BigInteger.ONE);
      }
    }
    return low;
  }

  private int compare(BigInteger number, Object compared) {
    return order.compare(cast.eval(new GenericInternalRow(new Object[] {value(number)})), compared);
  }
}
