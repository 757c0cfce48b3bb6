package io.vicinal.core.engine.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.core.vector.SharedWork;
import java.util.List;

/**
 * Searches one shard in this process, as of the moment when it was opened. Close it, or the memory
 * of what it sees stays. Thread safe.
 */
public interface ShardSearcher extends AutoCloseable {
  /**
   * The hits of each query, which depend on neither other shards nor threads.
   *
   * @param threads that may help with a long scan; they have the meter of the request
   * @throws VicinalException {@link ErrorCode#INVALID_FILTER}
   */
  List<Hits> nearest(QueryBatch batch, SharedWork threads);

  /** The hits of each query, found on the calling thread. */
  default List<Hits> nearest(QueryBatch batch) {
    return nearest(batch, SharedWork.onCaller("a search"));
  }

  /** Roughly how many distances one query of a batch takes. */
  long cost(QueryBatch batch);

  /** Counts the terms of a text in the live rows, on the calling thread. */
  TextStatistics termStatistics(FieldMatch match);

  /** Roughly how many distances take as long as {@link #termStatistics}. */
  long statisticsCost(FieldMatch match);

  /** The version of the records that it sees, which grows with every change of an open engine. */
  long version();

  /** After this, its hits cannot be read. */
  @Override
  void close();
}
