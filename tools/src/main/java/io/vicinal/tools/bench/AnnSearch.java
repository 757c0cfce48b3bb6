package io.vicinal.tools.bench;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/**
 * A search as the engine makes it of each segment: the filter is evaluated on the columns for every
 * query, then the index chooses its plan and searches. Safe for use by several threads.
 */
final class AnnSearch {
  private final HnswIndex index;
  private final int k;
  private final @Nullable FilteredRows filtered;

  AnnSearch(HnswIndex index, int k, @Nullable FilteredRows filtered) {
    this.index = index;
    this.k = k;
    this.filtered = filtered;
  }

  IndexResult search(float[] query, SearchEffort effort) {
    if (filtered == null) {
      return index.search(query, k, effort, null);
    }
    BitSet accepted = filtered.evaluate();
    return index.search(
        query,
        k,
        RowOrder.BY_ORDINAL,
        IndexEffort.of(effort),
        MarkedRows.of(accepted),
        accepted.cardinality(),
        Float.POSITIVE_INFINITY);
  }

  /** The width that the effort comes to; all rows where they are compared. */
  int width(SearchEffort effort) {
    return index.ef(IndexEffort.of(effort), k).orElse(index.size());
  }

  /** Compares each query with every row that counts, by all processors. */
  List<IndexResult> exact(List<float[]> queries) {
    return index
        .exact()
        .nearest(
            queries,
            k,
            filtered == null ? null : MarkedRows.of(filtered.accepted()),
            ForkJoinPool.commonPool(),
            Runtime.getRuntime().availableProcessors());
  }
}
