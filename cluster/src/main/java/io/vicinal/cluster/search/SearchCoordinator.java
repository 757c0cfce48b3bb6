package io.vicinal.cluster.search;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ReadReport;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.transaction.AtomicRead;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.search.HitSource;
import io.vicinal.core.engine.search.HybridSearch;
import io.vicinal.core.engine.search.NearestSearch;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.ReadOvertakenException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a search over the shards of a collection: chooses the shards, brings them to the read level,
 * scatters, merges, and reports. Thread safe.
 *
 * @param spec of the collection
 * @param version of that specification's schema
 * @param shards in their order
 * @param snapshot the reader of each shard, if a snapshot is read
 * @param asked the options of the caller; without any, only explained searches have a report
 * @param searchers the threads for shards on this node
 */
public record SearchCoordinator(
    CollectionSpec spec,
    SchemaVersion version,
    List<ShardAccess> shards,
    Optional<Function<ShardAccess, ShardReader>> snapshot,
    Optional<ReadOptions> asked,
    Executor searchers) {
  /** Copies the list: a level that one way to a shard has reached holds for that way. */
  public SearchCoordinator {
    shards = List.copyOf(shards);
  }

  /** See {@link VectorCollection#searchAll}; the queries are vectors. */
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    if (requests.isEmpty()) {
      return List.of();
    }
    return scatter(
        requests,
        source -> NearestSearch.run(requests, spec.schema(), source),
        (results, report) -> results.stream().map(each -> each.with(report)).toList());
  }

  /** See {@link VectorCollection#searchFused}. */
  public FusedResult searchFused(FusedRequest request) {
    return scatter(
        request.searches(),
        source -> HybridSearch.run(request, spec.schema(), source),
        FusedResult::with);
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
          .ifPresent(failure -> {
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
        options.after() == 0 || (shards.size() == 1 && shards.get(0).hasWrite(options.after()));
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

  private <T> T scatter(
      List<SearchRequest> requests,
      Function<HitSource, T> search,
      BiFunction<T, ReadReport, T> withReport) {
    ReadOptions options = options();
    boolean reported = asked.isPresent() || requests.stream().anyMatch(SearchRequest::explained);
    SearchRouting routing = new SearchRouting(spec);
    Optional<Set<Integer>> chosen = routing.shardsOf(requests);
    List<ShardRead> reads =
        reach(
            requests.size() > SearchCache.MOST_TOGETHER ? options.withoutCache() : options,
            shard -> chosen.isEmpty() || chosen.get().contains(shard),
            reported);
    List<ShardRead> needed =
        chosen.map(some -> some.stream().map(reads::get).toList()).orElse(reads);
    HitSource source = new ScatterGather(needed, routing::route, options, searchers);
    T result = atOneCommit(needed, options, () -> search.apply(source));
    if (!reported) {
      return result;
    }
    if (needed.stream().allMatch(read -> read.failure().isPresent())) {
      throw needed.get(0).failure().orElseThrow();
    }
    return withReport.apply(
        result, new ReadReport(options.level(), reads.stream().map(ShardRead::report).toList()));
  }

  /** Opens the shards so that those which answer show the same transactions, and searches. */
  private <T> T atOneCommit(List<ShardRead> needed, ReadOptions options, Supplier<T> search) {
    if (snapshot.isPresent() || needed.size() == 1) {
      return whileOpen(needed, snapshot.orElse(ShardAccess::reader), search);
    }
    AtomicRead how =
        options.level() == ReadLevel.LINEARIZABLE ? AtomicRead.LATEST : AtomicRead.WITHOUT_WAITING;
    return how.at(
        () -> needed.stream().flatMap(read -> read.commits().stream()).toList(),
        () -> askCommits(needed.stream(), 0),
        point -> {
          askCommits(needed.stream().filter(read -> isBehind(read, point)), point.commit());
          T result = whileOpen(needed, shard -> shard.reader(point), search);
          if (point.isGuess() && needed.stream().anyMatch(read -> read.failure().isPresent())) {
            requireNotHeldBack(needed, point);
          }
          return result;
        });
  }

  private <T> T whileOpen(
      List<ShardRead> reads, Function<ShardAccess, ShardReader> view, Supplier<T> search) {
    try {
      reads.forEach(read -> read.open(shard -> view.apply(shard).as(version)));
      return search.get();
    } finally {
      reads.forEach(ShardRead::close);
    }
  }

  /** What was last heard of a shard that turned out missing must hide no commit of the others. */
  private static void requireNotHeldBack(List<ShardRead> reads, ReadPoint point) {
    long everywhere =
        reads.stream()
            .flatMap(read -> read.commits().stream())
            .mapToLong(CommitRange::newest)
            .min()
            .orElse(point.commit());
    if (everywhere > point.commit()) {
      throw new ReadOvertakenException(point.commit(), everywhere);
    }
  }

  private static boolean isBehind(ShardRead read, ReadPoint point) {
    return read.commits().filter(range -> range.newest() < point.commit()).isPresent();
  }

  private static List<CommitRange> askCommits(Stream<ShardRead> reads, long atLeast) {
    List<CompletableFuture<Optional<CommitRange>>> answers =
        reads.map(read -> read.askCommits(atLeast)).toList();
    return answers.stream().flatMap(answer -> FutureValue.of(answer).stream()).toList();
  }

  /** All leaders are asked before the first is waited for. */
  private List<ShardRead> reach(ReadOptions options, IntPredicate wanted, boolean reported) {
    List<ShardRead> reads = new ArrayList<>();
    List<CompletableFuture<?>> waits = new ArrayList<>();
    for (int shard = 0; shard < shards.size(); shard++) {
      reads.add(read(shard, options, reported));
    }
    if (options.level() == ReadLevel.LINEARIZABLE
        && snapshot.isEmpty()
        && spec.schema().hasMutablePartitionKey()) {
      awaitDecided(IntStream.range(0, shards.size()).filter(wanted).mapToObj(reads::get), options);
    }
    for (int shard = 0; shard < shards.size(); shard++) {
      if (wanted.test(shard)) {
        waits.add(reads.get(shard).reach());
      }
    }
    waits.forEach(FutureValue::of);
    return reads;
  }

  /** An earlier read may have seen a move on another shard, which these have yet to apply. */
  private void awaitDecided(Stream<ShardRead> reads, ReadOptions options) {
    ShardRead first = read(0, options, false);
    FutureValue.of(first.reach());
    FutureValue.of(first.askCommits(0)).ifPresent(range -> askCommits(reads, range.decided()));
  }

  private ShardRead read(int shard, ReadOptions options, boolean reported) {
    return new ShardRead(
        spec.name(),
        shard,
        shards.get(shard),
        options,
        new SearchTrace(reported, options.cache() && snapshot.isEmpty()));
  }
}
