package io.vicinal.formats.value;

import java.time.Instant;

/**
 * Holds a timestamp whose type has no time zone. A temporal column applies the option {@code
 * time-zone}. Without that option, and in any other column, the timestamp is read as UTC.
 */
public record ZonelessTime(Instant inUtc) {
  /** Any other value as it is. */
  public static Object asInstant(Object value) {
    return value instanceof ZonelessTime time ? time.inUtc : value;
  }

  @Override
  public String toString() {
    return inUtc.toString();
  }
}
