package io.vicinal.kafka.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Letter;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.NamedTypes;
import io.vicinal.kafka.consumer.Arrival;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Records of Kafka Connect as changes, whether its converters have read them or left the bytes. */
final class ConnectRecords {
  private static final String KEY_SCHEMA_ID = "__key_schema_id";
  private static final String VALUE_SCHEMA_ID = "__value_schema_id";

  private ConnectRecords() {}

  /** At the place that it was read from: a transformation may have given it another topic. */
  static Arrival<SinkRecord> arrival(SinkRecord record) {
    return new Arrival<>(
        new TopicPartition(record.originalTopic(), record.originalKafkaPartition()),
        record.originalKafkaOffset(),
        record.timestamp() == null ? -1 : record.timestamp(),
        record);
  }

  /**
   * The change of a record, if it stands for one.
   *
   * @throws VicinalException that names its place
   */
  static Optional<Mutation> change(Arrival<SinkRecord> arrival, MessageDecoder decoder) {
    SinkRecord record = arrival.message();
    if (decoder.usesRegistry()) {
      checkSchemaId(arrival, KEY_SCHEMA_ID, record.key());
      checkSchemaId(arrival, VALUE_SCHEMA_ID, record.value());
    }
    checkKeyConverter(arrival);
    Object key = plain(record.keySchema(), record.key());
    Object value = record.value();
    // StringConverter leaves JSON as it is.
    if (value instanceof String text && text.stripLeading().startsWith("{")) {
      value = text.getBytes(UTF_8);
    }
    return value instanceof byte[] bytes
        ? decoder.readWithKey(message(arrival, null, bytes), key)
        : decoder.read(message(arrival, null, null), key, plain(record.valueSchema(), value));
  }

  private static Message message(
      Arrival<SinkRecord> arrival, byte @Nullable [] key, byte @Nullable [] value) {
    TopicPartition partition = arrival.partition();
    return new Message(
        partition.topic(),
        partition.partition(),
        arrival.offset(),
        key,
        value,
        headers(arrival.message()));
  }

  private static Map<String, byte[]> headers(SinkRecord record) {
    return Message.headersOf(record.headers(), Header::key, ConnectRecords::bytes);
  }

  private static byte @Nullable [] bytes(Header header) {
    if (header.value() == null || header.value() instanceof byte[]) {
      return (byte[]) header.value();
    }
    return Values.convertToString(header.schema(), header.value()).getBytes(UTF_8);
  }

  /** Connect's default converter of headers reads them as UTF-8, which destroys an id. */
  private static void checkSchemaId(
      Arrival<SinkRecord> arrival, String name, @Nullable Object part) {
    Header header = part instanceof byte[] ? arrival.message().headers().lastWithName(name) : null;
    if (header != null && !isUnread(header.value())) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s: the header %s was read as text; expected ByteArrayConverter as header.converter"
              .formatted(arrival.place(), name));
    }
  }

  /** StringConverter, known by the schema that it gives, makes a text of any serialized key. */
  private static void checkKeyConverter(Arrival<SinkRecord> arrival) {
    SinkRecord record = arrival.message();
    if (record.key() instanceof String
        && Schema.OPTIONAL_STRING_SCHEMA.equals(record.keySchema())
        && record.headers().lastWithName(KEY_SCHEMA_ID) != null) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("%s: a key with a schema in the header %s was read as text; expected ByteArrayConverter"
                  + " as key.converter and header.converter")
              .formatted(arrival.place(), KEY_SCHEMA_ID));
    }
  }

  /** Abridged in any case if a converter has read the record: only the worker has its bytes. */
  static Letter letter(Arrival<SinkRecord> arrival, VicinalException reason, Letter.Form form) {
    SinkRecord record = arrival.message();
    // A key of StringConverter is known by its schema.
    if (record.value() instanceof byte[] value
        && record.key() instanceof String text
        && Schema.OPTIONAL_STRING_SCHEMA.equals(record.keySchema())) {
      return Letter.of(message(arrival, text.getBytes(UTF_8), value), reason, form);
    }
    if (isUnread(record.key()) && isUnread(record.value())) {
      return Letter.of(
          message(arrival, (byte[]) record.key(), (byte[]) record.value()), reason, form);
    }
    byte[] key = isUnread(record.key()) ? (byte[]) record.key() : new byte[0];
    return Letter.of(message(arrival, key, null), reason, Letter.Form.ABRIDGED);
  }

  private static boolean isUnread(@Nullable Object part) {
    return part == null || part instanceof byte[];
  }

  /** Structs as maps, and values of a logical type as what they mean. */
  private static @Nullable Object plain(@Nullable Schema schema, @Nullable Object value) {
    Schema type = value instanceof Struct struct ? struct.schema() : schema;
    if (value == null || type == null) {
      return schemaless(value);
    }
    Object plain = value;
    if (value instanceof Struct struct) {
      plain = fields(struct);
    } else if (value instanceof List<?> list) {
      plain = elements(type.valueSchema(), list);
    } else if (value instanceof Map<?, ?> map) {
      plain = entries(type.valueSchema(), map);
    }
    return type.name() == null ? plain : NamedTypes.forDecoder(type.name(), plain);
  }

  /** Transformations put Connect's dates and times also into values that have no schema. */
  private static @Nullable Object schemaless(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return entries(null, map);
    }
    if (value instanceof List<?> list && !list.stream().allMatch(Number.class::isInstance)) {
      return list.stream().map(element -> plain(null, element)).toList();
    }
    return value instanceof Date ? NamedTypes.forDecoder(Timestamp.LOGICAL_NAME, value) : value;
  }

  private static Map<String, @Nullable Object> fields(Struct struct) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (Field field : struct.schema().fields()) {
      // Struct.get would turn a null into the default of its column.
      fields.put(field.name(), plain(field.schema(), struct.getWithoutDefault(field.name())));
    }
    return fields;
  }

  private static List<?> elements(Schema schema, List<?> list) {
    if (schema.type().isPrimitive() && schema.name() == null) {
      return list;
    }
    List<@Nullable Object> elements = new ArrayList<>(list.size());
    list.forEach(element -> elements.add(plain(schema, element)));
    return elements;
  }

  private static Map<?, ?> entries(@Nullable Schema schema, Map<?, ?> map) {
    Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
    map.forEach((key, value) -> entries.put(key, plain(schema, value)));
    return entries;
  }
}
