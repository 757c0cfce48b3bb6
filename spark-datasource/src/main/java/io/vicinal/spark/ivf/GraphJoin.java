package io.vicinal.spark.ivf;

import io.vicinal.core.join.GraphCosts;
import io.vicinal.core.join.IvfCosts;
import io.vicinal.core.join.SampledRecall;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.scan.SideReader;
import io.vicinal.spark.neighbors.scan.TargetGraph;
import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A join whose tasks each build a {@link TargetGraph}, and search it for their queries. It pays for
 * many more queries than targets. One task builds a graph first, and finds the least ef that
 * reaches the recall target.
 */
final class GraphJoin {
  private static final double EF_FACTOR = 1.2;
  private static final int MOST_EF = 4096;
  private static final Logger logger = LoggerFactory.getLogger(GraphJoin.class);

  private final JoinTask task;
  private final RDD<InternalRow> queries;
  private final RDD<InternalRow> targets;
  private final Trial trial;

  GraphJoin(JoinTask task, RDD<InternalRow> queries, RDD<InternalRow> targets, Trial trial) {
    this.task = task;
    this.queries = queries;
    this.targets = targets;
    this.trial = trial;
  }

  /**
   * What graphs have to show.
   *
   * @param sample the queries of the truth
   * @param mostSeconds that the join may take
   */
  record Trial(
      List<UnsafeRow> sample,
      GroundTruth truth,
      GraphCosts costs,
      double recallTarget,
      double mostSeconds)
      implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Raises ef until it is enough or too slow. Returns ef, seconds, enough and the recall. */
    private InternalRow run(JoinTask task, TargetGraph graph) {
      SideReader reader = SideReader.ofQueries(task);
      for (int ef = costs.k() + 1; ; ef = (int) Math.ceil(ef * EF_FACTOR)) {
        SampledRecall recall = new SampledRecall();
        SampledRecall copies = new SampledRecall();
        long testsBefore = graph.conditionTests();
        double distances = 0;
        for (int i = 0; i < sample.size(); i++) {
          float[] vector = reader.vector(sample.get(i), SideReader.ANY_DIMENSION);
          IndexResult found = graph.search(sample.get(i), Objects.requireNonNull(vector), ef);
          truth.score(i, found, recall);
          truth.scoreCopies(i, found, copies);
          distances += (double) found.distanceComputations();
        }
        double tests = (double) (graph.conditionTests() - testsBefore);
        double seconds = costs.seconds(distances / sample.size(), tests / sample.size());
        boolean enough = recall.reaches(recallTarget) && copies.mean() >= recallTarget;
        if (enough || seconds > mostSeconds || ef > MOST_EF) {
          SampledRecall.Summary all = recall.summary();
          return new GenericInternalRow(
              new Object[] {ef, seconds, enough, all.mean(), all.found(), all.neighbors()});
        }
      }
    }
  }

  /**
   * Runs the trial; empty if graphs fail it.
   *
   * @param fallback for a task that gets less memory than the trial did
   * @param notes takes what was measured
   */
  Optional<Candidate> plan(CellRdd.Work fallback, List<String> notes) {
    JoinTask join = task;
    Trial wanted = trial;
    IvfCosts sides = trial.costs().sides();
    CellRdd.Work tryOut =
        cell -> build(join, cell, sides).map(graph -> wanted.run(join, graph)).stream().iterator();
    List<InternalRow> results =
        CellRdd.grid(CellRdd.noRows(targets.context(), 1), 1, targets, 1, tryOut)
            .toJavaRDD()
            .collect();
    if (results.isEmpty()) {
      notes.add("a graph needs more executor memory or blockMegabytes");
      return Optional.empty();
    }
    InternalRow result = results.get(0);
    int ef = result.getInt(0);
    double seconds = result.getDouble(1);
    int parts = Math.min(queries.getNumPartitions(), trial.costs().parts(seconds));
    RDD<InternalRow> rows =
        CellRdd.grid(queries, parts, targets, 1, new Search(join, sides, ef, fallback));
    SampledRecall.Summary recall =
        new SampledRecall.Summary(result.getDouble(3), result.getInt(4), result.getInt(5));
    Candidate graphs = new Candidate("hnsw", seconds, recall, rows);
    notes.add("graphs with ef " + ef + " give " + graphs.figures());
    return result.getBoolean(2) ? Optional.of(graphs) : Optional.empty();
  }

  private record Search(JoinTask task, IvfCosts sides, int ef, CellRdd.Work fallback)
      implements CellRdd.Work {
    private static final long serialVersionUID = 1L;

    @Override
    public Iterator<InternalRow> rows(Cell cell) {
      Optional<TargetGraph> graph = build(task, cell, sides);
      if (graph.isEmpty()) {
        logger.warn(
            "k-NN join: this task has too little memory for a graph, and scans the targets");
        return fallback.rows(cell);
      }
      return graph.get().joined(cell.queries(), ef);
    }

    /** Only one attempt may get the memory for a graph, and two graphs need not be equal. */
    @Override
    public boolean isIndeterminate() {
      return true;
    }
  }

  private static Optional<TargetGraph> build(JoinTask task, Cell cell, IvfCosts sides) {
    return TargetGraph.build(task, cell, sides.dimension(), (int) sides.targets());
  }
}
