package io.vicinal.core.transaction;

import java.util.OptionalLong;

/**
 * Holds the time of a shard, which its log alone advances, so that every replica has the same.
 *
 * @param micros the latest time that an entry has had, since 1970; 0 if none has had one
 * @param isExact whether no change is later. Older releases log no times, and a restore has none
 */
public record LogTime(long micros, boolean isExact) {
  /** Before the first entry with a time. */
  public static final LogTime NONE = new LogTime(0, false);

  /** After a change, whose node may have a clock that lags. */
  public LogTime after(OptionalLong time) {
    return new LogTime(Math.max(micros, time.orElse(0)), time.isPresent());
  }
}
