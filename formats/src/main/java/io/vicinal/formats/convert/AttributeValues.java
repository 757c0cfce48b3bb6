package io.vicinal.formats.convert;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Policy;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.JsonStrings;
import io.vicinal.formats.options.FormatOptions.UnknownFields;
import io.vicinal.formats.options.FormatOptions.ValueFormat;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts plain values to those of one attribute. It unwraps what is particular to messages, such
 * as counts since 1970 and base64, and leaves the rest to {@link ScalarConverter#MESSAGE}.
 */
public final class AttributeValues {
  /** Debezium's integers may be dates or times. */
  private static final ScalarConverter DEBEZIUM_JSON =
      ScalarConverter.MESSAGE.without(Policy.INTEGER_AS_TEXT);

  private final ScalarConverter scalars;
  private final Attribute column;
  private final List<String> path;
  private final TemporalValues times;
  private final BinaryValues binaries;
  private final EncodedNumbers numbers;
  private final UnknownFields unknownFields;
  private final FieldAliases aliases;
  private final boolean keepsStrings;

  /** Creates the converter of one column. */
  public AttributeValues(
      FormatOptions options, Attribute column, Ambiguities ambiguities, FieldAliases aliases) {
    this.column = column;
    this.path = List.of(column.name());
    this.aliases = aliases;
    this.times = new TemporalValues(options, column.name(), ambiguities);
    this.binaries = new BinaryValues(options.binaryEncoding, ambiguities);
    this.numbers = new EncodedNumbers(options, column.name(), ambiguities);
    this.scalars =
        options.format == ValueFormat.DEBEZIUM_JSON ? DEBEZIUM_JSON : ScalarConverter.MESSAGE;
    this.unknownFields = options.unknownFields;
    this.keepsStrings = holdsJson() && options.jsonStrings.equals(Optional.of(JsonStrings.KEEP));
  }

  /** Whether a string may be the text of the value, and not the value. */
  public boolean holdsJson() {
    return column.type() == ScalarType.JSON || column.type() == LogicalType.VARIANT;
  }

  /** Converts a plain value to the column's type, or refuses it. */
  public Object of(@Nullable Object value) {
    return of(
        path,
        column.type(),
        keepsStrings && value instanceof String text ? JsonValues.write(text) : value);
  }

  private Object of(List<String> at, AttributeType type, @Nullable Object value) {
    // The test for a class spares most columns that for an interface, which is slow to fail.
    if (!(type instanceof ScalarType) && type instanceof AttributeType.Array array) {
      return list(at, array, value);
    }
    if (type instanceof AttributeType.Map map) {
      return map(at, map, value);
    }
    if (type instanceof AttributeType.Struct struct) {
      return struct(at, struct, value);
    }
    Object converted = value == null ? null : converted(type, StructuredTimes.plain(type, value));
    if (converted == null || !type.accepts(converted)) {
      throw Refusal.of(value, expected(type));
    }
    return converted;
  }

  /** A null is left to the schema's check where the type may take it. */
  private @Nullable Object inside(
      String place, List<String> at, AttributeType type, @Nullable Object value) {
    try {
      return value == null ? null : of(at, type, value);
    } catch (VicinalException e) {
      throw Refusal.at(place, e);
    }
  }

  private List<?> list(List<String> at, AttributeType.Array type, @Nullable Object value) {
    // A database keeps a list of objects as JSON, which Debezium sends as text.
    List<?> elements =
        PlainValues.elements(
            value instanceof String text && type.element() instanceof AttributeType.Struct
                ? Objects.requireNonNullElse(JsonValues.embedded(text), text)
                : value);
    if (elements == null) {
      throw Refusal.of(value, "an array");
    }
    List<@Nullable Object> list = new ArrayList<>(elements.size());
    try {
      for (Object element : elements) {
        list.add(
            element == null && type.nullableElements() ? null : of(at, type.element(), element));
      }
    } catch (VicinalException e) {
      String nullable = TypeText.format(AttributeType.Array.of(type.element(), true));
      throw Refusal.at(
          "element " + list.size(),
          elements.get(list.size()) == null
              ? Refusal.or(e, Remedy.of("a column that is widened to '%s'", nullable))
              : e);
    }
    return list;
  }

  private Map<?, ?> map(List<String> at, AttributeType.Map type, @Nullable Object value) {
    List<PlainValues.Entry> entries = PlainValues.entries(value);
    if (entries == null) {
      throw Refusal.of(value, "an object, or an array of keys with their values");
    }
    Map<Object, @Nullable Object> map = new LinkedHashMap<>();
    for (PlainValues.Entry entry : entries) {
      String place = "key " + Refusal.show(entry.key());
      map.put(of(at, type.key(), entry.key()), inside(place, at, type.value(), entry.value()));
    }
    if (map.size() < entries.size()) {
      throw Refusal.of("a map with a key twice; expected each once");
    }
    return map;
  }

  private Map<?, ?> struct(List<String> at, AttributeType.Struct type, @Nullable Object value) {
    if (!(value instanceof Map<?, ?> given)) {
      throw Refusal.of(value, "an object with the fields of " + type);
    }
    FieldNames names =
        FieldNames.of(type.fields().stream().map(AttributeType.Struct.Field::name).toList());
    Map<List<String>, Map<String, String>> all = aliases.byParent();
    Map<String, String> others = all.isEmpty() ? Map.of() : all.getOrDefault(at, Map.of());
    Map<String, Object> struct = new LinkedHashMap<>();
    for (Map.Entry<?, ?> field : given.entrySet()) {
      String source = String.valueOf(field.getKey());
      String renamed = names.aliased(source, given, others);
      String name = renamed == null ? names.match(source, given) : renamed;
      if (name != null) {
        AttributeType fieldType = type.findField(name).orElseThrow().type();
        // Only aliases need the path.
        List<String> below = all.isEmpty() ? at : ColumnIds.child(at, name);
        Object converted = inside("field '" + source + "'", below, fieldType, field.getValue());
        if (converted != null) {
          FieldNames.putOnce(struct, name, converted);
        }
      } else if (unknownFields == UnknownFields.FAIL) {
        throw names.unknown(source, field.getValue());
      } else {
        aliases.unknownAmong(given);
      }
    }
    return struct;
  }

  private @Nullable Object converted(AttributeType type, Object value) {
    if (type instanceof ScalarType scalar) {
      return switch (scalar) {
        case BOOLEAN, STRING -> scalars.convert(type, value);
        case INT32, INT64, FLOAT32, FLOAT64 -> scalars.convert(type, numbers.plain(value));
        case DATE -> times.date(value);
        case TIMESTAMP -> times.timestamp(value);
        case BINARY -> binaries.of(value);
        case JSON -> json(value);
      };
    }
    if (type instanceof LogicalType logical) {
      return switch (logical) {
        case INT8, INT16 -> scalars.convert(type, numbers.plain(value));
        case TIMESTAMP_NTZ -> times.localTimestamp(value);
        case TIME -> times.time(value);
        case UUID -> scalars.convert(type, value instanceof byte[] b ? ByteBuffer.wrap(b) : value);
        case VARIANT -> VariantValues.of(value instanceof CharSequence text ? parsed(text) : value);
      };
    }
    return scalars.convert(
        type, type instanceof AttributeType.Decimal ? numbers.plain(value) : value);
  }

  private static String expected(AttributeType type) {
    if (type instanceof ScalarType scalar) {
      return expected(scalar);
    }
    return type == LogicalType.TIME
        ? "a time such as '12:30:00', or a count within one day"
        : "a value of " + TypeText.format(type);
  }

  private static String expected(ScalarType type) {
    return switch (type) {
      case BOOLEAN -> "true or false";
      case INT32 -> "a whole number within int32, or a collection with a wider column";
      case INT64 -> "a whole number within int64";
      case FLOAT32 -> "a number within float32";
      case FLOAT64 -> "a number within float64";
      case STRING -> "a string of well-formed Unicode, in quotes, or a column of another type";
      case DATE -> "a date such as '2026-11-24', or days since 1970";
      case TIMESTAMP -> "an instant such as '2026-11-24T12:00:00Z', or a count since 1970";
      case BINARY -> "bytes, or a string of them in base64 or hexadecimal";
      case JSON -> "JSON of well-formed Unicode";
    };
  }

  /** A string is the JSON text itself, as databases and Avro carry it. */
  private static String json(Object value) {
    if (!(value instanceof CharSequence text)) {
      return JsonValues.write(value);
    }
    Object unused = parsed(text);
    return text.toString();
  }

  private static @Nullable Object parsed(CharSequence text) {
    try {
      return JsonValues.readStrictly(text);
    } catch (VicinalException e) {
      throw Refusal.advising(
          "%s: %s; expected JSON, or %s if it is a string",
          Refusal.show(text),
          Refusal.words(e),
          Remedy.set(FormatOptions.JSON_STRINGS, JsonStrings.KEEP));
    }
  }
}
