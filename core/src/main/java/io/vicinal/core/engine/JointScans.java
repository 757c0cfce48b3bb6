package io.vicinal.core.engine;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.hnsw.HnswResult;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The scans that searches of one view share, which differ in nothing but their query vectors. The
 * first that would compare all accepted rows of a segment does so for all queries, by the blocked
 * kernel. For one thread at a time.
 */
final class JointScans {
  /** Shares nothing. */
  static final JointScans NONE = new JointScans(List.of());

  /** Rows beyond those wanted show whether any is as near as the last: then ids decide. */
  private static final int SPARE = 4;

  private final List<SearchRequest> requests;

  /** What each request has found in an index; nothing where these walk its graph. */
  private final IdentityHashMap<HnswIndex, IdentityHashMap<SearchRequest, HnswResult>> found =
      new IdentityHashMap<>();

  private JointScans(List<SearchRequest> requests) {
    this.requests = requests;
  }

  /** The scans of these requests; none unless they are alike, and each asks a segment once. */
  static JointScans of(List<SearchRequest> requests) {
    if (requests.size() < 2) {
      return NONE;
    }
    SearchRequest first = requests.get(0);
    boolean shared =
        !first.explained()
            && first.selection().grouping().isEmpty()
            && requests.stream()
                .allMatch(
                    each ->
                        each.query() instanceof DenseVector
                            && each.withQuery(first.query()).equals(first));
    return shared ? new JointScans(requests) : NONE;
  }

  /**
   * The nearest rows for one of the requests, with all that are as near as the last, and perhaps a
   * few more; null if it has to search by itself.
   *
   * @param wanted rows; the same for all requests
   */
  @Nullable HnswResult nearest(SearchRequest request, int wanted, Target target) {
    if (requests.isEmpty()) {
      return null;
    }
    HnswResult rows =
        found.computeIfAbsent(target.index(), index -> scan(wanted, target)).get(request);
    return rows != null && hasAllTies(rows, wanted) ? rows : null;
  }

  private IdentityHashMap<SearchRequest, HnswResult> scan(int wanted, Target target) {
    IdentityHashMap<SearchRequest, HnswResult> results = new IdentityHashMap<>();
    if (target.isScanned(wanted, requests.size())) {
      List<float[]> queries = requests.stream().map(each -> each.vector().toArray()).toList();
      List<HnswResult> rows =
          target.index().exact(queries, wanted + SPARE, target.accepting(), Runnable::run, 1);
      for (int i = 0; i < rows.size(); i++) {
        results.put(requests.get(i), rows.get(i));
      }
    }
    return results;
  }

  private static boolean hasAllTies(HnswResult rows, int wanted) {
    return rows.size() < wanted + SPARE
        || rows.distance(rows.size() - 1) > rows.distance(wanted - 1);
  }

  /** A segment, as all of the requests see it. */
  interface Target {
    /** The index of the field that is searched. */
    HnswIndex index();

    /** The ordinals of the rows that exist and pass the filter. */
    IntPredicate accepting();

    /** Whether so many searches for so many rows each had best compare all of those. */
    boolean isScanned(int wanted, int queries);
  }
}
