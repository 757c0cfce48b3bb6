package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a hybrid search over the shards of a collection. Each branch is merged over all shards
 * before branches are fused: ranks and distances are those of the whole collection. Only the
 * records that are returned are read.
 */
public final class HybridSearch {
  private HybridSearch() {}

  /**
   * Searches all branches in one call of the shards.
   *
   * @throws VicinalException if the request does not fit the schema
   */
  public static FusedResult run(FusedRequest request, CollectionSchema schema, HitSource shards) {
    request.check(schema);
    Highlighting highlighting = Highlighting.of(request, schema);
    List<QueryBatch> branches =
        highlighting.plain(request).searches().stream().map(QueryBatch::of).toList();
    try (RequestMeter hits = RequestMeter.current().part()) {
      return fuse(request, branches, hits.call(() -> shards.nearest(branches)), highlighting);
    }
  }

  private static FusedResult fuse(
      FusedRequest request,
      List<QueryBatch> branches,
      List<Hits> found,
      Highlighting highlighting) {
    BranchFusion fusion = new BranchFusion(request);
    List<String> plans = new ArrayList<>();
    long computations = 0;
    for (int b = 0; b < branches.size(); b++) {
      Hits hits = found.get(b);
      fusion.add(b, NearestSearch.within(branches.get(b).request().selection(), hits.nearest()));
      computations += hits.distanceComputations();
      plans.add("branch " + b + ": " + ShardPlan.describe(hits.plans()));
    }
    List<FusedNeighbor> neighbors =
        fusion.best().stream()
            .skip(request.offset())
            .limit(request.k())
            .map(hit -> highlighting.mark(hit.read()))
            .toList();
    return new FusedResult(neighbors, new SearchStatistics(computations, String.join("; ", plans)));
  }
}
