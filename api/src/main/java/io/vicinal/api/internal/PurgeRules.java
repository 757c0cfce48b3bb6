package io.vicinal.api.internal;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;

/** Reads the property with which a collection is purged by itself. */
public final class PurgeRules {
  /** The time within which a deleted value leaves the files, as an ISO 8601 duration. */
  public static final String PROPERTY = "vicinal.purge-within";

  private static final Duration SHORTEST = Duration.ofMinutes(1);
  private static final Duration LONGEST = Duration.ofDays(3650);

  private PurgeRules() {}

  /** Empty also for a value that {@link #checkProperty} refuses: earlier releases kept any. */
  public static Optional<Duration> within(CollectionSchema schema) {
    try {
      return Optional.ofNullable(schema.layout().properties().get(PROPERTY))
          .map(Duration::parse)
          .filter(time -> time.compareTo(SHORTEST) >= 0 && time.compareTo(LONGEST) <= 0);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Refuses a property that would have no effect.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkProperty(CollectionSchema schema) {
    String text = schema.layout().properties().get(PROPERTY);
    if (text != null && within(schema).isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot set '%s' to '%s'; expected an ISO 8601 duration from %s to P%dD, such as P30D"
              .formatted(PROPERTY, Printable.of(text), SHORTEST, LONGEST.toDays()));
    }
  }

  /** As {@link #checkProperty}, if a new schema has another value than the former. */
  public static void checkChange(CollectionSchema former, CollectionSchema next) {
    if (!Objects.equals(
        former.layout().properties().get(PROPERTY), next.layout().properties().get(PROPERTY))) {
      checkProperty(next);
    }
  }
}
