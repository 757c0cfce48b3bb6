package io.vicinal.spark.join;

import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Seqs;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.FilterExec;
import org.apache.spark.sql.execution.ProjectExec;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.SparkStrategy;
import scala.collection.immutable.Seq;

/** Plans k-NN joins. */
public final class NearestStrategy extends SparkStrategy {
  private final SparkSession session;

  /** The strategy of a session. */
  public NearestStrategy(SparkSession session) {
    this.session = session;
  }

  @Override
  public Seq<SparkPlan> apply(LogicalPlan plan) {
    if (plan instanceof VectorSearch search) {
      throw search.misplaced();
    }
    if (plan instanceof JoinResult result) {
      return Seqs.of(
          new ProjectExec(Seqs.of(Seqs.toList(result.output())), planLater(result.child())));
    }
    if (!(plan instanceof NearestJoin join)) {
      return Seqs.of();
    }
    boolean matchesNothing =
        join.parts().spec().hasTexts()
            && join.targets() instanceof LocalRelation targets
            && targets.data().isEmpty();
    return Seqs.of(
        matchesNothing
            ? withoutTargets(join)
            : new JoinPlanner(join, session, this::planLater).plan());
  }

  /** Spark drops the read of a table, and with it the index, under a condition that never holds. */
  private SparkPlan withoutTargets(NearestJoin join) {
    List<NamedExpression> columns = new ArrayList<>(Seqs.toList(join.queryColumns()));
    for (Attribute column : join.parts().shown()) {
      columns.add(Aliases.as(new Literal(null, column.dataType()), column));
    }
    SparkPlan unmatched = new ProjectExec(Seqs.of(columns), planLater(join.queries()));
    return join.parts().spec().outer()
        ? unmatched
        : new FilterExec(Literal.FalseLiteral(), unmatched);
  }
}
