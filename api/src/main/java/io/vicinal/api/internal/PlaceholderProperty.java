package io.vicinal.api.internal;

import io.vicinal.api.CollectionSchema;
import java.util.Optional;

/** Reads the property with which a collection refuses a placeholder for an unavailable value. */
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
}
