package io.vicinal.spark.neighbors;

import org.jspecify.annotations.Nullable;

/** Finds the true neighbours by comparing blocks of queries with all rows of the target side. */
public final class TargetScan extends NeighborSource {
  private static final long serialVersionUID = 1L;

  private final int blockMegabytes;

  /** A scan whose tasks hold about so many MiB of queries and their neighbours at a time. */
  public TargetScan(int blockMegabytes) {
    this.blockMegabytes = blockMegabytes;
  }

  @Override
  NeighborCursor open(JoinTask task, Cell cell) {
    return new ScanCursor(task, cell, (long) blockMegabytes << 20);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TargetScan that && blockMegabytes == that.blockMegabytes;
  }

  @Override
  public int hashCode() {
    return blockMegabytes;
  }

  @Override
  public String toString() {
    return "exact scan in blocks of " + blockMegabytes + " MiB";
  }
}
