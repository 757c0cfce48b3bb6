package io.vicinal.formats.options;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.formats.encoding.AvroValues;
import io.vicinal.formats.value.OptionValues;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * Parses and validates the options of a {@code MessageFormat}. The constants name the options,
 * which docs/kafka/formats.md describes, and the fields hold their values.
 */
public final class FormatOptions {
  public static final String FORMAT = "format";
  public static final String ID_FIELD = "id-field";
  public static final String KEY_FORMAT = "key-format";
  public static final String AVRO_KEY_SCHEMA = "avro-key-schema";
  public static final String RENAME = "rename.";
  public static final String UNKNOWN_FIELDS = "unknown-fields";
  public static final String IGNORE_FIELDS = "ignore-fields";
  public static final String WRITE_MODE = "write-mode";
  public static final String DELETE_CLEARS = "delete-clears";
  public static final String TIMESTAMP_UNIT = "timestamp-unit";
  public static final String UNIT_OF_FIELD = TIMESTAMP_UNIT + ".";
  public static final String TIME_ZONE = "time-zone";
  public static final String IMPLAUSIBLE_TIMES = "implausible-times";
  public static final String JSON_STRINGS = "json-strings";
  public static final String DELETE_FIELD = "delete-field";
  public static final String DELETE_VALUE = "delete-value";
  public static final String TOMBSTONES = "tombstones";
  public static final String BINARY_ENCODING = "binary-encoding";
  public static final String DECIMAL_HANDLING = "decimal-handling";
  public static final String BYTE_ORDER = "byte-order";
  public static final String REPLICA_IDENTITY = "replica-identity";
  static final String AVRO_SCHEMA = "avro-schema";
  static final String UNAVAILABLE_VALUE = "unavailable-value";
  public static final String AMBIGUOUS_MESSAGES = "ambiguous-messages";
  public static final String ABSENT_COLUMNS = "absent-columns";
  public static final String ABSENT_RECORDS = "absent-records";
  public static final String TRUNCATE = "truncate";

  /** The value of {@code delete-clears} by which a delete means the whole record. */
  public static final String WHOLE_RECORD = "*";

  /** The names of the options, without those of the registry and of single fields. */
  public static final List<String> NAMES =
      List.of(
          FORMAT,
          ID_FIELD,
          KEY_FORMAT,
          AVRO_KEY_SCHEMA,
          UNKNOWN_FIELDS,
          IGNORE_FIELDS,
          WRITE_MODE,
          DELETE_CLEARS,
          TIMESTAMP_UNIT,
          TIME_ZONE,
          IMPLAUSIBLE_TIMES,
          JSON_STRINGS,
          DELETE_FIELD,
          DELETE_VALUE,
          TOMBSTONES,
          BINARY_ENCODING,
          DECIMAL_HANDLING,
          BYTE_ORDER,
          REPLICA_IDENTITY,
          AVRO_SCHEMA,
          UNAVAILABLE_VALUE,
          AMBIGUOUS_MESSAGES,
          ABSENT_COLUMNS,
          ABSENT_RECORDS,
          TRUNCATE);

  /** The one list by which an option is accepted, and from which the readers offer it. */
  public static final List<String> ALL_NAMES =
      Stream.concat(NAMES.stream(), RegistryOptions.NAMES.stream()).toList();

  /** The values of {@code timestamp-unit}. */
  public static final List<ChronoUnit> UNITS =
      List.of(ChronoUnit.SECONDS, ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS);

  /** Lists the values of {@code format}. */
  public enum ValueFormat {
    JSON,
    AVRO,
    AVRO_CONFLUENT,
    DEBEZIUM_JSON,
    DEBEZIUM_AVRO_CONFLUENT;

    /** Returns whether values have Debezium's envelope. */
    public boolean isDebezium() {
      return this == DEBEZIUM_JSON || this == DEBEZIUM_AVRO_CONFLUENT;
    }

