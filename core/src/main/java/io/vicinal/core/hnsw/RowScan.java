package io.vicinal.core.hnsw;

import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the prepared query of a scratch with the accepted rows of a range. Rows that have
 * {@linkplain TailCodes codes} are compared only if they may be near enough for the sink; each
 * counts as one distance. Any thread, with its own scratch.
 */
final class RowScan {
  private final @Nullable TailCodes codes;

  RowScan(@Nullable TailCodes codes) {
    this.codes = codes;
  }

  void compare(int from, int to, @Nullable IntPredicate accept, Scratch scratch, RankSink sink) {
    scratch.vectorQuery.set(scratch.prepared, 0);
    if (codes == null) {
      compareVectors(from, to, accept, scratch, sink);
      return;
    }
    TailBounds bounds = null;
    for (int row = from; row < to; ) {
      int end = (int) Math.min(to, (row / TailCodes.ROWS + 1L) * TailCodes.ROWS);
      TailCodes.Block block = codes.block(row);
      if (block != null && bounds == null) {
        bounds = scratch.tailBounds();
        bounds.set(scratch.prepared, block.centre());
      }
      if (block != null && bounds != null && bounds.holdFor(block)) {
        compareCodes(block, row, end, accept, scratch, sink);
      } else {
        compareVectors(row, end, accept, scratch, sink);
      }
      row = accept instanceof MarkedRows marked ? marked.next(end) : end;
    }
  }

  private static void compareVectors(
      int from, int to, @Nullable IntPredicate accept, Scratch scratch, RankSink sink) {
    int[] batch = scratch.batch;
    int row = nextAccepted(accept, from, to);
    while (row < to) {
      int count = 0;
      for (; count < batch.length && row < to; row = nextAccepted(accept, row + 1, to)) {
        batch[count++] = row;
      }
      compareBatch(count, scratch, sink);
    }
  }

  /** A set of rows is gone through; any other predicate is asked only about rows that are near. */
  private static void compareCodes(
      TailCodes.Block block,
      int from,
      int to,
      @Nullable IntPredicate accept,
      Scratch scratch,
      RankSink sink) {
    MarkedRows marked = accept instanceof MarkedRows set ? set : null;
    TailBounds bounds = scratch.tailBounds();
    int[] rows = bounds.rows;
    int count = 0;
    for (int row = nextAccepted(marked, from, to); row < to; ) {
      rows[count++] = row;
      row = marked == null ? row + 1 : marked.next(row + 1);
    }
    double[] least = bounds.of(block, count);
    float farthest = sink.farthest();
    int gathered = 0;
    int skipped = 0;
    for (int i = 0; i < count; i++) {
      if (least[i] > farthest || (accept != null && !accept.test(rows[i]))) {
        skipped++;
        continue;
      }
      scratch.batch[gathered++] = rows[i];
      if (gathered == scratch.batch.length) {
        compareBatch(gathered, scratch, sink);
        gathered = 0;
        farthest = sink.farthest();
      }
    }
    compareBatch(gathered, scratch, sink);
    scratch.distances += skipped;
    scratch.distancesOfCodes += skipped;
  }

  private static void compareBatch(int count, Scratch scratch, RankSink sink) {
    scratch.vectorQuery.ranks(scratch.batch, count, scratch.ranks);
    sink.take(scratch.batch, scratch.ranks, count);
    scratch.distances += count;
  }

  /** The first accepted row from one on; {@code end} or more if there is none before that. */
  private static int nextAccepted(@Nullable IntPredicate accept, int from, int end) {
    if (accept instanceof MarkedRows marked) {
      return marked.next(from);
    }
    int row = from;
    while (accept != null && row < end && !accept.test(row)) {
      row++;
    }
    return row;
  }
}
