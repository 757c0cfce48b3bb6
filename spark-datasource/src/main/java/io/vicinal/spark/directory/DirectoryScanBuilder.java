package io.vicinal.spark.directory;

import io.vicinal.api.filter.Filter;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.interop.FilterPushdown;
import io.vicinal.spark.read.FilterTemplate;
import io.vicinal.spark.read.PredicateTranslation;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Collects what of a query the readers of segments do themselves: columns and filters. */
final class DirectoryScanBuilder implements FilterPushdown, SupportsPushDownRequiredColumns {
  private final DirectoryHandle directory;
  private final CaseInsensitiveStringMap options;
  private StructType columns;

  private Optional<Filter> filter = Optional.empty();

  DirectoryScanBuilder(DirectoryHandle directory, CaseInsensitiveStringMap options) {
    this.directory = directory;
    this.options = options;
    this.columns = SparkTypes.table(directory.schema());
  }

  @Override
  public List<Expression> push(List<Expression> conjuncts) {
    PredicateTranslation.Divided<Expression> divided =
        FilterTemplate.divide(conjuncts, directory.schema());
    filter = divided.filter();
    return divided.left();
  }

  @Override
  public void pruneColumns(StructType required) {
    columns = required;
  }

  @Override
  public Scan build() {
    return new DirectoryScan(directory, columns, filter, options);
  }
}
