package io.vicinal.core.engine.scan;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.api.internal.scan.TopN;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.attribute.RowKeys;
import io.vicinal.core.attribute.SortedRows;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.filter.FilterPlanner;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.core.segment.SealedSegment;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Returns the rows of a view in the order of an ordered scan. A row can be read until the next
 * call. For one thread at a time.
 *
 * <p>It merges the sorted runs of the segments from the scan's position on, and only as far as it
 * is read. A page therefore costs as much as the rows between its first record and its last. The
 * runs are the primary key index for integer ids in sealed segments, and otherwise an attribute
 * index of whole sort keys.
 *
 * <p>Rows without an index, and the few that a selective filter leaves, are sorted up front. The
 * rows of runs pass through the same {@link TopN}, since an index knows only the start of a long
 * key.
 */
public final class OrderedRows implements Iterator<StoredRow> {
  /** Making a sort key costs as much as reading so many rows from an index. */
  private static final int KEY_COST = 16;

  /**
   * A larger filter is not kept compiled for each row group: the bits of its matches are smaller.
   */
  private static final long MOST_TEST_BYTES = 4096;

  private static final int ROWS_BETWEEN_CHECKS = 4096;

  private final OrderedScan scan;
  private final Optional<FilterPlanner> filter;
  private final TopN<Place> found;
  private final OpenRowGroups rowGroups = new OpenRowGroups();
  private final Queue<Run> runs =
      new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.bound, b.bound));
  private final Map<RowGroup, IntPredicate> tests = new HashMap<>();
  private final Map<RowGroup, IntConsumer> keyChecks = new HashMap<>();
  private final RequestMeter meter = RequestMeter.current();
  private final RequestMeter ofTests = meter.part();
  private int visited;

  private OrderedRows(OrderedScan scan, Optional<FilterPlanner> filter) {
    this.scan = scan;
    this.filter = filter;
    this.found = new TopN<>(scan.limit());
  }

  /**
   * Seeks in each segment of a view, which the caller holds while it reads. May build indexes.
   *
   * @param ids the only ones that can pass the filter, if it names them
   */
  public static OrderedRows of(
      EngineView view,
      OrderedScan scan,
      Optional<FilterPlanner> filter,
      Optional<Set<RecordId>> ids,
      MemoryBudget budget) {
    OrderedRows ordered = new OrderedRows(scan, filter);
    double share = (double) scan.limit() / Math.max(1, view.liveRows());
    try {
      for (SegmentView segment : view.segments()) {
        ids.map(segment::live)
            .or(() -> ordered.fewMatches(segment, share))
            .ifPresentOrElse(
                rows -> ordered.visit(segment, rows.stream()),
                () -> ordered.add(segment, ordered.seek(segment, budget)));
      }
      return ordered;
    } catch (RuntimeException | Error e) {
      ordered.end();
      throw e;
    }
  }

  /**
   * The matches of the filter, if to sort them is cheaper than to test rows until a page is full.
   */
  private Optional<RoaringBitmap> fewMatches(SegmentView view, double share) {
    long wanted = (long) (share * view.liveRows() / KEY_COST);
    return filter
        .flatMap(planner -> planner.plan(view.rows(), view.segment(), wanted))
        .map(plan -> plan.rows().get());
  }

  private Runs seek(SegmentView view, MemoryBudget budget) {
    SegmentKeys keys = new SegmentKeys(view);
    if (!(view.segment().stored() instanceof SealedSegment sealed)
        || !scan.order().isByIntegerId()) {
      SortedRows sorted =
          view.segment().attributeIndexes().from(scan.order(), scan.from(), keys, budget);
      return new Runs(
          sorted.runs().stream()
              .map(run -> IntStream.range(run.position(), run.limit()).map(run::get).iterator())
              .toList(),
          sorted.endRow());
    }
    KeyIndex index = sealed.keys();
    int low = 0;
    for (int high = index.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (scan.includes(keys.of(index.row(middle)))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return new Runs(
        List.of(IntStream.range(low, index.size()).map(index::row).iterator()), keys.rows());
  }

  private void add(SegmentView view, Runs sorted) {
    sorted.runs().forEach(rows -> advance(new SegmentKeys(view), rows));
    visit(view, IntStream.range(sorted.endRow(), view.rows().count()));
  }

  /** Queues a run at its next row, if it has one. */
  private void advance(SegmentKeys keys, PrimitiveIterator.OfInt rest) {
    while (rest.hasNext()) {
      int row = rest.nextInt();
      if (row < keys.rows()) {
        runs.add(new Run(keys, row, KeyRanges.cut(keys.of(row)), rest));
        return;
      }
    }
  }

  private void visit(SegmentView view, IntStream rows) {
    rows.forEach(row -> visit(view, row));
  }

  private void visit(SegmentView view, int row) {
    if (++visited % ROWS_BETWEEN_CHECKS == 0) {
      meter.requireWanted();
    }
    if (!view.isLive(row)) {
      return;
    }
    StoredRow stored = open(view.rows(), row);
    if (filter.isEmpty() || passes(stored)) {
      byte[] key = sortKey(stored);
      if (scan.includes(key) && found.admits(key)) {
        found.add(key, new Place(view.rows(), row), 0);
      }
    }
  }

  /** A row that can be read until the next one is opened. */
  private StoredRow open(Rows rows, int row) {
    if (rowGroups.isFull()) {
      closeRowGroups();
    }
    return StoredRow.of(rows, row, rowGroups);
  }

  private void closeRowGroups() {
    tests.clear();
    keyChecks.clear();
    ofTests.clear();
    rowGroups.close();
  }

  /** Verifies the values that it reads: a damaged key would take its row out of the order. */
  private byte[] sortKey(StoredRow row) {
    if (row.rowGroup() != null) {
      keyChecks.computeIfAbsent(row.rowGroup(), this::keyCheck).accept(row.row());
    }
    return row.sortKey(scan.order());
  }

  private IntConsumer keyCheck(RowGroup rowGroup) {
    List<String> names = scan.order().columns().stream().map(RecordOrder.Column::name).toList();
    return new RowVerifier().ofColumns(rowGroup, names);
  }

  private boolean passes(StoredRow row) {
    return tests
        .computeIfAbsent(Objects.requireNonNull(row.rowGroup()), this::compile)
        .test(row.row());
  }

  private IntPredicate compile(RowGroup rowGroup) {
    RowFilter condition = filter.orElseThrow().filter();
    ofTests.take(Math.min(MOST_TEST_BYTES, condition.memoryBytes()));
    IntPredicate test = meter.call(() -> condition.on(rowGroup));
    if (condition.memoryBytes() <= MOST_TEST_BYTES) {
      return test;
    }
    BitSet matches = new BitSet();
    IntStream.range(0, rowGroup.rowCount()).filter(test).forEach(matches::set);
    return matches::get;
  }

  @Override
  public boolean hasNext() {
    while (!runs.isEmpty() && found.awaits(runs.element().bound())) {
      Run run = runs.remove();
      visit(run.keys().view, run.row());
      advance(run.keys(), run.rest());
    }
    return !found.isEmpty();
  }

  @Override
  public StoredRow next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the scan has ended");
    }
    Place next = found.take();
    return open(next.rows(), next.row());
  }

  /** Ends the rows, after which the view is not read. */
  void end() {
    found.clear();
    closeRowGroups();
    ofTests.close();
  }

  private record Place(Rows rows, int row) {}

  /** The sorted runs of a segment, and the row from which on none is in them. */
  private record Runs(List<PrimitiveIterator.OfInt> runs, int endRow) {}

  /** A sorted run at a row. Neither that nor the rest have a key below the bound. */
  @SuppressWarnings("ArrayRecordComponent") // The queue compares runs by its comparator.
  private record Run(SegmentKeys keys, int row, byte[] bound, PrimitiveIterator.OfInt rest) {}

  private final class SegmentKeys implements RowKeys {
    private final SegmentView view;

    SegmentKeys(SegmentView view) {
      this.view = view;
    }

    byte[] of(int row) {
      return sortKey(open(view.rows(), row));
    }

    @Override
    public int rows() {
      return view.rows().count();
    }

    @Override
    public void forEach(int row, Consumer<byte[]> keys) {
      keys.accept(KeyRanges.cut(of(row)));
    }
  }
}
