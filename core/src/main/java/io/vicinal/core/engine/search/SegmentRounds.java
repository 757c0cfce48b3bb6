package io.vicinal.core.engine.search;

import io.vicinal.api.RecordId;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.engine.search.SegmentSearch.Depth;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Searches the segments of a shard for a batch, one segment after the other, so that its rows stay
 * in the processor's cache. For one thread.
 *
 * <p>In the first round a segment does its {@link QueryShare} of each query. If its whole quota is
 * within the bound that all segments have set by the end, the rows are not spread at random, and it
 * is searched again in full.
 *
 * <p>Inverted files take the first round together instead, so that they read only the vectors that
 * may be among the nearest of all. Remote segments do so for several queries at a time, since their
 * cost is round trips.
 */
final class SegmentRounds {
  /** Fewer rows are searched in full: that costs little, and often is an exact scan. */
  private static final int LEAST_SHARING_ROWS = 4096;

  /** Without a filter, so many are searched on a graph, which a minor segment may do narrowly. */
  private static final int LEAST_MINOR_ROWS = 512;

  /**
   * The most that a minor segment has of its shard, as that of recent writes does. It takes this
   * share however small it is, since a narrower search would often miss a row that was just
   * written. From {@link #LEAST_SHARING_ROWS} on, a segment takes the share of its rows.
   */
  private static final QueryShare MINOR = new QueryShare(1.0 / 16);

  /** Queries of one scan: a request whose client has gone stops between two. */
  private static final int MOST_SCANNED = 256;

  /** Queries that share the round trips of remote segments. */
  private static final int MOST_STAGED = 16;

  /** They are fewer where they would have more searches of segments under way. */
  private static final int MOST_SEARCHES = 256;

  /** Or where these searches would cover more rows, since each holds the order of its cells. */
  private static final long MOST_STAGED_ROWS = 32_000_000;

  private final RequestMeter meter = RequestMeter.current();
  private final List<SegmentSearch> segments;
  private final QueryBatch batch;
  private final IndexEffort effort;
  private final SharedWork threads;
  private final long rows;
  private final int quota;
  private final List<Query> queries = new ArrayList<>();

  SegmentRounds(
      List<SegmentSearch> segments, QueryBatch batch, IndexEffort effort, SharedWork threads) {
    this.threads = threads;
    this.segments = segments;
    this.batch = batch;
    this.effort = effort;
    long all = 0;
    for (SegmentSearch segment : segments) {
      all += segment.count();
    }
    this.rows = all;
    this.quota =
        rows < LEAST_SHARING_ROWS ? batch.wanted() : batch.share().shardQuota(batch.wanted());
  }

  /** The hits of each query; call it once. */
  List<Hits> run() {
    meter.take((long) Long.BYTES * batch.size() * segments.size());
    batch.queries().forEach(vector -> queries.add(new Query(vector)));
    List<Part> staged = new ArrayList<>();
    for (int number = 0; number < segments.size(); number++) {
      Part part = part(number);
      if (part.segment() instanceof DenseSearch dense
          && dense.isScanned(part.depth(), batch.together())) {
        scan(number, dense, new Depth(quota, effort));
      } else if (isStaged(part.segment())) {
        staged.add(part);
      } else {
        queries.forEach(query -> query.firstRound(part));
      }
    }
    if (!staged.isEmpty()) {
      stagedRounds(staged);
    }
    List<Hits> found = new ArrayList<>(queries.size());
    List<ShardPlan> plan = List.of();
    for (int i = 0; i < queries.size(); i++) {
      Query query = queries.get(i);
      query.secondRound();
      if (i == 0 || !Arrays.equals(query.plans, queries.get(i - 1).plans)) {
        plan = List.of(plan(query.plans));
      }
      found.add(new Hits(query.top.list(), query.horizon(), query.distances, plan));
    }
    return found;
  }

  private Part part(int number) {
    SegmentSearch segment = segments.get(number);
    if (!batch.isShareable() || (segment.count() < LEAST_SHARING_ROWS && !isMinor(segment))) {
      return new Part(number, segment, QueryShare.WHOLE, new Depth(quota, effort));
    }
    QueryShare share =
        segment.count() < LEAST_SHARING_ROWS ? MINOR : QueryShare.ofSegment(segment.count(), rows);
    return new Part(number, segment, share, depth(share));
  }

  /** Under a filter, the hits of earlier segments spare a local segment more than stages would. */
  private boolean isStaged(SegmentSearch segment) {
    return segment.isRemote()
        || (batch.request().filter().isEmpty()
            && segment instanceof DenseSearch dense
            && dense.prefersStages());
  }

  private boolean isMinor(SegmentSearch segment) {
    return batch.request().filter().isEmpty()
        && segment.count() >= LEAST_MINOR_ROWS
        && segment.count() <= MINOR.fraction() * rows;
  }

  private void stagedRounds(List<Part> parts) {
    long fitting = Math.min(MOST_SEARCHES / parts.size(), MOST_STAGED_ROWS / Math.max(1, rows));
    int step = isRemote(parts) ? (int) Math.max(1, Math.min(MOST_STAGED, fitting)) : 1;
    for (int from = 0; from < queries.size(); from += step) {
      stagedRound(parts, queries.subList(from, Math.min(queries.size(), from + step)));
    }
  }

