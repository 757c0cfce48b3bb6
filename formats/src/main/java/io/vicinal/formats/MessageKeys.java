package io.vicinal.formats;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.IdType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.formats.encoding.AvroValues;
import io.vicinal.formats.encoding.ConnectJson;
import io.vicinal.formats.encoding.SchemaId.Part;
import io.vicinal.formats.mapping.RecordIds;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.KeyFormat;
import io.vicinal.formats.options.FormatOptions.ValueFormat;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The keys of messages as plain values.
 *
 * <p>A key that was serialized is text, too, and would pass for an id that no record has: its
 * tombstone would delete nothing. So where no option names the format, the form of each key does.
 * JSON and printed structs are decoded unless records may be stored under such a text. Then the key
 * is refused until the option tells.
 */
final class MessageKeys {
  private static final int UUID_BYTES = 16;
  private static final Remedy AS_TEXT = advise(KeyFormat.STRING, "it is text");

  private final FormatOptions options;
  private final Ambiguities ambiguities;
  private final Optional<SchemaRegistry> registry;
  private final KeyEvidence evidence;

  /** Otherwise a field of the row gives the id. */
  private final boolean keyIsOnlySource;

  /** Whether any text is the id as it stands. */
  private final boolean takesLiterally;

  private final boolean declaresText;
  private final boolean textMayBeId;
  private final boolean decodesByForm;

  /** That a key was no string in Avro: the others then begin with their length by chance. */
  private final TopicFact keysAreText;

  MessageKeys(
      FormatOptions options,
      PrimaryKey primaryKey,
      Optional<SchemaRegistry> registry,
      KeyEvidence evidence,
      Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.evidence = evidence;
    this.keysAreText = new TopicFact(evidence, "keys are no strings in Avro");
    this.options = options;
    this.registry = registry;
    this.keyIsOnlySource = options.idField.isEmpty() && !options.format.isDebezium();
    this.declaresText = options.keyFormatGiven && options.keyFormat == KeyFormat.STRING;
    boolean flat = !options.format.isDebezium();
    this.takesLiterally = flat && declaresText;
    this.textMayBeId = flat && primaryKey.idType() == IdType.STRING && !primaryKey.isDerived();
    this.decodesByForm = !options.keyFormatGiven && !textMayBeId;
  }

  /** Takes note of a key that a row repeats as it stands, which is hence no string in Avro. */
  void compare(@Nullable Object key, Map<?, ?> row, Message message) {
    if (key instanceof byte[] bytes
        && mayBeAvro(message)
        && row.containsValue(new String(bytes, StandardCharsets.UTF_8))) {
      keysAreText.establish(message);
    }
  }

  /** Takes note of the id in a row's field: one that looks serialized makes such keys ambiguous. */
  void noteId(RecordId id) {
    if (textMayBeId && !options.keyFormatGiven && id instanceof RecordId.Text text) {
      KeyFormat form = KeyForms.ofText(text.value());
      if (form != KeyFormat.STRING) {
        evidence.establish(idsStartWith(start(text.value(), form)));
      }
    }
  }

  private static String idsStartWith(String start) {
    return "ids start with\n" + start;
  }

  private static String start(String text, KeyFormat form) {
    return form == KeyFormat.STRUCT ? PrintedKeys.STRUCT : text.substring(0, 1);
  }

  private boolean mayBeAvro(Message message) {
    return options.format == ValueFormat.AVRO
        && !options.keyFormatGiven
        && !keysAreText.holds(message);
  }

  /** The plain value of a key of bytes, or of one that a converter has read. */
  @Nullable Object read(@Nullable Object key, Message message) {
    try {
      if (key instanceof byte[] bytes) {
        return options.keyFormatGiven && options.keyFormat != KeyFormat.STRING
            ? declared(bytes, message)
            : byForm(bytes, message);
      }
      return key instanceof String text ? converted(text, message) : key;
    } catch (VicinalException e) {
      throw Refusal.at("the key", e);
    }
  }

  private @Nullable Object declared(byte[] bytes, Message message) {
    try {
      return read(options.keyFormat, bytes, message);
    } catch (VicinalException e) {
      KeyFormat form = KeyForms.isBinary(bytes) ? null : KeyForms.ofText(text(bytes));
      if (e.category() != ErrorCategory.USER || form == options.keyFormat) {
        throw e;
      }
      throw Refusal.or(e, form == null ? binaryRemedy(bytes) : advise(form, "it is that"));
    }
  }

