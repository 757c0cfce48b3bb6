package io.vicinal.spark.join;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Metric;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.functions.VectorConversions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.spark.sql.catalyst.analysis.EliminateSubqueryAliases;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Finds collections and directories of segments in plans that are not optimized to the end. */
public final class StoredTables {
  private StoredTables() {}

  /** The table of ours that a plan reads, if all else in it are columns and conditions. */
  static Optional<DataSourceV2Relation> below(LogicalPlan plan) {
    if (plan instanceof Project || plan instanceof Filter) {
      return below(plan.children().head());
    }
    return plan instanceof DataSourceV2Relation relation && isOurs(relation)
        ? Optional.of(relation)
        : Optional.empty();
  }

  private static boolean isOurs(DataSourceV2Relation relation) {
    return distanceColumn(relation).isPresent();
  }

  /** What a table of ours calls its {@link DistanceColumn}. */
  static Optional<String> distanceColumn(DataSourceV2Relation relation) {
    return relation.table() instanceof SupportsMetadataColumns table
        ? Arrays.stream(table.metadataColumns())
            .filter(DistanceColumn.class::isInstance)
            .map(MetadataColumn::name)
            .findFirst()
        : Optional.empty();
  }

  /** The metric of the vector field that a column of a plan is, under whatever name. */
  public static Optional<Metric> metric(LogicalPlan plan, Expression column) {
    return property(plan, column, TableProperties::metricOf);
  }

  /** Whether a change of model has added the field that a column of a plan is. */
  static boolean isSuccessor(LogicalPlan plan, Expression column) {
    return property(
            plan,
            column,
            (properties, name) -> Optional.of(FieldSuccession.isSuccessor(properties, name)))
        .orElse(false);
  }

  /** Whether a column of a plan has a text index, under whatever name. */
  static boolean hasTextIndex(LogicalPlan plan, Expression column) {
    return property(
            plan,
            column,
            (properties, name) -> Optional.ofNullable(properties.get("text." + name + ".analyzer")))
        .isPresent();
  }

  /** What the properties of a table of ours say of the stored column behind a column of a plan. */
  private static <T> Optional<T> property(
      LogicalPlan plan,
      Expression column,
      BiFunction<Map<String, String>, String, Optional<T>> read) {
    Expression uncast = VectorConversions.strip(column);
    if (!(uncast instanceof Attribute wanted)) {
      return Optional.empty();
    }
    if (plan instanceof DataSourceV2Relation relation) {
      return named(Seqs.toList(relation.output()), wanted)
          .filter(own -> isOurs(relation))
          .flatMap(own -> read.apply(relation.table().properties(), own.name()));
    }
    Expression source =
        plan instanceof Project project
                && named(Seqs.toList(project.projectList()), wanted).orElse(null)
                    instanceof Alias alias
            ? alias.child()
            : wanted;
    return Seqs.toList(plan.children()).stream()
        .flatMap(child -> property(child, source, read).stream())
        .findFirst();
  }

  /**
   * The key columns of the table of ours that a plan reads; {@code id} unless it shows them all.
   */
  public static List<String> key(LogicalPlan plan) {
    List<String> shown = List.of(plan.schema().fieldNames());
    return Seqs.toList(plan.collectLeaves()).stream()
        .filter(leaf -> leaf instanceof DataSourceV2Relation relation && isOurs(relation))
        .map(leaf -> key((DataSourceV2Relation) leaf))
        .filter(shown::containsAll)
        .findFirst()
        .orElse(List.of(CollectionSchema.ID));
  }

  /** Whether the rows of a plan are known to differ, for they have the key of a table of ours. */
  public static boolean showsKey(LogicalPlan analyzed) {
    return below(EliminateSubqueryAliases.apply(analyzed))
        .filter(relation ->
            Seqs.toList(relation.output()).stream()
                .filter(analyzed.outputSet()::contains)
                .map(Attribute::name)
                .toList()
                .containsAll(key(relation)))
        .isPresent();
  }

  private static List<String> key(DataSourceV2Relation relation) {
    return PrimaryKey.resolve(
        Optional.ofNullable(relation.table().properties().get(PrimaryKey.PROPERTY)),
        List.of(relation.schema().fieldNames()));
  }

  private static Optional<NamedExpression> named(
      List<? extends NamedExpression> columns, Attribute wanted) {
    return columns.stream()
        .filter(column -> column.exprId().equals(wanted.exprId()))
        .map(NamedExpression.class::cast)
        .findFirst();
  }
}
