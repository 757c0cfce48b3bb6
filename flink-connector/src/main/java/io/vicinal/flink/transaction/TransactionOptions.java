package io.vicinal.flink.transaction;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.flink.connection.Ranges;
import java.io.Serializable;
import java.time.Duration;

/**
 * How an exactly-once sink commits.
 *
 * @param id tells the sink from others that write to the collection, and outlives its jobs
 * @param timeout how long staged batches wait for their commit
 * @param maxBytes beyond so many, the batches of a checkpoint become several transactions
 */
public record TransactionOptions(String id, Duration timeout, long maxBytes)
    implements Serializable {
  /** A day. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofDays(1);

  /** 64 MiB, which a node indexes in some tens of seconds. */
  public static final long DEFAULT_MAX_BYTES = 64L << 20;

  /** With room for what the node adds when it splits batches by shard. */
  private static final long MOST_BYTES = Staging.MAX_CHANGE_BYTES / 2;

  /** Refuses what a node would, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public TransactionOptions {
    TransactionId.checkWriter(id);
    TransactionId.checkWriter(heirOf(writer(id)));
    Ranges.within("transactionTimeout", timeout, Duration.ofSeconds(1), Staging.MAX_KEEP);
    Ranges.within("transactionBytes", maxBytes, 1L, MOST_BYTES);
  }

  /** The id under which the collection knows the sink. */
  String writer() {
    return writer(id);
  }

  /** The id under which a writer commits what its state holds of a former one. */
  static String heirOf(String writer) {
    return writer + "~";
  }

  private static String writer(String id) {
    return "flink/" + id;
  }
}
