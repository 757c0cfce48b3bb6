package io.vicinal.cluster.search;

import io.vicinal.api.ReadOptions;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.search.remote.PeerResults;
import io.vicinal.cluster.search.remote.RemoteSearch;
import io.vicinal.cluster.search.remote.RemoteTarget;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.search.FieldMatch;
import io.vicinal.core.engine.search.HitMerge;
import io.vicinal.core.engine.search.HitSource;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.LocalSearch;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.QueryShare;
import io.vicinal.core.engine.search.ResultMerge;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.engine.search.StatisticsMerge;
import io.vicinal.core.engine.search.TextScoring;
import io.vicinal.core.text.TextStatistics;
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
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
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
    List<QueryBatch> batches = new ArrayList<>(TextScoring.prepare(wanted, this::termStatistics));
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
      return search(batches);
    }
    List<Hits> found = new ArrayList<>();
    for (QueryBatch batch : batches) {
      for (SearchQuery query : batch.queries()) {
        RequestMeter.current().requireWanted();
        found.addAll(search(List.of(batch.with(List.of(query)))));
      }
    }
    return found;
  }

  private List<Hits> search(List<QueryBatch> batches) {
    return gather(
        shard -> batches.stream().anyMatch(batch -> batch.asks(shard)),
        () -> new HitMerge(batches),
        (local, merge) -> local.addTo(merge, batches),
        targets -> RemoteSearch.nearest(targets, batches, options));
  }

  /**
   * Every open shard counts the terms. A timeout holds for each text, as it does for each query.
   */
  private List<TextStatistics> termStatistics(List<FieldMatch> texts) {
    if (options.shardTimeout().isPresent() && texts.size() > 1) {
      return texts.stream().map(text -> termStatistics(List.of(text)).get(0)).toList();
    }
    RequestMeter.current().requireWanted();
    return gather(
        shard -> true,
        () -> new StatisticsMerge(texts.size()),
        (local, merge) -> merge.add(0, local.termStatistics(texts)),
        targets -> RemoteSearch.termStatistics(targets, texts, options));
  }

  /** Asks some shards, by one call for those on this node and another for the rest. */
  private <R> List<R> gather(
      IntPredicate isAsked,
      Supplier<ResultMerge<R>> merges,
      BiConsumer<LocalSearch, ResultMerge<R>> local,
      Function<List<RemoteTarget>, Map<RemoteTarget, CompletableFuture<PeerResults<R>>>> remote) {
    Map<ShardRead, ShardSearcher> here = new LinkedHashMap<>();
    Map<RemoteTarget, ShardRead> elsewhere = new LinkedHashMap<>();
    for (ShardRead shard : shards) {
      if (shards.size() == 1 || isAsked.test(shard.number())) {
        shard.local().ifPresent(searcher -> here.put(shard, searcher));
        shard.remote().ifPresent(target -> elsewhere.put(target, shard));
      }
    }
    List<CompletableFuture<Optional<PeerResults<R>>>> answers = new ArrayList<>();
    if (!elsewhere.isEmpty()) {
      remote
          .apply(List.copyOf(elsewhere.keySet()))
          .forEach((target, hits) ->
              answers.add(Objects.requireNonNull(elsewhere.get(target)).answer(hits)));
    }
    ResultMerge<R> merge = merges.get();
    if (options.partial() || options.shardTimeout().isPresent()) {
      askApart(here, merges, local).forEach(results -> merge.add(0, results));
    } else {
      Map<Integer, ShardSearcher> numbered = new TreeMap<>();
      here.forEach((shard, searcher) -> numbered.put(shard.number(), searcher));
      local.accept(LocalSearch.of(numbered, pool), merge);
    }
    if (!answers.isEmpty()) {
      PeerResults.addAll(
          answers.stream().flatMap(each -> FutureValue.of(each).stream()).toList(), merge);
    }
    return merge.finish();
  }

  /** Each shard may fail or time out by itself. */
  private <R> List<List<R>> askApart(
      Map<ShardRead, ShardSearcher> here,
      Supplier<ResultMerge<R>> merges,
      BiConsumer<LocalSearch, ResultMerge<R>> local) {
    List<CompletableFuture<Optional<List<R>>>> found = new ArrayList<>();
    here.forEach((shard, searcher) ->
        found.add(
            shard.later(
                () -> {
                  ResultMerge<R> own = merges.get();
                  local.accept(LocalSearch.of(Map.of(shard.number(), searcher), pool), own);
                  return own.finish();
                },
                pool)));
    // Fails only when all have ended: the caller then closes what they read.
    FutureValue.of(CompletableFuture.allOf(found.toArray(CompletableFuture[]::new)));
    return found.stream().flatMap(each -> each.join().stream()).toList();
  }
}