    /** Returns whether values are read with a schema registry. */
    public boolean isConfluent() {
      return this == AVRO_CONFLUENT || this == DEBEZIUM_AVRO_CONFLUENT;
    }

    KeyFormat usualKey() {
      return switch (this) {
        case JSON, AVRO, AVRO_CONFLUENT -> KeyFormat.STRING;
        case DEBEZIUM_JSON -> KeyFormat.JSON;
        case DEBEZIUM_AVRO_CONFLUENT -> KeyFormat.AVRO_CONFLUENT;
      };
    }
  }

  /** Lists the values of {@code key-format}. */
  public enum KeyFormat {
    STRING,
    INT32,
    INT64,
    UUID,
    JSON,
    STRUCT,
    AVRO,
    AVRO_CONFLUENT
  }

  /** Lists the values of {@code unknown-fields}. */
  public enum UnknownFields {
    FAIL,
    IGNORE
  }

  /** Lists the values of {@code tombstones}. */
  public enum Tombstones {
    DELETE,
    FAIL,
    IGNORE
  }

  /** Lists the values of {@code write-mode}. */
  public enum WriteMode {
    UPSERT,
    PATCH,
    MERGE
  }

  /** Lists the values of {@code implausible-times}. */
  public enum ImplausibleTimes {
    FAIL,
    KEEP
  }

  /** What a string for a column of JSON is: the text of a value, or itself the value. */
  public enum JsonStrings {
    PARSE,
    KEEP
  }

  /** Lists the values of {@code binary-encoding}. */
  public enum BinaryEncoding {
    BASE64,
    HEX
  }

  /** As Debezium's {@code decimal.handling.mode}: whether a string of digits may be base64. */
  public enum DecimalHandling {
    STRING,
    PRECISE
  }

  /** Lists the values of {@code byte-order}. */
  public enum Endianness {
    LITTLE_ENDIAN,
    BIG_ENDIAN
  }

  /** Lists the values of {@code replica-identity}. */
  public enum ReplicaIdentity {
    DEFAULT,
    FULL
  }

  enum AmbiguousMessages {
    FAIL,
    WARN
  }

  /** Lists the values of {@code absent-columns}. */
  public enum AbsentColumn {
    FAIL,
    CLEAR
  }

  /** Lists the values of {@code absent-records}. */
  public enum AbsentRecord {
    FAIL,
    WARN,
    IGNORE
  }

  /** Lists the values of {@code truncate}. */
  public enum Truncate {
    FAIL,
    APPLY,
    IGNORE
  }

  public final ValueFormat format;
  public final KeyFormat keyFormat;
  public final boolean keyFormatGiven;
  public final Optional<String> idField;
  public final Optional<String> deleteField;
  public final Optional<String> deleteValue;
  public final Tombstones tombstones;
  public final boolean tombstonesGiven;
  public final Schema avroKeySchema;
  public final UnknownFields unknownFields;
  public final List<String> ignoredFields;
  public final List<String> clearedByDelete;
  public final WriteMode writeMode;
  public final Optional<ChronoUnit> timestampUnit;
  public final Optional<ZoneId> timeZone;
  public final ImplausibleTimes implausibleTimes;
  public final Optional<JsonStrings> jsonStrings;
  public final Optional<BinaryEncoding> binaryEncoding;
  public final Optional<DecimalHandling> decimalHandling;
  public final Optional<Endianness> byteOrder;
  public final ReplicaIdentity replicaIdentity;
  public final Optional<Schema> avroSchema;
  public final Optional<RegistryOptions> registry;
  public final String unavailableValue;
  final Optional<AmbiguousMessages> ambiguousMessages;
  public final Optional<AbsentColumn> absentColumns;
  public final Optional<AbsentRecord> absentRecords;
  public final Truncate truncate;

  /** From the names of a message to those of the collection. */
  public final Map<String, String> renames = new TreeMap<>();

  /** By the names of the collection; they go before {@link #timestampUnit}. */
  public final Map<String, ChronoUnit> unitsOfFields = new TreeMap<>();

