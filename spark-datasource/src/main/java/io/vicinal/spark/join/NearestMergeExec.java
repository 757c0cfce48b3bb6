package io.vicinal.spark.join;

import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.PhysicalNode;
import io.vicinal.spark.interop.Plans;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.NearestSpec.QueryVector;
import io.vicinal.spark.neighbors.PartialRows;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.physical.ClusteredDistribution;
import org.apache.spark.sql.catalyst.plans.physical.Distribution;
import org.apache.spark.sql.execution.ProjectExec;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.apache.spark.sql.execution.metric.SQLMetrics;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** Merges the {@link PartialRows} of a k-NN join into its joined rows. */
public final class NearestMergeExec extends PhysicalNode {
  private static final long serialVersionUID = 1L;

  private final SparkPlan child;

  @SuppressWarnings("serial") // Scala's sequences are serializable, though Seq does not say so.
  private final Seq<Attribute> queries;

  private final JoinParts parts;
  private transient @Nullable SQLMetric rows;

  /**
   * For Spark's copies; see {@link JoinParts}.
   *
   * @param queries the columns of the query side
   */
  public NearestMergeExec(
      SparkPlan child, Seq<Attribute> queries, Seq<Attribute> neighbor, NearestSpec spec) {
    this.child = child;
    this.queries = queries;
    this.parts = new JoinParts(Seqs.of(), neighbor, spec);
  }

  static SparkPlan of(NearestJoinExec partial, Seq<Attribute> queries, JoinParts parts) {
    NearestSpec whole = parts.spec().with(QueryVector.KEPT);
    SparkPlan merge = new NearestMergeExec(partial, queries, parts.neighbor(), whole);
    return whole.equals(parts.spec())
        ? merge
        : new ProjectExec(Seqs.of(Seqs.toList(parts.output(queries))), merge);
  }

  @Override
  public RDD<InternalRow> doExecute() {
    JavaRDD<InternalRow> sorted = child.execute().toJavaRDD();
    return sorted.mapPartitions(merge(parts, queries, rows())).rdd();
  }

  /** Static, so that the function does not take the plan along to the executors. */
  private static FlatMapFunction<Iterator<InternalRow>, InternalRow> merge(
      JoinParts parts, Seq<Attribute> queries, SQLMetric count) {
    return sorted -> PartialRows.merge(sorted, parts, queries, count);
  }

  @Override
  public Seq<Distribution> requiredChildDistribution() {
    Expression hash = PartialRows.order(Seqs.copyOf(child.output())).get(0);
    return Seqs.of(CaseClasses.create(ClusteredDistribution.class, Seqs.of(hash), false));
  }

  @Override
  @SuppressWarnings({"rawtypes", "unchecked"}) // Scala 2.12 and 2.13 differ in the inner Seq.
  public Seq requiredChildOrdering() {
    return Seqs.of(List.of(Plans.ascending(PartialRows.order(Seqs.copyOf(child.output())))));
  }

  private synchronized SQLMetric rows() {
    if (rows == null) {
      rows = SQLMetrics.createMetric(sparkContext(), "number of output rows");
    }
    return rows;
  }

  @Override
  public scala.collection.immutable.Map<String, SQLMetric> metrics() {
    return Seqs.map(Map.of("numOutputRows", rows()));
  }

  @Override
  public Seq<Attribute> output() {
    return parts.output(queries);
  }

  @Override
  public AttributeSet producedAttributes() {
    return outputSet();
  }

  @Override
  public Seq<SparkPlan> children() {
    return Seqs.of(child);
  }

  @Override
  protected SparkPlan withChildren(List<SparkPlan> children) {
    return new NearestMergeExec(children.get(0), queries, parts.neighbor(), parts.spec());
  }

  @Override
  public String nodeName() {
    return "VicinalNearestMerge";
  }

  @Override
  public String simpleString(int maxFields) {
    return nodeName() + " k = " + parts.spec().k();
  }

  @Override
  protected List<Object> elements() {
    return List.of(child, queries, parts.neighbor(), parts.spec());
  }
}
