package io.vicinal.core.ivf;

import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.vector.MarkedRows;

/** Reads what is kept of the {@link FilteredLists} of a recurring filter that many rows pass. */
final class BroadFilter extends ListFilter {
  private final MarkedRows matches;
  private final FilteredLists kept;

  private BroadFilter(IvfFile file, MarkedRows live, MarkedRows matches, FilteredLists kept) {
    super(file, live, live.count());
    this.matches = matches;
    this.kept = kept;
  }

  /** For the live ones of some matches; a plain filter if nothing can be kept for them. */
  static ListFilter of(IvfFile file, MarkedRows live, FilterMatches matches) {
    long bytes = FilteredLists.bytes(file);
    return matches
        .derived(file.identity(), FilteredLists.class, bytes, () -> new FilteredLists(file))
        .<ListFilter>map(kept -> new BroadFilter(file, live, matches.ordinals(), kept))
        .orElseGet(() -> new ListFilter(file, live, live.count()));
  }

  @Override
  boolean readsFile(int list) {
    return kept.codes(list) == null;
  }

  @Override
  void scan(int list, CodeRun run, Runnable step) {
    kept.examine(file, list, matches);
    long[] codes = kept.codes(list);
    if (codes == null) {
      super.scan(list, run, step);
    } else {
      run.each(codes, 0, codes.length / file.codeLongs(), step);
    }
  }
}
