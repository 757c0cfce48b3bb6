package io.vicinal.spark.table;

import io.vicinal.api.Printable;
import io.vicinal.spark.interop.Seqs;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.AlterTableCommand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to drop, rename or retype the columns of a table that another catalog defines by the
 * format. Spark would change that catalog's entry, which no read looks at.
 */
public final class FormatAlterations extends Rule<LogicalPlan> {
  private static final Logger logger = LoggerFactory.getLogger(FormatAlterations.class);

  private final Class<?> catalog;
  private final Class<?> directory;

  /** For the class of the connector's catalog, and that of the tables of directories. */
  public FormatAlterations(Class<?> catalog, Class<?> directory) {
    this.catalog = catalog;
    this.directory = directory;
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof AlterTableCommand alter
        && plan.resolved()
        && alter.table() instanceof ResolvedTable target
        && (directory.isInstance(target.table()) || target.table() instanceof VicinalTable)
        && !catalog.isInstance(target.catalog())
        && Seqs.toList(alter.changes()).stream()
            .anyMatch(TableChange.ColumnChange.class::isInstance)) {
      String message =
          "Cannot change the columns of "
              + target.identifier()
              + (directory.isInstance(target.table())
                  ? ": it is a directory. Select the new columns and write the directory again"
                      + " in mode overwrite, or load it into a collection"
                  : ": it only points to a collection. Alter that through a catalog of Vicinal");
      if (Seqs.toList(alter.changes()).stream().anyMatch(FormatAlterations::wouldMislead)) {
        throw new UnsupportedOperationException(message);
      }
      logger.warn("{}", Printable.of(message));
    }
    return plan;
  }

  private static boolean wouldMislead(TableChange change) {
    return change instanceof TableChange.DeleteColumn
        || change instanceof TableChange.RenameColumn
        || change instanceof TableChange.UpdateColumnType;
  }
}
