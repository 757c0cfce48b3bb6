package io.vicinal.arrow;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Variant;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.api.internal.request.RequestMeter;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BaseVariableWidthViewVector;
import org.apache.arrow.vector.ExtensionTypeVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.FixedSizeBinaryVector;
import org.apache.arrow.vector.Float2Vector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.complex.RunEndEncodedVector;
import org.apache.arrow.vector.dictionary.Dictionary;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.DateUnit;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/**
 * Reads the columns of one batch, in any Arrow layout, as the Java values of {@link
 * ValueConversion}. For one thread.
 *
 * <p>Dictionaries, views and runs let a few bytes stand for any number, so all that is read is
 * counted against a limit, and charged to the current request. No offset or index is trusted.
 */
final class ForeignValues {
  /** What any batch may expand to. */
  private static final long LEAST_LIMIT = 256L << 20;

  /** What a value counts for beside its bytes. */
  private static final int VALUE_BYTES = 8;

  /** What a value takes of the heap while its row is converted. */
  private static final int OBJECT_BYTES = 64;

  /** Charges are passed on to the meter in sums of about so many bytes. */
  private static final int CHARGE_BYTES = 8 << 10;

  private final RequestMeter meter = RequestMeter.current();
  private final DictionaryProvider dictionaries;
  private final long limit;
  private final Map<Field, Optional<TensorLayout>> tensors = new HashMap<>();
  private long expanded;
  private long uncharged;
  private long valuesOfRow;
  private long valuesOfLargestRow;

  /** A reader for a batch of so many bytes. */
  ForeignValues(DictionaryProvider dictionaries, long bytes) {
    this.dictionaries = dictionaries;
    this.limit = Math.max(LEAST_LIMIT, 4 * bytes);
  }

  /**
   * The value in a row.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} or {@link ErrorCode#TOO_LARGE}
   */
  @Nullable Object read(FieldVector column, long row) {
    valuesOfRow = 0;
    return value(column, row);
  }

  private @Nullable Object value(FieldVector column, long row) {
    return read(column, column.getField(), row);
  }

  /** The field says what the values mean, which the vector of a dictionary does not. */
  private @Nullable Object read(FieldVector column, Field meaning, long index) {
    countValue();
    if (index < 0 || index >= column.getValueCount()) {
      throw malformed("index " + index + " of " + column.getValueCount() + " values");
    }
    int row = (int) index;
    if (column instanceof RunEndEncodedVector runs) {
      return value(runs.getValuesVector(), runs.getPhysicalIndex(row));
    }
    if (column.isNull(row)) {
      return null;
    }
    if (column instanceof ExtensionTypeVector<?> extension) {
      return read(extension.getUnderlyingVector(), meaning, row);
    }
    if (column.getField().getDictionary() != null) {
      return decode(column.getField(), meaning, ((BaseIntVector) column).getValueAsLong(row));
    }
    ArrowType type = column.getField().getType();
    return switch (type.getTypeID()) {
      case Bool, Decimal -> column.getObject(row);
      case Int -> integer((BaseIntVector) column, row);
      case FloatingPoint ->
          column instanceof Float2Vector halves
              ? (Object) halves.getValueAsFloat(row)
              : column.getObject(row);
      case Utf8, LargeUtf8, Utf8View -> text(bytes(column, row), meaning);
      case Binary, LargeBinary, BinaryView, FixedSizeBinary -> binary(bytes(column, row), meaning);
      case Date -> date((ArrowType.Date) type, column.getDataBuffer(), row);
      case Time -> time((ArrowType.Time) type, column.getDataBuffer(), row);
      case Timestamp -> timestamp((ArrowType.Timestamp) type, column.getDataBuffer(), row);
      case List, LargeList, ListView, LargeListView -> list(column, row);
      case FixedSizeList -> tensor(list(column, row), meaning);
      case Map -> map(column, row);
      case Struct -> ArrowTypes.isVariant(meaning) ? parts(column, row) : struct(column, row);
      default ->
          throw new VicinalException(
              ErrorCode.INVALID_RECORD,
              "a value of the Arrow type " + type + "; expected it cast to a number or a string");
    };
  }

  /** The value in a row of a struct that has the parts of a variant. */
  @Nullable Variant variant(FieldVector column, int row) {
    valuesOfRow = 0;
    return column.isNull(row) ? null : parts(column, row);
  }

  private Variant parts(FieldVector column, int row) {
    Map<?, ?> parts = struct(column, row);
    if (parts.get(ArrowSchemas.VARIANT_METADATA) instanceof ByteBuffer metadata
        && parts.get(ArrowSchemas.VARIANT_VALUE) instanceof ByteBuffer value) {
      return new Variant(metadata, value);
    }
    throw malformed("a variant that lacks a part");
  }

  private @Nullable Object decode(Field encoded, Field meaning, long index) {
    Dictionary dictionary = dictionaries.lookup(encoded.getDictionary().getId());
    if (dictionary == null) {
      throw malformed("indexes without their dictionary");
    }
    if (dictionary instanceof ChunkedDictionary chunked) {
      Map.Entry<Long, FieldVector> chunk = chunked.chunk(index);
      return read(chunk.getValue(), meaning, index - chunk.getKey());
    }
    return read(dictionary.getVector(), meaning, index);
  }

  private static Object integer(BaseIntVector column, int row) {
    long number = column.getValueAsLong(row);
    return column instanceof UInt8Vector && number < 0
        ? new BigInteger(Long.toUnsignedString(number))
        : (Object) number;
  }

