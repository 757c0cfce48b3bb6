package io.vicinal.spark.neighbors.index;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.NeighborBatch;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.spark.directory.SegmentSet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;

/** Searches segments on the thread of the task, each batch when its answer is asked for. */
final class SegmentChannel implements SearchChannel {
  /** So many neighbours are on the heap at a time, unless one query wants more. */
  private static final int MOST_NEIGHBORS = 1 << 13;

  private final SegmentSet segments;
  private final BufferAllocator allocator = new RootAllocator();
  private final ArrayDeque<NearestQuery> waiting = new ArrayDeque<>();
  private @Nullable Search search;
  private long answered;

  private record Search(
      SearchRequest request, @Nullable KeywordOptions keywords, NeighborBatch neighbors) {}

  /** Takes over the segments. */
  SegmentChannel(SegmentSet segments) {
    this.segments = segments;
  }

  @Override
  public CollectionSchema schema() {
    return segments.schema();
  }

  @Override
  public void begin(
      SearchOptions options, @Nullable KeywordOptions keywords, QueryConditions conditions) {
    search =
        new Search(
            keywords == null
                ? options.toRequest(schema(), DenseVector.of())
                : keywords.template(options, schema()),
            keywords,
            NeighborBatch.create(schema(), options, allocator));
  }

  @Override
  public void send(List<NearestQuery> queries) {
    waiting.addAll(queries);
  }

  @Override
  public void finishSending() {}

  @Override
  public Answer receive() {
    Search begun = Objects.requireNonNull(search, "the channel has not begun");
    int count = Math.min(waiting.size(), Math.max(1, MOST_NEIGHBORS / begun.request().k()));
    List<NearestQuery> queries = Stream.generate(waiting::remove).limit(count).toList();
    List<SearchResult> results =
        begun.keywords() == null
            ? segments.searchAll(NearestQuery.requests(begun.request(), queries))
            : begun
                .keywords()
                .search(
                    schema(), begun.request(), queries, segments::searchAll, segments::searchFused);
    begun.neighbors().load(Math.toIntExact(answered), results);
    answered += count;
    return new Answer(
        begun.neighbors().root(),
        answered,
        results.stream().mapToLong(result -> result.statistics().distanceComputations()).sum());
  }

  @Override
  public SearchResult search(SearchRequest request) {
    return segments.searchAll(List.of(request)).get(0);
  }

  @Override
  public void close() {
    try (segments;
        allocator) {
      if (search != null) {
        search.neighbors().close();
      }
    }
  }
}
