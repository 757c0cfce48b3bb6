package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.debezium.DebeziumHeaders;
import io.vicinal.formats.debezium.UnloggedIds;
import io.vicinal.formats.encoding.AvroValues;
import io.vicinal.formats.encoding.ColumnDefaults;
import io.vicinal.formats.encoding.ConnectJson;
import io.vicinal.formats.encoding.Datum;
import io.vicinal.formats.encoding.Datum.Encoding;
import io.vicinal.formats.encoding.ProtobufValues;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.encoding.SchemaId.Part;
import io.vicinal.formats.mapping.FieldMapping;
import io.vicinal.formats.mapping.FlagGuesses;
import io.vicinal.formats.mapping.MergedDeletes;
import io.vicinal.formats.mapping.RecordIds;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.Tombstones;
import io.vicinal.formats.options.FormatOptions.ValueFormat;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.registry.Ciphertexts;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns messages into changes that fit a collection. For one thread at a time; it keeps the schemas
 * that a registry gave, and needs no closing.
 */
public final class MessageDecoder {
  private static final Logger logger = LoggerFactory.getLogger(MessageDecoder.class);

  static final Message NOWHERE = new Message("", 0, 0, null, null);

  private final FormatOptions options;
  private final DecodingListener listener;
  private final CollectionSchema schema;
  private final RecordIds ids;
  private final FieldMapping mapping;
  private final DebeziumEnvelopes envelopes;
  private final FlatRows rows;
  private final Optional<SchemaRegistry> registry;
  private final MessageKeys keys;
  private final KeyEvidence evidence;
  private final CurrentMessage current;
  private final Ambiguities ambiguities;
  private final MergedDeletes deletes;
  private final Truncates truncates;
  private final AbsentRecords absentRecords;
  private final UnloggedIds unloggedIds;
  private final KeylessTombstones keyless = new KeylessTombstones();
  private final ColumnDefaults defaults = new ColumnDefaults();
  private final KeySpellings spellings;

  /** Whether a row has its id in a field, whatever its key is. */
  private final boolean readsIdField;

  /** Whether ids come from keys that are decoded by their looks. */
  private final boolean guessesIdsFromKeys;

  /** With {@code id-field}, by topic. */
  private final Map<String, KeyAgreement> agreements = new HashMap<>();

  MessageDecoder(
      FormatOptions options,
      CollectionSchema schema,
      DecodingListener listener,
      KeyEvidence evidence,
      ColumnAliases aliases) {
    this(options, schema, listener, evidence, aliases, options.registry.map(SchemaRegistry::new));
  }

  MessageDecoder(
      FormatOptions options,
      CollectionSchema schema,
      DecodingListener listener,
      KeyEvidence evidence,
      ColumnAliases aliases,
      Optional<SchemaRegistry> registry) {
    requireChoiceOfTombstones(options, schema);
    this.evidence = evidence;
    this.options = options;
    this.listener = listener;
    this.schema = schema;
    this.current = new CurrentMessage(evidence);
    this.ambiguities = new Ambiguities(options, current);
    this.ids = new RecordIds(options, schema, ambiguities);
    MappingCallbacks callbacks = new MappingCallbacks(listener, aliases);
    this.mapping = new FieldMapping(options, schema, callbacks, ambiguities, callbacks);
    this.envelopes = new DebeziumEnvelopes(options, schema, ids, mapping, ambiguities, evidence);
    this.rows = new FlatRows(options, schema, ids, mapping, ambiguities, evidence);
    this.deletes = new MergedDeletes(options, schema);
    this.truncates = new Truncates(options, evidence);
    this.absentRecords =
        new AbsentRecords(options, schema, evidence, ambiguities, Clock.systemUTC());
    this.unloggedIds = new UnloggedIds(options, ids);
    this.registry = registry;
    this.keys = new MessageKeys(options, schema.key(), registry, evidence, ambiguities);
    this.spellings = new KeySpellings(evidence);
    boolean flat = !options.format.isDebezium();
    this.readsIdField = flat && options.idField.isPresent();
    this.guessesIdsFromKeys =
        flat && !readsIdField && !options.keyFormatGiven && schema.key().columns().size() == 1;
    evidence.useForDecoder();
    if (readsIdField && !options.tombstonesGiven) {
      evidence.useForTombstones();
    }
  }

