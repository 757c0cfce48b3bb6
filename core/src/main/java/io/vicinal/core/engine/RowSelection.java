package io.vicinal.core.engine;

import io.vicinal.api.RecordId;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.segment.RowChunk;
import io.vicinal.core.segment.Rows;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/** The rows of a view that a scan returns, chunk by chunk. For one thread. */
final class RowSelection {
  private final List<Part> segments;
  private final Optional<RowFilter> filter;
  private long left;
  private int segment;
  private int nextChunk;
  private BitSet rows = new BitSet();

  /** The rows of a segment, and those of them that are returned if they pass the filter. */
  private record Part(Rows rows, RoaringBitmap candidates) {}

  RowSelection(List<SegmentView> segments, Optional<RowFilter> filter, OptionalLong limit) {
    this(segments.stream().map(each -> new Part(each.rows(), each.live())), filter, limit);
  }

  /** Of the records with some ids, which the indexes of keys find. */
  RowSelection(
      List<SegmentView> segments,
      Set<RecordId> ids,
      Optional<RowFilter> filter,
      OptionalLong limit) {
    this(segments.stream().map(each -> new Part(each.rows(), each.live(ids))), filter, limit);
  }

  /** Of the rows of one segment, of which none is deleted. */
  RowSelection(Rows rows, Optional<RowFilter> filter, OptionalLong limit) {
    this(Stream.of(new Part(rows, RoaringBitmap.bitmapOfRange(0, rows.count()))), filter, limit);
  }

  private RowSelection(Stream<Part> segments, Optional<RowFilter> filter, OptionalLong limit) {
    this.segments = segments.toList();
    this.filter = filter;
    this.left = limit.orElse(Long.MAX_VALUE);
  }

  /** Goes to the next chunk with a row to return; says whether there is one. */
  boolean next() {
    while (left > 0 && segment < segments.size()) {
      Part current = segments.get(segment);
      if (nextChunk == current.rows().chunks().size()) {
        segment++;
        nextChunk = 0;
      } else {
        rows = select(current, nextChunk++);
        left -= rows.cardinality();
        if (!rows.isEmpty()) {
          return true;
        }
      }
    }
    return false;
  }

  /** The present chunk. */
  RowChunk chunk() {
    return segments.get(segment).rows().chunks().get(nextChunk - 1);
  }

  /** The rows of the present chunk that are returned. */
  BitSet rows() {
    return rows;
  }

  private BitSet select(Part current, int chunkIndex) {
    RowChunk chunk = current.rows().chunks().get(chunkIndex);
    int start = current.rows().start(chunkIndex);
    int end = start + chunk.rowCount();
    long row = current.candidates().nextValue(start);
    if (row < 0 || row >= end) {
      return new BitSet();
    }
    IntPredicate passes = filter.isEmpty() ? any -> true : filter.get().on(chunk);
    BitSet selected = new BitSet(chunk.rowCount());
    long selectedRows = 0;
    while (row >= 0 && row < end && selectedRows < left) {
      if (passes.test((int) row - start)) {
        selected.set((int) row - start);
        selectedRows++;
      }
      row = current.candidates().nextValue((int) row + 1);
    }
    return selected;
  }
}
