package io.vicinal.cluster.search;

import io.vicinal.api.ReadOptions;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.search.remote.PeerHits;
import io.vicinal.cluster.search.remote.RemoteSearch;
import io.vicinal.cluster.search.remote.RemoteTarget;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.search.HitMerge;
import io.vicinal.core.engine.search.HitSource;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.LocalSearch;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.QueryShare;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.engine.search.TextScoring;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Sends batches to the open shards of a collection, and merges their hits. For the thread of the
 * call, which is the only one that waits for the network.
 *
 * <p>Other nodes are asked first, and work while this one searches its own shards.
 */
final class ScatterGather implements HitSource {
  private final List<ShardRead> shards;
  private final UnaryOperator<QueryBatch> routing;
  private final ReadOptions options;
  private final Executor pool;

  /**
   * A search of some shards.
   *
   * @param routing gives a batch its shards and their share
   */
  ScatterGather(
      List<ShardRead> shards,
      UnaryOperator<QueryBatch> routing,
      ReadOptions options,
      Executor pool) {
    this.shards = shards;
    this.routing = routing;
    this.options = options;
    this.pool = pool;
  }

  @Override
  public List<Hits> nearest(List<QueryBatch> wanted) {
    List<QueryBatch> batches = new ArrayList<>(TextScoring.prepare(wanted, this));
    batches.replaceAll(routing);
    List<Hits> found = round(batches);
    List<QueryBatch> again = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    int place = 0;
    for (QueryBatch batch : batches) {
      List<SearchQuery> fellShort = new ArrayList<>();
      for (SearchQuery query : batch.queries()) {
        if (found.get(place).fallsShortOf(batch.wanted())) {
          fellShort.add(query);
          places.add(place);
        }
        place++;
      }
      if (!fellShort.isEmpty()) {
        again.add(batch.with(fellShort).on(batch.shards(), QueryShare.WHOLE));
      }
    }
    if (!again.isEmpty()) {
      // All shards, since another node has merged the hits of its own.
      Iterator<Hits> whole = round(again).iterator();
      places.forEach(each -> found.set(each, whole.next().after(found.get(each))));
    }
    return found;
  }

  /** A timeout holds for each query and shard, so that those are then asked one by one. */
  private List<Hits> round(List<QueryBatch> batches) {
    if (options.shardTimeout().isEmpty()) {
      return gather(batches);
    }
    List<Hits> found = new ArrayList<>();
    for (QueryBatch batch : batches) {
      for (SearchQuery query : batch.queries()) {
        RequestMeter.current().requireWanted();
        found.addAll(gather(List.of(batch.with(List.of(query)))));
      }
    }
    return found;
  }

  private List<Hits> gather(List<QueryBatch> batches) {
    Map<ShardRead, ShardSearcher> here = new LinkedHashMap<>();
    Map<RemoteTarget, ShardRead> elsewhere = new LinkedHashMap<>();
    for (ShardRead shard : shards) {
      if (shards.size() == 1 || batches.stream().anyMatch(batch -> batch.asks(shard.number()))) {
        shard.local().ifPresent(searcher -> here.put(shard, searcher));
        shard.remote().ifPresent(target -> elsewhere.put(target, shard));
      }
    }
    List<CompletableFuture<Optional<PeerHits>>> answers = new ArrayList<>();
    if (!elsewhere.isEmpty()) {
      RemoteSearch.ask(List.copyOf(elsewhere.keySet()), batches, options)
          .forEach(
              (target, hits) ->
                  answers.add(Objects.requireNonNull(elsewhere.get(target)).answer(hits)));
    }
    HitMerge merge = new HitMerge(batches);
    if (options.partial() || options.shardTimeout().isPresent()) {
      searchApart(here, batches, merge);
    } else {
      Map<Integer, ShardSearcher> numbered = new TreeMap<>();
      here.forEach((shard, searcher) -> numbered.put(shard.number(), searcher));
      LocalSearch.of(numbered, pool).addTo(merge, batches);
    }
    if (!answers.isEmpty()) {
      PeerHits.addAll(
          answers.stream().flatMap(each -> FutureValue.of(each).stream()).toList(), merge);
    }
    return merge.finish();
  }

  /** Each shard may fail or time out by itself. */
  private void searchApart(
      Map<ShardRead, ShardSearcher> here, List<QueryBatch> batches, HitMerge merge) {
    List<CompletableFuture<Optional<List<Hits>>>> found = new ArrayList<>();
    here.forEach(
        (shard, searcher) ->
            found.add(
                shard.later(
                    () -> LocalSearch.of(Map.of(shard.number(), searcher), pool).nearest(batches),
                    pool)));
    // Fails only when all have ended: the caller then closes what they read.
    FutureValue.of(CompletableFuture.allOf(found.toArray(CompletableFuture[]::new)));
    found.forEach(each -> each.join().ifPresent(hits -> merge.add(0, hits)));
  }
}
