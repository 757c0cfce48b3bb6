package io.vicinal.core.engine.search;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges the hits of shards as they arrive, so that a search holds k hits a query however many
 * shards it asks. The order of arrival makes no difference. Thread safe.
 */
public final class HitMerge implements ResultMerge<Hits> {
  /** A shard's plan in a list; the queries of a batch share its text. */
  private static final long PLAN_BYTES = 56;

  private static final long EXPLANATION_BYTES = 512;

  private final RequestMeter meter = RequestMeter.current();
  private final List<Query> queries = new ArrayList<>();

  /** A merge that numbers the queries through all batches, and charges the current request. */
  public HitMerge(List<QueryBatch> batches) {
    for (QueryBatch batch : batches) {
      for (int i = 0; i < batch.size(); i++) {
        queries.add(new Query(batch.wanted()));
      }
    }
  }

  @Override
  public synchronized void add(int firstQuery, List<Hits> found) {
    long bytes = 0;
    for (int i = 0; i < found.size(); i++) {
      bytes += queries.get(firstQuery + i).add(found.get(i));
    }
    meter.take(bytes);
  }

  @Override
  public synchronized List<Hits> finish() {
    List<Hits> merged = new ArrayList<>(queries.size());
    for (Query query : queries) {
      query.plans.sort((one, other) -> Integer.compare(one.shard(), other.shard()));
      merged.add(new Hits(query.top.list(), query.horizon, query.distances, query.plans));
    }
    return merged;
  }

  private static final class Query {
    final TopHits top;
    final List<ShardPlan> plans = new ArrayList<>();
    float horizon = Hits.COMPLETE;
    long distances;

    Query(int wanted) {
      this.top = new TopHits(wanted);
    }

    long add(Hits hits) {
      horizon = Math.min(horizon, hits.horizon());
      distances += hits.distanceComputations();
      long bytes = top.add(hits.nearest());
      for (ShardPlan plan : hits.plans()) {
        plans.add(plan);
        bytes += PLAN_BYTES + EXPLANATION_BYTES * plan.segments().size();
      }
      return bytes;
    }
  }
}
