package io.vicinal.api;

/** What a shard contributed to a search, from the cheapest to the worst. */
public enum ShardOutcome {
  /** It was not asked: the filter names ids, none of which belongs to it. */
  SKIPPED,
  /** The replica had the answer in its cache. A search that is explained is run all the same. */
  CACHED,
  /** The replica searched its records. */
  SEARCHED,
  /** It failed or timed out: the answer lacks some or all of its records. */
  MISSING
}
