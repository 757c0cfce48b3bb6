package io.vicinal.kafka.options;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;

/**
 * Limits a batch. The messages of a partition are committed as soon as they reach any limit.
 *
 * @param rows messages, 1 to {@value #MAX_ROWS}
 * @param bytes of their changes, 1 to {@value #MAX_BYTES}. A single change that is larger is a bad
 *     message, so a batch stays below twice as many
 * @param interval since the first of them came
 */
public record BatchLimits(int rows, int bytes, Duration interval) {
  /** Larger batches are no faster, and other writes to a shard wait while one is indexed. */
  public static final int MAX_ROWS = 32_000;

  /** A node receives 64 MiB at once. */
  public static final int MAX_BYTES = 16 << 20;

  /** 1,000 rows, 4 MiB, 200 ms. */
  public static final BatchLimits DEFAULT = new BatchLimits(1000, 4 << 20, Duration.ofMillis(200));

  /** Refuses other values, with {@link ErrorCode#INVALID_CONFIGURATION}. */
  public BatchLimits {
    check(rows, "rows", MAX_ROWS);
    check(bytes, "bytes", MAX_BYTES);
  }

  private static void check(int value, String unit, int most) {
    if (value < 1 || value > most) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "batches of %d %s; expected 1 to %d".formatted(value, unit, most));
    }
  }
}
