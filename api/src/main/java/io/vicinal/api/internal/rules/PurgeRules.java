package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.Optional;

/** Reads the property with which a collection is purged by itself. */
public final class PurgeRules {
  /** The time within which a deleted value leaves the files, as an ISO 8601 duration. */
  public static final String PROPERTY = "vicinal.purge-within";

  private static final DurationProperty WITHIN =
      new DurationProperty(PROPERTY, Duration.ofMinutes(1));

  private PurgeRules() {}

  /** Empty also for a value that {@link #checkProperty} refuses: earlier releases kept any. */
  public static Optional<Duration> within(CollectionSchema schema) {
    return WITHIN.value(schema);
  }

  /**
   * Refuses a property that would have no effect.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkProperty(CollectionSchema schema) {
    WITHIN.check(schema, "P30D");
  }

  /** As {@link #checkProperty}, if a new schema has another value than the former. */
  public static void checkChange(CollectionSchema former, CollectionSchema next) {
    if (!WITHIN.text(former).equals(WITHIN.text(next))) {
      checkProperty(next);
    }
  }
}
