package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * A property of a collection that holds an ISO 8601 duration.
 *
 * @param shortest the least that it may be; the most is ten years
 */
record DurationProperty(String key, Duration shortest) {
  private static final Duration LONGEST = Duration.ofDays(3650);

  Optional<String> text(CollectionSchema schema) {
    return Optional.ofNullable(schema.layout().properties().get(key));
  }

  /** Empty also for a text that is no such duration: earlier releases kept any. */
  Optional<Duration> value(CollectionSchema schema) {
    try {
      return text(schema)
          .map(Duration::parse)
          .filter(time -> time.compareTo(shortest) >= 0 && time.compareTo(LONGEST) <= 0);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Refuses a text that has no {@link #value}. */
  void check(CollectionSchema schema, String example) {
    if (value(schema).isEmpty()) {
      refuseIfSet(
          schema,
          "an ISO 8601 duration from %s to P%dD, such as %s"
              .formatted(shortest, LONGEST.toDays(), example));
    }
  }

  void refuseIfSet(CollectionSchema schema, String expected) {
    Optional<String> text = text(schema);
    if (text.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot set '%s' to '%s'; expected %s"
              .formatted(key, Printable.of(text.get()), expected));
    }
  }
}
