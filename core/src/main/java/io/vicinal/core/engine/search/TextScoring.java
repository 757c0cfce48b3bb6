package io.vicinal.core.engine.search;

import io.vicinal.core.text.TextStatistics;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * Gives the batches of text queries the statistics of the whole collection, which every shard then
 * scores by. That takes one more round, in which all shards count the terms of all these queries.
 */
public final class TextScoring {
  private TextScoring() {}

  /** The batches, with the statistics that they lacked. */
  public static List<QueryBatch> prepare(
      List<QueryBatch> batches, Function<List<FieldMatch>, List<TextStatistics>> termStatistics) {
    List<FieldMatch> texts = new ArrayList<>(0);
    for (QueryBatch batch : batches) {
      if (lacksStatistics(batch)) {
        texts.add(batch.match());
      }
    }
    if (texts.isEmpty()) {
      return batches;
    }
    Iterator<TextStatistics> counted = termStatistics.apply(texts).iterator();
    List<QueryBatch> prepared = new ArrayList<>(batches);
    prepared.replaceAll(
        batch -> lacksStatistics(batch) ? batch.scoredBy(counted.next().chosen()) : batch);
    return prepared;
  }

  private static boolean lacksStatistics(QueryBatch batch) {
    return batch.isText() && batch.statistics() == null;
  }
}
