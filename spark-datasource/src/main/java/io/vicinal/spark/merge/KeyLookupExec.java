package io.vicinal.spark.merge;

import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.PhysicalNode;
import io.vicinal.spark.interop.Plans;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.read.RecordLookup;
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
import org.apache.spark.sql.catalyst.plans.physical.UnspecifiedDistribution$;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.apache.spark.sql.execution.metric.SQLMetrics;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** Runs a {@link KeyLookup}. */
public final class KeyLookupExec extends PhysicalNode {
  private static final long serialVersionUID = 1L;

  private final SparkPlan child;
  private final LookupParts parts;

  private transient @Nullable SQLMetric read;

  /** For Spark's copies; see {@link LookupParts}. */
  public KeyLookupExec(
      SparkPlan child,
      Seq<Expression> keys,
      Seq<Attribute> found,
      RecordLookup records,
      boolean numbersByKey) {
    this.child = child;
    this.parts = new LookupParts(keys, found, records, numbersByKey);
  }

  static KeyLookupExec of(SparkPlan child, LookupParts parts) {
    return new KeyLookupExec(
        child, parts.keys(), parts.found(), parts.records(), parts.numbersByKey());
  }

  @Override
  public RDD<InternalRow> doExecute() {
    JavaRDD<InternalRow> rows = child.execute().toJavaRDD();
    return rows.mapPartitions(lookUp(parts, Seqs.copyOf(child.output()), read())).rdd();
  }

  /** Static, so that the function does not take the plan along to the executors. */
  private static FlatMapFunction<Iterator<InternalRow>, InternalRow> lookUp(
      LookupParts parts, Seq<Attribute> columns, SQLMetric read) {
    return rows -> new LookedUpRows(rows, columns, parts, read);
  }

  @Override
  public Seq<Distribution> requiredChildDistribution() {
    return Seqs.of(
        parts.numbersByKey()
            ? CaseClasses.create(ClusteredDistribution.class, Seqs.of(parts.keysOfRows()), false)
            : UnspecifiedDistribution$.MODULE$);
  }

  @Override
  @SuppressWarnings({"rawtypes", "unchecked"}) // Scala 2.12 and 2.13 differ in the inner Seq.
  public Seq requiredChildOrdering() {
    return Seqs.of(List.of(Plans.ascending(parts.numbersByKey() ? parts.keysOfRows() : List.of())));
  }

  private synchronized SQLMetric read() {
    if (read == null) {
      read = SQLMetrics.createMetric(sparkContext(), "number of records read");
    }
    return read;
  }

  @Override
  public scala.collection.immutable.Map<String, SQLMetric> metrics() {
    return Seqs.map(Map.of("numRecordsRead", read()));
  }

  @Override
  public Seq<Attribute> output() {
    return Seqs.concat(Seqs.toList(child.output()), Seqs.toList(parts.found()));
  }

  @Override
  public AttributeSet producedAttributes() {
    return AttributeSet.apply(Seqs.<Expression>of(Seqs.toList(parts.found())));
  }

  @Override
  public Seq<SparkPlan> children() {
    return Seqs.of(child);
  }

  @Override
  protected SparkPlan withChildren(List<SparkPlan> children) {
    return of(children.get(0), parts);
  }

  @Override
  public String nodeName() {
    return KeyLookup.NAME;
  }

  @Override
  public String simpleString(int maxFields) {
    return nodeName() + " " + parts;
  }

  @Override
  protected List<Object> elements() {
    return List.of(child, parts.keys(), parts.found(), parts.records(), parts.numbersByKey());
  }
}
