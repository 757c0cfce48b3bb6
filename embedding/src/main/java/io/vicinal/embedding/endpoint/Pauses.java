package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import java.net.http.HttpHeaders;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pause that an endpoint has asked for, and passes it on to callers. Thread-safe.
 *
 * <p>Callers wait out a {@link RateLimitedException} without a timeout. An endpoint whose quota is
 * used up for the month asks for one pause after another, so pauses without a completed call in
 * between become an ordinary outage after {@link #LONGEST_SERIES}.
 */
final class Pauses {
  private static final Duration LONGEST_SERIES = Duration.ofMinutes(10);

  /** A pause that begins later than this after the last one's end begins a new series. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(2);

  private record Pause(Refusal reason, Instant seriesStart, Instant end) {}

  private final EndpointTarget endpoint;
  private final Clock clock;
  private @Nullable Pause last;

  Pauses(EndpointTarget endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.clock = clock;
  }

  /** Throws while a pause lasts. */
  synchronized void requireOver() {
    Instant now = clock.instant();
    if (last != null && now.isBefore(last.end())) {
      throw error(
          last,
          now,
          "the endpoint responded with %d, and asked for no request until %s. Try again then"
              .formatted(last.reason().status(), last.end()));
    }
  }

  /** Ends the series, unless the success is of a request that was sent before a pause began. */
  synchronized void noteSuccess() {
    if (last != null && !clock.instant().isBefore(last.end())) {
      last = null;
    }
  }

  /** The error of a refusal. If its headers ask for a pause, that begins now. */
  synchronized VicinalException noteFailure(Refusal refusal, HttpHeaders headers) {
    Instant now = clock.instant();
    Optional<Duration> wait = RetryAfter.in(headers, now);
    if (wait.isEmpty() || refusal.code() == ErrorCode.INVALID_CONFIGURATION) {
      return endpoint.failure(refusal.code(), refusal.explain());
    }
    Instant seriesStart =
        last != null && now.isBefore(last.end().plus(LONGEST_GAP)) ? last.seriesStart() : now;
    last = new Pause(refusal, seriesStart, now.plus(wait.get()));
    return error(last, now, refusal.explain());
  }

  private VicinalException error(Pause pause, Instant now, String problem) {
    if (pause.reason().isDenial() || now.isAfter(pause.seriesStart().plus(LONGEST_SERIES))) {
      return endpoint.failure(pause.reason().code(), problem);
    }
    // Rounded up, since the pause travels to clients in whole milliseconds.
    long millis = Duration.between(now, pause.end()).plusNanos(999_999).toMillis();
    return new RateLimitedException(endpoint.message(problem), Duration.ofMillis(millis));
  }
}
