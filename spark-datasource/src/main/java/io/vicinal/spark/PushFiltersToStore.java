package io.vicinal.spark;

import io.vicinal.api.CollectionSchema;
import io.vicinal.spark.directory.DirectoryTable;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Substitution;
import io.vicinal.spark.read.FilterTemplate;
import io.vicinal.spark.read.ScanFilter;
import io.vicinal.spark.table.VicinalTable;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Gives a read of a collection or a directory the filters that Spark would not offer it: those with
 * casts of columns, and with functions of arrays. See {@link ScanFilter}.
 */
final class PushFiltersToStore extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(
        Functions.<LogicalPlan, Filter>partial(
            Filter.class, filter -> pushed(filter).orElse(filter)));
  }

  private static Optional<LogicalPlan> pushed(Filter filter) {
    if (!(filter.child() instanceof DataSourceV2Relation read) || ScanFilter.isIn(read.options())) {
      return Optional.empty();
    }
    // A query may spell a column in another case than the relation does.
    return schemaOf(read.table())
        .flatMap(schema ->
            FilterTemplate.divide(
                Conjunctions.split(Substitution.by(filter.condition(), Seqs.toList(read.output()))),
                schema))
        .filter(divided -> divided.filter().isPresent())
        .map(divided -> {
          LogicalPlan filtered =
              CaseClasses.with(
                  read,
                  "options",
                  ScanFilter.addedTo(read.options(), divided.filter().orElseThrow()));
          return divided.left().isEmpty()
              ? filtered
              : new Filter(Conjunctions.join(divided.left()), filtered);
        });
  }

  private static Optional<CollectionSchema> schemaOf(Table table) {
    if (table instanceof RowLevelOperationTable changed) {
      return schemaOf(changed.table());
    } else if (table instanceof VicinalTable own) {
      return Optional.of(own.collection().schema());
    }
    return table instanceof DirectoryTable directory
        ? Optional.of(directory.storedSchema())
        : Optional.empty();
  }
}
