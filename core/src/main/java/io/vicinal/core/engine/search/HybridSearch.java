package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.search.RerankGuard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a hybrid search over the shards of a collection. Each branch is merged over all shards
 * before branches are fused: ranks and distances are those of the whole collection. Only the
 * records that are returned are read.
 */
public final class HybridSearch {
  private HybridSearch() {}

  /**
   * Searches all branches together, in one call of the shards unless the request groups.
   *
   * @throws VicinalException if the request does not fit the schema
   */
  public static FusedResult run(FusedRequest request, CollectionSchema schema, HitSource shards) {
    request.check(schema);
    RerankGuard.requireAbsent(request.rerank());
    Highlighting highlighting = Highlighting.of(request, schema);
    List<BranchSearch> branches =
        highlighting.plain(request).searches().stream()
            .map(search -> new BranchSearch(search, schema))
            .toList();
    try (RequestMeter hits = RequestMeter.current().part()) {
      for (List<BranchSearch> asking = branches; !asking.isEmpty(); ) {
        hits.requireWanted();
        List<QueryBatch> batches = asking.stream().map(BranchSearch::nextRound).toList();
        Iterator<Hits> found = hits.call(() -> shards.nearest(batches)).iterator();
        asking.forEach(branch -> branch.take(found.next()));
        asking = asking.stream().filter(branch -> !branch.isDone()).toList();
      }
      return fuse(request, branches, highlighting);
    }
  }

  private static FusedResult fuse(
      FusedRequest request, List<BranchSearch> branches, Highlighting highlighting) {
    Stream<HybridHit> rows =
        BranchFusion.score(request, branches, BranchSearch::rows, Hit::id).values().stream()
            .sorted(HybridHit.BEST);
    if (request.grouping().isEmpty()) {
      return new FusedResult(read(page(request, rows), highlighting), statistics(branches));
    }
    int size = request.grouping().get().size();
    List<FusedGroup> groups =
        page(request, rankGroups(request, branches, rows))
            .map(each ->
                new FusedGroup(
                    each.value(),
                    each.score(),
                    read(each.rows().stream().limit(size), highlighting)))
            .toList();
    return FusedResult.ofGroups(groups, statistics(branches));
  }

  private record RankedGroup(Optional<Object> value, double score, List<HybridHit> rows) {}

  /** Groups of equal scores stay in the order of their best rows. */
  private static Stream<RankedGroup> rankGroups(
      FusedRequest request, List<BranchSearch> branches, Stream<HybridHit> bestFirst) {
    Map<Optional<Object>, HybridHit> scored =
        BranchFusion.score(request, branches, BranchSearch::firstRowsOfGroups, Hit::group);
    List<RankedGroup> groups = new ArrayList<>();
    bestFirst
        .collect(Collectors.groupingBy(HybridHit::group, LinkedHashMap::new, Collectors.toList()))
        .forEach((value, rows) ->
            groups.add(
                new RankedGroup(value, Objects.requireNonNull(scored.get(value)).score(), rows)));
    return groups.stream().sorted(Comparator.comparingDouble(RankedGroup::score).reversed());
  }

  private static List<FusedNeighbor> read(Stream<HybridHit> rows, Highlighting highlighting) {
    return rows.map(row -> highlighting.mark(row.read())).toList();
  }

  private static <T> Stream<T> page(FusedRequest request, Stream<T> ranking) {
    return ranking.skip(request.offset()).limit(request.k());
  }

  private static SearchStatistics statistics(List<BranchSearch> branches) {
    return new SearchStatistics(
        branches.stream().mapToLong(BranchSearch::distanceComputations).sum(),
        IntStream.range(0, branches.size())
            .mapToObj(b -> "branch " + b + ": " + branches.get(b).plan())
            .collect(Collectors.joining("; ")));
  }
}
