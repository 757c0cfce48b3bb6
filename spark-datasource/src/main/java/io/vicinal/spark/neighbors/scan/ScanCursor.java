package io.vicinal.spark.neighbors.scan;

import io.vicinal.core.exact.Reduction;
import io.vicinal.core.exact.StreamingScan;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.NeighborCursor;
import io.vicinal.spark.neighbors.PartialRows;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.RowVectors;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;

/**
 * The block nested loop: takes as many queries as its memory allows, lets all targets of the cell
 * pass by them, hands out their neighbours, and takes the next. Targets are never held, but for the
 * neighbours; they should come in runs of equal {@code JoinKeys} and lists.
 *
 * <p>In a symmetric self-join, the first pass of each block also finds {@link MirroredNeighbors}.
 * All queries of the block take part in it, whatever becomes of its window.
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
  private final UnsafeProjection heldColumns;
  private final SideReader targetSide;
  private final TargetRows targets;
  private final NeighborRow neighbor = new NeighborRow();
  private final @Nullable Reduction reduction;
  private final @Nullable Consumer<InternalRow> mirrored;
  private int blocks;
  private int dimension = RowVectors.ANY_DIMENSION;
  private @Nullable StreamingScan scan;
  private BlockNeighbors found;
  private int query = -1;
  private int taken;

  /** The join is symmetric if something takes the partial rows of its targets. */
  ScanCursor(
      JoinTask task, Cell cell, TargetScan source, @Nullable Consumer<InternalRow> mirrored) {
    this.mirrored = mirrored;
    this.task = task;
    this.cell = cell;
    this.scope = source.scope();
    this.reduction = source.reduction();
    this.memory = source.memory();
    this.querySide = SideReader.ofQueries(task);
    this.heldColumns = heldColumns(task);
    this.targetSide = SideReader.ofTargets(task);
    this.targets = new TargetRows(task);
    this.found = neighborsOf(emptyBlock());
  }

  /** Sets a pruned vector to null. A block then holds it only once, and takes twice the queries. */
  private static UnsafeProjection heldColumns(JoinTask task) {
    List<Expression> columns =
        Seqs.toList(task.queries()).stream()
            .<Expression>map(
                column -> task.holds(column) ? column : new Literal(null, column.dataType()))
            .toList();
    return Projections.of(columns, task.queries());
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
    long measured = found.block().needsTargets() ? found.bytesPerQuery() : 0;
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
    found = neighborsOf(fill(measured > 0 ? Math.max(measured, cheapPartOf(guessed)) : guessed));
    answerNextWindow(sample, rest);
    return true;
  }

  /**
   * Limits the room for a query's neighbours to a quarter of its vector. A block keeps that room
   * even if the last block needed less. Queries that lie together share their final neighbours, but
   * not the far ones that they hold on the way, and too little room costs another pass.
   */
  private long cheapPartOf(long neighborBytes) {
    return Math.min(neighborBytes, (long) Float.BYTES * dimension / 4);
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
    long runBytes = RUN_BYTES + (mirrored == null ? 0 : MirroredNeighbors.MOST_BYTES);
    memory.reserve(bytesFor(block, neighborBytes) + runBytes);
    return block;
  }

  /** Rows of uneven size get a third of the memory, however small they are expected to be. */
  private long bytesFor(QueryBlock block, long neighborBytes) {
    long expected = (long) (BlockNeighbors.HEADROOM * neighborBytes * block.size());
    return block.bytes() + Math.max(expected, targets.areUneven() ? block.bytes() / 2 : 0);
  }

  private void add(InternalRow read, QueryBlock block) {
    UnsafeRow row = heldColumns.apply(read);
    float[] vector = querySide.vector(read, dimension);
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
      int[] lists = read.getArray(listsColumn).toIntArray();
      block.add(row, prepared, lists, read.getInt(listsColumn + 1));
    }
    task.metrics().queries().add(1);
  }

  private void answerNextWindow(List<InternalRow> first, Iterator<InternalRow> rest) {
    found.nextWindow();
    if (found.block().needsTargets()) {
      new Pass(found.block()::queriesOf, mirror()).run(first, rest);
    }
    if (scope == TargetScan.Scope.LISTS_THEN_ALL) {
      rescanIncomplete();
    }
  }

  private @Nullable MirroredNeighbors mirror() {
    if (mirrored == null || found.from() > 0) {
      return null;
    }
    long part = PartialRows.mirroredPart(TaskContext.getPartitionId(), blocks++);
    return new MirroredNeighbors(task, found.block(), part, mirrored);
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
      new Pass((key, list) -> byKey.get(key), null).run(List.of(), cell.targets().get());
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
    private final @Nullable MirroredNeighbors mirror;
    private final int listColumn = task.targets().size();

    // Of the targets that wait for their comparison.
    private @Nullable UnsafeRow key;
    private int list;
    private @Nullable IntList queries;

    /** Null for the targets of a rare key, whose queries meet all of them. */
    private @Nullable MirroredNeighbors mirrorOfRun;

    Pass(Routing routing, @Nullable MirroredNeighbors mirror) {
      this.routing = routing;
      this.mirror = mirror;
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
        mirrorOfRun = queries != null && found.block().probes(queries.at(0)) ? mirror : null;
      }
      float[] vector = queries == null ? null : targetSide.vector(target, dimension);
      if (vector == null) {
        return;
      }
      float[] prepared = scan().prepare(vector);
      if (scan().endsWith(prepared)) {
        targets.addDuplicate(target);
        if (mirrorOfRun != null) {
          mirrorOfRun.addDuplicate(target);
        }
      } else {
        targets.add(target);
        scan().add(prepared);
        if (mirrorOfRun != null) {
          mirrorOfRun.add(target);
        }
      }
      if (scan().isFull() || found.isOutOfRoom() || (mirrorOfRun != null && mirrorOfRun.isFull())) {
        compare();
      }
    }

    private void compare() {
      if (queries != null) {
        long pairs =
            mirrorOfRun == null
                ? scan().compare(found, queries.between(found.from(), found.to()))
                : mirrorOfRun.compare(scan(), found, queries.between(0, found.block().size()));
        task.metrics().distances().add(pairs);
        targets.endRun();
        task.metrics().held(found.block().bytes() + targets.bytes());
        found.fitMemory();
      }
    }
  }
}
