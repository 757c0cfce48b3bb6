package io.vicinal.formats.value;

import java.math.BigDecimal;
import java.time.temporal.ChronoUnit;

/**
 * Holds a time of day as the count that was sent, with the unit from its schema. A time column
 * stores the time, and any other column stores the count.
 */
public final class TimeOfDayCount extends BigDecimal {
  private static final long serialVersionUID = 1L;

  private final ChronoUnit unit;

  TimeOfDayCount(long count, ChronoUnit unit) {
    super(count);
    this.unit = unit;
  }

  /** Returns the unit of the count. */
  public ChronoUnit unit() {
    return unit;
  }
}
