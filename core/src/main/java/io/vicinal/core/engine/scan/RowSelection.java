package io.vicinal.core.engine.scan;

import io.vicinal.api.RecordId;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.filter.FilterPlanner;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Selects the rows of a view that a scan returns, row group by row group. For one thread. */
public final class RowSelection implements AutoCloseable {
  /** A segment is planned when the scan gets to it, for as many rows as are still wanted. */
  private final Iterator<LongFunction<Part>> segments;

  private IdPartition ids = IdPartition.ALL;
  private long left;
  private @Nullable Part current;
  private @Nullable RowGroup rowGroup;
  private int nextRow;
  private BitSet rows = new BitSet();

  /** The rows of a segment, and those of them that are returned if they pass a test. */
  private record Part(Rows rows, RoaringBitmap candidates, Optional<RowFilter> test) {}

  private RowSelection(Stream<LongFunction<Part>> segments, OptionalLong limit) {
    this.segments = segments.toList().iterator();
    this.left = limit.orElse(Long.MAX_VALUE);
  }

  /** Of the records that pass a filter, which the indexes of attributes find where they can. */
  public static RowSelection of(
      List<SegmentView> segments, Optional<FilterPlanner> filter, OptionalLong limit) {
    return new RowSelection(
        segments.stream().map(each -> wanted -> part(each, filter, wanted)), limit);
  }

  /** Of the rows of one segment that are not deleted. */
  public static RowSelection of(
      Rows rows, RoaringBitmap deleted, Optional<RowFilter> filter, OptionalLong limit) {
    Part all = new Part(rows, RoaringBitmap.flip(deleted, 0L, rows.count()), filter);
    return new RowSelection(Stream.of(wanted -> all), limit);
  }

  /** Of the records with some ids, which the indexes of keys find. */
  public static RowSelection ofIds(
      List<SegmentView> segments,
      Set<RecordId> ids,
      Optional<RowFilter> filter,
      OptionalLong limit) {
    return new RowSelection(
        segments.stream().map(each -> wanted -> new Part(each.rows(), each.live(ids), filter)),
        limit);
  }

  private static Part part(SegmentView view, Optional<FilterPlanner> filter, long wanted) {
    return filter
        .flatMap(planner -> planner.plan(view.rows(), view.segment(), wanted))
        .map(plan -> RoaringBitmap.andNot(plan.rows().get(), view.deleted()))
        .map(matches -> new Part(view.rows(), matches, Optional.empty()))
        .orElseGet(() -> new Part(view.rows(), view.live(), filter.map(FilterPlanner::filter)));
  }

  /** Leaves out the records of other ids; before the first row group. Returns this. */
  public RowSelection within(IdPartition wanted) {
    ids = wanted;
    return this;
  }

  /** Goes to the next row group with a row to return; says whether there is one. */
  public boolean next() {
    while (left > 0) {
      long first = current == null ? -1 : current.candidates().nextValue(nextRow);
      if (current != null && first >= 0) {
        select(current, (int) first);
        if (!rows.isEmpty()) {
          return true;
        }
      } else if (segments.hasNext()) {
        current = segments.next().apply(left);
        nextRow = 0;
      } else {
        break;
      }
    }
    return false;
  }

  /** As {@link #next}, for a caller that copies some columns of the rows: it verifies them. */
  public boolean nextVerified(List<Field> columns) {
    boolean found = next();
    if (found) {
      new RowVerifier().verify(rowGroup(), columns, rows);
    }
    return found;
  }

  /** The present row group, which is open until the next one is. */
  public RowGroup rowGroup() {
    return Objects.requireNonNull(rowGroup, "no present row group");
  }

  /** The rows of the present row group that are returned. */
  public BitSet rows() {
    return rows;
  }

  /** Makes the row group of a candidate the present one. */
  private void select(Part part, int first) {
    close();
    int index = part.rows().rowGroupOf(first);
    rowGroup = part.rows().rowGroups().get(index).open();
    int start = part.rows().start(index);
    nextRow = start + rowGroup().rowCount();
    IntPredicate passes = part.test().isEmpty() ? any -> true : part.test().get().on(rowGroup());
    rows = new BitSet();
    IntPredicate isInPart = ids.on(rowGroup());
    long row = first;
    while (row >= 0 && row < nextRow && left > 0) {
      if (isInPart.test((int) row - start) && passes.test((int) row - start)) {
        rows.set((int) row - start);
        left--;
      }
      row = part.candidates().nextValue((int) row + 1);
    }
  }

  @Override
  public void close() {
    if (rowGroup != null) {
      rowGroup.close();
      rowGroup = null;
    }
  }
}