  /** The values of each option that is a choice. */
  public final Map<String, List<String>> choicesByOption = new TreeMap<>();

  private final Map<String, String> given;

  /** Parses the options, and refuses unknown, missing and conflicting ones. */
  public FormatOptions(Map<String, String> given) {
    this.given = given;
    given.forEach(this::take);
    format = choice(FORMAT, List.of(ValueFormat.values())).orElse(ValueFormat.JSON);
    keyFormat = choice(KEY_FORMAT, List.of(KeyFormat.values())).orElse(format.usualKey());
    keyFormatGiven = given.containsKey(KEY_FORMAT);
    idField = text(ID_FIELD);
    deleteField = text(DELETE_FIELD);
    deleteValue = text(DELETE_VALUE);
    tombstones = choice(TOMBSTONES, List.of(Tombstones.values())).orElse(Tombstones.DELETE);
    tombstonesGiven = given.containsKey(TOMBSTONES);
    ignoredFields = names(IGNORE_FIELDS);
    clearedByDelete = names(DELETE_CLEARS);
    unknownFields =
        choice(UNKNOWN_FIELDS, List.of(UnknownFields.values())).orElse(UnknownFields.FAIL);
    writeMode = choice(WRITE_MODE, List.of(WriteMode.values())).orElse(WriteMode.UPSERT);
    timestampUnit = choice(TIMESTAMP_UNIT, UNITS);
    timeZone = text(TIME_ZONE).map(FormatOptions::zone);
    implausibleTimes =
        choice(IMPLAUSIBLE_TIMES, List.of(ImplausibleTimes.values())).orElse(ImplausibleTimes.FAIL);
    jsonStrings = choice(JSON_STRINGS, List.of(JsonStrings.values()));
    binaryEncoding = choice(BINARY_ENCODING, List.of(BinaryEncoding.values()));
    decimalHandling = choice(DECIMAL_HANDLING, List.of(DecimalHandling.values()));
    byteOrder = choice(BYTE_ORDER, List.of(Endianness.values()));
    replicaIdentity =
        choice(REPLICA_IDENTITY, List.of(ReplicaIdentity.values())).orElse(ReplicaIdentity.DEFAULT);
    ambiguousMessages = choice(AMBIGUOUS_MESSAGES, List.of(AmbiguousMessages.values()));
    absentColumns = choice(ABSENT_COLUMNS, List.of(AbsentColumn.values()));
    absentRecords = choice(ABSENT_RECORDS, List.of(AbsentRecord.values()));
    truncate = choice(TRUNCATE, List.of(Truncate.values())).orElse(Truncate.FAIL);
    checkTogether();
    avroSchema = text(AVRO_SCHEMA).map(FormatOptions::recordSchema);
    avroKeySchema = schema(AVRO_KEY_SCHEMA, text(AVRO_KEY_SCHEMA).orElse("\"string\""));
    registry = RegistryOptions.of(given);
    unavailableValue = text(UNAVAILABLE_VALUE).orElse(PlaceholderProperty.DEBEZIUM);
  }

