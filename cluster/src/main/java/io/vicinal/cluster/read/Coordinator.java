package io.vicinal.cluster.read;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ReadReport;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.BatchSearch;
import io.vicinal.core.engine.FusedSearch;
import io.vicinal.core.engine.NearestSearch;
import io.vicinal.core.engine.ShardReader;
import io.vicinal.core.engine.ShardSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/**
 * Runs a search over the shards of a collection: chooses the shards, brings them to the read level,
 * scatters, merges, and reports. Thread safe.
 *
 * @param spec of the collection
 * @param shards in their order
 * @param placement the shard of an id
 * @param view what is read of a shard
 * @param asked the options of the caller; without any, only explained searches have a report
 * @param searchers the threads for shards on this node
 */
public record Coordinator(
    CollectionSpec spec,
    List<ShardAccess> shards,
    ToIntFunction<RecordId> placement,
    Function<ShardAccess, ShardReader> view,
    Optional<ReadOptions> asked,
    Executor searchers) {
  /** Copies the list: a level that one way to a shard has reached holds for that way. */
  public Coordinator {
    shards = List.copyOf(shards);
  }

  /** See {@link VectorCollection#search}; the query is a vector. */
  public SearchResult search(SearchRequest request) {
    Scatter scatter = scatter(request.filter(), request.explained());
    List<ShardSearch> searches = new ArrayList<>();
    try {
      scatter.reads().forEach(shard -> searches.add(shard.openSearch(request)));
      SearchResult result = NearestSearch.run(request, spec.schema(), searches, searchers);
      return scatter.finish().map(result::with).orElse(result);
    } finally {
      searches.forEach(ShardSearch::close);
    }
  }

  /** See {@link VectorCollection#searchEach}. */
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    Scatter scatter = scatter(request.filter(), request.explained());
    List<SearchResult> results =
        BatchSearch.run(request, queries, spec.schema(), scatter.reads(), searchers);
    return scatter
        .finish()
        .map(report -> results.stream().map(each -> each.with(report)).toList())
        .orElse(results);
  }

  /** See {@link VectorCollection#searchFused}. */
  public FusedResult searchFused(FusedRequest request) {
    Scatter scatter = scatter(request.filter(), false);
    FusedResult result = FusedSearch.run(request, spec.schema(), scatter.reads(), searchers);
    return scatter.finish().map(result::with).orElse(result);
  }

  /**
   * Waits until some shards have reached the level, for a scan.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if one does not, whether or not searches
   *     may be partial
   */
  public void awaitLevel(IntPredicate wanted) {
    for (ShardRead read : reach(options(), wanted, false)) {
      read.failure()
          .ifPresent(
              failure -> {
                throw failure;
              });
    }
  }

  /**
   * On one shard a sequence number is a log position, which this node may be known to have. A sum
   * over several proves nothing about any of them (decision 0045).
   */
  private ReadOptions options() {
    ReadOptions options = asked.orElse(ReadOptions.DEFAULT);
    boolean hasWrite =
        options.after() == 0
            || (shards.size() == 1 && shards.get(0).appliedSequence() >= options.after());
    return hasWrite
        ? options
        : new ReadOptions(
            ReadLevel.LINEARIZABLE,
            Optional.empty(),
            0,
            options.shardTimeout(),
            options.partial(),
            options.cache());
  }

  private Scatter scatter(Optional<Filter> filter, boolean explained) {
    ReadOptions options = options();
    boolean reported = explained || asked.isPresent();
    Optional<Set<Integer>> chosen =
        shards.size() == 1
            ? Optional.empty()
            : filter.flatMap(new ShardPruning(spec.schema().idType(), placement)::shards);
    IntPredicate wanted = shard -> chosen.isEmpty() || chosen.get().contains(shard);
    List<ShardRead> reads = reach(options, wanted, reported);
    List<ShardRead> needed = new ArrayList<>();
    for (int shard = 0; shard < shards.size(); shard++) {
      if (wanted.test(shard)) {
        reads.get(shard).open(shards.get(shard), view);
        needed.add(reads.get(shard));
      }
    }
    return new Scatter(options.level(), reads, needed, reported);
  }

  /** All leaders are asked before the first is waited for. */
  private List<ShardRead> reach(ReadOptions options, IntPredicate wanted, boolean reported) {
    List<ShardRead> reads = new ArrayList<>();
    List<Runnable> waits = new ArrayList<>();
    for (int shard = 0; shard < shards.size(); shard++) {
      ShardRead read =
          new ShardRead(
              spec.name(), shard, options, new SearchTrace(reported, options.cache()), searchers);
      reads.add(read);
      if (wanted.test(shard)) {
        waits.add(read.reach(shards.get(shard)));
      }
    }
    waits.forEach(Runnable::run);
    return reads;
  }

  private record Scatter(
      ReadLevel level, List<ShardRead> reads, List<ShardRead> needed, boolean reported) {
    /** The report, if one is wanted. An answer of no shard at all is an error. */
    Optional<ReadReport> finish() {
      if (!reported) {
        return Optional.empty();
      }
      if (needed.stream().allMatch(read -> read.failure().isPresent())) {
        throw needed.get(0).failure().orElseThrow();
      }
      return Optional.of(new ReadReport(level, reads.stream().map(ShardRead::report).toList()));
    }
  }
}
