package io.vicinal.api;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A rate limit asks for a pause, and the request had no effect. The limit is that of an API key, or
 * of an embedding endpoint. The code is {@link ErrorCode#OVERLOADED}, which clients of every
 * release retry.
 */
public final class RateLimitedException extends VicinalException {
  private static final long serialVersionUID = 1L;

  private final Duration retryAfter;

  /** A refusal after which the client is to wait for so long. */
  public RateLimitedException(String message, Duration retryAfter) {
    super(ErrorCode.OVERLOADED, message);
    this.retryAfter = retryAfter;
  }

  /** How long to wait, if an error is such a refusal or passes one on under the same code. */
  public static Optional<Duration> retryAfter(@Nullable Throwable error) {
    if (error instanceof RateLimitedException limited) {
      return Optional.of(limited.retryAfter);
    }
    return error instanceof VicinalException known && known.code() == ErrorCode.OVERLOADED
        ? retryAfter(known.getCause())
        : Optional.empty();
  }
}
