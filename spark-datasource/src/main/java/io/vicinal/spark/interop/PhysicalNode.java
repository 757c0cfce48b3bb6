package io.vicinal.spark.interop;

import java.util.List;
import org.apache.spark.sql.execution.SparkPlan;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.IndexedSeq;

/**
 * What Scala derives for a case class, for physical plans in Java. Spark finds expressions and
 * children among the {@link #elements}, and makes copies by the one public constructor, which takes
 * them in that order.
 */
public abstract class PhysicalNode extends SparkPlan {
  private static final long serialVersionUID = 1L;

  /** The arguments of the public constructor. */
  protected abstract List<Object> elements();

  /** A copy with other children. */
  protected abstract SparkPlan withChildren(List<SparkPlan> children);

  @SuppressWarnings("MissingOverride") // Overrides in Scala 2.12 only.
  public final SparkPlan withNewChildrenInternal(scala.collection.IndexedSeq<SparkPlan> children) {
    return withChildren(Seqs.toList(children));
  }

  @SuppressWarnings("MissingOverride") // Overrides in Scala 2.13 only.
  public final SparkPlan withNewChildrenInternal(IndexedSeq<SparkPlan> children) {
    return withChildren(Seqs.toList(children));
  }

  @Override
  public final int productArity() {
    return elements().size();
  }

  @Override
  public final Object productElement(int index) {
    return elements().get(index);
  }

  @Override
  public final boolean canEqual(Object other) {
    return getClass().isInstance(other);
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof PhysicalNode that
        && canEqual(that)
        && elements().equals(that.elements());
  }

  @Override
  public final int hashCode() {
    return elements().hashCode();
  }

  @Override
  public final String verboseStringWithOperatorId() {
    return formattedNodeName() + "\n" + simpleString(Integer.MAX_VALUE) + "\n";
  }
}
