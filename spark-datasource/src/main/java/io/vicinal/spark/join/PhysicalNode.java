package io.vicinal.spark.join;

import java.util.List;
import org.apache.spark.sql.execution.SparkPlan;
import org.jspecify.annotations.Nullable;

/**
 * What Scala derives for a case class, for physical plans in Java. Spark finds expressions and
 * children among the {@link #elements}, and makes copies by the one public constructor, which takes
 * them in that order.
 */
abstract class PhysicalNode extends SparkPlan {
  private static final long serialVersionUID = 1L;

  /** The arguments of the public constructor. */
  abstract List<Object> elements();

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
