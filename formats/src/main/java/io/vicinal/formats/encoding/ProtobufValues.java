package io.vicinal.formats.encoding;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.MessageOrBuilder;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.formats.value.LogicalValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Protobuf to plain values, as generated code would see them. An unset field is left out if
 * it tracks presence, and has its default otherwise. In Debezium's rows, an unset field that tracks
 * presence is null, so that a patch removes the stored value.
 */
public final class ProtobufValues {
  /** A repeated field without elements, which is the only way to say that it has no value. */
  private static final List<Object> NO_ELEMENTS = Collections.unmodifiableList(new ArrayList<>());

  private static final Map<String, Object> NO_ENTRIES =
      Collections.unmodifiableMap(new LinkedHashMap<>());

  private int values;

  /** How deep the columns of Debezium's rows lie; 0 in other messages. */
  private final int depthOfColumns;

  private ProtobufValues(Descriptor type) {
    Predicate<String> has = name -> type.findFieldByName(name) != null;
    boolean flattened = has.test(FlatteningFields.DELETED) || has.test(FlatteningFields.OPERATION);
    this.depthOfColumns = flattened ? 1 : has.test("after") && has.test("op") ? 2 : 0;
  }

  /** The message that the remaining bytes hold. */
  public static @Nullable Object read(Descriptor type, ByteBuffer bytes) {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    in.setRecursionLimit(PlainValues.MAX_DEPTH);
    DynamicMessage message;
    try {
      message = DynamicMessage.parseFrom(type, in);
      in.checkLastTagWas(0);
    } catch (IOException e) {
      throw Refusal.of("malformed Protobuf of type " + type.getFullName() + ": " + e.getMessage());
    }
    return new ProtobufValues(type).message(message, 1);
  }

  /** Whether a value is that of a repeated field which the message does not have. */
  @SuppressWarnings("ReferenceEquality") // An empty list of another origin was written as such.
  public static boolean isUnset(@Nullable Object value) {
    return value == NO_ELEMENTS || value == NO_ENTRIES;
  }

