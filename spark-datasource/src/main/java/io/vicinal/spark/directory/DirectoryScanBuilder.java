package io.vicinal.spark.directory;

import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.read.ScanFilter;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.SupportsPushDownV2Filters;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Collects what of a query the readers of segments do themselves: columns and filters. */
final class DirectoryScanBuilder
    implements SupportsPushDownV2Filters, SupportsPushDownRequiredColumns {
  private final DirectoryHandle directory;
  private final CaseInsensitiveStringMap options;
  private final ScanFilter filter;
  private StructType columns;

  DirectoryScanBuilder(DirectoryHandle directory, CaseInsensitiveStringMap options) {
    this.directory = directory;
    this.options = options;
    this.filter = new ScanFilter(directory.schema(), options);
    this.columns = SparkTypes.table(directory.schema());
  }

  @Override
  public Predicate[] pushPredicates(Predicate[] predicates) {
    return filter.push(predicates);
  }

  @Override
  public Predicate[] pushedPredicates() {
    return filter.pushed();
  }

  @Override
  public void pruneColumns(StructType required) {
    columns = required;
  }

  @Override
  public Scan build() {
    return new DirectoryScan(directory, columns, filter.filter(), options);
  }
}
