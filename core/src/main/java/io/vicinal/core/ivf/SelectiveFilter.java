package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.vector.MarkedRows;
import org.jspecify.annotations.Nullable;

/**
 * Knows the slots of a filter's few rows, so that lists without one are not read. Its cells are
 * whole lists, because ranking a smaller cell would cost as much as comparing its matches.
 */
final class SelectiveFilter extends ListFilter {

  private final MatchedSlots slots;
  private final @Nullable GatheredCodes kept;

  /** The share of the rows in the slots that are not deleted. */
  private final double live;

  private final long bytes;

  /** See {@link IvfFile#touchCodes}. */
  @SuppressWarnings("UnusedVariable") // Stored so that the compiler keeps the reads.
  private long touched;

  private SelectiveFilter(
      IvfFile file,
      MarkedRows accept,
      MatchedSlots slots,
      @Nullable GatheredCodes kept,
      double live) {
    super(file.withWholeLists(), accept, slots.count());
    this.slots = slots;
    this.kept = kept;
    this.live = live;
    this.bytes =
        kept == null
            ? file.table().rows() / Byte.SIZE + MatchedSlots.bytes(file, slots.count())
            : 0;
    RequestMeter.current().take(bytes);
  }

  /** For rows of which nothing is kept. */
  static ListFilter of(IvfFile file, MarkedRows rows) {
    return new SelectiveFilter(file, rows, new MatchedSlots(file, rows), null, 1);
  }

  /** For the live ones of some matches. */
  static ListFilter of(IvfFile file, MarkedRows live, FilterMatches matches) {
    MarkedRows rows = matches.ordinals();
    long bytes = GatheredCodes.bytes(file, rows.count());
    GatheredCodes kept =
        matches
            .derived(
                file.identity(), GatheredCodes.class, bytes, () -> new GatheredCodes(file, rows))
            .orElse(null);
    MatchedSlots slots = kept == null ? new MatchedSlots(file, rows) : kept.slots();
    return new SelectiveFilter(file, live, slots, kept, live.count() / (double) rows.count());
  }

  @Override
  long bytes() {
    return bytes;
  }

  @Override
  double expected(int list) {
    return live * slots.count(list);
  }

  private boolean isGathered(int list) {
    return hasFew(slots.count(list), file.table().size(list));
  }

  @Override
  int compared(int list) {
    return isGathered(list) ? slots.count(list) : super.compared(list);
  }

  @Override
  boolean readsFile(int list) {
    return kept == null || !kept.has(list);
  }

  @Override
  void touch(int list) {
    if (isGathered(list) && readsFile(list)) {
      touched += slots.touchCodes(file, list);
    }
  }

  @Override
  void scan(int list, CodeRun run, Runnable step) {
    if (!isGathered(list)) {
      scanWhole(list, run, step);
    } else if (kept != null) {
      kept.scan(file, list, run, step);
    } else {
      for (int from = 0; from < slots.count(list); from += run.rows()) {
        long[] copy = run.showCopy(slots.count(list) - from);
        slots.readCodes(file, list, from, run.rows(), copy, 0);
        step.run();
      }
    }
  }
}
