package io.vicinal.core.ivf;

import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.vector.MarkedRows;

/** Reads what is kept of the {@link FilteredCells} of a recurring filter that many rows pass. */
final class BroadFilter extends ListFilter {
  private final MarkedRows matches;
  private final FilteredCells kept;

  private BroadFilter(IvfFile file, MarkedRows live, MarkedRows matches, FilteredCells kept) {
    super(file, live, live.count());
    this.matches = matches;
    this.kept = kept;
  }

  /** For the live ones of some matches; a plain filter if nothing can be kept for them. */
  static ListFilter of(IvfFile file, MarkedRows live, FilterMatches matches) {
    long bytes = FilteredCells.bytes(file);
    return matches
        .derived(file.identity(), FilteredCells.class, bytes, () -> new FilteredCells(file))
        .<ListFilter>map(kept -> new BroadFilter(file, live, matches.ordinals(), kept))
        .orElseGet(() -> new ListFilter(file, live, live.count()));
  }

  @Override
  boolean readsFile(int cell) {
    return kept.codes(cell) == null;
  }

  @Override
  void scan(int cell, CodeRun run, Runnable step) {
    kept.examine(file, cell, matches);
    long[] codes = kept.codes(cell);
    if (codes == null) {
      super.scan(cell, run, step);
    } else {
      run.each(codes, 0, codes.length / file.codeLongs(), step);
    }
  }
}
