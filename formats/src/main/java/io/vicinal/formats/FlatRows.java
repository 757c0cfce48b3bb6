package io.vicinal.formats;

import static io.vicinal.formats.encoding.FlatteningFields.DELETED;
import static io.vicinal.formats.encoding.FlatteningFields.OPERATION;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.convert.FieldNames;
import io.vicinal.formats.debezium.DebeziumHeaders;
import io.vicinal.formats.debezium.DoubtfulNulls;
import io.vicinal.formats.debezium.MongoEvents;
import io.vicinal.formats.mapping.AbsentColumns.Shape;
import io.vicinal.formats.mapping.DeleteFlags;
import io.vicinal.formats.mapping.FieldMapping;
import io.vicinal.formats.mapping.FlagGuesses;
import io.vicinal.formats.mapping.RecordIds;
import io.vicinal.formats.mapping.UnavailableValue;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.ValueFormat;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages that are the row itself, as changes. Among them are Debezium's events after its
 * transformation {@code ExtractNewRecordState}, which keeps a delete as a row with a flag, and the
 * placeholders of an update.
 */
final class FlatRows {
  private static final Set<String> OPERATIONS = Set.of("c", "r", "u", "d");

  private final RecordIds ids;
  private final Ambiguities ambiguities;
  private final FieldMapping mapping;
  private final WriteMode mode;
  private final Optional<String> deleteField;
  private final Optional<String> deleteValue;
  private final ValueFormat format;

  /** Those whose meaning the options give. */
  private final FieldNames ownFields;

  private final DoubtfulNulls nulls;
  private final boolean idFieldIsMongos;
  private final TopicFact hasDebeziumsFlag;

  FlatRows(
      FormatOptions options,
      CollectionSchema schema,
      RecordIds ids,
      FieldMapping mapping,
      Ambiguities ambiguities,
      KeyEvidence evidence) {
    this.hasDebeziumsFlag = new TopicFact(evidence, "rows have Debezium's flag of deletes");
    this.ambiguities = ambiguities;
    this.ids = ids;
    this.mapping = mapping;
    this.mode = options.writeMode;
    this.deleteField = options.deleteField;
    this.deleteValue = options.deleteValue;
    this.format = options.format;
    this.ownFields =
        FieldNames.of(Stream.concat(options.ignoredFields.stream(), deleteField.stream()).toList());
    this.nulls = new DoubtfulNulls(options, schema, mapping, ambiguities);
    this.idFieldIsMongos = options.idField.filter(MongoEvents::isId).isPresent();
  }

  /** Whether Debezium is seen to have made the row of a table, and not of a document. */
  static boolean isOfTable(Map<?, ?> row, DebeziumHeaders headers) {
    return headers.connector() == null
        ? headers.keyChange() || isFlagged(row)
        : !headers.connector().equals(DebeziumHeaders.MONGODB);
  }

  /** A key with its field named as in the row. */
  @Nullable Object key(@Nullable Object key, Map<?, ?> row) {
    return idFieldIsMongos ? MongoEvents.asDocumentKey(key) : MongoEvents.flattenedKey(key, row);
  }

  /** Whether deletes are known to come as rows with a flag. */
  boolean flagsDeletes(Message origin) {
    return deleteField.isPresent() || hasDebeziumsFlag.holds(origin);
  }

  /** The fields of a message with the nested values that options name. */
  Map<?, ?> flatten(Map<?, ?> fields, DebeziumHeaders headers) {
    if (isEnvelope(fields)) {
      Remedy remedy =
          switch (format) {
            case JSON -> Remedy.set(FormatOptions.FORMAT, ValueFormat.DEBEZIUM_JSON);
            case AVRO -> Remedy.of("rows that ExtractNewRecordState has flattened");
            default -> Remedy.set(FormatOptions.FORMAT, ValueFormat.DEBEZIUM_AVRO_CONFLUENT);
          };
      VicinalException refusal =
          Refusal.advising("the value is Debezium's envelope; expected %s", remedy);
      if (fields.containsKey("source")) {
        throw refusal;
      }
      ambiguities.refuseOrWarn(FormatOptions.DELETE_FIELD, refusal);
    }
    return mode != WriteMode.UPSERT && (headers.connector() != null || isOfTable(fields, headers))
        ? mapping.flatten(fields, mode)
        : mapping.flatten(fields);
  }