  /** A tombstone has no version, and compaction may have left nothing else of its delete. */
  private static void requireChoiceOfTombstones(FormatOptions options, CollectionSchema schema) {
    if (options.format.isDebezium()
        && !options.tombstonesGiven
        && schema.tombstoneRetention().isPresent()) {
      throw FormatOptions.refused(
          FormatOptions.TOMBSTONES,
          "is missing, and the collection remembers deletes; expected 'ignore', so that a late"
              + " delete spares a newer record, or 'delete' if the topic is compacted");
    }
  }

  /**
   * The change that a message stands for, checked against the schema; a tombstone deletes. May wait
   * some seconds for the registry if the message is the first of its schema.
   *
   * @return empty for the tombstone that follows the delete of a row without a key, for one that
   *     the options ignore, as for such a truncate, and for one that may name no id while the
   *     collection is empty
   * @throws VicinalException naming topic, partition and offset. Of category {@link
   *     ErrorCategory#USER} if the message is at fault; of {@link ErrorCategory#UNAVAILABLE} if the
   *     registry is away or refuses: the message may be good then, and is to be tried again. An
   *     {@link UndecidedTombstone} only with the evidence of a collection; a {@link TruncatedTable}
   */
  public Optional<Mutation> read(Message message) {
    return readWithKey(message, message.key());
  }

  /**
   * As {@link #read(Message)}, of a message whose key somebody else has read.
   *
   * @param key as for {@link #read(Message, Object, Object)}; the message's own is not read
   */
  public Optional<Mutation> readWithKey(Message message, @Nullable Object key) {
    current.set(message);
    try {
      byte[] value = message.value();
      DebeziumHeaders headers = DebeziumHeaders.of(message.headers());
      return change(key, value == null ? null : value(value, message, headers), message, headers);
    } catch (VicinalException e) {
      throw refused(message, e);
    }
  }

  /**
   * As {@link #read(Message)}, of a message that somebody else has read, as Kafka Connect's
   * converters do. Of the value's format only counts whether it is one of Debezium.
   *
   * <p>Values are null, Boolean, Number, CharSequence, UUID, {@code byte[]}, ByteBuffer, LocalDate,
   * Instant, {@code float[]}, {@code double[]}, List and Map; see also {@link NamedTypes}.
   *
   * @param origin gives the place and the headers; its own key and value are not read
   * @param key a value, or a map of the key's fields; a {@code byte[]} is read in the key's format
   * @param value a map of the fields by name; null for a tombstone
   * @throws VicinalException as {@link #read(Message)} does
   */
  public Optional<Mutation> read(Message origin, @Nullable Object key, @Nullable Object value) {
    try {
      return converted(origin, key, value);
    } catch (VicinalException e) {
      throw refused(origin, e);
    }
  }

  /**
   * The fields of a message's value as the format parses them, whatever the collection has. Objects
   * are maps, and arrays are lists.
   *
   * @return empty for a tombstone
   * @throws VicinalException as {@link #read(Message)} does
   */
  public Optional<Map<?, ?>> fields(Message message) {
    current.set(message);
    try {
      return Optional.ofNullable(message.value())
          .map(bytes -> datum(bytes, message).value())
          .map(value -> PlainValues.fields("the value", PlainValues.withLists(value)));
    } catch (VicinalException e) {
      throw refused(message, e);
    }
  }

  /**
   * As {@link #fields}, of a message's key.
   *
   * @return empty unless the key is a structure
   */
  public Optional<Map<?, ?>> keyFields(Message message) {
    current.set(message);
    try {
      return keys.read(message.key(), message) instanceof Map<?, ?> fields
          ? Optional.of(fields)
          : Optional.empty();
    } catch (VicinalException e) {
      throw refused(message, e);
    }
  }

  /**
   * Whether a field of a value looks like the mark of a delete, which a column would only store.
   */
  public boolean mayMarkDeletes(String field, Object value) {
    FlagGuesses guesses = new FlagGuesses();
    return !options.format.isDebezium()
        && (guesses.isFlag(field)
            || guesses.find(field, value).filter(FlagGuesses.Sign::strong).isPresent());
  }

  /** Whether schemas are fetched from a registry, by the ids in messages or their headers. */
  public boolean usesRegistry() {
    return registry.isPresent();
  }

