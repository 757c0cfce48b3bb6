package io.vicinal.tools.files;

import io.vicinal.api.AttributeType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ValueConversion;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.jspecify.annotations.Nullable;

/**
 * The type of a column of CSV or JSON, inferred from all its values: the narrowest that holds each
 * without loss. Numbers with a leading zero or plus, such as postal codes, stay strings. Where
 * kinds mix, the type is string for text and {@code json} for JSON.
 */
final class ValueProfile {
  private static final Pattern NUMBER =
      Pattern.compile("-?((0|[1-9]\\d*)(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d{1,3})?");
  private static final Pattern TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:\\d\\d(:\\d\\d(\\.\\d{1,9})?)?(.+)?)?");
  private static final Pattern CODE = Pattern.compile("[0+]\\d+");
  private static final Pattern INFINITY = Pattern.compile("(?i)-?inf(inity)?");
  private static final int TIME_OF_DAY = 1;
  private static final int ZONE = 4;
  private static final int LONGEST_NUMBER = 100;

  /** A double keeps any number of so many digits, unless its exponent is extreme. */
  private static final int SAFE_DIGITS = 15;

  private static final int SAFE_SCALE = 290;

  private static final BigDecimal LARGEST_EXACT_DOUBLE = BigDecimal.valueOf(1L << 53);

  /** Objects with more keys than this use them as data. */
  private static final int MOST_FIELDS = 100;

  enum Kind {
    BOOLEAN,
    NUMBER,
    DATE,
    LOCAL_TIMESTAMP,
    TIMESTAMP,
    STRING,
    /** Digits with a leading zero or plus. */
    CODE,
    /** A number with separators that the user has not declared. */
    SEPARATED_NUMBER,
    LIST,
    OBJECT,
    FREE_OBJECT
  }

  private static final Set<Kind> LOCAL_TIMES = EnumSet.of(Kind.DATE, Kind.LOCAL_TIMESTAMP);
  private static final Set<Kind> TEXTS =
      EnumSet.of(Kind.DATE, Kind.LOCAL_TIMESTAMP, Kind.TIMESTAMP, Kind.STRING);

  private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
  private final Map<String, ValueProfile> fields = new LinkedHashMap<>();
  private final ColumnDoubts doubts = new ColumnDoubts();
  private @Nullable ValueProfile elements;
  private boolean json;
  private boolean fractions;
  private boolean beyondLong;
  private boolean beyondDouble;
  private boolean beyondDecimal;
  private long wholeDigits;
  private long scale;

  static boolean isNumber(String text) {
    return text.length() <= LONGEST_NUMBER && NUMBER.matcher(text).matches();
  }

  /** Adds a field of the current row of CSV. */
  void addText(String field, NumberStyle style, RowReader rows) {
    addText(field, style).ifPresent(kind -> doubts.add(kind, field, rows));
  }

  /** Adds a field of CSV or the value of a partition, and returns its kind unless it is missing. */
  Optional<Kind> addText(String field, NumberStyle style) {
    String ungrouped = style.ungrouped(field.strip());
    String text = style.withPoint(ungrouped);
    if (TextEncoding.isMissing(text) || TextEncoding.isNan(text)) {
      fractions |= TextEncoding.isNan(text);
      return Optional.empty();
    }
    Kind kind =
        !style.hasForeignPoint(ungrouped) && isNumber(text)
            ? addNumber(new BigDecimal(text), text)
            : addWord(text);
    kinds.add(kind);
    return Optional.of(kind);
  }

  private Kind addWord(String text) {
    if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
      return Kind.BOOLEAN;
    } else if (INFINITY.matcher(text).matches()) {
      return add(Double.POSITIVE_INFINITY);
    } else if (text.startsWith("[")) {
      List<Number> numbers = NumberLists.parse(text);
      return add(numbers == null ? text : numbers);
    } else if (Separators.areIn(text) || isNumber(text)) {
      return Kind.SEPARATED_NUMBER;
    }
    return CODE.matcher(text).matches() ? Kind.CODE : kindOfString(text);
  }

  /** Adds a value of the current row of JSON. */
  void addJson(@Nullable Object value, RowReader rows) {
    addJson(value).ifPresent(kind -> doubts.add(kind, Objects.requireNonNull(value), rows));
  }

  private Optional<Kind> addJson(@Nullable Object value) {
    json = true;
    if (value == null || (value instanceof Double number && number.isNaN())) {
      fractions |= value != null;
      return Optional.empty();
    }
    Kind kind = add(value);
    kinds.add(kind);
    return Optional.of(kind);
  }

  private Kind add(Object value) {
    if (value instanceof Double) {
      fractions = true;
      beyondDecimal = true;
      return Kind.NUMBER;
    } else if (value instanceof Long number) {
      return addNumber(BigDecimal.valueOf(number), "");
    } else if (value instanceof BigDecimal number) {
      return addNumber(number, number.toString());
    } else if (value instanceof List<?> list) {
      elements = elements == null ? new ValueProfile() : elements;
      list.forEach(elements::addJson);
      return Kind.LIST;
    } else if (value instanceof Map<?, ?> object) {
      object.forEach((key, field) -> addField((String) key, field));
      return Kind.OBJECT;
    }
    return value instanceof String text ? kindOfString(text) : Kind.BOOLEAN;
  }

  private void addField(String name, @Nullable Object value) {
    if (name.isEmpty() || fields.size() > MOST_FIELDS) {
      kinds.add(Kind.FREE_OBJECT);
    } else {
      fields.computeIfAbsent(name, unused -> new ValueProfile()).addJson(value);
    }
  }

  private Kind addNumber(BigDecimal number, String text) {
    wholeDigits = Math.max(wholeDigits, (long) number.precision() - number.scale());
    scale = Math.max(scale, number.scale());
    boolean exponent = text.indexOf('e') >= 0 || text.indexOf('E') >= 0;
    if (exponent || text.indexOf('.') >= 0) {
      fractions = true;
      beyondDouble = beyondDouble || !survivesDouble(number);
    } else {
      beyondLong |= number.toBigInteger().bitLength() >= Long.SIZE;
      beyondDouble |= number.abs().compareTo(LARGEST_EXACT_DOUBLE) > 0;
    }
    return Kind.NUMBER;
  }

  /** Whether the nearest double gives the number back, printed to its digits or as Java does. */
  private static boolean survivesDouble(BigDecimal number) {
    if (number.precision() <= SAFE_DIGITS && Math.abs((long) number.scale()) <= SAFE_SCALE) {
      return true;
    }
    return ValueConversion.holds(ScalarType.FLOAT64, number)
        || (Double.isFinite(number.doubleValue())
            && BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0);
  }

  private static Kind kindOfString(String text) {
    Matcher time = TIME.matcher(text);
    if (!time.matches() || !isTimestamp(text)) {
      return Kind.STRING;
    }
    if (time.group(TIME_OF_DAY) == null) {
      return Kind.DATE;
    }
    return time.group(ZONE) == null ? Kind.LOCAL_TIMESTAMP : Kind.TIMESTAMP;
  }

  private static boolean isTimestamp(String text) {
    try {
      return ValueConversion.convert(ScalarType.TIMESTAMP, text.replaceFirst("\\.\\d+", ""))
          != null;
    } catch (VicinalException noSuchDay) {
      return false;
    }
  }

  /** The column of these values; it may always hold nulls. */
  Field field(String name) {
    if (kinds.equals(Set.of(Kind.LIST)) && elements != null) {
      return new Field(
          name, FieldType.nullable(ArrowType.List.INSTANCE), List.of(elements.field("item")));
    }
    if (kinds.equals(Set.of(Kind.OBJECT)) && !fields.isEmpty()) {
      return new Field(name, FieldType.nullable(ArrowType.Struct.INSTANCE), fieldsOf(fields));
    }
    return ArrowSchemas.column(name, scalar());
  }

  /** The columns of some profiles. */
  static List<Field> fieldsOf(Map<String, ValueProfile> profiles) {
    return profiles.entrySet().stream().map(each -> each.getValue().field(each.getKey())).toList();
  }

  /** What some rows with these columns hold. */
  static FileFormat.Contents contentsOf(Map<String, ValueProfile> profiles, long rows) {
    Map<String, String> reasons = new HashMap<>();
    profiles.forEach((name, profile) ->
        profile
            .doubts
            .reason()
            .filter(any -> !LOCAL_TIMES.containsAll(profile.kinds))
            .ifPresent(reason -> reasons.put(name, reason)));
    return new FileFormat.Contents(fieldsOf(profiles), rows, Optional.empty(), reasons);
  }

  ColumnDoubts doubts() {
    return doubts;
  }

  private AttributeType scalar() {
    if (kinds.equals(Set.of(Kind.NUMBER)) || (kinds.isEmpty() && fractions)) {
      return number();
    } else if (kinds.equals(Set.of(Kind.BOOLEAN))) {
      return ScalarType.BOOLEAN;
    } else if (kinds.equals(Set.of(Kind.DATE))) {
      return ScalarType.DATE;
    } else if (kinds.equals(Set.of(Kind.TIMESTAMP))) {
      return ScalarType.TIMESTAMP;
    } else if (!kinds.isEmpty() && LOCAL_TIMES.containsAll(kinds)) {
      return LogicalType.TIMESTAMP_NTZ;
    }
    return TEXTS.containsAll(kinds) ? ScalarType.STRING : anything();
  }

  private AttributeType number() {
    if (fractions ? !beyondDouble : !beyondLong) {
      return fractions ? ScalarType.FLOAT64 : ScalarType.INT64;
    }
    return beyondDecimal || wholeDigits + scale > AttributeType.Decimal.MAX_PRECISION
        ? anything()
        : new AttributeType.Decimal(AttributeType.Decimal.MAX_PRECISION, (int) scale);
  }

  private AttributeType anything() {
    return json ? ScalarType.JSON : ScalarType.STRING;
  }
}