  /** Read as a row, its deletes would be written. Who stores or names its operation knows that. */
  private boolean isEnvelope(Map<?, ?> fields) {
    return fields.get("op") instanceof String op
        && op.length() == 1
        && (fields.containsKey("after") || fields.containsKey("before"))
        && !mapping.takes("op", fields)
        && !deleteField.equals(Optional.of("op"));
  }

  Mutation change(@Nullable Object key, Map<?, ?> row, Message origin, DebeziumHeaders headers) {
    RecordIds.Found id = ids.of(key(key, row), row);
    // A collection with a column of the name keeps deleted rows on purpose.
    boolean flagged = isFlagged(row);
    boolean keepsDeleted = flagged && mapping.takes(DELETED, row);
    String debeziums = flagged && !keepsDeleted ? FieldNames.find(DELETED, row) : null;
    if (debeziums != null) {
      hasDebeziumsFlag.establish(origin);
    }
    String operation = flagged ? operation(row) : null;
    if (isDeletedByOwnFlag(row)
        || DeleteFlags.isSet(debeziums, row, Optional.empty())
        || ("d".equals(operation) && !keepsDeleted && !isStored(OPERATION, row))) {
      return mapping.delete(id.id(), row);
    }
    boolean mayBeUpdate = operation == null || operation.equals("u");
    boolean hasPlaceholder = mapping.hasPlaceholder(row);
    boolean isDebeziums =
        hasPlaceholder || debeziums != null || operation != null || headers.connector() != null;
    if (headers.mayBePostgres() && (headers.keyChange() || (mayBeUpdate && isDebeziums))) {
      nulls.refuseIn(row);
    }
    List<?> lacking = hasPlaceholder ? mapping.unavailable(row) : List.of();
    if (lacking.isEmpty()) {
      boolean isRow = isOfTable(row, headers) ? !row.containsKey(MongoEvents.ID) : hasPlaceholder;
      return mapping.change(id, row, mode, isRow ? Shape.ROW : Shape.OBJECT);
    }
    if (!mayBeUpdate || headers.keyChange()) {
      throw UnavailableValue.inNewRow(id.id(), lacking);
    }
    return mapping.patchWithout(lacking, id, row);
  }

  /** For an encoding that leaves nulls out unless a flag shows that the row is Debezium's. */
  void requireFlagBesidePlaceholder(Map<?, ?> row) {
    List<?> lacking =
        isFlagged(row) || mode != WriteMode.UPSERT ? List.of() : mapping.unavailable(row);
    if (!lacking.isEmpty()) {
      throw Refusal.of(
          ("Debezium's placeholder in %s, in a row whose nulls are left out; expected add.fields=op"
                  + " in ExtractNewRecordState")
              .formatted(lacking));
    }
  }

  /** Debezium's letter for the change, in lower case; null if the row has none. */
  private @Nullable String operation(Map<?, ?> row) {
    String field = FieldNames.find(OPERATION, row);
    Object value = field == null ? null : row.get(field);
    if (field == null || value == null) {
      return null;
    }
    String letter = value.toString().toLowerCase(Locale.ROOT);
    if (OPERATIONS.contains(letter)) {
      return letter;
    }
    if (mapping.takes(field, row) || ownFields.match(field, row) != null) {
      return null;
    }
    ambiguities.refuseOrWarn(
        FormatOptions.DELETE_FIELD,
        Refusal.at(
            "field '" + field + "'",
            Refusal.of(
                value,
                Remedy.of("Debezium's c, r, u or d, %s", FlagGuesses.remedy(field, value)))));
    return null;
  }

  private boolean isStored(String name, Map<?, ?> row) {
    String field = FieldNames.find(name, row);
    return mapping.takes(field == null ? name : field, row);
  }

  private static boolean isFlagged(Map<?, ?> row) {
    for (Object field : row.keySet()) {
      if (field instanceof String name
          && (name.equalsIgnoreCase(DELETED) || name.equalsIgnoreCase(OPERATION))) {
        return true;
      }
    }
    return false;
  }

  private boolean isDeletedByOwnFlag(Map<?, ?> row) {
    String flag = deleteField.isPresent() ? FieldNames.find(deleteField.get(), row) : null;
    if (flag != null) {
      mapping.warnings().noteDeleteField();
    }
    return DeleteFlags.isSet(flag, row, deleteValue);
  }
}
