package io.vicinal.server.flight;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Neighbor;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.internal.HeapSize;
import io.vicinal.api.internal.RequestMeter;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs many queries with the same options on a shared executor. */
final class ParallelSearch {
  /**
   * Queries that a thread takes at once, at most: they share scans, and a cancel waits for them.
   */
  private static final int MOST_TOGETHER = 128;

  /** A result without its neighbours. */
  private static final long RESULT_BYTES = 128;

  private final VectorCollection collection;
  private final SearchRequest template;
  private final Executor executor;
  private final int threads;

  /** Refuses options that no query could have. */
  ParallelSearch(
      VectorCollection collection, SearchOptions options, Executor executor, int threads) {
    this.collection = collection;
    SearchQuery any = options.query(collection.schema()).orElseGet(DenseVector::of);
    this.template = options.toRequest(collection.schema(), any);
    this.executor = executor;
    this.threads = threads;
  }

  /**
   * The results of the queries, in their order. When {@code cancelled} turns true the rest is not
   * searched, and their results are empty.
   */
  List<SearchResult> run(List<NearestQuery> queries, BooleanSupplier cancelled) {
    @Nullable SearchResult[] results = new SearchResult[queries.size()];
    AtomicInteger next = new AtomicInteger();
    int together = Math.min(MOST_TOGETHER, (results.length + threads - 1) / threads);
    RequestMeter meter = RequestMeter.current();
    Runnable worker =
        () -> {
          for (int from = next.getAndAdd(together);
              from < results.length && !cancelled.getAsBoolean();
              from = next.getAndAdd(together)) {
            int to = Math.min(results.length, from + together);
            List<SearchResult> found =
                NearestQuery.search(template, queries.subList(from, to), this::searchEach);
            for (int i = from; i < to; i++) {
              results[i] = found.get(i - from);
            }
          }
        };
    CompletableFuture<?>[] workers =
        IntStream.range(0, Math.min(threads, results.length))
            .mapToObj(i -> CompletableFuture.runAsync(worker, meter.on(executor)))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(workers).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw e;
    }
    return Arrays.stream(results).filter(Objects::nonNull).map(Objects::requireNonNull).toList();
  }

  /** Of what a search takes, only its results stay. */
  private List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    List<SearchResult> results;
    try (RequestMeter search = RequestMeter.current().part()) {
      results = search.call(() -> collection.searchEach(request, queries));
    }
    long bytes = 0;
    for (SearchResult result : results) {
      bytes += RESULT_BYTES + HeapSize.ofValue(result.statistics().plan());
      for (Neighbor neighbor : result.neighbors()) {
        bytes += HeapSize.of(neighbor.record());
      }
    }
    RequestMeter.current().take(bytes);
    return results;
  }
}
