package io.vicinal.core.engine.search;

import io.vicinal.core.text.TextStatistics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Adds up the term statistics of shards. Thread safe. */
public final class StatisticsMerge implements ResultMerge<TextStatistics> {
  private final List<TextStatistics> sums;

  /** A merge for a number of queries. */
  public StatisticsMerge(int queries) {
    this.sums = new ArrayList<>(Collections.nCopies(queries, TextStatistics.NONE));
  }

  @Override
  public synchronized void add(int firstQuery, List<TextStatistics> results) {
    for (int i = 0; i < results.size(); i++) {
      sums.set(firstQuery + i, sums.get(firstQuery + i).plus(results.get(i)));
    }
  }

  @Override
  public synchronized List<TextStatistics> finish() {
    return new ArrayList<>(sums);
  }
}
