package io.vicinal.flink.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/** Refuses options outside their ranges, all in the same words. */
public final class Ranges {
  private Ranges() {}

  /**
   * Refuses a number or a duration that is less than the least.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static <T extends Comparable<T>> void atLeast(String name, T value, T least) {
    if (value.compareTo(least) < 0) {
      throw refusal(name, value, least + " or more");
    }
  }

  /** As {@link #atLeast}, also for one that is more than the most. */
  public static <T extends Comparable<T>> void within(String name, T value, T least, T most) {
    if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
      throw refusal(name, value, least + " to " + most);
    }
  }

  private static VicinalException refusal(String name, Object value, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "option " + name + " is " + value + "; expected " + expected);
  }
}
