package io.vicinal.core.engine.search;

import java.util.List;

/**
 * Merges the results of shards as they arrive, in any order. Thread safe.
 *
 * @param <R> the result of one query
 */
public interface ResultMerge<R> {
  /** Adds the results of consecutive queries. */
  void add(int firstQuery, List<R> results);

  /** The merged result of each query, in a list that the caller may change. */
  List<R> finish();
}
