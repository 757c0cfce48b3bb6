package io.vicinal.spark.neighbors;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterText;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.read.PredicateTranslation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.connector.expressions.filter.AlwaysFalse;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * The condition of a join as an index takes it: for each query a filter, and some ids that are no
 * neighbours. For one thread.
 *
 * <p>{@code key <> …} is kept out of the filter. It passes all records but one, so it is cheaper to
 * ask for one neighbour more than to evaluate a filter that no two queries share. A hybrid join
 * does filter by it, since the excluded record would change the fused scores of the others.
 */
public final class QueryConditions {
  private final PredicateTranslation translation;
  private final List<Expression> exclusions;
  private final UnsafeProjection excludedIds;
  private final PredicateTemplate.@Nullable Filling template;

  private QueryConditions(
      PredicateTranslation translation,
      List<Expression> exclusions,
      Seq<Attribute> queries,
      PredicateTemplate.@Nullable Filling template) {
    this.translation = translation;
    this.exclusions = exclusions;
    this.excludedIds = Projections.of(exclusions, queries);
    this.template = template;
  }

  /**
   * The condition, if the store can evaluate it for each query.
   *
   * @param join whose condition is over the queries, and over columns named as the collection's
   */
  public static Optional<QueryConditions> of(
      JoinParts join, Seq<Attribute> queries, CollectionSchema schema) {
    QuerySide side = new QuerySide(queries);
    List<Expression> exclusions = new ArrayList<>();
    List<Expression> others = new ArrayList<>();
    for (Expression part : Conjunctions.split(join.condition())) {
      excludedId(part, side, schema.key())
          .filter(id -> !join.spec().isHybrid())
          .ifPresentOrElse(exclusions::add, () -> others.add(part));
    }
    PredicateTranslation translation = new PredicateTranslation(schema);
    if (others.isEmpty()) {
      return Optional.of(new QueryConditions(translation, exclusions, queries, null));
    }
    return PredicateTemplate.of(Conjunctions.join(others), side, translation)
        .map(template -> new QueryConditions(translation, exclusions, queries, template));
  }

  private static Optional<Expression> excludedId(
      Expression condition, QuerySide side, PrimaryKey key) {
    if (isItsOwnId(key) && condition instanceof Not not && not.child() instanceof EqualTo equal) {
      boolean reversed = side.gives(equal.left());
      Expression value = reversed ? equal.left() : equal.right();
      if ((reversed ? equal.right() : equal.left()) instanceof Attribute column
          && column.name().equals(key.names().get(0))
          && !side.isUsedBy(column)
          && side.gives(value)) {
        return Optional.of(value);
      }
    }
    return Optional.empty();
  }

  /** Whether the key is one column, whose values as text are the ids. */
  private static boolean isItsOwnId(PrimaryKey key) {
    return key.columns().size() == 1
        && (key.idType() == IdType.INT64
            || Set.of(ScalarType.STRING, LogicalType.UUID).contains(key.columns().get(0).type()));
  }

  /** Whether queries may have filters. */
  public boolean hasFilters() {
    return template != null;
  }

  /** How many ids are {@link #excluded} at most. */
  int mostExcluded() {
    return exclusions.size();
  }

  /**
   * What is asked for a query; null if no record can pass.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if its values fit into no filter
   */
  @Nullable NearestQuery question(InternalRow query, DenseVector vector, @Nullable String text) {
    // No id is known to differ from null.
    if (excludedIds.apply(query).anyNull()) {
      return null;
    }
    if (template == null) {
      return new NearestQuery(vector, null, text);
    }
    Predicate predicate = template.of(query);
    if (predicate instanceof AlwaysFalse) {
      return null;
    }
    PredicateTranslation.Translated translated =
        translation.translateAll(new Predicate[] {predicate}).orElseThrow(() -> unfit(predicate));
    return new NearestQuery(vector, translated.filter().map(FilterText::toSql).orElse(null), text);
  }

  /** The ids, as text, that are no neighbours of a query that has a question. */
  Set<String> excluded(InternalRow query) {
    if (exclusions.isEmpty()) {
      return Set.of();
    }
    UnsafeRow values = excludedIds.apply(query);
    return IntStream.range(0, exclusions.size())
        .mapToObj(i -> values.get(i, exclusions.get(i).dataType()))
        .filter(id -> !(id instanceof UTF8String text) || Spark40.isValid(text))
        .map(Object::toString)
        .collect(Collectors.toSet());
  }

  private static VicinalException unfit(Predicate predicate) {
    String text = predicate.toString();
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "the condition of a query of a k-NN join is "
            + text.substring(0, Math.min(200, text.length()))
            + "; expected one that a filter can say, in UTF-8 and not too long, or for vectors the"
            + " hint KNN_SCAN");
  }
}