  private @Nullable Object message(MessageOrBuilder message, int depth) {
    Descriptor type = message.getDescriptorForType();
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (FieldDescriptor field : type.getFields()) {
      // An unset member of a oneof has no default: another member has the value.
      boolean defaulted = field.hasDefaultValue() && field.getRealContainingOneof() == null;
      if (!field.hasPresence() || message.hasField(field) || defaulted) {
        try {
          fields.put(field.getName(), field(field, message.getField(field), depth));
        } catch (VicinalException e) {
          throw depth <= 2 ? Refusal.at("field '" + field.getName() + "'", e) : e;
        }
      } else if (depthOfColumns > 0
          && depth >= depthOfColumns
          && !type.getFullName().startsWith("google.protobuf.")) {
        fields.put(field.getName(), null);
      }
    }
    for (int number : message.getUnknownFields().asMap().keySet()) {
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field != null) {
        throw Refusal.of(
            "field '%s': a value that its type cannot have; expected %s, as the schema says"
                .formatted(field.getName(), field.getType()));
      }
      if (depth == 1) {
        // For the option unknown-fields to decide.
        fields.put("#" + number, null);
      }
    }
    return wellKnown(type.getFullName(), fields);
  }

  private @Nullable Object field(FieldDescriptor field, Object value, int depth) {
    if (!(value instanceof List<?> elements)) {
      return single(field, value, depth);
    }
    if (elements.isEmpty()) {
      return field.isMapField() ? NO_ENTRIES : NO_ELEMENTS;
    }
    if (field.isMapField()) {
      return map(field.getMessageType(), elements, depth);
    }
    return switch (field.getJavaType()) {
      case FLOAT -> floats(elements);
      case DOUBLE -> elements.stream().mapToDouble(element -> (Double) element).toArray();
      default -> elements.stream().map(element -> single(field, element, depth)).toList();
    };
  }

  private static float[] floats(List<?> elements) {
    float[] floats = new float[elements.size()];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (Float) elements.get(i);
    }
    return floats;
  }

  /** With keys as strings, as Protobuf's JSON has them. */
  private Map<String, @Nullable Object> map(Descriptor entryType, List<?> entries, int depth) {
    FieldDescriptor key = entryType.findFieldByNumber(1);
    FieldDescriptor value = entryType.findFieldByNumber(2);
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    for (Object element : entries) {
      MessageOrBuilder entry = (MessageOrBuilder) element;
      map.put(
          String.valueOf(single(key, entry.getField(key), depth)),
          single(value, entry.getField(value), depth));
    }
    return map;
  }

  private @Nullable Object single(FieldDescriptor field, Object value, int depth) {
    if (++values > PlainValues.MAX_VALUES) {
      throw Refusal.of("too many values; expected at most " + PlainValues.MAX_VALUES);
    }
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
      case UINT64, FIXED64 ->
          (Long) value < 0 ? new BigInteger(Long.toUnsignedString((Long) value)) : value;
      case BYTES -> ByteBuffer.wrap(((ByteString) value).toByteArray());
      case ENUM -> symbol((EnumValueDescriptor) value);
      case MESSAGE, GROUP -> message((MessageOrBuilder) value, depth + 1);
      default -> value;
    };
  }

  /** Its name, or its number if the schema has no name for it. */
  private static @Nullable Object symbol(EnumValueDescriptor value) {
    if (value.getType().getFullName().equals("google.protobuf.NullValue")) {
      return null;
    }
    return value.getType().findValueByNumber(value.getNumber()) == null
        ? (Object) value.getNumber()
        : value.getName();
  }

  /** What a message of a well-known type stands for; the fields of any other. */
  private static @Nullable Object wellKnown(String type, Map<String, @Nullable Object> fields) {
    try {
      return switch (type) {
        case "google.protobuf.BoolValue",
            "google.protobuf.BytesValue",
            "google.protobuf.DoubleValue",
            "google.protobuf.FloatValue",
            "google.protobuf.Int32Value",
            "google.protobuf.Int64Value",
            "google.protobuf.StringValue",
            "google.protobuf.UInt32Value",
            "google.protobuf.UInt64Value" ->
            fields.get("value");
        case "google.protobuf.Struct" -> fields.get("fields");
        case "google.protobuf.ListValue" -> fields.get("values");
        case "google.protobuf.Value" ->
            fields.isEmpty() ? null : jsonValue(fields.values().iterator().next());
        case "google.protobuf.Timestamp" ->
            Instant.ofEpochSecond(whole(fields, "seconds"), whole(fields, "nanos"));
        case "google.type.Date" ->
            LocalDate.of(
                (int) whole(fields, "year"),
                (int) whole(fields, "month"),
                (int) whole(fields, "day"));
        case "google.type.Decimal" -> Numbers.ifText(String.valueOf(fields.get("value")));
        case "confluent.type.Decimal" ->
            fields.get("value") instanceof ByteBuffer unscaled && unscaled.hasRemaining()
                ? LogicalValues.decimal(unscaled, (int) whole(fields, "scale"))
                : BigDecimal.ZERO;
        default -> fields;
      };
    } catch (DateTimeException | ArithmeticException e) {
      throw Refusal.of(fields + "; expected a valid " + type);
    }
  }

  /** A Value has every number as a double, and its JSON writes 3 rather than 3.0. */
  private static @Nullable Object jsonValue(@Nullable Object value) {
    return value instanceof Double number
            && Math.abs(number) < 0x1p53
            && number == Math.rint(number)
        ? (Object) number.longValue()
        : value;
  }

  private static long whole(Map<String, @Nullable Object> fields, String name) {
    return fields.get(name) instanceof Number number ? number.longValue() : 0;
  }
}
