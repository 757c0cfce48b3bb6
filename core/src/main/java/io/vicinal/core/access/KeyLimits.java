package io.vicinal.core.access;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * For how long and how often an API key may be used.
 *
 * @param expiry empty if it does not expire
 * @param rate requests a second on each node; empty for any number
 */
public record KeyLimits(Optional<Expiry> expiry, OptionalInt rate) {
  /** Neither limit. */
  public static final KeyLimits NONE = new KeyLimits(Optional.empty(), OptionalInt.empty());

  /** The longest lifetime, and the longest overlap of a rotation. */
  public static final Duration LONGEST = Duration.ofDays(36_500);

  private static final int MAX_RATE = 1_000_000;

  /**
   * The end of a key.
   *
   * @param at the first instant at which it is refused
   * @param lifetime how long the next secret lasts, after a rotation
   */
  public record Expiry(Instant at, Duration lifetime) {}

  /** Refuses a rate out of range. */
  public KeyLimits {
    if (rate.isPresent() && (rate.getAsInt() < 1 || rate.getAsInt() > MAX_RATE)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a rate limit of %s; expected 1..%s requests a second, or 0 for none"
              .formatted(rate.getAsInt(), MAX_RATE));
    }
  }

  /** These limits with a lifetime that begins now. */
  public KeyLimits expiringIn(Duration lifetime, Instant now) {
    if (lifetime.compareTo(Duration.ofMillis(1)) < 0 || lifetime.compareTo(LONGEST) > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a key that expires in " + lifetime + "; expected more than 0 and at most 100 years");
    }
    Instant end = now.plus(lifetime).truncatedTo(ChronoUnit.MILLIS);
    return new KeyLimits(Optional.of(new Expiry(end, lifetime)), rate);
  }

  /** These limits without an expiry. */
  public KeyLimits neverExpiring() {
    return new KeyLimits(Optional.empty(), rate);
  }

  /** These limits with so many requests a second; 0 for any number. */
  public KeyLimits withRate(int perSecond) {
    return new KeyLimits(expiry, perSecond == 0 ? OptionalInt.empty() : OptionalInt.of(perSecond));
  }

  /** When the key expires, if it does. */
  public Optional<Instant> expiresAt() {
    return expiry.map(Expiry::at);
  }
}
