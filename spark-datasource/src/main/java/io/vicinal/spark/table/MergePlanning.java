package io.vicinal.spark.table;

import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.write.Evolution;
import io.vicinal.spark.write.Replacement;
import io.vicinal.spark.write.WriteDestination;
import io.vicinal.spark.write.WriteSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.plans.logical.WriteDelta;
import org.apache.spark.sql.catalyst.util.RowDeltaUtils;
import org.apache.spark.sql.connector.write.RowLevelOperation.Command;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.functions;
import scala.Option;

/**
 * Makes MERGE WITH SCHEMA EVOLUTION add its columns as {@code mergeSchema} does: when the job runs,
 * and after its rows were checked. The write that Spark makes of the statement in {@link
 * MergeAnalysis} reads nulls for the new columns, and gets a {@link PlannedWrite}.
 */
final class MergePlanning extends ResolvedWriteRule {
  private static final String TABLE = "table";
  private static final String CATALOG = "catalog";

  private final SparkSession session;

  MergePlanning(SparkSession session) {
    this.session = session;
  }

  @Override
  LogicalPlan rewrite(V2WriteCommand write, DataSourceV2Relation relation) {
    LogicalPlan plan = (LogicalPlan) write;
    DraftCatalog catalog = DraftCatalog.of(relation).orElse(null);
    if (catalog == null) {
      return plan;
    }
    LogicalPlan query =
        write
            .query()
            .resolveOperatorsUp(
                Functions.partial(DataSourceV2Relation.class, MergePlanning::asStored));
    LogicalPlan target = CaseClasses.with(relation, CATALOG, Option.apply(catalog.real()));
    LogicalPlan planned = CaseClasses.with(plan, "query", query);
    if (!(plan instanceof WriteDelta)) {
      // It only inserts, and is an append of more columns than its table has.
      return CaseClasses.with(planned, TABLE, CaseClasses.with(target, TABLE, catalog.stored()));
    }
    planned =
        CaseClasses.with(
            planned, "originalTable", CaseClasses.with(target, TABLE, catalog.draft()));
    RowChanges changes =
        new RowChanges(catalog.draft(), Command.MERGE, evolution(catalog, written(query, target)));
    return CaseClasses.with(
        planned,
        TABLE,
        CaseClasses.with(target, TABLE, new RowLevelOperationTable(catalog.draft(), changes)));
  }

  /** A read of the draft as one of the stored table. */
  private static LogicalPlan asStored(DataSourceV2Relation read) {
    DraftCatalog catalog = DraftCatalog.of(read).orElse(null);
    if (catalog == null) {
      return read;
    }
    List<String> added = new ArrayList<>(catalog.draft().collection().schema().layout().order());
    added.removeAll(catalog.stored().collection().schema().layout().order());
    List<Attribute> stored = new ArrayList<>();
    List<NamedExpression> shown = new ArrayList<>();
    for (Attribute column : Seqs.toList(read.output())) {
      if (added.contains(column.name())) {
        shown.add(Aliases.as(new Literal(null, column.dataType()), column));
      } else {
        stored.add(column);
        shown.add(column);
      }
    }
    LogicalPlan real = CaseClasses.with(read, CATALOG, Option.apply(catalog.real()));
    return new Project(Seqs.of(shown), CaseClasses.with(real, "output", Seqs.of(stored)));
  }

  /** The rows that a query of changes inserts or updates. */
  private Dataset<Row> written(LogicalPlan changes, LogicalPlan target) {
    Column[] columns =
        Arrays.stream(target.schema().fieldNames())
            .map(ColumnNames::quoted)
            .map(functions::col)
            .toArray(Column[]::new);
    Column operation = functions.col(RowDeltaUtils.OPERATION_COLUMN());
    return Spark40.rows(session, changes)
        .where(operation.notEqual(RowDeltaUtils.DELETE_OPERATION()))
        .select(columns);
  }

  private static Function<WriteDestination, Evolution> evolution(
      DraftCatalog catalog, Dataset<Row> rows) {
    VicinalTable table = catalog.stored();
    return destination -> {
      // Spark has made the write for the draft.
      destination.advance(table.collection());
      return new PlannedWrite(Replacement.NONE, Optional.of(rows), Optional.empty())
          .evolve(destination, rows.schema(), Map.of(), WriteSettings.of(table.defaults()));
    };
  }
}
