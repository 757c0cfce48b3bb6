package io.vicinal.flink.connection;

import io.vicinal.api.ErrorCode;
import java.io.Serializable;
import java.time.Duration;

/**
 * How long a node may be away.
 *
 * @param retryTimeout from the first failure without an answer since to giving up
 * @param requestTimeout the longest silence of a node that owes an answer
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
