package io.vicinal.spark.neighbors.scan;

import io.vicinal.core.exact.StreamingScan;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.NeighborCursor;
import io.vicinal.spark.neighbors.PartialRows;
import io.vicinal.spark.neighbors.Projections;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.jspecify.annotations.Nullable;

/**
 * The neighbours that a run of targets has among a block of queries, in a self-join: both sides
 * have the same rows and columns, so each target is a query elsewhere. They leave as {@link
 * PartialRows} when the run ends. For one thread.
 *
 * <p>A target takes only queries from lists that it does not probe itself, so no pair is found
 * twice. It takes only those within its <em>bound</em>, the k-th distance in its own list, so most
 * blocks have nothing for it. After its own columns it has its list, the ascending lists that it
 * probes, and that bound.
 */
final class MirroredNeighbors implements StreamingScan.Rows {
  /** A run ends when it has so many bytes. */
  static final long MOST_BYTES = 1 << 20;

  private final NearestSpec spec;
  private final int columns;
  private final QueryBlock block;
  private final BiPredicate<InternalRow, InternalRow> condition;
  private final UnsafeProjection binary;
  private final Consumer<InternalRow> output;
  private final Found found;
  private final PartialRows partial;

  // Of the run. Targets with equal vectors share a place, as in TargetRows.
  private final IntList starts = new IntList();
  private final List<int[]> probes = new ArrayList<>();
  private final IntList boundBits = new IntList();
  private RowPool rows;
  private NearestTargets nearest;
  private long bytes;

  /**
   * For one block.
   *
   * @param part of its partial rows
   * @param output takes them; each is valid until the next
   */
  MirroredNeighbors(JoinTask task, QueryBlock block, long part, Consumer<InternalRow> output) {
    this.spec = task.parts().spec();
    this.columns = task.targets().size();
    this.block = block;
    this.condition = task.condition();
    this.binary = Projections.toBinary(task.targets());
    this.output = output;
    this.found = new Found(Projections.of(task.parts().brought(), task.targets()));
    this.partial = new PartialRows(found, task, part, task.metrics().partialRows());
    this.rows = new RowPool(columns);
    this.nearest = new NearestTargets(0, spec);
  }

  /** Keeps a target in the next place. */
  void add(InternalRow target) {
    int[] lists = target.getArray(columns + 1).toIntArray();
    starts.add(rows.size());
    probes.add(lists);
    bytes += (long) Integer.BYTES * lists.length;
    addDuplicate(target);
  }

  /** Keeps one more target in the last place. */
  void addDuplicate(InternalRow target) {
    rows.add(binary.apply(target));
    boundBits.add(Float.floatToIntBits(target.getFloat(columns + 2)));
    bytes += (long) Long.BYTES * (spec.k() + 2);
  }

  /** Whether the run has to end. */
  boolean isFull() {
    return rows.bytes() + bytes > MOST_BYTES;
  }

  /** Compares the run with some queries, for both, and puts out what its targets have found. */
  long compare(StreamingScan scan, StreamingScan.Queries queries, int[] asking) {
    nearest = new NearestTargets(rows.size(), spec);
    long pairs = scan.compare(queries, asking, this);
    found.rewind();
    partial.forEachRemaining(output);
    rows = new RowPool(columns);
    starts.clear();
    probes.clear();
    boundBits.clear();
    bytes = 0;
    return pairs;
  }

  @Override
  public float farthest(int place) {
    float farthest = Float.NEGATIVE_INFINITY;
    for (int row = starts.at(place); row < end(place); row++) {
      farthest = Math.max(farthest, Math.min(bound(row), nearest.farthest(row)));
    }
    return farthest;
  }

  @Override
  public boolean considers(int place, int query) {
    return Arrays.binarySearch(probes.get(place), block.ownList(query)) < 0;
  }

  @Override
  public void offer(int place, int query, float distance) {
    for (int row = starts.at(place); row < end(place); row++) {
      if (distance <= bound(row)
          && nearest.wants(/* query= */ row, distance, /* row= */ query)
          && condition.test(rows.row(row), block.row(query))) {
        // The roles are mirrored.
        nearest.add(/* query= */ row, distance, /* row= */ query);
      }
    }
  }

  private int end(int place) {
    return place + 1 < starts.size() ? starts.at(place + 1) : rows.size();
  }

  private float bound(int row) {
    return Float.intBitsToFloat(boundBits.at(row));
  }

  /** The targets of the run that have found any neighbour, as queries. */
  private final class Found implements NeighborCursor {
    private final UnsafeProjection brought;
    private final NeighborRow neighbor = new NeighborRow();
    private int row;
    private int taken;

    Found(UnsafeProjection brought) {
      this.brought = brought;
    }

    void rewind() {
      row = -1;
    }

    @Override
    public @Nullable InternalRow nextQuery() {
      while (++row < rows.size()) {
        if (nearest.size(row) > 0) {
          nearest.sort(row);
          taken = 0;
          return rows.row(row);
        }
      }
      return null;
    }

    @Override
    public @Nullable InternalRow nextNeighbor() {
      if (taken == nearest.size(row)) {
        return null;
      }
      int place = taken++;
      return neighbor.of(
          nearest.distance(row, place), brought.apply(block.row(nearest.row(row, place))));
    }
  }
}