  /** As {@link #read(Message)}, but refuses a message that stands for no change. */
  public Mutation decode(Message message) {
    return read(message).orElseThrow(() -> refused(message, RecordIds.tombstoneWithoutKey()));
  }

  /**
   * As {@link #read(Message, Object, Object)}, of a message without place and headers. Refuses one
   * that stands for no change.
   */
  public Mutation change(@Nullable Object key, @Nullable Object value) {
    return converted(NOWHERE, key, value).orElseThrow(RecordIds::tombstoneWithoutKey);
  }

  private Optional<Mutation> converted(
      Message origin, @Nullable Object key, @Nullable Object value) {
    current.set(origin);
    mapping.declare(List.of());
    DebeziumHeaders headers = DebeziumHeaders.of(origin.headers());
    boolean flat = value instanceof Map<?, ?> && !options.format.isDebezium();
    return change(
        key,
        flat ? rows.flatten(PlainValues.fields("the value", value), headers) : value,
        origin,
        headers);
  }

  private Optional<Mutation> change(
      @Nullable Object key, @Nullable Object value, Message origin, DebeziumHeaders headers) {
    if (truncates.ignores(value, origin)) {
      return Optional.empty();
    }
    if (value instanceof Map<?, ?> row) {
      keys.compare(key, row, origin);
    }
    if (value == null && options.tombstones != Tombstones.DELETE) {
      if (options.tombstones == Tombstones.IGNORE) {
        return Optional.empty();
      }
      throw Refusal.advising(
          "a tombstone; expected none, or %s if another message deletes its record",
          Remedy.waive(FormatOptions.TOMBSTONES, Tombstones.IGNORE));
    }
    Object plainKey = value != null && readsIdField ? null : keys.read(key, origin);
    Mutation change;
    if (value == null) {
      // Where deletes are messages of their own, the one before it has named the row.
      if (plainKey == null && (options.format.isDebezium() || rows.flagsDeletes(origin))) {
        keyless.passOver(origin);
        return Optional.empty();
      }
      if (options.format.isDebezium() && envelopes.isAmbiguous(plainKey, origin, headers)) {
        logger.warn(
            "{}: a tombstone is passed over, since its key may be MongoDB's or a table's."
                + " The delete before it has named the record",
            Printable.of(origin.toString()));
        return Optional.empty();
      }
      RecordId id = idOfTombstone(plainKey, origin, headers);
      // A structured key gives no id unless it has the field.
      if (readsIdField && !agreement(origin).deletes(origin, id, plainKey instanceof Map)) {
        return Optional.empty();
      }
      change = new Mutation.Delete(id);
    } else if (options.format.isDebezium()) {
      change = envelopes.change(plainKey, PlainValues.fields("the value", value), origin, headers);
    } else if (readsIdField) {
      change = byIdField(key, PlainValues.fields("the value", value), origin, headers);
    } else {
      change = rows.change(plainKey, PlainValues.fields("the value", value), origin, headers);
    }
    change.check(schema);
    if (guessesIdsFromKeys && plainKey != null) {
      spellings.check(key, plainKey, origin);
    }
    if (value != null) {
      mapping.absentColumns().checkVersion(change);
    }
    absentRecords.check(change, origin);
    keyless.note(origin, change);
    return Optional.of(change instanceof Mutation.Delete delete ? deletes.of(delete) : change);
  }

  private RecordId idOfTombstone(@Nullable Object key, Message origin, DebeziumHeaders headers) {
    return ids.ofTombstone(
        options.format.isDebezium()
            ? envelopes.keyOfTombstone(key, origin, headers)
            : rows.key(key, Map.of()));
  }

  private Mutation byIdField(
      @Nullable Object key, Map<?, ?> row, Message origin, DebeziumHeaders headers) {
    Mutation change = rows.change(null, row, origin, headers);
    if (!options.tombstonesGiven) {
      evidence.noteRow();
    }
    keys.noteId(change.id());
    if (key == null) {
      return change;
    }
    Supplier<@Nullable Object> plainKey = () -> rows.key(keys.read(key, origin), Map.of());
    if (change instanceof Mutation.Delete && FlatRows.isOfTable(row, headers)) {
      unloggedIds.check(change.id(), plainKey, headers);
    }
    agreement(origin).note(change.id(), () -> ids.ofTombstone(plainKey.get()));
    return change;
  }

