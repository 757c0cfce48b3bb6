package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import java.util.Optional;

/** Reads the property with which a collection shares its segments through an object store. */
public final class SharingRules {
  /** Either {@code true} or {@code false}. Earlier releases kept any value, and ignored it. */
  public static final String PROPERTY = "vicinal.shared";

  private SharingRules() {}

  /** False also for an unknown value. */
  public static boolean isShared(CollectionSchema schema) {
    return text(schema).filter("true"::equalsIgnoreCase).isPresent();
  }

  /** The value of the property, unless it is absent or false. */
  public static Optional<String> request(CollectionSchema schema) {
    return text(schema).filter(value -> !value.equalsIgnoreCase("false"));
  }

  private static Optional<String> text(CollectionSchema schema) {
    return Optional.ofNullable(schema.layout().properties().get(PROPERTY));
  }
}
