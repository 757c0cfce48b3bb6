package io.vicinal.formats.mapping;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.formats.convert.AttributeValues;
import io.vicinal.formats.convert.FieldAliases;
import io.vicinal.formats.convert.FieldNames;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.value.JsonArray;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the record id of a message. An id is never generated, because a replayed message would get
 * a different id.
 */
public final class RecordIds {
  /** Debezium's topic routing adds it to keys, which may repeat across the routed tables. */
  private static final String ROUTED_TABLE = "__dbz__physicalTableIdentifier";

  /** An id, and the fields of the value that may hold it and are hence no unknown ones. */
  public record Found(RecordId id, List<String> fields) {
    Found(RecordId id, String field) {
      this(id, List.of(field));
    }

    /** Returns the first of the fields. */
    public String field() {
      return fields.get(0);
    }
  }

  private final PrimaryKey primaryKey;
  private final Ambiguities ambiguities;
  private final Optional<String> idField;
  private final List<AttributeValues> columns;
  private final boolean mayIgnoreKey;

  /** What messages call the columns of the primary key. */
  private final List<String> sources;

  /** A field of such a name is that column, also if it is the id's in another letter case. */
  private final Set<String> otherColumns;

  /** Creates the finder for the key of one schema. */
  public RecordIds(FormatOptions options, CollectionSchema schema, Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.primaryKey = schema.key();
    this.otherColumns =
        schema.layout().order().stream()
            .filter(name -> !primaryKey.names().contains(name))
            .map(options::sourceOf)
            .collect(Collectors.toSet());
    this.idField = options.idField;
    this.columns =
        primaryKey.columns().stream()
            .map(column -> new AttributeValues(options, column, ambiguities, FieldAliases.NONE))
            .toList();
    this.mayIgnoreKey = !options.format.isDebezium();
    if (idField.isPresent() && isComposite()) {
      throw FormatOptions.refused(
          FormatOptions.ID_FIELD,
          "names one field, and the primary key is %s; expected '%sFIELD' for each that differs"
              .formatted(primaryKey.names(), FormatOptions.RENAME));
    }
    this.sources =
        idField
            .map(List::of)
            .orElseGet(() -> primaryKey.names().stream().map(options::sourceOf).toList());
  }

  private boolean isComposite() {
    return primaryKey.columns().size() > 1;
  }

  /** From the field if the options name one, else as {@link #ofKey}. */
  public Found of(@Nullable Object key, Map<?, ?> fields) {
    return ofKey(idField.isPresent() ? null : key, fields);
  }

  /** From the key, which the value must not contradict; from the value if there is no key. */
  public Found ofKey(@Nullable Object key, Map<?, ?> fields) {
    if (isComposite()) {
      // The schema's check compares the value's columns with the id.
      return new Found(
          key instanceof Map || key instanceof JsonArray ? inCompositeKey(key) : composite(fields),
          sources.get(0));
    }
    if (key == null) {
      return inValue(sources.get(0), fields).orElseThrow(this::withoutId);
    }
    Found keyed = inKeyOfRow(key);
    Found found = agreeing(keyed, keyed.field(), fields);
    // A table's "id" may be another column than its key; a key that a collection names is not.
    String named = sources.get(0);
    if (named.equals(CollectionSchema.ID) || named.equalsIgnoreCase(keyed.field())) {
      return found;
    }
    return new Found(found.id(), List.of(found.field(), agreeing(keyed, named, fields).field()));
  }

  private Found inKeyOfRow(Object key) {
    try {
      return inKey(key);
    } catch (VicinalException e) {
      Remedy remedy = Remedy.of("%s to name the id's field", Remedy.option(FormatOptions.ID_FIELD));
      throw mayIgnoreKey && idField.isEmpty() ? Refusal.or(e, remedy) : e;
    }
  }

  private Optional<Found> inValue(String wanted, Map<?, ?> fields) {
    String field = FieldNames.find(wanted, fields);
    Object value = field == null ? null : fields.get(field);
    if (field == null || value == null || (!field.equals(wanted) && otherColumns.contains(field))) {
      return Optional.empty();
    }
    return Optional.of(new Found(id("field '" + field + "'", value), field));
  }

  private Found agreeing(Found keyed, String wanted, Map<?, ?> fields) {
    Found found = inValue(wanted, fields).orElse(keyed);
    if (!found.id().equals(keyed.id())) {
      Remedy remedy =
          mayIgnoreKey
              ? Remedy.of(
                  ", or %s if it is the id", Remedy.set(FormatOptions.ID_FIELD, found.field()))
              : Remedy.NONE;
      VicinalException refusal =
          Refusal.advising(
              "field '%s' is %s; expected %s as in the key%s",
              found.field(), found.id(), keyed.id(), remedy);
      if (found.field().equals(wanted)) {
        throw refusal;
      }
      // It has the id's name in another letter case, and may be an unknown field.
      ambiguities.refuseOrWarn(FormatOptions.ID_FIELD, refusal);
      return keyed;
    }
    return found;
  }

