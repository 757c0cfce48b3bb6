package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the id of a message. None is ever made up: a message that is read again would get another.
 */
final class RecordIds {
  /** An id, and the field of the value that may hold it and is hence no unknown one. */
  record Found(RecordId id, String field) {}

  private final IdType type;
  private final Optional<String> idField;

  RecordIds(IdType type, Optional<String> idField) {
    this.type = type;
    this.idField = idField;
  }

  /** From the field if the options name one, else as {@link #ofKey}. */
  Found of(@Nullable Object key, Map<?, ?> fields) {
    return ofKey(idField.isPresent() ? null : key, fields);
  }

  /** From the key, which the value must not contradict; from the value if there is no key. */
  Found ofKey(@Nullable Object key, Map<?, ?> fields) {
    Found keyed = key == null ? null : inKey(key);
    String field = keyed == null ? idField.orElse(CollectionSchema.ID) : keyed.field();
    Object value = fields.get(field);
    if (value == null) {
      if (keyed == null) {
        String nor = idField.isPresent() ? "" : "no key and ";
        throw Refusal.of(nor + "no value in field '" + field + "'; expected the record's id");
      }
      return keyed;
    }
    RecordId id = id("field '" + field + "'", value);
    if (keyed != null && !keyed.id().equals(id)) {
      throw Refusal.of(
          "field '%s' is %s; expected %s as in the key, or the option '%s'"
              .formatted(field, id, keyed.id(), FormatOptions.ID_FIELD));
    }
    return new Found(id, field);
  }

  RecordId ofTombstone(@Nullable Object key) {
    if (key == null) {
      throw Refusal.of("a tombstone without a key; expected the id of the record to delete");
    }
    return inKey(key).id();
  }

  private Found inKey(Object key) {
    if (!(key instanceof Map<?, ?> fields)) {
      return new Found(id("the key", key), idField.orElse(CollectionSchema.ID));
    }
    // One part of a composite key would make one record of many rows.
    if (fields.size() != 1) {
      throw Refusal.at("the key", Refusal.of(key, "one field, which is the id"));
    }
    String field = idField.orElse(String.valueOf(fields.keySet().iterator().next()));
    return new Found(id("field '" + field + "' of the key", fields.get(field)), field);
  }

  private RecordId id(String place, @Nullable Object value) {
    try {
      Long number = PlainValues.wholeNumber(value);
      if (number != null) {
        return type == IdType.INT64 ? RecordId.of(number) : RecordId.of(number.toString());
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
    if (type == IdType.STRING) {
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
