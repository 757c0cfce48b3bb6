package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Optional;

/** Reads the property with which a collection shares its segments through an object store. */
public final class SharingRules {
  /** Either {@code true} or {@code false}. */
  public static final String PROPERTY = "vicinal.shared";

  private SharingRules() {}

  /** False also for a value that {@link #checkProperty} refuses: earlier releases kept any. */
  public static boolean isShared(CollectionSchema schema) {
    return text(schema).filter("true"::equalsIgnoreCase).isPresent();
  }

  /**
   * Refuses a property that would have no effect.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkProperty(CollectionSchema schema) {
    Optional<String> text = text(schema);
    if (text.isPresent() && !isShared(schema) && !text.get().equalsIgnoreCase("false")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the property '" + PROPERTY + "' is '" + text.get() + "'; expected true or false");
    }
  }

  /** As {@link #checkProperty}, if a new schema has another value than the former. */
  public static void checkChange(CollectionSchema former, CollectionSchema next) {
    if (!text(former).equals(text(next))) {
      checkProperty(next);
    }
  }

  private static Optional<String> text(CollectionSchema schema) {
    return Optional.ofNullable(schema.layout().properties().get(PROPERTY));
  }
}
