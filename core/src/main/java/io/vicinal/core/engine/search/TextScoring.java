package io.vicinal.core.engine.search;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Gives the batches of text queries the statistics of the whole collection, which every shard then
 * scores by. That takes one more round, in which all shards count the terms of all these queries.
 */
public final class TextScoring {
  private TextScoring() {}

  /** The batches, with the statistics that they lacked. */
  public static List<QueryBatch> prepare(List<QueryBatch> batches, HitSource shards) {
    List<QueryBatch> counts = new ArrayList<>(0);
    for (QueryBatch batch : batches) {
      if (lacksStatistics(batch)) {
        counts.add(batch.counting());
      }
    }
    if (counts.isEmpty()) {
      return batches;
    }
    Iterator<Hits> counted = shards.nearest(counts).iterator();
    List<QueryBatch> prepared = new ArrayList<>(batches);
    prepared.replaceAll(
        batch -> lacksStatistics(batch) ? batch.scoredBy(counted.next().statistics()) : batch);
    return prepared;
  }

  private static boolean lacksStatistics(QueryBatch batch) {
    return batch.isText() && !batch.isCounting() && batch.statistics() == null;
  }
}