  private @Nullable Object read(KeyFormat format, byte[] bytes, Message message) {
    return switch (format) {
      case STRING -> text(bytes);
      case INT32 -> fixed(bytes, Integer.BYTES, "a big-endian int32").getInt();
      case INT64 -> fixed(bytes, Long.BYTES, "a big-endian int64").getLong();
      case UUID -> ScalarConverter.uuid(fixed(bytes, UUID_BYTES, "a UUID"));
      case JSON -> ConnectJson.read(bytes);
      case STRUCT -> PrintedKeys.struct(text(bytes));
      case AVRO -> AvroValues.read(options.avroKeySchema, ByteBuffer.wrap(bytes));
      case AVRO_CONFLUENT -> registry.orElseThrow().read(bytes, Part.KEY, message).value();
    };
  }

  private @Nullable Object byForm(byte[] bytes, Message message) {
    if (message.headers().containsKey(Part.KEY.header)) {
      return withSchemaInHeader(bytes, message);
    }
    if (decodesByForm && options.format == ValueFormat.DEBEZIUM_JSON && KeyForms.isObject(bytes)) {
      // The usual key of this format, which is spared a second parsing.
      return read(KeyFormat.JSON, bytes, message);
    }
    if (!options.keyFormatGiven && KeyForms.mayBeFramed(bytes) && registry.isPresent()) {
      try {
        return read(KeyFormat.AVRO_CONFLUENT, bytes, message);
      } catch (VicinalException e) {
        // A number or a UUID may begin with a zero, too.
        boolean fixed = bytes.length == Long.BYTES || bytes.length == UUID_BYTES;
        if (e.category() != ErrorCategory.USER || !fixed) {
          throw e;
        }
        KeyFormat other = bytes.length == Long.BYTES ? KeyFormat.INT64 : KeyFormat.UUID;
        throw Refusal.or(e, advise(other, "it is that"));
      }
    }
    if (!options.keyFormatGiven && KeyForms.isFramedJson(bytes)) {
      return read(KeyFormat.JSON, bytes, message);
    }
    if (isBinary(bytes)) {
      String start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, UUID_BYTES));
      return literally(
          new String(bytes, StandardCharsets.UTF_8),
          Refusal.advising(
              "%s in binary form, beginning with 0x%s; expected %s",
              Refusal.show(bytes), start, binaryRemedy(bytes)));
    }
    if (mayBeAvro(message)) {
      if (KeyForms.isAvroString(bytes)) {
        ambiguities.refuseOrWarn(
            FormatOptions.KEY_FORMAT,
            Refusal.advising(
                "%s begins with its length; expected %s if it is in Avro, or else %s",
                Refusal.show(text(bytes)), advise(KeyFormat.AVRO), advise(KeyFormat.STRING)));
      } else {
        keysAreText.establish(message);
      }
    }
    return ofText(text(bytes), message);
  }

  private boolean isBinary(byte[] bytes) {
    return takesLiterally
        ? bytes.length > 0 && bytes[0] == 0
        : KeyForms.isBinary(bytes) && !isDeclaredText(new String(bytes, StandardCharsets.UTF_8));
  }

  /** Nothing in such a key itself shows that it was serialized. */
  private @Nullable Object withSchemaInHeader(byte[] bytes, Message message) {
    if (!options.keyFormatGiven && registry.isPresent()) {
      return read(KeyFormat.AVRO_CONFLUENT, bytes, message);
    }
    throw Refusal.advising(
        "%s with a schema in the header %s; expected %s",
        Refusal.show(bytes),
        Part.KEY.header,
        advise(KeyForms.isJson(bytes, 0) ? KeyFormat.JSON : KeyFormat.AVRO_CONFLUENT));
  }

  /** Kafka Connect's StringConverter leaves a text as it is, and garbles other bytes. */
  private @Nullable Object converted(String text, Message message) {
    boolean garbled = text.chars().anyMatch(KeyForms::isGarbled);
    if (garbled && (takesLiterally ? text.startsWith("\0") : !isDeclaredText(text))) {
      Remedy converter = Remedy.of("a key.converter that reads it");
      return literally(
          text,
          Refusal.advising(
              "%s is in binary form; expected %s",
              Refusal.show(text), KeyForms.mayBeText(text) ? converter.or(AS_TEXT) : converter));
    }
    return ofText(text, message);
  }

  private boolean isDeclaredText(String key) {
    return declaresText && KeyForms.mayBeText(key);
  }

  private @Nullable Object ofText(String key, Message message) {
    if (takesLiterally || (key.equals("null") && (declaresText || textMayBeId))) {
      return key;
    }
    String text = key.startsWith("\ufeff") ? key.substring(1) : key;
    KeyFormat form = KeyForms.ofText(text);
    if (form == KeyFormat.STRING) {
      if (PrintedKeys.isOtherObject(text)) {
        return literally(
            key,
            serialized(
                text, "is a printed object", Remedy.of("the producer to send the id or JSON")));
      }
      // A record may be stored with the byte order mark in its id.
      return textMayBeId ? key : text;
    }
    if (!decodesByForm && form != options.keyFormat && !wrapsId(key, form, message)) {
      String found = form == KeyFormat.JSON ? "is JSON" : "was printed by StringConverter";
      String lacking =
          options
              .idField
              .filter(field -> options.format.isDebezium() && !text.contains(field))
              .map(field -> " and " + RecordIds.remedyForKeyWithout(field))
              .orElse("");
      return literally(key, serialized(text, found, Remedy.of("%s%s", advise(form), lacking)));
    }
    return read(form, text.getBytes(StandardCharsets.UTF_8), message);
  }

  /** Whether a key holds the id, and the collection has no id that begins as the key does. */
  private boolean wrapsId(String key, KeyFormat form, Message message) {
    String start = start(key, form);
    if (options.keyFormatGiven || !key.startsWith(start)) {
      return false;
    }
    if (!keyIsOnlySource) {
      // A structure has to name the id's field, so only quotes are in doubt without a collection.
      boolean asks = evidence.hasCollection() || start.equals("\"");
      return evidence.cachedCount(idsStartWith(start)) == 0
          && !(asks && evidence.mayHaveIdStartingWith(start));
    }
    if (evidence.mayHaveIdStartingWith(start) || keepsKeysAsText(message.topic())) {
      return false;
    }
    Object plain = read(form, key.getBytes(StandardCharsets.UTF_8), message);
    return plain instanceof Map<?, ?> fields ? fields.size() == 1 : plain instanceof String;
  }

  /** Release 0.1.0 decoded no key by its form, but a later one may have begun to. */
  private boolean keepsKeysAsText(String topic) {
    return ambiguities.accepts(FormatOptions.KEY_FORMAT)
        && !KeySpellings.wereDecoded(evidence, topic);
  }

  /** Takes a key that looks serialized as the id, if it may be one and that is accepted. */
  private String literally(String key, VicinalException refusal) {
    if (!textMayBeId || options.keyFormatGiven || !KeyForms.mayBeText(key)) {
      throw refusal;
    }
    ambiguities.refuseOrWarn(FormatOptions.KEY_FORMAT, refusal);
    return key;
  }

  private VicinalException serialized(String text, String found, Remedy remedy) {
    Remedy literal = advise(KeyFormat.STRING, "this text itself is the id");
    return Refusal.advising(
        "%s %s; expected %s",
        Refusal.show(text), found, options.format.isDebezium() ? remedy : remedy.or(literal));
  }

  /** Several serializers may make the same bytes, and only their user knows which did. */
  private Remedy binaryRemedy(byte[] bytes) {
    List<Remedy> remedies = new ArrayList<>();
    if (KeyForms.isFramedJson(bytes)) {
      return advise(KeyFormat.JSON);
    }
    if (KeyForms.mayBeFramed(bytes)) {
      remedies.add(advise(KeyFormat.AVRO_CONFLUENT, "a registry has its schema"));
    }
    if (KeyForms.mayBeText(new String(bytes, StandardCharsets.UTF_8))) {
      remedies.add(AS_TEXT);
    }
    switch (bytes.length) {
      case Integer.BYTES -> remedies.add(advise(KeyFormat.INT32, "it is an int"));
      case Long.BYTES -> remedies.add(advise(KeyFormat.INT64, "it is a long"));
      case UUID_BYTES -> remedies.add(advise(KeyFormat.UUID, "it is a UUID"));
      default -> {}
    }
    if (KeyForms.isAvroString(bytes)) {
      remedies.add(advise(KeyFormat.AVRO, "it is a string in Avro"));
    } else if (remedies.isEmpty() || options.format == ValueFormat.AVRO) {
      remedies.add(
          Remedy.of(
              "%s with %s if it is in plain Avro",
              advise(KeyFormat.AVRO), Remedy.option(FormatOptions.AVRO_KEY_SCHEMA)));
    }
    remedies.removeIf(
        remedy -> options.keyFormatGiven && remedy.includes(advise(options.keyFormat)));
    return remedies.stream()
        .reduce(Remedy::or)
        .orElseGet(() ->
            Remedy.of("a key in a form that %s can name", Remedy.option(FormatOptions.KEY_FORMAT)));
  }

  private static Remedy advise(KeyFormat format) {
    return Remedy.set(FormatOptions.KEY_FORMAT, format);
  }

  private static Remedy advise(KeyFormat format, String condition) {
    return Remedy.of("%s if %s", advise(format), condition);
  }

  private static String text(byte[] bytes) {
    return PlainValues.text(ByteBuffer.wrap(bytes));
  }

  private static ByteBuffer fixed(byte[] bytes, int width, String what) {
    if (bytes.length != width) {
      throw Refusal.of(bytes, "the " + width + " of " + what);
    }
    return ByteBuffer.wrap(bytes);
  }
}
