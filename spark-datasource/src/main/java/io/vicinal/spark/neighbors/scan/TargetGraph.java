package io.vicinal.spark.neighbors.scan;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.HnswBuilder;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.hnsw.HnswMerge;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.JoinedRows;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.NeighborCursor;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;

/**
 * An HNSW graph of all targets, which a task builds in its execution memory. Where quantization
 * pays, searches compare quantized vectors and rescore. For the task's thread.
 */
public final class TargetGraph {
  private static final HnswParameters PARAMETERS = HnswParameters.of(16, 100, 64);
  private static final long SEED = 1;
  private static final int BATCH_ROWS = 256;

  private final JoinTask task;
  private final HnswBuilder builder;
  private final HnswIndex index;
  private final TargetRows targets;
  private final BlockMemory memory;
  private long conditionTests;

  private TargetGraph(JoinTask task, HnswBuilder builder, BlockMemory memory) {
    this.task = task;
    this.builder = builder;
    this.index = builder.index();
    this.targets = new TargetRows(task);
    this.memory = memory;
  }

  /**
   * Builds the graph; empty if it does not fit into the memory of the task.
   *
   * @param task whose source is a {@link TargetScan}
   * @param rows of the cell's targets at most
   */
  public static Optional<TargetGraph> build(JoinTask task, Cell cell, int dimension, int rows) {
    VectorField field =
        new VectorField("target", dimension, task.parts().spec().metric(), PARAMETERS)
            .with(Storage.MEMORY);
    long indexBytes = HnswMerge.memoryNeeded(field, rows);
    BlockMemory memory = ((TargetScan) task.source()).memory();
    TargetGraph graph = new TargetGraph(task, HnswBuilder.create(field, SEED, rows), memory);
    if (!graph.read(cell.targets().get(), indexBytes)) {
      memory.release();
      return Optional.empty();
    }
    task.metrics().held(indexBytes + graph.targets.bytes());
    graph.link(field);
    return Optional.of(graph);
  }

  private boolean read(Iterator<InternalRow> rows, long indexBytes) {
    SideReader side = SideReader.ofTargets(task);
    float[][] batch = new float[BATCH_ROWS][];
    while (rows.hasNext()) {
      int count = 0;
      while (count < batch.length && rows.hasNext()) {
        InternalRow row = rows.next();
        float[] vector = side.vector(row, index.dimension());
        if (vector != null) {
          batch[count++] = vector;
          targets.add(row);
        }
        if (!memory.reserve(indexBytes + targets.bytes())) {
          return false;
        }
      }
      builder.append(VectorSource.of(batch), count);
    }
    return true;
  }

  private void link(VectorField field) {
    TaskContext context = TaskContext.get();
    SharedWork alone = new SharedWork("building the graph of a join", Runnable::run, 1);
    builder.link(index.size(), alone, row -> context.killTaskIfInterrupted());
    index.quantize(field, context::killTaskIfInterrupted);
    index.profile();
  }

  /**
   * About the k + 1 nearest targets that pass the condition, at any distance. Calibration needs the
   * last one where the first is the query itself.
   */
  public IndexResult search(InternalRow query, float[] vector, int ef) {
    IntPredicate passes =
        row -> {
          conditionTests++;
          return targets.passes(row, query);
        };
    int k = task.parts().spec().k();
    return index.search(vector, k + 1, ef, targets.hasCondition() ? passes : null);
  }

  /** How often searches have evaluated the join's condition. */
  public long conditionTests() {
    return conditionTests;
  }

  /** The joined rows of some queries. After the last, the memory goes back to Spark. */
  public Iterator<InternalRow> joined(Iterator<InternalRow> queries, int ef) {
    return new JoinedRows(
        new Cursor(this, queries, ef), task.parts(), task.queries(), task.metrics().rows());
  }

  private static final class Cursor implements NeighborCursor {
    private final JoinTask task;
    private final SideReader side;
    private final NeighborRow neighbor = new NeighborRow();
    private final Iterator<InternalRow> queries;
    private final int ef;
    private @Nullable IndexResult found;
    private @Nullable TargetGraph graph;
    private int taken;

    Cursor(TargetGraph graph, Iterator<InternalRow> queries, int ef) {
      this.graph = graph;
      this.task = graph.task;
      this.side = SideReader.ofQueries(task);
      this.queries = queries;
      this.ef = ef;
    }

    @Override
    public @Nullable InternalRow nextQuery() {
      found = null;
      taken = 0;
      if (graph != null && !queries.hasNext()) {
        graph.memory.release();
        graph = null;
      }
      if (graph == null) {
        return null;
      }
      InternalRow query = side.binary(queries.next());
      float[] vector = side.vector(query, graph.index.dimension());
      if (vector != null) {
        found = graph.search(query, vector, ef);
        task.metrics().distances().add(found.distanceComputations());
        task.metrics().queries().add(1);
      }
      return query;
    }

    @Override
    public @Nullable InternalRow nextNeighbor() {
      NearestSpec spec = task.parts().spec();
      if (graph == null
          || found == null
          || taken == Math.min(spec.k(), found.size())
          || found.distance(taken) > spec.maxDistance()) {
        return null;
      }
      int place = taken++;
      return neighbor.of(found.distance(place), graph.targets.row(found.ordinal(place)));
    }
  }
}
