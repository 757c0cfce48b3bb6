package io.vicinal.spark.table;

import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.SparkSessionExtensions;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.UpdateTable;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * The first step of {@link WriteRules} on Spark 3.5, where no rule of an extension runs before
 * resolution. So tables claim to accept any columns, until a rule has seen what is written.
 *
 * <p>A target is {@link Deferred} for one round of the analyzer. A table equals its {@link
 * WriteTarget}, so Spark would not notice a direct exchange.
 */
final class Deferral extends Rule<LogicalPlan> {
  private static final String TABLE = "table";

  static void inject(SparkSessionExtensions extensions, Class<?> catalog) {
    extensions.injectResolutionRule(Functions.of(session -> new Deferral()));
  }

  /** Without the rules nobody would fit a query to its table. */
  static Set<TableCapability> capabilities() {
    return Conversions.toJava(SparkSession.getActiveSession()).filter(WriteRules::areIn).isPresent()
        ? Set.of(TableCapability.ACCEPT_ANY_SCHEMA)
        : Set.of();
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        Functions.<LogicalPlan, LogicalPlan>partial(LogicalPlan.class, Deferral::defer));
  }

  private static LogicalPlan defer(LogicalPlan plan) {
    if (plan instanceof UpdateTable update) {
      return withTarget(plan, TABLE, update.table());
    }
    if (plan instanceof MergeIntoTable merge) {
      MergeAnalysis.refuseTimeTravel(merge);
      boolean awaitsSource =
          merge.targetTable().collectLeaves().head() instanceof DataSourceV2Relation target
              && target.table() instanceof Deferred deferred
              && OmittedSparseColumns.mayBeIn(merge, deferred.table());
      return awaitsSource ? plan : withTarget(plan, "targetTable", merge.targetTable());
    }
    return plan instanceof V2WriteCommand write
            && write.table() instanceof DataSourceV2Relation relation
            && isUnseen(relation)
        ? CaseClasses.with(plan, TABLE, deferred(relation))
        : plan;
  }

  /** UPDATE and MERGE add no columns, so their targets need not wait for a query. */
  private static LogicalPlan withTarget(LogicalPlan statement, String field, LogicalPlan target) {
    LogicalPlan next =
        target.transformUp(Functions.partial(DataSourceV2Relation.class, Deferral::advanced));
    return next.fastEquals(target) ? statement : CaseClasses.with(statement, field, next);
  }

  private static LogicalPlan advanced(DataSourceV2Relation target) {
    if (!(target.table() instanceof Deferred deferred)) {
      return isUnseen(target) ? deferred(target) : target;
    }
    return CaseClasses.with(target, TABLE, new WriteTarget(deferred.table(), PlannedWrite.NONE));
  }

  private static boolean isUnseen(DataSourceV2Relation target) {
    return target.table() instanceof VicinalTable && target.skipSchemaResolution();
  }

  /** With the nullable columns of a {@link WriteTarget}. */
  private static LogicalPlan deferred(DataSourceV2Relation target) {
    List<AttributeReference> nullable =
        Seqs.toList(target.output()).stream().map(column -> column.withNullability(true)).toList();
    return CaseClasses.with(
        CaseClasses.with(target, TABLE, new Deferred((VicinalTable) target.table())),
        "output",
        Seqs.of(nullable));
  }
}
