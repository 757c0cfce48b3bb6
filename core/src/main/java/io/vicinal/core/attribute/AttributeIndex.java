package io.vicinal.core.attribute;

import io.vicinal.core.memory.LazyIndexes;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The index of one field of a segment: sorted runs of its first rows, which filters extend.
 *
 * <p>Sorting rows costs as much as testing them several times, so it waits until {@value
 * #FILTERS_BEFORE_SORT} filters have had to test them; the last of these sorts. A new run takes in
 * the runs before it that are not twice as long, so a segment that grows has a logarithmic number
 * of runs, and each row is sorted as often. Writers do nothing for such an index.
 *
 * <p>Thread safe. One thread builds at a time; the others use the runs that there are.
 */
final class AttributeIndex {
  /** Fewer rows are tested in about the time of a lookup. */
  static final int LEAST_ROWS = 128;

  /** Sorting a run takes no more memory, nor more than a quarter of that for indexes. */
  private static final long MOST_SORTING_BYTES = 64L << 20;

  private static final int FILTERS_BEFORE_SORT = 4;

  /** After memory was refused: an index that nobody uses during so many filters gives way. */
  private static final int FILTERS_BEFORE_RETRY = 64;

  private final MemoryBudget budget;
  private final LazyIndexes.Lease lease;
  private final AtomicBoolean building = new AtomicBoolean();

  /** Filters that are yet to test the rows behind the runs before those are sorted. */
  private final AtomicInteger filtersLeft = new AtomicInteger(FILTERS_BEFORE_SORT);

  private volatile List<SortedRun> runs = List.of();

  /** The runs before this row are as long as can be. For the thread that builds. */
  private int fullRows;

  /** An index without runs; {@code evicted} is told when the budget has taken its memory back. */
  AttributeIndex(MemoryBudget budget, Runnable evicted) {
    this.budget = budget;
    this.lease = budget.lazyIndexes().lease(evicted);
  }

  /** The rows with one of some keys; empty if no row is indexed. */
  Optional<Postings> find(KeyRanges keys, RowKeys source) {
    List<SortedRun> present = use(source);
    return present.isEmpty()
        ? Optional.empty()
        : Optional.of(new Postings(present, keys, source.rows()));
  }

  SortedRows from(byte[] key, RowKeys source) {
    List<SortedRun> present = use(source);
    return new SortedRows(
        present.stream().map(run -> new SortedRows.Run(run, key)).toList(), endRow(present));
  }

  private List<SortedRun> use(RowKeys source) {
    lease.use();
    if (isBehind(source) && filtersLeft.decrementAndGet() <= 0) {
      tryToExtend(source);
    }
    return runs;
  }

  boolean isEmpty() {
    return runs.isEmpty() && !building.get();
  }

  void close() {
    lease.close();
  }

  private boolean isBehind(RowKeys source) {
    return source.rows() - endRow(runs) >= LEAST_ROWS;
  }

  private void tryToExtend(RowKeys source) {
    if (!building.compareAndSet(false, true)) {
      return;
    }
    int next = FILTERS_BEFORE_RETRY;
    try {
      if (!isBehind(source) || extend(source)) {
        next = isBehind(source) ? 1 : FILTERS_BEFORE_SORT;
      } else {
        lease.awaitRoom();
      }
    } finally {
      lease.shrinkTo(bytes(runs));
      filtersLeft.set(next);
      building.set(false);
    }
  }

  /** Sorts one more run; says whether there was room. */
  private boolean extend(RowKeys source) {
    List<SortedRun> kept = keptRuns(source.rows());
    long held = bytes(runs);
    long mostBytes = Math.min(MOST_SORTING_BYTES, budget.limit(MemoryPart.ATTRIBUTES) / 4);
    Optional<SortedRun> run =
        RunBuilder.sort(
            source, endRow(kept), source.rows(), mostBytes, bytes -> lease.tryResize(held + bytes));
    if (run.isEmpty()) {
      return false;
    }
    kept.add(run.get());
    int end = run.get().endRow();
    fullRows = end < source.rows() ? end : fullRows;
    runs = List.copyOf(kept);
    return true;
  }

  /** The runs that a new one, which ends at a row, does not take in. */
  private List<SortedRun> keptRuns(int end) {
    List<SortedRun> kept = new ArrayList<>(runs);
    while (endRow(kept) > fullRows) {
      SortedRun last = kept.get(kept.size() - 1);
      if ((last.endRow() - last.firstRow()) / 2 >= end - last.endRow()) {
        break;
      }
      kept.remove(kept.size() - 1);
    }
    return kept;
  }

  private static int endRow(List<SortedRun> runs) {
    return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).endRow();
  }

  private static long bytes(List<SortedRun> runs) {
    return runs.stream().mapToLong(SortedRun::memoryBytes).sum();
  }
}
