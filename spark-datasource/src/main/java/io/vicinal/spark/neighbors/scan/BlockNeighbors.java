package io.vicinal.spark.neighbors.scan;

import io.vicinal.core.exact.StreamingScan;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.BitSet;

/**
 * The neighbours that a block of queries has so far, within the memory of its task. For one thread.
 *
 * <p>How large their rows are is known only once they are found. So a pass over the targets answers
 * a <em>window</em> of the block, at first all of it. If the rows outgrow the memory, the window is
 * halved, and the queries beyond it wait for another pass.
 */
final class BlockNeighbors implements StreamingScan.Queries {
  /** Rows get so many times their bytes, or they would be compacted too often. */
  static final double HEADROOM = 1.5;

  private static final double LEAST_HEADROOM = 1.25;

  private final QueryBlock block;
  private final NearestTargets nearest;
  private final TargetRows targets;
  private final BlockMemory memory;
  private int from;
  private int to;
  private int nextWidth;

  /** The most bytes of rows for each query that a compaction has left; 0 before the first. */
  private long measured;

  /** The bytes of the rows that the windows before this one have needed. */
  private long needed;

  BlockNeighbors(QueryBlock block, NearestSpec spec, TargetRows targets, BlockMemory memory) {
    this.block = block;
    this.nearest = new NearestTargets(block.size(), spec);
    this.targets = targets;
    this.memory = memory;
    this.nextWidth = block.size();
  }

  QueryBlock block() {
    return block;
  }

  NearestTargets nearest() {
    return nearest;
  }

  /** The first query of the window. */
  int from() {
    return from;
  }

  /** The first query beyond the window. */
  int to() {
    return to;
  }

  /** Forgets the neighbours of this window, and goes on to the queries after it. */
  void nextWindow() {
    needed += neededByWindow();
    nearest.clear(from, to);
    targets.retain(new BitSet());
    from = to;
    to = Math.min(block.size(), from + nextWidth);
    nextWidth = 2 * (to - from);
    measured = 0;
  }

  /** About how many bytes of rows a query has needed. */
  long bytesPerQuery() {
    return (needed + neededByWindow()) / to;
  }

  private long neededByWindow() {
    return Math.max(measured * (to - from), targets.bytes(nearest.rows()));
  }

  /** Whether the run of targets has to end, for {@link #fitMemory}. */
  boolean isOutOfRoom() {
    return targets.bytes() > room();
  }

  /** Between two runs of targets: drops rows, and then queries, until the memory holds the rest. */
  void fitMemory() {
    if (!isOutOfRoom()) {
      return;
    }
    compact();
    memory.reserve(block.bytes() + 2 * targets.bytes());
    while (LEAST_HEADROOM * targets.bytes() > room() && to - from > 1) {
      nextWidth = (to - from) / 2;
      nearest.clear(from + nextWidth, to);
      to = from + nextWidth;
      compact();
    }
  }

  /** One query keeps its k neighbours, however large they are. */
  private long room() {
    long least = Math.max(BlockMemory.LEAST, to - from == 1 ? 2 * measured : 0);
    return Math.max(least, memory.reserved() - block.bytes());
  }

  private void compact() {
    nearest.renumber(targets.retain(nearest.rows()));
    measured = Math.max(measured, 1 + targets.bytes() / (to - from));
  }

  @Override
  public float[] vector(int query) {
    return block.vector(query);
  }

  /** A query beyond the window is compared only for the sake of {@link MirroredNeighbors}. */
  @Override
  public float farthest(int query) {
    return query < to ? nearest.farthest(query) : 0;
  }

  @Override
  public int prefetch(int query) {
    return nearest.prefetch(query);
  }

  @Override
  public void offer(int query, int place, float distance) {
    if (query >= to) {
      return;
    }
    int end = targets.end(place);
    for (int row = targets.start(place); row < end && nearest.wants(query, distance, row); row++) {
      if (!targets.hasCondition() || targets.passes(row, block.row(query))) {
        nearest.add(query, distance, row);
      }
    }
  }
}
