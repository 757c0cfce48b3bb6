package io.vicinal.core.filter;

import io.vicinal.api.Timestamps;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.core.attribute.SortKeys;
import io.vicinal.core.attribute.ValueKeys;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.util.ByteFunctionHelpers;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.complex.ListVector;

/**
 * The values of a column, compared without making an object of each: integers, dates and instants
 * as longs, floats as doubles, text as unsigned bytes, which for UTF-8 is the order of code points.
 * NaN equals itself and is above all numbers; zero has one sign. Literals are of the class of the
 * column, as {@link FilterBinding} leaves them.
 */
final class AttributeValues implements FieldValues {
  private static final int TEST_COST = 16;

  private final FieldVector column;

  AttributeValues(FieldVector column) {
    this.column = column;
  }

  @Override
  public boolean isNull(int row) {
    return column.isNull(row);
  }

  @Override
  public IntPredicate test(IntPredicate onOrder, Object literal) {
    IntUnaryOperator order = order(column, literal);
    return row -> !column.isNull(row) && onOrder.test(order.applyAsInt(row));
  }

  @Override
  public IntPredicate isIn(List<Object> literals, boolean wanted) {
    Set<Object> keys = new HashSet<>();
    literals.forEach(literal -> keys.add(key(literal)));
    return row -> !column.isNull(row) && keys.contains(key(column, row)) == wanted;
  }

  @Override
  public IntPredicate startsWith(String prefix, boolean wanted) {
    byte[] bytes = prefix.getBytes(StandardCharsets.UTF_8);
    BaseVariableWidthVector texts = (BaseVariableWidthVector) column;
    return row ->
        !texts.isNull(row)
            && (texts.getValueLength(row) >= bytes.length
                    && compare(texts, row, bytes.length, bytes) == 0)
                == wanted;
  }

  @Override
  public IntPredicate testText(Predicate<String> test) {
    BaseVariableWidthVector texts = (BaseVariableWidthVector) column;
    return row ->
        !texts.isNull(row)
            && test.test(
                new String(
                    ValueKeys.valueBytes(texts, row, Integer.MAX_VALUE), StandardCharsets.UTF_8));
  }

  @Override
  public IntPredicate contains(Object literal, boolean wanted) {
    ListVector lists = (ListVector) column;
    FieldVector elements = lists.getDataVector();
    IntUnaryOperator order =
        literal.equals(FilterBinding.NO_ELEMENT) ? element -> 1 : order(elements, literal);
    return row -> {
      if (lists.isNull(row)) {
        return false;
      }
      boolean unknown = false;
      for (int i = lists.getElementStartIndex(row); i < lists.getElementEndIndex(row); i++) {
        if (elements.isNull(i)) {
          unknown = true;
        } else if (order.applyAsInt(i) == 0) {
          return wanted;
        }
      }
      return !wanted && !unknown;
    };
  }

  @Override
  public int testCost() {
    return TEST_COST;
  }

  @Override
  public byte[] sortKey(int row) {
    return ValueKeys.of(column, row);
  }

  @Override
  public void elementKeys(int row, Consumer<byte[]> keys) {
    ValueKeys.ofElements((ListVector) column, row, keys);
  }

  @Override
  public Optional<byte[]> literalKey(Object literal) {
    if (literal.equals(FilterBinding.NO_ELEMENT)) {
      return Optional.of(SortKeys.ofUnordered());
    }
    Object key = key(literal);
    if (key instanceof Double number) {
      return Optional.of(SortKeys.ofFloat(number));
    } else if (key instanceof Long integer) {
      return Optional.of(SortKeys.of(integer));
    } else if (key instanceof BigDecimal decimal) {
      BigInteger unscaled = decimal.unscaledValue();
      return Optional.of(
          SortKeys.of(unscaled.shiftRight(Long.SIZE).longValue(), unscaled.longValue()));
    }
    return Optional.of(SortKeys.ofUtf8(((ByteBuffer) key).array()));
  }

  /** How the value in a row is ordered relative to the literal. */
  private static IntUnaryOperator order(FieldVector column, Object literal) {
    Object key = key(literal);
    if (key instanceof Double number) {
      return row -> Double.compare(ValueKeys.asDouble(column, row), number);
    }
    if (key instanceof Long integer) {
      return row -> Long.compare(ValueKeys.asLong(column, row), integer);
    }
    if (key instanceof BigDecimal decimal) {
      return order((DecimalVector) column, decimal.unscaledValue());
    }
    byte[] bytes = ((ByteBuffer) key).array();
    BaseVariableWidthVector texts = (BaseVariableWidthVector) column;
    return row -> compare(texts, row, texts.getValueLength(row), bytes);
  }

  /** Decimals are integers of 128 bits, the low half first, and the literal has their scale. */
  private static IntUnaryOperator order(DecimalVector column, BigInteger unscaled) {
    long high = unscaled.shiftRight(Long.SIZE).longValue();
    long low = unscaled.longValue();
    ArrowBuf data = column.getDataBuffer();
    return row -> {
      long at = (long) row * DecimalVector.TYPE_WIDTH;
      int order = Long.compare(data.getLong(at + Long.BYTES), high);
      return order != 0 ? order : Long.compareUnsigned(data.getLong(at), low);
    };
  }

  /** A literal in the form in which values are compared: a long, a double, a decimal or bytes. */
  private static Object key(Object literal) {
    if (literal instanceof Boolean truth) {
      return truth ? 1L : 0L;
    } else if (literal instanceof Integer || literal instanceof Long) {
      return ((Number) literal).longValue();
    } else if (literal instanceof Float || literal instanceof Double) {
      return ((Number) literal).doubleValue() + 0.0;
    } else if (literal instanceof LocalDate date) {
      return date.toEpochDay();
    } else if (literal instanceof Instant instant) {
      return Timestamps.micros(instant);
    } else if (literal instanceof LocalTime time) {
      return time.getLong(ChronoField.MICRO_OF_DAY);
    } else if (literal instanceof BigDecimal) {
      return literal;
    } else if (literal instanceof String text) {
      return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
    throw new IllegalStateException("no column is compared with a " + literal.getClass());
  }

  private static Object key(FieldVector column, int row) {
    if (column instanceof BaseVariableWidthVector texts) {
      return ByteBuffer.wrap(ValueKeys.valueBytes(texts, row, Integer.MAX_VALUE));
    }
    if (column instanceof DecimalVector decimals) {
      return decimals.getObject(row);
    }
    return column instanceof Float4Vector || column instanceof Float8Vector
        ? (Object) ValueKeys.asDouble(column, row)
        : (Object) ValueKeys.asLong(column, row);
  }

  /** Compares the first bytes of a value with others, where they lie: a scan makes no garbage. */
  private static int compare(BaseVariableWidthVector column, int row, int length, byte[] bytes) {
    int start = column.getStartOffset(row);
    return ByteFunctionHelpers.compare(
        column.getDataBuffer(), start, start + length, bytes, 0, bytes.length);
  }
}
