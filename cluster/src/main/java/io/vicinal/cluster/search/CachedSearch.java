package io.vicinal.cluster.search;

import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Selection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.size.HeapSize;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.core.engine.search.FieldMatch;
import io.vicinal.core.engine.search.Hit;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.ShardPlan;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The searches of a replica here, which ask the cache first. Thread safe. */
final class CachedSearch implements ShardSearcher {
  private static final long REQUEST_BYTES = 640;
  private static final long HIT_BYTES = 160;

  /** A literal of a few characters is an object of its own. */
  private static final long FILTER_CHARACTER_BYTES = 16;

  /** An answer is worth keeping if it took so many distances, and some more for each record. */
  private static final int LEAST_DISTANCES = 100;

  private static final int DISTANCES_PER_RECORD = 4;

  private static final List<ShardPlan> CACHED =
      List.of(new ShardPlan(0, "from the cache", List.of()));

  private final ShardSearcher search;
  private final SearchCache cache;
  private final Object replica;
  private final SearchTrace trace;

  CachedSearch(ShardSearcher search, SearchCache cache, Object replica, SearchTrace trace) {
    this.search = search;
    this.cache = cache;
    this.replica = replica;
    this.trace = trace;
  }

  @Override
  public List<Hits> nearest(QueryBatch batch, SharedWork threads) {
    Selection selection = batch.request().selection();
    // The scores of a text change with the writes to other shards.
    if (batch.isText()
        || selection.grouping().isPresent()
        || selection.mmr().isPresent()
        || batch.wanted() != selection.depth()) {
      trace.searched();
      return search.nearest(batch, threads);
    }
    Hits[] found = new Hits[batch.size()];
    List<Miss> misses = new ArrayList<>();
    List<SearchQuery> queries = new ArrayList<>();
    for (int i = 0; i < found.length; i++) {
      SearchRequest request = batch.request().withQuery(batch.queries().get(i));
      SearchCache.Key key = new SearchCache.Key(replica, request, batch.share());
      Optional<Hits> known = cache.find(key, version());
      if (known.isEmpty()) {
        misses.add(new Miss(i, key, request));
        queries.add(request.query());
      } else {
        found[i] =
            request.explained()
                ? search.nearest(batch.with(List.of(request.query())), threads).get(0)
                : known.get();
      }
    }
    if (!misses.isEmpty()) {
      trace.searched();
      Iterator<Hits> searched = search.nearest(batch.slice(queries), threads).iterator();
      for (Miss miss : misses) {
        found[miss.place()] = searched.next();
        offer(miss, found[miss.place()]);
      }
    }
    return List.of(found);
  }

  private record Miss(int place, SearchCache.Key key, SearchRequest request) {}

  private void offer(Miss miss, Hits found) {
    List<Hit> hits = found.nearest();
    if (found.distanceComputations() < LEAST_DISTANCES + (long) DISTANCES_PER_RECORD * hits.size()
        || !cache.isRepeated(miss.key(), version())) {
      return;
    }
    List<Hit> kept = new ArrayList<>();
    long bytes = bytes(miss.request());
    for (int i = 0; i < hits.size() && bytes <= cache.largestAnswer(); i++) {
      VectorRecord record = hits.get(i).read();
      kept.add(new CachedHit(hits.get(i).distance(), record));
      bytes += HIT_BYTES + HeapSize.of(record);
    }
    if (bytes <= cache.largestAnswer()) {
      Hits cached = new Hits(List.copyOf(kept), found.horizon(), 0, CACHED);
      cache.keep(miss.key(), new SearchCache.Answer(version(), cached, bytes));
    }
  }

  @Override
  public TextStatistics termStatistics(FieldMatch match) {
    trace.searched();
    return search.termStatistics(match);
  }

  @Override
  public long statisticsCost(FieldMatch match) {
    return search.statisticsCost(match);
  }

  @Override
  public long cost(QueryBatch batch) {
    return search.cost(batch);
  }

  @Override
  public long version() {
    return search.version();
  }

  @Override
  public void close() {
    search.close();
  }

  private static long bytes(SearchRequest request) {
    return REQUEST_BYTES
        + HeapSize.ofValue(request.query())
        + HeapSize.ofValue(request.projection().names())
        + FILTER_CHARACTER_BYTES * request.filter().map(f -> f.toString().length()).orElse(0);
  }
}
