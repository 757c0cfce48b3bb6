package io.vicinal.spark.join;

import io.vicinal.spark.interop.PhysicalNode;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.ivf.IvfPlanner;
import io.vicinal.spark.ivf.IvfSettings;
import io.vicinal.spark.ivf.ShuffledSide;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinMetrics;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.NeighborSource;
import io.vicinal.spark.neighbors.PartialRows;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.physical.Partitioning;
import org.apache.spark.sql.execution.SQLExecution;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.apache.spark.sql.execution.metric.SQLMetrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;

/**
 * Runs a k-NN join, a task for each {@link Cell}. Its children are the queries and, unless an index
 * stands in for them, the targets. Where a task sees a part of the targets only, it puts out {@link
 * PartialRows} for a {@link NearestMergeExec}. An IVF join is planned from its rows when it is
 * first executed, and its text then says what was chosen.
 */
public final class NearestJoinExec extends PhysicalNode {
  private static final long serialVersionUID = 1L;
  private static final Logger logger = LoggerFactory.getLogger(NearestJoinExec.class);

  @SuppressWarnings("serial") // Scala's sequences are serializable, though Seq does not say so.
  private final Seq<SparkPlan> sides;

  private final JoinParts parts;
  private final NeighborSource source;
  private final Choice choice;

  @SuppressWarnings("serial") // Scala's sequences are serializable, though Seq does not say so.
  private final Seq<Attribute> partial;

  private transient @Nullable JoinMetrics metrics;
  private transient volatile IvfPlanner.@Nullable Outcome outcome;

  /**
   * For Spark's copies; see {@link JoinParts}.
   *
   * @param partial the columns of partial rows; none if it puts out joined ones
   */
  public NearestJoinExec(
      Seq<SparkPlan> sides,
      Seq<Expression> operands,
      Seq<Attribute> neighbor,
      NearestSpec spec,
      NeighborSource source,
      Choice choice,
      Seq<Attribute> partial) {
    this.sides = sides;
    this.parts = new JoinParts(operands, neighbor, spec);
    this.source = source;
    this.choice = choice;
    this.partial = partial;
  }

  static NearestJoinExec of(
      List<SparkPlan> sides, JoinParts parts, NeighborSource source, Choice choice) {
    Seq<Attribute> partial =
        choice.strategy().isPartitioned() ? PartialRows.columns(parts) : Seqs.of();
    return new NearestJoinExec(
        Seqs.of(sides), parts.operands(), parts.neighbor(), parts.spec(), source, choice, partial);
  }

  @Override
  public RDD<InternalRow> doExecute() {
    Optional<SparkPlan> targets = Seqs.toList(sides).stream().skip(1).findFirst();
    JoinTask task =
        new JoinTask(
            parts,
            Seqs.copyOf(queries().output()),
            targets.map(SparkPlan::output).map(Seqs::copyOf).orElse(Seqs.of()),
            source,
            joinMetrics());
    if (choice.strategy().isCalibrated()) {
      return planFromRows(task, targets.orElseThrow()).rows();
    }
    // Without a partition of targets there would be no task to keep the queries of an outer join.
    RDD<InternalRow> rows =
        targets
            .map(SparkPlan::execute)
            .filter(read -> read.getNumPartitions() > 0)
            .orElseGet(() -> CellRdd.noRows(sparkContext(), source.parts()));
    RDD<InternalRow> asked = queries().execute();
    CellRdd.Work work = new Search(task, !partial.isEmpty());
    return CellRdd.grid(asked, asked.getNumPartitions(), rows, rows.getNumPartitions(), work);
  }

  private record Search(JoinTask task, boolean partial) implements CellRdd.Work {
    private static final long serialVersionUID = 1L;

    @Override
    public Iterator<InternalRow> rows(Cell cell) {
      return partial ? task.partial(cell, task.metrics().rows()) : task.joined(cell);
    }

    @Override
    public boolean isIndeterminate() {
      return task.source().isIndeterminate();
    }
  }

  private IvfPlanner.Outcome planFromRows(JoinTask task, SparkPlan targets) {
    IvfPlanner.Outcome planned = outcome;
    if (planned == null) {
      IvfSettings settings =
          new IvfSettings(
              Objects.requireNonNull(parts.spec().recallTarget()),
              NearestSettings.tasks(session(), OptionalDouble.empty()),
              NearestSettings.shardBytes(conf()),
              choice.hint());
      planned =
          new IvfPlanner(task, ShuffledSide.of(queries()), ShuffledSide.of(targets), settings)
              .plan();
      outcome = planned;
      logger.info("k-NN join {}: {}", parts, planned.reason());
    }
    String execution = sparkContext().getLocalProperty(SQLExecution.EXECUTION_ID_KEY());
    SQLMetrics.postDriverMetricUpdates(
        sparkContext(),
        execution,
        Seqs.of(task.metrics().ofRecall().stream().filter(metric -> metric.value() > 0).toList()));
    return planned;
  }

  private boolean keepsQueriesInPlace() {
    return partial.isEmpty() && !choice.strategy().isCalibrated();
  }

  private SparkPlan queries() {
    return sides.head();
  }

  private synchronized JoinMetrics joinMetrics() {
    if (metrics == null) {
      metrics = JoinMetrics.create(sparkContext());
    }
    return metrics;
  }

  @Override
  public scala.collection.immutable.Map<String, SQLMetric> metrics() {
    return Seqs.map(joinMetrics().named());
  }

  @Override
  public Seq<Attribute> output() {
    return partial.isEmpty() ? parts.output(Seqs.copyOf(queries().output())) : partial;
  }

  /** Without a child for the targets, their columns come from the index. */
  @Override
  public AttributeSet producedAttributes() {
    return AttributeSet.apply(
        Seqs.<Expression>of(
            Seqs.toList(AttributeSet.apply(expressions()).toSeq()).stream()
                .filter(column -> !inputSet().contains(column))
                .toList()));
  }

  /** Joined rows stay where their query is. */
  @Override
  public Partitioning outputPartitioning() {
    return keepsQueriesInPlace() ? queries().outputPartitioning() : super.outputPartitioning();
  }

  /** Joined rows stay in the order of their queries. */
  @Override
  public Seq<SortOrder> outputOrdering() {
    return keepsQueriesInPlace() ? Seqs.copyOf(queries().outputOrdering()) : Seqs.of();
  }

  @Override
  public Seq<SparkPlan> children() {
    return sides;
  }

  @Override
  protected SparkPlan withChildren(List<SparkPlan> children) {
    return new NearestJoinExec(
        Seqs.of(children),
        parts.operands(),
        parts.neighbor(),
        parts.spec(),
        source,
        choice,
        partial);
  }

  @Override
  public String nodeName() {
    return NearestJoin.NAME;
  }

  @Override
  public String simpleString(int maxFields) {
    String text = nodeName() + " " + parts + ", " + source + ", " + choice;
    if (!choice.strategy().isCalibrated()) {
      return text;
    }
    IvfPlanner.Outcome planned = outcome;
    return text
        + (planned == null
            ? ", expected: " + choice.forecast() + "; samples decide when it runs"
            : ", at run time: " + planned.reason());
  }

  @Override
  protected List<Object> elements() {
    return List.of(
        sides, parts.operands(), parts.neighbor(), parts.spec(), source, choice, partial);
  }
}