  private VicinalException withoutId() {
    String problem = "no value in field '" + sources.get(0) + "'; expected the record's id";
    return idField.isPresent()
        ? Refusal.of(problem)
        : Refusal.advising(
            "no key and %s, or %s to name the field that has it",
            problem, Remedy.option(FormatOptions.ID_FIELD));
  }

  /** Returns the id in a tombstone's key, and refuses a null key. */
  public RecordId ofTombstone(@Nullable Object key) {
    if (key == null) {
      throw tombstoneWithoutKey();
    }
    return isComposite() ? inCompositeKey(key) : inKey(key).id();
  }

  /** Returns the error for a tombstone that has no key. */
  public static VicinalException tombstoneWithoutKey() {
    return Refusal.advising(
        "a tombstone without a key; expected the id of the record to delete, or deletes as rows"
            + " with a flag that %s names",
        Remedy.option(FormatOptions.DELETE_FIELD));
  }

  /** A key of more fields would make one record of many rows. */
  private RecordId inCompositeKey(Object key) {
    List<?> parts = PlainValues.elements(key);
    if (parts != null && parts.size() == sources.size()) {
      Map<String, @Nullable Object> named = new HashMap<>();
      sources.forEach(source -> named.put(source, parts.get(named.size())));
      return composite(named);
    }
    Map<?, ?> fields = PlainValues.fields("the key", key);
    if (fields.size() > sources.size()) {
      throw Refusal.at("the key", Refusal.of(key, "only the primary key's " + sources));
    }
    return composite(fields);
  }

  private RecordId composite(Map<?, ?> fields) {
    List<Object> parts = new ArrayList<>();
    for (AttributeValues column : columns) {
      String source = sources.get(parts.size());
      String field = FieldNames.find(source, fields);
      try {
        parts.add(column.of(field == null ? null : fields.get(field)));
      } catch (VicinalException e) {
        throw Refusal.at("field '" + source + "' of the primary key " + primaryKey.names(), e);
      }
    }
    return primaryKey.id(parts);
  }

  private Found inKey(Object key) {
    if (!(key instanceof Map<?, ?> fields)) {
      return new Found(id("the key", key), sources.get(0));
    }
    boolean routed = idField.isPresent() && fields.containsKey(ROUTED_TABLE);
    // One part of a composite key would make one record of many rows.
    if (fields.size() != (routed ? 2 : 1)) {
      throw Refusal.at(
          "the key",
          Refusal.of(
              key, "one field, which is the id, or a collection whose primary key has them all"));
    }
    String field = idField.orElse(String.valueOf(fields.keySet().iterator().next()));
    String found = findInKey(field, fields);
    if (found == null) {
      throw Refusal.of(
          "the key has %s, and no field '%s'; expected %s"
              .formatted(
                  fields.keySet().stream().map(Refusal::show).toList(),
                  field,
                  mayIgnoreKey ? "the id in the key" : remedyForKeyWithout(field)));
    }
    return new Found(id("field '" + field + "' of the key", fields.get(found)), field);
  }

  /** Debezium's deletes have nothing but the key for sure, so the id has to be in it. */
  public static String remedyForKeyWithout(String idField) {
    return ("Debezium's message.key.columns to name '%s', or a collection whose primary key has"
            + " all fields of the key, without '%s'")
        .formatted(idField, FormatOptions.ID_FIELD);
  }

  /** What a key calls a field of the value, without the path that it may have there; or null. */
  public static @Nullable String findInKey(String field, Map<?, ?> key) {
    String found = FieldNames.find(field, key);
    return found != null
        ? found
        : FieldNames.find(field.substring(field.lastIndexOf('.') + 1), key);
  }

  private RecordId id(String place, @Nullable Object value) {
    try {
      if (primaryKey.isDerived() && primaryKey.idType() == IdType.STRING) {
        return primaryKey.id(List.of(columns.get(0).of(value)));
      }
      Long number = Numbers.whole(value);
      if (number != null) {
        return primaryKey.idType() == IdType.INT64
            ? RecordId.of(number)
            : RecordId.of(number.toString());
      }
      ByteBuffer bytes = PlainValues.bytes(value);
      if (bytes != null) {
        return id(PlainValues.text(bytes));
      }
      if (value instanceof CharSequence || value instanceof UUID) {
        return id(value.toString());
      }
      throw Refusal.of(value, "an id, which is a whole number or a string");
    } catch (VicinalException e) {
      throw Refusal.at(place, e);
    }
  }

  private RecordId id(String text) {
    if (primaryKey.idType() == IdType.STRING) {
      return RecordId.of(text);
    }
    // "07" and "7" would be one record in two partitions, whose changes have no order.
    String expected = "an int64 in digits, without '+' and leading zeros";
    try {
      long number = Long.parseLong(text);
      if (!Long.toString(number).equals(text)) {
        throw Refusal.of(text, expected);
      }
      return RecordId.of(number);
    } catch (NumberFormatException e) {
      throw Refusal.of(text, expected);
    }
  }
}
