package io.vicinal.api.internal.rules;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies the property with which a collection refuses a placeholder for an unavailable value. */
public final class PlaceholderProperty {
  /** The name of the property. Its value is the text of the placeholder. */
  public static final String NAME = "refused-placeholder";

  /** Debezium's default of {@code unavailable.value.placeholder}. */
  public static final String DEBEZIUM = "__debezium_unavailable_value";

  private PlaceholderProperty() {}

  /** The text that no attribute of a written record may be, if the collection names one. */
  public static Optional<String> in(CollectionSchema schema) {
    return Optional.ofNullable(schema.layout().properties().get(NAME))
        .filter(text -> !text.isEmpty());
  }

  /** Returns the schema without the property, for records that were stored before it was set. */
  public static CollectionSchema without(CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    return properties.remove(NAME) == null
        ? schema
        : schema.withLayout(schema.layout().withProperties(properties));
  }

  /** Refuses a record that has the schema's placeholder in any attribute. */
  public static void check(CollectionSchema schema, VectorRecord record) {
    Optional<String> placeholder = in(schema);
    if (placeholder.isPresent()) {
      for (Attribute attribute : schema.attributes()) {
        check(placeholder.get(), record.id(), attribute, record.attributes().get(attribute.name()));
      }
    }
  }

  /**
   * Refuses a value that is the placeholder, or has it in a list, a map or a struct. A node refuses
   * the whole batch of such a record, so a writer that is to set it aside must find it first.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public static void check(
      String placeholder, RecordId id, Attribute attribute, @Nullable Object value) {
    if (holds(value, attribute.type() == ScalarType.JSON ? '"' + placeholder + '"' : placeholder)) {
      throw refusal(placeholder, id, attribute.name());
    }
  }

  private static boolean holds(@Nullable Object value, String text) {
    if (value instanceof Map<?, ?> map) {
      return holds(map.keySet(), text) || holds(map.values(), text);
    }
    if (value instanceof Collection<?> elements) {
      return elements.stream().anyMatch(element -> holds(element, text));
    }
    return value instanceof ByteBuffer bytes
        ? bytes.equals(StandardCharsets.UTF_8.encode(text))
        : text.equals(value);
  }

  /** Says where a placeholder was found. */
  public static String finding(String placeholder, RecordId id, String column) {
    return "record %s has the placeholder '%s' in '%s', in place of an unchanged value"
        .formatted(id, placeholder, column);
  }

  /** The error for a record that has the placeholder, with its remedies. */
  public static VicinalException refusal(String placeholder, RecordId id, String column) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        ("%s. Give the source table REPLICA IDENTITY FULL, update the row again, and have the"
                + " writer set this record aside as invalid. If the value is real, unset the"
                + " collection's property '%s', and start the writer again")
            .formatted(finding(placeholder, id, column), NAME));
  }
}
