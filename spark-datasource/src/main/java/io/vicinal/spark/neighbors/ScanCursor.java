package io.vicinal.spark.neighbors;

import io.vicinal.core.hnsw.Reduction;
import io.vicinal.core.hnsw.StreamingScan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;

/**
 * The block nested loop: takes as many queries as its memory allows, lets all targets of the cell
 * pass by them, hands out their neighbours, and takes the next. Targets are never held, but for the
 * neighbours; they should come in runs of equal {@link JoinKeys} and lists.
 */
final class ScanCursor implements NeighborCursor {
  /** So many targets tell how large one is, until a block has measured its neighbours. */
  private static final int SAMPLE = 64;

  /** Room for long runs of large targets, which a small block would not have. */
  private static final int RUN_BYTES = 4 << 20;

  private final JoinTask task;
  private final Cell cell;
  private final TargetScan.Scope scope;
  private final BlockMemory memory;
  private final SideReader querySide;
  private final SideReader targetSide;
  private final TargetRows targets;
  private final NeighborRow neighbor = new NeighborRow();
  private final @Nullable Reduction reduction;
  private int dimension = RowVectors.ANY_DIMENSION;
  private @Nullable StreamingScan scan;
  private BlockNeighbors found;
  private int query = -1;
  private int taken;

  ScanCursor(JoinTask task, Cell cell, TargetScan source) {
    this.task = task;
    this.cell = cell;
    this.scope = source.scope();
    this.reduction = source.reduction();
    this.memory = source.memory();
    this.querySide = SideReader.ofQueries(task);
    this.targetSide = SideReader.ofTargets(task);
    this.targets = new TargetRows(task);
    this.found = neighborsOf(emptyBlock());
  }

  @Override
  public @Nullable InternalRow nextQuery() {
    query++;
    if (query >= found.block().size()) {
      if (!answerNextBlock()) {
        return null;
      }
      query = 0;
    } else if (query == found.to()) {
      answerNextWindow(List.of(), cell.targets().get());
    }
    found.nearest().sort(query);
    taken = 0;
    return found.block().row(query);
  }

  @Override
  public @Nullable InternalRow nextNeighbor() {
    NearestTargets nearest = found.nearest();
    if (taken == nearest.size(query)) {
      return null;
    }
    int place = taken++;
    return neighbor.of(nearest.distance(query, place), targets.row(nearest.row(query, place)));
  }

  private boolean answerNextBlock() {
    long neighborBytes = found.block().needsTargets() ? found.bytesPerQuery() : 0;
    // The last block is let go before the next is filled.
    found = neighborsOf(emptyBlock());
    targets.retain(new BitSet());
    memory.release();
    if (!cell.queries().hasNext()) {
      return false;
    }
    Iterator<InternalRow> rest = cell.targets().get();
    List<InternalRow> sample = new ArrayList<>();
    long sampleBytes = 0;
    while (sample.size() < SAMPLE && sampleBytes < BlockMemory.LEAST && rest.hasNext()) {
      InternalRow target = rest.next().copy();
      sample.add(target);
      sampleBytes += targets.bytesOf(target);
    }
    long guessed = task.parts().spec().k() * sampleBytes / Math.max(1, sample.size());
    found = neighborsOf(fill(neighborBytes > 0 ? neighborBytes : guessed));
    answerNextWindow(sample, rest);
    return true;
  }

  private QueryBlock emptyBlock() {
    return new QueryBlock(task.queries().size(), task.parts().spec().k());
  }

  private BlockNeighbors neighborsOf(QueryBlock block) {
    return new BlockNeighbors(block, task.parts().spec(), targets, memory);
  }

  /** Leaves room for so many bytes of neighbours for each query. */
  private QueryBlock fill(long neighborBytes) {
    QueryBlock block = emptyBlock();
    do {
      add(cell.queries().next(), block);
    } while (memory.reserve(bytesFor(block, neighborBytes))
        && !block.isFull()
        && cell.queries().hasNext());
    block.seal();
    if (scan != null) {
      scan.reduce(block.vectors());
    }
    memory.reserve(bytesFor(block, neighborBytes) + RUN_BYTES);
    return block;
  }