  private KeyAgreement agreement(Message origin) {
    return agreements.computeIfAbsent(
        origin.topic(), topic -> new KeyAgreement(options, evidence, topic));
  }

  /** Null for a value that stands for a tombstone. */
  private @Nullable Map<?, ?> value(byte[] bytes, Message origin, DebeziumHeaders headers) {
    Datum datum = datum(bytes, origin);
    // Flattening leaves of a delete a null with a schema, which JsonConverter writes out. A bare
    // null of another producer is more likely a mistake, and is refused.
    if (datum.value() == null
        && datum.encoding() == Encoding.JSON
        && (headers.connector() != null || ConnectJson.isWrapped(bytes))) {
      return null;
    }
    Map<?, ?> fields = PlainValues.fields("the value", datum.value());
    if (options.format.isDebezium()) {
      return fields;
    }
    mapping.declare(datum.declared());
    Map<?, ?> row = rows.flatten(fields, headers);
    if (datum.encoding() == Encoding.PROTOBUF) {
      rows.requireFlagBesidePlaceholder(row);
    }
    // Debezium's rows have jsonb as its text and every column, in an envelope or not.
    return switch (datum.encoding()) {
      case AVRO -> row;
      case JSON -> FlatRows.isOfTable(row, headers) ? row : mapping.withJsonStringsQuoted(row);
      case PROTOBUF -> FlatRows.isOfTable(row, headers) ? row : withoutUnsetVectors(row);
    };
  }

  private Datum datum(byte[] bytes, Message origin) {
    return switch (options.format) {
      case JSON, DEBEZIUM_JSON -> json(bytes, origin);
      case AVRO ->
          new Datum(
              Encoding.AVRO,
              AvroValues.read(options.avroSchema.orElseThrow(), ByteBuffer.wrap(bytes)));
      case AVRO_CONFLUENT, DEBEZIUM_AVRO_CONFLUENT ->
          registry.orElseThrow().read(bytes, Part.VALUE, origin);
    };
  }

  private Datum json(byte[] bytes, Message origin) {
    boolean namesSchema =
        SchemaId.isFramed(bytes) || origin.headers().containsKey(Part.VALUE.header);
    if (namesSchema && registry.isPresent()) {
      return registry.get().read(bytes, Part.VALUE, origin);
    }
    Object value;
    try {
      value = ConnectJson.read(bytes, defaults::checkWrapper);
    } catch (VicinalException e) {
      throw SchemaId.isFramed(bytes)
          ? Refusal.advising(
              "the value begins with the id of a schema and is no JSON (%s); expected %s",
              Refusal.words(e), adviseRegistry())
          : e;
    }
    if (namesSchema && value instanceof Map<?, ?> fields) {
      Ciphertexts.refuseIn(fields, this::adviseRegistry, ambiguities);
    }
    return new Datum(Encoding.JSON, value);
  }

  /** The error that callers get, which names the message's place. */
  private VicinalException refused(Message message, VicinalException error) {
    if (error instanceof UndecidedTombstone undecided) {
      listener.refused(undecided.suggestions());
      return undecided;
    }
    if (error instanceof TruncatedTable truncated) {
      listener.refused(truncated.suggestions());
      return truncated;
    }
    Remedy words = Refusal.words(error);
    listener.refused(Suggestion.allOf(words));
    return new VicinalException(error.code(), message + ": " + words.text(), error.getCause());
  }

  private Remedy adviseRegistry() {
    ValueFormat registered =
        options.format.isDebezium()
            ? ValueFormat.DEBEZIUM_AVRO_CONFLUENT
            : ValueFormat.AVRO_CONFLUENT;
    return Remedy.of(
        "%s, with '%s'", Remedy.set(FormatOptions.FORMAT, registered), RegistryOptions.URL);
  }

  private Map<?, ?> withoutUnsetVectors(Map<?, ?> row) {
    Map<?, ?> set = new LinkedHashMap<>(row);
    set.entrySet()
        .removeIf(field ->
            ProtobufValues.isUnset(field.getValue()) && mapping.takesAsVector(field.getKey(), row));
    return set;
  }
}
