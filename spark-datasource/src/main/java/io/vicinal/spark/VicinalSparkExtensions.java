package io.vicinal.spark;

import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.directory.DirectoryTable;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.join.HintRule;
import io.vicinal.spark.join.JoinResult;
import io.vicinal.spark.join.LiftTargetColumns;
import io.vicinal.spark.join.NearestBy;
import io.vicinal.spark.join.NearestStrategy;
import io.vicinal.spark.join.PushIntoJoin;
import io.vicinal.spark.join.SearchFunction;
import io.vicinal.spark.join.VectorSearchRule;
import io.vicinal.spark.merge.KeyLookup;
import io.vicinal.spark.merge.LookUpMergedKeys;
import io.vicinal.spark.table.FormatAlterations;
import io.vicinal.spark.table.ProcedureCall;
import io.vicinal.spark.table.RankingLabels;
import io.vicinal.spark.table.WriteRules;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.SparkSessionExtensions;
import org.apache.spark.sql.SparkSessionExtensionsProvider;
import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ExpressionInfo;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Tuple3;
import scala.runtime.BoxedUnit;

/**
 * Makes k-NN joins part of Spark SQL: {@code JOIN … NEAREST … BY} runs on an index or as a blocked
 * scan, and there are the table functions {@code vector_search}, {@code keyword_search}, {@code
 * hybrid_search}, {@code vicinal_call} and {@code vicinal_changes}. Sessions find it by themselves
 * when the jar is on their class path, except those of PySpark 3.5; naming it in {@code
 * spark.sql.extensions} works everywhere. {@code spark.vicinal.nearestBy.enabled = false} leaves
 * NEAREST BY to Spark. Writes need it for overwrites by a condition, {@code mergeSchema}, and
 * MLlib's vectors in arrays. It also has a MERGE look up its keys, and gives scans their filters on
 * lists and on widened columns.
 */
public final class VicinalSparkExtensions implements SparkSessionExtensionsProvider {
  /** Spark creates it by reflection. */
  public VicinalSparkExtensions() {}

  @Override
  public BoxedUnit apply(SparkSessionExtensions extensions) {
    SparkSetup.requireRightJar();
    WriteRules.inject(extensions, VicinalCatalog.class);
    extensions.injectOptimizerRule(Functions.of(session -> new RankingLabels()));
    for (SearchFunction function : SearchFunction.values()) {
      inject(extensions, function.sqlName(), function::call);
    }
    inject(extensions, CallFunction.NAME, CallFunction::call);
    inject(extensions, ChangesFunction.NAME, ChangesFunction::call);
    extensions.injectPlanNormalizationRule(Functions.of(session -> new CachedReads()));
    extensions.injectPostHocResolutionRule(
        Functions.of(session -> new FormatAlterations(VicinalCatalog.class, DirectoryTable.class)));
    NearestBy.inject(extensions);
    extensions.injectPostHocResolutionRule(Functions.of(VectorSearchRule::new));
    extensions.injectPostHocResolutionRule(Functions.of(session -> new HintRule()));
    extensions.injectPostHocResolutionRule(Functions.of(ProcedureCall.WholeQuery::new));
    extensions.injectOptimizerRule(Functions.of(session -> new PushIntoJoin()));
    extensions.injectOptimizerRule(Functions.of(session -> new LiftTargetColumns()));
    extensions.injectPreCBORule(Functions.of(session -> new JoinResult.Insertion()));
    extensions.injectPlannerStrategy(Functions.of(NearestStrategy::new));
    extensions.injectPreCBORule(Functions.of(session -> new LookUpMergedKeys()));
    extensions.injectPlannerStrategy(Functions.of(session -> new KeyLookup.Strategy()));
    // After the lookups, which evaluate the filters of their records themselves.
    extensions.injectPreCBORule(Functions.of(session -> new PushFiltersToStore()));
    return BoxedUnit.UNIT;
  }

  private static void inject(
      SparkSessionExtensions extensions,
      String name,
      Function<List<Expression>, LogicalPlan> tableFunction) {
    extensions.injectTableFunction(
        new Tuple3<>(
            FunctionIdentifier.apply(name),
            new ExpressionInfo(VicinalSparkExtensions.class.getName(), name),
            Functions.of(arguments -> tableFunction.apply(Seqs.toList(arguments)))));
  }
}
