package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.FormatOptions.ValueFormat;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns messages into changes that fit a collection. For one thread at a time; it keeps the schemas
 * that a registry gave, and needs no closing.
 */
public final class MessageDecoder {
  private final FormatOptions options;
  private final CollectionSchema schema;
  private final RecordIds ids;
  private final FieldMapping mapping;
  private final DebeziumEnvelopes envelopes;
  private final Optional<SchemaRegistry> registry;

  MessageDecoder(FormatOptions options, CollectionSchema schema) {
    this.options = options;
    this.schema = schema;
    this.ids = new RecordIds(schema.idType(), options.idField);
    this.mapping = new FieldMapping(options, schema);
    this.envelopes = new DebeziumEnvelopes(options, ids, mapping);
    this.registry = options.registry.map(url -> new SchemaRegistry(url, options.authorization));
  }

  /**
   * The change that a message stands for, checked against the schema; a tombstone deletes. May wait
   * some seconds for the registry if the message is the first of its schema.
   *
   * @throws VicinalException naming topic, partition and offset. Of category {@link
   *     ErrorCategory#USER} if the message is at fault; of {@link ErrorCategory#UNAVAILABLE} if the
   *     registry is away or refuses: the message may be good then, and is to be tried again
   */
  public Mutation decode(Message message) {
    try {
      byte[] value = message.value();
      return change(message.key(), value == null ? null : value(value));
    } catch (VicinalException e) {
      throw Refusal.at(message.toString(), e);
    }
  }

  /**
   * As {@link #decode}, of a message that somebody else has read, as Kafka Connect's converters do.
   * Of the value's format only counts whether it is one of Debezium.
   *
   * <p>Values are null, Boolean, Number, CharSequence, UUID, {@code byte[]}, ByteBuffer, LocalDate,
   * Instant, {@code float[]}, {@code double[]}, List and Map; see also {@link NamedTypes}.
   *
   * @param key a value, or a map of the key's fields; a {@code byte[]} is read in the key's format
   * @param value a map of the fields by name; null for a tombstone
   * @throws VicinalException as {@link #decode} does, but without saying where the message lies
   */
  public Mutation change(@Nullable Object key, @Nullable Object value) {
    boolean keyCounts = value == null || options.idField.isEmpty() || options.format.isDebezium();
    return ofPlain(keyCounts && key instanceof byte[] bytes ? key(bytes) : key, value);
  }

  private Mutation ofPlain(@Nullable Object key, @Nullable Object value) {
    Mutation change;
    if (value == null) {
      change = new Mutation.Delete(ids.ofTombstone(key));
    } else if (options.format.isDebezium()) {
      change = envelopes.change(key, PlainValues.fields("the value", value));
    } else {
      Map<?, ?> fields = PlainValues.fields("the value", value);
      change = mapping.change(ids.of(key, fields), fields, options.writeMode);
    }
    change.check(schema);
    return change;
  }

  private @Nullable Object key(byte[] bytes) {
    try {
      return switch (options.keyFormat) {
        case STRING -> PlainValues.text(ByteBuffer.wrap(bytes));
        case INT64 -> int64(bytes);
        case JSON -> ConnectJson.read(bytes);
        case AVRO_CONFLUENT -> registry.orElseThrow().read(bytes);
      };
    } catch (VicinalException e) {
      throw Refusal.at("the key", e);
    }
  }

  private Map<?, ?> value(byte[] bytes) {
    Object value =
        switch (options.format) {
          case JSON, DEBEZIUM_JSON -> ConnectJson.read(bytes);
          case AVRO -> AvroValues.read(options.avroSchema.orElseThrow(), ByteBuffer.wrap(bytes));
          case AVRO_CONFLUENT, DEBEZIUM_AVRO_CONFLUENT -> registry.orElseThrow().read(bytes);
        };
    // Also refuses a value that is written as null: only a tombstone deletes.
    Map<?, ?> fields = PlainValues.fields("the value", value);
    return options.format == ValueFormat.JSON ? mapping.withJsonStringsQuoted(fields) : fields;
  }

  private static long int64(byte[] bytes) {
    if (bytes.length != Long.BYTES) {
      throw Refusal.of(bytes.length + " bytes; expected the 8 of a big-endian int64");
    }
    return ByteBuffer.wrap(bytes).getLong();
  }
}
