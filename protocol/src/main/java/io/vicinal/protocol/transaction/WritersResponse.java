package io.vicinal.protocol.transaction;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The writers of a collection's transactions, ordered by name.
 *
 * @param staged what waits for a commit on the node that was asked; absent if it lacks the first
 *     shard, which alone knows all batches
 */
public record WritersResponse(List<Writer> writers, @Nullable Staged staged) {
  /**
   * A writer.
   *
   * @param number of its last transaction; 0 before the first
   * @param epoch of its latest claim; 0 if it was never claimed
   * @param idleMillis since this node saw that transaction, or opened the first shard; absent
   *     without either
   * @param properties of that transaction; absent if it has none
   */
  public record Writer(
      String writer,
      long number,
      long epoch,
      @Nullable Long idleMillis,
      @Nullable Map<String, String> properties) {}

  /** Staged batches, with the age of the oldest. */
  public record Staged(long batches, long bytes, long oldestMillis) {}

  /** Lists the ids of the writers that a request has deleted, in order. */
  public record Deleted(List<String> deleted) {}
}