  /** Rows of uneven size get a third of the memory, however small they are expected to be. */
  private long bytesFor(QueryBlock block, long neighborBytes) {
    long expected = (long) (BlockNeighbors.HEADROOM * neighborBytes * block.size());
    return block.bytes() + Math.max(expected, targets.areUneven() ? block.bytes() / 2 : 0);
  }

  private void add(InternalRow read, QueryBlock block) {
    UnsafeRow row = querySide.binary(read);
    float[] vector = querySide.vector(row, dimension);
    if (vector == null) {
      block.add(row);
      return;
    }
    dimension = vector.length;
    float[] prepared = scan().prepare(vector);
    int listsColumn = row.numFields();
    if (scope == TargetScan.Scope.ALL || read.isNullAt(listsColumn)) {
      block.add(row, prepared, querySide.key(row));
    } else {
      block.add(row, prepared, read.getArray(listsColumn).toIntArray());
    }
    task.metrics().queries().add(1);
  }

  private void answerNextWindow(List<InternalRow> first, Iterator<InternalRow> rest) {
    found.nextWindow();
    if (found.block().needsTargets()) {
      new Pass(found.block()::queriesOf).run(first, rest);
    }
    if (scope == TargetScan.Scope.LISTS_THEN_ALL) {
      rescanIncomplete();
    }
  }

  private void rescanIncomplete() {
    QueryBlock block = found.block();
    Map<UnsafeRow, IntList> byKey = new HashMap<>();
    for (int i = found.from(); i < found.to(); i++) {
      if (block.probes(i) && !found.nearest().isFull(i)) {
        found.nearest().clear(i, i + 1);
        byKey.computeIfAbsent(querySide.key(block.row(i)).copy(), key -> new IntList()).add(i);
        task.metrics().rescans().add(1);
      }
    }
    if (!byKey.isEmpty()) {
      new Pass((key, list) -> byKey.get(key)).run(List.of(), cell.targets().get());
    }
  }

  /** For use once a query has told the dimension. */
  private StreamingScan scan() {
    if (scan == null) {
      NearestSpec spec = task.parts().spec();
      scan = new StreamingScan(spec.metric(), dimension, spec.k(), reduction);
    }
    return scan;
  }

  /** As {@link QueryBlock#queriesOf}. */
  private interface Routing {
    @Nullable IntList queriesOf(UnsafeRow key, int list);
  }

  /** The way of the targets past one window. */
  private final class Pass {
    private final Routing routing;
    private final int listColumn = task.targets().size();

    // Of the targets that wait for their comparison.
    private @Nullable UnsafeRow key;
    private int list;
    private @Nullable IntList queries;

    Pass(Routing routing) {
      this.routing = routing;
    }

    void run(List<InternalRow> first, Iterator<InternalRow> rest) {
      first.forEach(this::take);
      rest.forEachRemaining(this::take);
      compare();
    }

    private void take(InternalRow target) {
      UnsafeRow ownKey = targetSide.key(target);
      int ownList = scope == TargetScan.Scope.ALL ? 0 : target.getInt(listColumn);
      if (ownList != list || !ownKey.equals(key)) {
        compare();
        key = ownKey.copy();
        list = ownList;
        queries = routing.queriesOf(key, list);
      }
      float[] vector = queries == null ? null : targetSide.vector(target, dimension);
      if (vector == null) {
        return;
      }
      float[] prepared = scan().prepare(vector);
      if (scan().endsWith(prepared)) {
        targets.addDuplicate(target);
      } else {
        targets.add(target);
        scan().add(prepared);
      }
      if (scan().isFull() || found.isOutOfRoom()) {
        compare();
      }
    }

    private void compare() {
      if (queries != null) {
        int[] inWindow = queries.between(found.from(), found.to());
        task.metrics().distances().add(scan().compare(found, inWindow));
        targets.endRun();
        task.metrics().held(found.block().bytes() + targets.bytes());
        found.fitMemory();
      }
    }
  }
}
