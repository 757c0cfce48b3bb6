package io.vicinal.spark.neighbors;

import io.vicinal.api.Metric;
import io.vicinal.core.hnsw.StreamingScan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;

/**
 * The block nested loop: takes as many queries as its memory allows, lets all targets of the cell
 * pass by them, hands out their neighbours, and takes the next. Targets are never held, but for the
 * neighbours; with {@link JoinKeys} they should come in runs of equal keys.
 */
final class ScanCursor implements NeighborCursor {
  /** So many targets tell how large one is. */
  private static final int SAMPLE = 64;

  private final JoinTask task;
  private final Cell cell;
  private final long blockBytes;
  private final RowVectors queryVectors;
  private final RowVectors targetVectors;
  private final UnsafeProjection queryRows;
  private final UnsafeProjection queryKeys;
  private final UnsafeProjection targetKeys;
  private final TargetRows targets;
  private final InternalRow distance = new GenericInternalRow(1);
  private final JoinedRow neighbor = new JoinedRow();
  private int dimension = RowVectors.ANY_DIMENSION;
  private Iterator<ScannedQuery> answered = Collections.emptyIterator();
  private NearestTargets neighbors = new NearestTargets(1);
  private int taken;

  ScanCursor(JoinTask task, Cell cell, long blockBytes) {
    this.task = task;
    this.cell = cell;
    this.blockBytes = blockBytes;
    JoinParts parts = task.parts();
    Metric metric = parts.spec().metric();
    this.queryVectors = new RowVectors(parts.query(), task.queries(), metric, "query");
    this.targetVectors = new RowVectors(parts.target(), task.targets(), metric, "target");
    JoinKeys keys = JoinKeys.of(parts.condition(), task.queries());
    this.queryRows = Projections.toBinary(task.queries());
    this.queryKeys = Projections.of(keys.queries(), task.queries());
    this.targetKeys = Projections.of(keys.targets(), task.targets());
    this.targets = new TargetRows(task);
  }

  @Override
  public @Nullable InternalRow nextQuery() {
    if (!answered.hasNext()) {
      // The last block is let go before the next is filled.
      answered = Collections.emptyIterator();
      if (!cell.queries().hasNext()) {
        return null;
      }
      answered = answerBlock().iterator();
    }
    ScannedQuery query = answered.next();
    neighbors = query.neighbors();
    taken = 0;
    return query.row();
  }

  @Override
  public @Nullable InternalRow nextNeighbor() {
    if (taken == neighbors.size()) {
      return null;
    }
    distance.setFloat(0, neighbors.distance(taken));
    return neighbor.apply(distance, neighbors.row(taken++));
  }

  private List<ScannedQuery> answerBlock() {
    Iterator<InternalRow> rest = cell.targets().get();
    List<InternalRow> sample = new ArrayList<>();
    while (sample.size() < SAMPLE && rest.hasNext()) {
      sample.add(rest.next().copy());
    }
    QueryBlock block = fill((long) sample.stream().mapToInt(targets::bytesOf).average().orElse(0));
    task.metrics().held(block.bytes());
    if (!block.byKey().isEmpty()) {
      Pass pass = new Pass(block);
      sample.forEach(pass::take);
      rest.forEachRemaining(pass::take);
      pass.compare();
    }
    return block.all();
  }

  private QueryBlock fill(long targetBytes) {
    NearestSpec spec = task.parts().spec();
    QueryBlock block = new QueryBlock(spec.k(), targetBytes);
    while (block.bytes() < blockBytes && cell.queries().hasNext()) {
      UnsafeRow row = queryRows.apply(cell.queries().next()).copy();
      float[] vector = queryVectors.of(row, dimension);
      if (vector == null) {
        block.addIdle(new ScannedQuery(row, new float[0], spec, targets));
      } else {
        dimension = vector.length;
        block.add(new ScannedQuery(row, vector, spec, targets), queryKeys.apply(row));
        task.metrics().queries().add(1);
      }
    }
    return block;
  }

  /** Queries with one key. */
  private record Group(UnsafeRow key, int size, StreamingScan.Panels panels) {}

  /** The way of the targets past one block. */
  private final class Pass {
    private final StreamingScan scan;
    private final Map<UnsafeRow, Group> groups = new HashMap<>();

    /** The queries that the targets which wait are for. */
    private @Nullable Group group;

    Pass(QueryBlock block) {
      this.scan =
          StreamingScan.around(
              task.parts().spec().metric(),
              block.byKey().values().stream().flatMap(List::stream).toList());
      block
          .byKey()
          .forEach((key, alike) -> groups.put(key, new Group(key, alike.size(), scan.pack(alike))));
    }

    void take(InternalRow target) {
      UnsafeRow key = targetKeys.apply(target);
      if (group == null || !group.key().equals(key)) {
        compare();
        group = groups.get(key);
      }
      float[] vector = group == null ? null : targetVectors.of(target, dimension);
      if (vector != null) {
        targets.add(target);
        scan.add(vector);
        if (scan.isFull()) {
          compare();
        }
      }
    }

    void compare() {
      if (group != null) {
        scan.compare(group.panels());
        task.metrics().distances().add((long) targets.size() * group.size());
        targets.clear();
      }
    }
  }
}
