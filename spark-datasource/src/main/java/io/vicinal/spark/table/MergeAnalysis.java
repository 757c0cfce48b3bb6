package io.vicinal.spark.table;

import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark41;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Assignment;
import org.apache.spark.sql.catalyst.plans.logical.InsertStarAction;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.UpdateStarAction;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import scala.Option;

/**
 * Has Spark analyze a MERGE WITH SCHEMA EVOLUTION against a {@link DraftCatalog}.
 *
 * <p>Spark would take a new column named like a metadata column, such as {@code _id}, for that one,
 * and drop its values. So the target is {@link Deferred} until the source is resolved, and then
 * gets such columns first. A plain MERGE waits likewise for {@link OmittedSparseColumns}.
 */
final class MergeAnalysis {
  private MergeAnalysis() {}

  /** Spark plans a MERGE that only inserts as a read and an append, and asks no table about it. */
  static void refuseTimeTravel(MergeIntoTable merge) {
    if (merge.targetTable().collectLeaves().head() instanceof DataSourceV2Relation relation
        && relation.table() instanceof VicinalTable table) {
      table.refuseTimeTravel();
    }
  }

  /** Before resolution. */
  static LogicalPlan deferred(MergeIntoTable merge) {
    return withTarget(
        merge,
        target -> {
          if (!(target.table() instanceof WriteTarget table)
              || target.catalog().isEmpty()
              || DraftCatalog.of(target).isPresent()) {
            return target;
          }
          if (Spark41.SCHEMA_EVOLUTION.isEmpty()) {
            throw new UnsupportedOperationException(
                "MERGE WITH SCHEMA EVOLUTION into "
                    + table
                    + " on Spark 4.0, which would drop the new columns; expected Spark 4.1,"
                    + " or ALTER TABLE ADD COLUMNS and a plain MERGE");
          }
          DraftCatalog catalog = new DraftCatalog(target.catalog().get(), table);
          LogicalPlan drafted = CaseClasses.with(target, "catalog", Option.apply(catalog));
          return CaseClasses.with(drafted, "table", new Deferred(table));
        });
  }

  /** Before the resolution of a MERGE without schema evolution. */
  static LogicalPlan deferredPlain(MergeIntoTable merge) {
    return withTarget(
        merge,
        target ->
            target.table() instanceof WriteTarget table
                    && OmittedSparseColumns.mayBeIn(merge, table)
                ? CaseClasses.with(target, "table", new Deferred(table))
                : target);
  }

  /** During resolution. */
  static LogicalPlan resumed(MergeIntoTable merge) {
    if (!(merge.targetTable().collectLeaves().head() instanceof DataSourceV2Relation relation
        && relation.table() instanceof Deferred deferred
        && merge.sourceTable().resolved())) {
      return merge;
    }
    if (DraftCatalog.of(relation).isPresent()) {
      return withTarget(merge, target -> resumed(merge, target));
    }
    if (!OmittedSparseColumns.mayBeIn(merge, deferred.table())) {
      return merge;
    }
    WriteTarget table = new WriteTarget(deferred.table(), PlannedWrite.NONE);
    return withTarget(
        OmittedSparseColumns.leftOut(merge, table),
        target -> CaseClasses.with(target, "table", table));
  }

  private static LogicalPlan resumed(MergeIntoTable merge, DataSourceV2Relation target) {
    DraftCatalog catalog = DraftCatalog.of(target).orElseThrow();
    StructType source = merge.sourceTable().schema().asNullable();
    List<StructField> shadowed =
        Arrays.stream(catalog.stored().metadataColumns())
            .flatMap(column -> ColumnNames.find(source, column.name()).stream())
            .filter(column -> assigns(merge, column.name()))
            .toList();
    List<Attribute> columns = new ArrayList<>(Seqs.toList(target.output()));
    for (StructField column : shadowed) {
      catalog.alterTable(
          target.identifier().get(),
          TableChange.addColumn(new String[] {column.name()}, column.dataType()));
      columns.add(DataTypeUtils.toAttribute(column));
    }
    return CaseClasses.with(
        CaseClasses.with(target, "table", catalog.draft()), "output", Seqs.of(columns));
  }

  private static boolean assigns(MergeIntoTable merge, String column) {
    return Seqs.toList(merge.expressions()).stream().anyMatch(action -> assigns(action, column));
  }

  private static boolean assigns(Expression action, String column) {
    return action instanceof UpdateStarAction
        || action instanceof InsertStarAction
        || Seqs.toList(action.children()).stream()
            .anyMatch(part ->
                part instanceof Assignment assignment
                    && assignment.key() instanceof UnresolvedAttribute key
                    && key.nameParts().last().equalsIgnoreCase(column));
  }

  private static LogicalPlan withTarget(
      MergeIntoTable merge, Function<DataSourceV2Relation, LogicalPlan> change) {
    return CaseClasses.with(
        merge,
        "targetTable",
        merge
            .targetTable()
            .resolveOperatorsUp(Functions.partial(DataSourceV2Relation.class, change)));
  }
}
