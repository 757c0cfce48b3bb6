package io.vicinal.spark.table;

import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Functions;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.SparkSessionExtensions;
import org.apache.spark.sql.catalyst.analysis.AnalysisContext;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** The first step of {@link WriteRules}, in a rule that runs before resolution. */
final class Deferral extends Rule<LogicalPlan> {
  private static final String TABLE = "table";

  private final SparkSession session;
  private final String catalogClass;

  private Deferral(SparkSession session, String catalogClass) {
    this.session = session;
    this.catalogClass = catalogClass;
  }

  static void inject(SparkSessionExtensions extensions, Class<?> catalog) {
    extensions.injectHintResolutionRule(
        Functions.of(session -> new Deferral(session, catalog.getName())));
  }

  /** What a table must claim so that this rule sees its writes in time. */
  static Set<TableCapability> capabilities() {
    return Set.of();
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        Functions.<LogicalPlan, LogicalPlan>partial(LogicalPlan.class, this::defer));
  }

  private LogicalPlan defer(LogicalPlan plan) {
    // Spark would fail an assertion of its own, before it asks the table.
    if (plan instanceof UnresolvedRelation named
        && named.isStreaming()
        && isOfOurCatalog(named)
        && PositionOptions.in(named.options()).asOf().isPresent()) {
      PositionOptions.in(named.options()).checkStream();
    }
    // The target of a MERGE, UPDATE or DELETE, which is a child of its statement.
    if (plan instanceof UnresolvedRelation named
        && named.options().containsKey(UnresolvedRelation.REQUIRED_WRITE_PRIVILEGES())
        && isOfOurCatalog(named)) {
      LogicalPlan found = resolveAlone(named);
      return found.collectLeaves().head() instanceof DataSourceV2Relation relation
              && relation.table() instanceof WriteTarget
          ? found
          : plan;
    }
    if (plan instanceof MergeIntoTable merge) {
      MergeAnalysis.refuseTimeTravel(merge);
      return merge.withSchemaEvolution()
          ? MergeAnalysis.deferred(merge)
          : MergeAnalysis.deferredPlain(merge);
    }
    if (!(plan instanceof V2WriteCommand || plan instanceof InsertIntoStatement)) {
      return plan;
    }
    Object target = CaseClasses.field(plan, TABLE).orElse(plan);
    if (target instanceof UnresolvedRelation named && isOfOurCatalog(named)) {
      target = resolveAlone(named);
    }
    if (target instanceof SubqueryAlias alias) {
      target = alias.child();
    }
    return target instanceof DataSourceV2Relation relation
            && relation.table() instanceof VicinalTable table
        ? CaseClasses.with(plan, TABLE, CaseClasses.with(relation, TABLE, new Deferred(table)))
        : plan;
  }

  /**
   * Within one analysis Spark would reuse the {@link WriteTarget} for a temporary view of the same
   * table, and refuse the view because its columns have become nullable.
   */
  private LogicalPlan resolveAlone(UnresolvedRelation target) {
    return AnalysisContext.withNewAnalysisContext(
        () -> session.sessionState().analyzer().ResolveRelations().apply(target));
  }

  private boolean isOfOurCatalog(UnresolvedRelation relation) {
    return Stream.of(relation.multipartIdentifier().head(), session.catalog().currentCatalog())
        .map(name -> session.conf().get("spark.sql.catalog." + name, ""))
        .anyMatch(catalogClass::equals);
  }
}
