package io.vicinal.core.remote;

import java.time.Duration;

/**
 * Says how long the client of an object store waits, in any cloud.
 *
 * @param silence how long the store may send nothing before an attempt fails
 * @param attempt how long one attempt may take, since sockets have no timeout for writes
 * @param longestPause between two attempts
 */
public record StoreTimes(Duration silence, Duration attempt, Duration longestPause) {
  /** The pause after the first attempt. Each later pause is about twice as long. */
  public static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  /** The times of uploads, backups and all other requests for which no search waits. */
  public static final StoreTimes PATIENT =
      new StoreTimes(Duration.ofSeconds(30), Duration.ofMinutes(3), Duration.ofSeconds(20));

  /** An answer that trickles in may take so many timeouts. */
  private static final int TIMEOUTS_OF_ATTEMPT = 5;

  /** The times of reads for which a search may be waiting. */
  public static StoreTimes prompt(Duration silence) {
    return new StoreTimes(
        silence, silence.multipliedBy(TIMEOUTS_OF_ATTEMPT), Duration.ofSeconds(1));
  }

  /** The pause after an attempt, of which the first is 1. */
  public Duration pauseAfter(int attempt) {
    Duration doubled = FIRST_PAUSE.multipliedBy(1L << Math.min(attempt - 1, Short.SIZE));
    return doubled.compareTo(longestPause) < 0 ? doubled : longestPause;
  }
}
