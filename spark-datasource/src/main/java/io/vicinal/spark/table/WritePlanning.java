package io.vicinal.spark.table;

import io.vicinal.api.Printable;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.KeyColumn;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.interop.SparkRelease;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.write.Replacement;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OverwriteByExpression;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.functions;
import scala.Option;

/**
 * Gives the table of a resolved write its {@link PlannedWrite}. An overwrite by a condition becomes
 * a plain overwrite whose table knows what to delete: Spark evaluates the condition, so it may be
 * any, and means what it means in a query.
 */
final class WritePlanning extends ResolvedWriteRule {
  private final SparkSession session;

  WritePlanning(SparkSession session) {
    this.session = session;
  }

  @Override
  LogicalPlan rewrite(V2WriteCommand write, DataSourceV2Relation relation) {
    LogicalPlan plan = (LogicalPlan) write;
    if (!(relation.table() instanceof WriteTarget table
        && table.planned().equals(PlannedWrite.NONE))) {
      return plan;
    }
    LogicalPlan query = withoutLengths(write.query());
    LogicalPlan planned = CaseClasses.with(plan, "query", query);
    Replacement overwritten = Replacement.ALL;
    if (plan instanceof OverwriteByExpression overwrite) {
      Optional<String> option =
          TableOption.REPLACE_WHERE.find(WriteRules.options(write, relation, table));
      Optional<Column> condition = condition(overwrite, option);
      if (condition.isPresent()) {
        overwritten = matching(table.present(), condition.get());
        planned = CaseClasses.with(planned, "deleteExpr", Literal.TrueLiteral());
      }
      if (option.isPresent()) {
        planned = CaseClasses.with(planned, "query", within(option.get(), query, table));
      }
    }
    LogicalPlan written = ((V2WriteCommand) planned).query();
    Supplier<Dataset<Row>> rows = () -> Spark40.rows(session, written);
    Optional<Dataset<Row>> merged =
        relation.output().size() > table.columns().length
            ? Optional.of(rows.get())
            : Optional.empty();
    WriteTarget target =
        new WriteTarget(table, new PlannedWrite(overwritten, merged, Optional.of(rows)));
    return CaseClasses.with(planned, "table", CaseClasses.with(relation, "table", target));
  }

  /**
   * Spark 4.0.0 hides the metadata of a checked VARCHAR behind a cast that its optimizer removes,
   * and then rejects its own plan. The checks of lengths are already part of the query.
   */
  private static LogicalPlan withoutLengths(LogicalPlan query) {
    if (!SparkRelease.running().spark().equals("4.0")) {
      return query;
    }
    return query.transformExpressionsUp(
        Functions.<Expression, AttributeReference>partial(
            AttributeReference.class, CharVarcharUtils::cleanAttrMetadata));
  }

  private static Optional<Column> condition(
      OverwriteByExpression overwrite, Optional<String> option) {
    if (overwrite.deleteExpr().equals(Literal.TrueLiteral())) {
      return option.map(functions::expr);
    }
    if (option.isPresent()) {
      throw ForeignOptions.refusal(
          "replaceWhere", option.get(), "the overwrite has a condition of its own");
    }
    Expression byName =
        overwrite
            .deleteExpr()
            .transformUp(
                Functions.<Expression, Attribute>partial(
                    Attribute.class, column -> UnresolvedAttribute.quoted(column.name())));
    return Optional.of(Spark40.column(byName));
  }

  private Replacement matching(VicinalTable table, Column condition) {
    String id = KeyColumn.of(table.collection().schema()).name();
    return new Replacement.Matching(
        Spark40.rows(session, DataSourceV2Relation.create(table, Option.empty(), Option.empty()))
            .where(condition)
            .select(functions.col(id)));
  }

  /**
   * A query that fails at a row outside the condition. The check is part of a column: a filter
   * could be pushed down to rows that the query does not return.
   */
  private LogicalPlan within(String condition, LogicalPlan query, VicinalTable table) {
    List<String> names = table.collection().schema().key().names();
    Column[] key = ColumnNames.columns(names);
    Column message =
        functions.concat(
            functions.lit("the row with the key "),
            functions.to_json(functions.struct(key)),
            functions.lit(
                " is outside of replaceWhere '%s'; expected only rows that pass the condition"
                    .formatted(Printable.of(condition))));
    Column checked =
        functions.when(functions.expr(condition), key[0]).otherwise(functions.raise_error(message));
    return Spark40.rows(session, query)
        .withColumn(names.get(0), checked)
        .queryExecution()
        .analyzed();
  }
}
