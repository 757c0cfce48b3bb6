package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.read.PredicateTranslation.Divided;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Collects the filter of one scan. Spark offers a scan only what it has predicates of data sources
 * for. A filter with more than those comes from a rule of the optimizer, as an option of the read.
 */
public final class ScanFilter {
  private static final String OPTION = "__vicinal_filter";

  private final CollectionSchema schema;
  private final Optional<Filter> ofRule;
  private Divided<Predicate> offered = new Divided<>(List.of(), List.of(), Optional.empty());

  /** For a read with these options. */
  public ScanFilter(CollectionSchema schema, CaseInsensitiveStringMap options) {
    this.schema = schema;
    this.ofRule = Optional.ofNullable(options.get(OPTION)).map(FilterParser::parse);
  }

  /** Whether the options of a read have a filter. */
  public static boolean isIn(CaseInsensitiveStringMap options) {
    return options.containsKey(OPTION);
  }

  /** The options of a read with a filter, which is all that the store can evaluate. */
  public static CaseInsensitiveStringMap addedTo(CaseInsensitiveStringMap options, Filter filter) {
    return TableOption.merge(
        options, new CaseInsensitiveStringMap(Map.of(OPTION, FilterText.toSql(filter))));
  }

  /** Takes the predicates that the store evaluates, and returns the others. */
  public Predicate[] push(Predicate[] predicates) {
    if (ofRule.isPresent()) {
      return predicates;
    }
    offered = new PredicateTranslation(schema).divide(predicates);
    return offered.left().toArray(Predicate[]::new);
  }

  public Predicate[] pushed() {
    return offered.done().toArray(Predicate[]::new);
  }

  /** Empty if all records are read. */
  public Optional<Filter> filter() {
    return ofRule.or(offered::filter);
  }
}
