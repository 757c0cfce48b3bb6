package io.vicinal.spark.join;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.search.RerankJson;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Substitution;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.index.QueryConditions;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;

/** Whether an index can answer a join, whose target side Spark has optimized. */
sealed interface IndexAccess {
  /**
   * It can.
   *
   * @param parts of the join, with the columns of the targets named as the table has them
   */
  record Open(TargetIndex index, JoinParts parts) implements IndexAccess {
    /** The vector field, or the text field of a keyword join. */
    String field() {
      return ((Attribute) parts.target()).name();
    }
  }

  /** It cannot, for a reason that people read in the plan. */
  record Closed(String reason) implements IndexAccess {}

  /** Looks at a join. */
  static IndexAccess of(NearestJoin join) {
    LogicalPlan read = join.targets();
    while (read instanceof Project project
        && Seqs.toList(project.projectList()).stream().allMatch(Attribute.class::isInstance)) {
      read = project.child();
    }
    if (read instanceof Filter filter && index(filter.child()).isPresent()) {
      return new Closed("the store cannot evaluate " + filter.condition().sql());
    }
    List<Attribute> columns = Seqs.toList(read.output());
    return index(read)
        .map(index -> of(join, index, named(join.parts(), columns)))
        .orElse(new Closed("the targets are no plain read of a collection or of segments"));
  }

  private static IndexAccess of(NearestJoin join, TargetIndex index, JoinParts parts) {
    Optional<String> obstacle =
        textObstacle(index.schema(), parts)
            .or(() -> vectorObstacle(index.schema(), parts))
            .or(() ->
                QueryConditions.of(parts, join.queryColumns(), index.schema())
                    .obstacle(parts.spec()));
    if (obstacle.isPresent()) {
      return new Closed(obstacle.get());
    }

    NearestSpec spec = NearestSettings.withEffort(parts.spec(), index.options());
    KeywordOptions keywords = spec.keywords();
    if (keywords != null) {
      spec = spec.matching(keywords.in(((Attribute) parts.targetText()).name()));
    }
    RerankJson rerank = spec.rerank();
    if (rerank != null) {
      if (!(parts.rerankedText() instanceof Attribute column)) {
        return new Closed(parts.rerankedText().sql() + " is no column of the collection");
      }
      spec = spec.rerankedBy(rerank.in(column.name()));
    }
    return new Open(index, new JoinParts(parts.operands(), parts.neighbor(), spec));
  }

  private static Optional<String> vectorObstacle(CollectionSchema schema, JoinParts parts) {
    if (!parts.spec().hasVectors()) {
      return Optional.empty();
    }
    Optional<VectorField> found =
        parts.target() instanceof Attribute column
            ? schema.findVectorField(column.name())
            : Optional.empty();
    if (found.isEmpty()) {
      return Optional.of(parts.target().sql() + " is no vector field");
    }
    return found
        .filter(field -> field.metric() != parts.spec().metric())
        .map(field ->
            "vector field '%s' has metric %s"
                .formatted(field.name(), TableProperties.name(field.metric())));
  }

  private static Optional<String> textObstacle(CollectionSchema schema, JoinParts parts) {
    boolean isIndexed =
        parts.spec().keywords() == null
            || (parts.targetText() instanceof Attribute column
                && TextProperties.declared(schema).contains(column.name()));
    return isIndexed
        ? Optional.empty()
        : Optional.of(
            parts.targetText().sql() + " has no text index" + TextProperties.ignored(schema));
  }

  /** The index of a plan that only reads one of our tables. */
  static Optional<TargetIndex> index(LogicalPlan plan) {
    return plan instanceof DataSourceV2ScanRelation relation
        ? TargetIndex.of(relation.scan())
        : Optional.empty();
  }

  /** A query may spell a column in another case. */
  private static JoinParts named(JoinParts parts, List<Attribute> columns) {
    return parts
        .bringing(
            parts.brought().stream()
                .map(column -> (Attribute) Substitution.by(column, columns))
                .toList())
        .comparing(operand -> Substitution.by(operand, columns));
  }
}
