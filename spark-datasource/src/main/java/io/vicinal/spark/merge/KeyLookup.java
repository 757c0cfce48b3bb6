package io.vicinal.spark.merge;

import io.vicinal.spark.interop.LogicalNode;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.read.RecordLookup;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.SparkStrategy;
import scala.collection.immutable.Seq;

/**
 * Gives each row of its child the record that has the row's key, or nulls. In a logical plan.
 *
 * <p>The last column numbers the records, and is null where there is none.
 */
public final class KeyLookup extends LogicalNode {
  static final String NAME = "VicinalKeyLookup";

  private static final long serialVersionUID = 1L;

  private final LogicalPlan child;
  private final LookupParts parts;

  /** For Spark's copies; see {@link LookupParts}. */
  public KeyLookup(
      LogicalPlan child,
      Seq<Expression> keys,
      Seq<Attribute> found,
      RecordLookup records,
      boolean numbersByKey) {
    this.child = child;
    this.parts = new LookupParts(keys, found, records, numbersByKey);
  }

  /** Plans it. */
  public static final class Strategy extends SparkStrategy {
    /** The strategy; it has no state. */
    public Strategy() {}

    @Override
    public Seq<SparkPlan> apply(LogicalPlan plan) {
      return plan instanceof KeyLookup lookup
          ? Seqs.of(KeyLookupExec.of(planLater(lookup.child), lookup.parts))
          : Seqs.of();
    }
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
  public Seq<LogicalPlan> children() {
    return Seqs.of(child);
  }

  @Override
  protected LogicalPlan withChildren(List<LogicalPlan> children) {
    return new KeyLookup(
        children.get(0), parts.keys(), parts.found(), parts.records(), parts.numbersByKey());
  }

  @Override
  public String simpleString(int maxFields) {
    return NAME + " " + parts;
  }

  @Override
  protected List<Object> elements() {
    return List.of(child, parts.keys(), parts.found(), parts.records(), parts.numbersByKey());
  }
}