  private static Object text(byte[] bytes, Field meaning) {
    String text = ValueConversion.utf8(ByteBuffer.wrap(bytes));
    return ArrowTypes.isJson(meaning) ? new JsonText(text) : text;
  }

  private static Object binary(byte[] bytes, Field meaning) {
    if (NarrowDecimals.isDecimal(meaning)) {
      return NarrowDecimals.value(bytes, meaning);
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return ArrowTypes.isUuid(meaning) ? ScalarConverter.uuid(buffer) : buffer;
  }

  private byte[] bytes(FieldVector column, int row) {
    if (column instanceof FixedSizeBinaryVector fixed) {
      count(fixed.getByteWidth());
      return fixed.get(row);
    }
    if (column instanceof BaseVariableWidthViewVector views) {
      count(Integer.toUnsignedLong(views.getValueLength(row)));
      return views.get(row);
    }
    Range range = Range.ofBytes(column, row);
    count(range.length());
    byte[] bytes = new byte[range.length()];
    column.getDataBuffer().getBytes(range.start(), bytes);
    return bytes;
  }

  private static Object date(ArrowType.Date type, ArrowBuf data, long row) {
    if (type.getUnit() == DateUnit.DAY) {
      return LocalDate.ofEpochDay(data.getInt(row * Integer.BYTES));
    }
    LocalDateTime time =
        LocalDateTime.ofInstant(
            Instant.ofEpochMilli(data.getLong(row * Long.BYTES)), ZoneOffset.UTC);
    return time.toLocalTime().equals(LocalTime.MIDNIGHT) ? time.toLocalDate() : time;
  }

  private static LocalTime time(ArrowType.Time type, ArrowBuf data, long row) {
    long count =
        type.getBitWidth() == Integer.SIZE
            ? data.getInt(row * Integer.BYTES)
            : data.getLong(row * Long.BYTES);
    Duration time = Duration.of(count, unit(type.getUnit()));
    if (time.isNegative() || time.toDays() > 0) {
      throw ValueConversion.refusal(time, "a time of day before 24:00");
    }
    return LocalTime.MIDNIGHT.plus(time);
  }

  private static Object timestamp(ArrowType.Timestamp type, ArrowBuf data, long row) {
    Instant instant = Instant.EPOCH.plus(data.getLong(row * Long.BYTES), unit(type.getUnit()));
    return type.getTimezone() == null ? LocalDateTime.ofInstant(instant, ZoneOffset.UTC) : instant;
  }

  private static ChronoUnit unit(TimeUnit unit) {
    return switch (unit) {
      case SECOND -> ChronoUnit.SECONDS;
      case MILLISECOND -> ChronoUnit.MILLIS;
      case MICROSECOND -> ChronoUnit.MICROS;
      case NANOSECOND -> ChronoUnit.NANOS;
    };
  }

  private List<?> list(FieldVector lists, int row) {
    FieldVector elements = Range.elements(lists);
    Range range = Range.ofList(lists, elements, row);
    List<@Nullable Object> values = new ArrayList<>();
    for (int i = 0; i < range.length(); i++) {
      values.add(value(elements, range.start() + i));
    }
    return values;
  }

  private List<?> tensor(List<?> stored, Field meaning) {
    Optional<TensorLayout> layout = tensors.computeIfAbsent(meaning, TensorLayout::of);
    return layout.isPresent() ? layout.get().flatten(stored) : stored;
  }

  /** By position, since the names of an entry's fields are free. */
  private Map<?, ?> map(FieldVector maps, int row) {
    FieldVector entries = Range.elements(maps);
    List<FieldVector> parts = entries.getChildrenFromFields();
    Range range = Range.ofList(maps, entries, row);
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i < range.length(); i++) {
      Object key = value(parts.get(0), range.start() + i);
      if (map.containsKey(key)) {
        throw ValueConversion.refusal(key, "each key of a map once");
      }
      map.put(key, value(parts.get(1), range.start() + i));
    }
    return map;
  }

  private Map<?, ?> struct(FieldVector structs, int row) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (FieldVector field : structs.getChildrenFromFields()) {
      fields.put(field.getName(), value(field, row));
    }
    return fields;
  }

  /** A value is an object for the time of its row, and a few bytes of its column from then on. */
  private void countValue() {
    boolean larger = ++valuesOfRow > valuesOfLargestRow;
    valuesOfLargestRow = Math.max(valuesOfLargestRow, valuesOfRow);
    count(VALUE_BYTES, larger ? OBJECT_BYTES : Short.BYTES);
  }

  private void count(long bytes) {
    count(bytes, bytes);
  }

  private void count(long bytes, long charged) {
    expanded += bytes;
    if (expanded > limit) {
      throw tooLarge(limit + " bytes; expected smaller batches");
    }
    uncharged += charged;
    if (uncharged >= CHARGE_BYTES) {
      try {
        meter.take(uncharged);
      } catch (VicinalException e) {
        throw e.code() == ErrorCode.TOO_LARGE ? tooLarge("fits: " + e.getMessage()) : e;
      }
      uncharged = 0;
    }
  }

  private static VicinalException tooLarge(String most) {
    return new VicinalException(
        ErrorCode.TOO_LARGE, "a batch whose values expand to more than " + most);
  }

  static VicinalException malformed(String found) {
    return new VicinalException(ErrorCode.INVALID_RECORD, found + "; expected valid Arrow data");
  }
}