  private static boolean isRemote(List<Part> parts) {
    return parts.stream().anyMatch(part -> part.segment().isRemote());
  }

  private void stagedRound(List<Part> parts, List<Query> some) {
    List<StagedQuery> staged = some.stream().map(query -> query.begin(parts)).toList();
    staged.forEach(query -> query.scan(threads));
    staged.forEach(StagedQuery::rescore);
    for (int i = 0; i < some.size(); i++) {
      for (Part part : parts) {
        some.get(i).finish(part, staged.get(i));
      }
    }
  }

  private Depth depth(QueryShare ofShard) {
    return new Depth(ofShard.segmentQuota(quota), ofShard.of(batch.share()).effort(effort));
  }

  private void scan(int number, DenseSearch segment, Depth depth) {
    for (int from = 0; from < queries.size(); from += MOST_SCANNED) {
      meter.requireWanted();
      int to = Math.min(queries.size(), from + MOST_SCANNED);
      Iterator<IndexResult> found =
          segment.scan(batch.queries().subList(from, to), depth).iterator();
      for (Query query : queries.subList(from, to)) {
        List<Hit> hits =
            query.ask(number, () -> segment.scanned(found.next(), query.vector, depth, query.top));
        meter.take(query.top.add(hits));
      }
    }
  }

  private ShardPlan plan(String[] plans) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < plans.length; i++) {
      text.append(i == 0 ? "segment " : "; segment ")
          .append(segments.get(i).id())
          .append(": ")
          .append(plans[i]);
    }
    return new ShardPlan(
        0,
        text.toString(),
        batch.request().explained()
            ? segments.stream().map(SegmentSearch::explanation).toList()
            : List.of());
  }

  /** A segment, and what it does of each query in the first round. */
  private record Part(int number, SegmentSearch segment, QueryShare share, Depth depth) {}

  /** A segment that found as many rows as it looked for, and the distance of the last. */
  private record FullQuota(int segment, float farthest) {}

  private final class Query {
    final SearchQuery vector;
    final TopHits top = new TopHits(quota);
    final String[] plans = new String[segments.size()];
    final List<FullQuota> filled = new ArrayList<>();
    long distances;

    Query(SearchQuery vector) {
      this.vector = vector;
    }

    /** Runs a search of a segment, and notes its cost and its plan. */
    List<Hit> ask(int number, Supplier<List<Hit>> search) {
      meter.requireWanted();
      SegmentSearch segment = segments.get(number);
      long before = segment.distanceComputations();
      List<Hit> hits = search.get();
      distances += segment.distanceComputations() - before;
      plans[number] = segment.plan();
      return hits;
    }

    void firstRound(Part part) {
      take(part, ask(part.number(), () -> part.segment().nearest(vector, part.depth(), top)));
    }

    StagedQuery begin(List<Part> parts) {
      boolean isFiltered = batch.request().filter().isPresent();
      int budget =
          isRemote(parts)
              ? StagedQuery.budget(effort.asked(), quota, isFiltered)
              : StagedQuery.UNLIMITED;
      StagedQuery staged = new StagedQuery(quota, budget);
      for (Part part : parts) {
        if (part.segment() instanceof DenseSearch dense) {
          dense.begin(vector, part.depth()).ifPresent(search -> staged.add(part.number(), search));
        }
      }
      return staged;
    }

    void finish(Part part, StagedQuery staged) {
      Optional<StagedSearch> search = staged.of(part.number());
      if (search.isPresent() && part.segment() instanceof DenseSearch dense) {
        take(
            part,
            ask(
                part.number(),
                () -> dense.finish(search.get(), staged.bound(), part.depth(), top)));
      } else {
        firstRound(part);
      }
    }

    private void take(Part part, List<Hit> hits) {
      if (!part.share().isWhole() && hits.size() == part.depth().wanted()) {
        filled.add(new FullQuota(part.number(), hits.get(hits.size() - 1).distance()));
      }
      meter.take(top.add(hits));
    }

    /** The most promising segment first: its hits may spare the others. */
    void secondRound() {
      filled.sort((one, other) -> Float.compare(one.farthest(), other.farthest()));
      for (FullQuota full : filled) {
        if (!top.excludes(full.farthest())) {
          SegmentSearch segment = segments.get(full.segment());
          List<Hit> hits =
              ask(full.segment(), () -> segment.nearest(vector, depth(QueryShare.WHOLE), top));
          Set<RecordId> known = top.list().stream().map(Hit::id).collect(Collectors.toSet());
          meter.take(top.add(hits.stream().filter(hit -> !known.contains(hit.id())).toList()));
        }
      }
    }

    float horizon() {
      if (quota == batch.wanted() || top.list().size() < quota) {
        return Hits.COMPLETE;
      }
      float last = top.list().get(quota - 1).distance();
      // A distance that overflowed must not pass for COMPLETE.
      return last < Float.MAX_VALUE ? last : Float.MAX_VALUE;
    }
  }
}
