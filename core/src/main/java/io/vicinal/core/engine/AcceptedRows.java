package io.vicinal.core.engine;

import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.segment.SealedSegment;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntConsumer;
import org.roaringbitmap.RoaringBitmap;

/**
 * The rows of a view that exist and pass a filter. It looks at every row of a segment, so the rows
 * are kept for all searches of the view. For one thread at a time; nobody changes what it returns.
 */
final class AcceptedRows {
  private final Optional<RowFilter> filter;
  private final FilterMemory.RowSets remembered;
  private final Map<SegmentView, BitSet> found;

  /** Those of all rows that a bound filter is true on, if there is one. */
  AcceptedRows(Optional<RowFilter> filter, FilterMemory.RowSets remembered) {
    this.filter = filter;
    this.remembered = remembered;
    this.found = filter.isEmpty() ? Map.of() : new IdentityHashMap<>();
  }

  /** The rows of a segment; null if there is no filter. */
  @Nullable BitSet of(SegmentView segment) {
    return filter.isEmpty()
        ? null
        : found.computeIfAbsent(segment, each -> accepted(each, filter.get()));
  }

  private BitSet accepted(SegmentView segment, RowFilter filter) {
    if (!(segment.segment() instanceof SealedSegment sealed)) {
      return without(segment.deleted(), filter.matches(segment.rows()));
    }
    BitSet matches = remembered.get(sealed.id(), filter, () -> filter.matches(segment.rows()));
    return segment.deleted().isEmpty()
        ? matches
        : without(segment.deleted(), (BitSet) matches.clone());
  }

  private static BitSet without(RoaringBitmap deleted, BitSet rows) {
    deleted.forEach((IntConsumer) rows::clear);
    return rows;
  }
}
