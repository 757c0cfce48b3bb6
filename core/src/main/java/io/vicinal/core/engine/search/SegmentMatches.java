package io.vicinal.core.engine.search;

import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.rows.RowSet;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.vector.MarkedRows;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of a segment that pass a filter, with and without the deleted ones. Immutable. */
public final class SegmentMatches {
  private final Segment segment;
  private final RowFilter filter;
  private final RowSet all;
  private final RowSet live;

  /** The cache in which they were found; null if the filter was evaluated for them. */
  private final FilterCache.@Nullable RowSets cache;

  SegmentMatches(
      SegmentView view, RowFilter filter, RowSet all, FilterCache.@Nullable RowSets cache) {
    this.segment = view.segment();
    this.filter = filter;
    this.all = all;
    this.live = all.without(view.deleted());
    this.cache = cache;
  }

  /** Without the deleted ones. */
  public RowSet live() {
    return live;
  }

  /** All of them, as the index of a field sees them. For one thread. */
  FilterMatches among(VectorOrdinals vectors) {
    return new FilterMatches() {
      private @Nullable MarkedRows ordinals;

      @Override
      public MarkedRows ordinals() {
        if (ordinals == null) {
          ordinals = vectors.among(all);
        }
        return ordinals;
      }

      @Override
      public <T> Optional<T> derived(Object index, Class<T> type, long bytes, Supplier<T> maker) {
        return cache == null
            ? Optional.empty()
            : cache.derived(
                segment.id(), segment.schema().ref(), filter, index, type, bytes, maker);
      }
    };
  }
}
