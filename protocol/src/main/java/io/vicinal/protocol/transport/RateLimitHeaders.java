package io.vicinal.protocol.transport;

import io.vicinal.protocol.transaction.StageAcknowledgement;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The headers by which clients wait for the rate limit of their API key, or of an endpoint. */
public final class RateLimitHeaders {
  /** Of a refusal for a rate limit, and of no other: the milliseconds to wait. */
  public static final String RETRY_AFTER_MILLIS = "x-vicinal-retry-after-ms";

  /**
   * Of a DoPut, with any value: the client takes {@link StageAcknowledgement#HEARTBEAT} between
   * acknowledgements, while a batch waits for its turn.
   */
  public static final String HEARTBEATS = "x-vicinal-heartbeats";

  private RateLimitHeaders() {}

  /** The value of {@link #RETRY_AFTER_MILLIS}, if it is there and is one. */
  public static Optional<Duration> retryAfter(@Nullable String value) {
    return Optional.ofNullable(value)
        .filter(text -> text.matches("[0-9]{1,9}"))
        .map(text -> Duration.ofMillis(Long.parseLong(text)));
  }
}
