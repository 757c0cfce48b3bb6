package io.vicinal.spark.neighbors;

import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;

/**
 * Queries, each with its neighbours. For one thread; a row is valid until the next of its kind is
 * asked for.
 */
public interface NeighborCursor {
  /** Goes on to the next query, with neighbours or without; null after the last. */
  @Nullable InternalRow nextQuery();

  /**
   * The next neighbour of that query, nearest first; null after its last. It begins with the
   * {@linkplain JoinParts#neighbor columns of a neighbour}, and may have more.
   */
  @Nullable InternalRow nextNeighbor();
}
