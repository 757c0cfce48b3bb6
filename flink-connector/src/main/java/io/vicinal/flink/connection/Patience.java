package io.vicinal.flink.connection;

import io.vicinal.api.ErrorCode;
import java.io.Serializable;
import java.time.Duration;

/**
 * Holds the timeouts of calls to a node. Serialized job graphs contain the name of this record.
 *
 * @param retryTimeout how long calls are retried after the first of consecutive failures
 * @param requestTimeout how long a node may stay silent during a request
 */
public record Patience(Duration retryTimeout, Duration requestTimeout) implements Serializable {
  /** Five minutes, and 30 seconds. */
  public static final Patience DEFAULT =
      new Patience(Duration.ofMinutes(5), Duration.ofSeconds(30));

  /** Two minutes, and 30 seconds: over before Flink gives up an asynchronous call, at three. */
  public static final Patience OF_JOINS =
      new Patience(Duration.ofMinutes(2), DEFAULT.requestTimeout());

  /** Refuses what is too short, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public Patience {
    Ranges.atLeast("retryTimeout", retryTimeout, Duration.ZERO);
    Ranges.atLeast("requestTimeout", requestTimeout, Duration.ofMillis(1));
  }
}