  /** Returns the configuration error for an option. */
  public static VicinalException refused(String option, String problem) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION, "option '" + option + "' " + problem);
  }

  boolean isGiven(String option) {
    return given.containsKey(option);
  }

  /** What messages call a field of the collection. */
  public String sourceOf(String target) {
    return renames.keySet().stream()
        .filter(source -> target.equals(renames.get(source)) && !source.equals(target))
        .findFirst()
        .orElse(target);
  }

  private void take(String name, String value) {
    if (name.startsWith(RENAME) && name.length() > RENAME.length()) {
      String source = name.substring(RENAME.length());
      if (!source.equals(value) && !sourceOf(value).equals(value)) {
        throw refused(name, "is a second source of '" + value + "'; expected one");
      }
      renames.put(source, value);
    } else if (name.startsWith(UNIT_OF_FIELD)) {
      unitsOfFields.put(name.substring(UNIT_OF_FIELD.length()), choice(name, UNITS).orElseThrow());
    } else if (!ALL_NAMES.contains(name)) {
      String known =
          name.contains("registry")
              ? RegistryOptions.NAMES.toString()
              : "%s, %sFIELD and registry-*".formatted(NAMES, RENAME);
      throw refused(name, "is unknown; the options are " + known);
    }
    if (value.isBlank()) {
      throw refused(name, "is empty; expected a value, or no such option");
    }
  }

  private void checkTogether() {
    boolean registered = format.isConfluent() || keyFormat == KeyFormat.AVRO_CONFLUENT;
    exactlyIf(format == ValueFormat.AVRO, AVRO_SCHEMA, "the format avro");
    exactlyIf(registered, RegistryOptions.URL, "a value or key in a Confluent format");
    onlyIf(keyFormat == KeyFormat.AVRO, AVRO_KEY_SCHEMA, "the key format avro");
    onlyIf(deleteField.isPresent(), DELETE_VALUE, DELETE_FIELD);
    onlyIf(!format.isDebezium(), DELETE_FIELD, "a format without Debezium's envelope");
    onlyIf(format.isDebezium(), TRUNCATE, "a format with Debezium's envelope");
    onlyIf(writeMode != WriteMode.PATCH, ABSENT_RECORDS, "the write mode upsert or merge");
    if (truncate == Truncate.APPLY
        && writeMode == WriteMode.MERGE
        && !clearedByDelete.equals(List.of(WHOLE_RECORD))) {
      throw refused(
          TRUNCATE,
          "is 'apply', which would delete what other topics have merged; expected it only with "
              + DELETE_CLEARS
              + "=*");
    }
  }

  private void exactlyIf(boolean needed, String option, String companion) {
    if (needed && !given.containsKey(option)) {
      throw refused(option, "is missing; expected it with " + companion);
    }
    onlyIf(needed, option, companion);
  }

  private void onlyIf(boolean useful, String option, String companion) {
    if (!useful && given.containsKey(option)) {
      throw refused(option, "has no effect; expected it only with " + companion);
    }
  }

  private Optional<String> text(String option) {
    return Optional.ofNullable(given.get(option));
  }

  private <E extends Enum<E>> Optional<E> choice(String option, List<E> choices) {
    Map<String, E> named = new LinkedHashMap<>();
    for (E each : choices) {
      String name = OptionValues.nameOf(each);
      named.put(name, each);
      // One format by three names: the registry tells how each message is encoded.
      named.put(name.replace("avro-confluent", "protobuf-confluent"), each);
      named.put(name.replace("avro-confluent", "json-confluent"), each);
    }
    choicesByOption.put(option, List.copyOf(named.keySet()));
    Optional<String> name = text(option);
    if (name.isPresent() && !named.containsKey(name.get())) {
      throw refused(option, "is '" + name.get() + "'; expected one of " + named.keySet());
    }
    return name.map(named::get);
  }

  private static ZoneId zone(String name) {
    try {
      return ZoneId.of(name);
    } catch (DateTimeException e) {
      throw refused(
          TIME_ZONE, "is '" + name + "'; expected one such as UTC, +01:00 or Europe/Oslo");
    }
  }

  private static Schema schema(String option, String text) {
    try {
      return AvroValues.schema(AvroValues.parser(), text);
    } catch (VicinalException e) {
      throw refused(option, "is " + e.getMessage());
    }
  }

  private static Schema recordSchema(String text) {
    Schema schema = schema(AVRO_SCHEMA, text);
    if (schema.getType() != Schema.Type.RECORD) {
      throw refused(AVRO_SCHEMA, "is of type " + schema.getName() + "; expected a record");
    }
    return schema;
  }

  private List<String> names(String option) {
    return text(option).stream()
        .flatMap(names -> Stream.of(names.split(",")))
        .map(String::strip)
        .toList();
  }
}
