package io.vicinal.flink.batch;

import io.vicinal.api.ErrorCode;
import io.vicinal.flink.connection.Ranges;
import java.io.Serializable;
import java.time.Duration;

/**
 * What is sent together: a batch goes out when it has so many rows or bytes, or is so old.
 *
 * @param rows 1 or more
 * @param bytes 1 or more
 * @param interval above 0
 * @param maxInFlight batches without acknowledgement, 1 or more; the stream waits beyond that
 */
public record Batching(int rows, long bytes, Duration interval, int maxInFlight)
    implements Serializable {
  /** 1,000 rows, 4 MiB, a second, and four in flight. */
  public static final Batching DEFAULT = new Batching(1_000, 4 << 20, Duration.ofSeconds(1), 4);

  /** Refuses other values, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public Batching {
    Ranges.atLeast("batchRows", rows, 1);
    Ranges.atLeast("batchBytes", bytes, 1L);
    Ranges.atLeast("flushInterval", interval, Duration.ofMillis(1));
    Ranges.atLeast("maxInFlight", maxInFlight, 1);
  }
}
