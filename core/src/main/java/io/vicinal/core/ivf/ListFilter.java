package io.vicinal.core.ivf;

import io.vicinal.core.index.PreparedFilter;
import io.vicinal.core.vector.MarkedRows;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads for a scan the codes that it is to compare, and says which rows pass. For one query.
 *
 * <p>What earlier searches have left for a filter spares reads, and never changes a result.
 */
sealed class ListFilter permits SelectiveFilter, BroadFilter {

  /**
   * The slots of a set are looked up if it has at most one of so many rows. Lists without a match
   * are then not read.
   */
  private static final int SELECTIVE = 8;

  /** See {@link #hasFew}. */
  private static final int FEW_IN_CELL = 3;

  final IvfFile file;
  private final @Nullable IntPredicate accept;
  private final double share;

  /** For about so many accepted rows; all are if the predicate is null. */
  ListFilter(IvfFile file, @Nullable IntPredicate accept, int accepted) {
    this.file = file;
    this.accept = accept;
    this.share = Math.max(accepted / (double) file.table().rows(), Double.MIN_NORMAL);
  }

  /** The kind that reads the least for these rows. */
  static ListFilter of(IvfFile file, @Nullable IntPredicate accept, int accepted) {
    int few = file.table().rows() / SELECTIVE;
    if (accept instanceof PreparedFilter live && live.matches().ordinals().count() <= few) {
      return SelectiveFilter.of(file, live, live.matches());
    }
    if (accept instanceof MarkedRows marked && accepted <= few) {
      return SelectiveFilter.of(file, marked);
    }
    return accept instanceof PreparedFilter live
        ? BroadFilter.of(file, live, live.matches())
        : new ListFilter(file, accept, accepted);
  }

  /**
   * Whether a cell has so few matches that their codes had best be taken out of it. That is under a
   * third of its rows. Kept side by side, the codes spare a cache miss for each match.
   */
  static boolean hasFew(int matches, int size) {
    return (long) matches * FEW_IN_CELL < size;
  }

  /** The heap that it has charged to the current request. */
  long bytes() {
    return 0;
  }

  final boolean acceptsAll() {
    return accept == null;
  }

  final boolean accepts(int ordinal) {
    return accept == null || accept.test(ordinal);
  }

  /** About how many rows of a cell are accepted, without reading it; 0 only if none is. */
  double expected(int cell) {
    return share * file.cells().size(cell);
  }

  /**
   * How many rows of a cell the first search with this filter compares. A rough estimate of a row
   * costs no more than asking the filter, so this leaves none out.
   */
  int compared(int cell) {
    return file.cells().size(cell);
  }

  /** Whether the scan of a cell reads the file. */
  boolean readsFile(int cell) {
    return true;
  }

  /** Shows codes of a cell, among them all that are accepted, and takes a step for each run. */
  void scan(int cell, CodeRun run, Runnable step) {
    scanWhole(cell, run, step);
  }

  /** The same for all of its codes. */
  final void scanWhole(int cell, CodeRun run, Runnable step) {
    for (int from = 0; from < file.cells().size(cell); from += run.rows()) {
      file.showCodes(cell, from, run);
      step.run();
    }
  }

  /** Prepares for reading a cell that is loaded. */
  void touch(int cell) {
    // The processor fetches consecutive codes ahead by itself.
  }
}
