package io.vicinal.spark.neighbors.index;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterText;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.QuerySide;
import io.vicinal.spark.read.FilterTemplate;
import io.vicinal.spark.read.Filters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.CatalystTypeConverters;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * The condition of a join as an index takes it: for each query a filter, and some ids that are no
 * neighbours. For one thread.
 *
 * <p>{@code key <> …} is kept out of the filter. It passes all records but one, so it is cheaper to
 * ask for one neighbour more than to evaluate a filter that no two queries share. A hybrid join
 * does filter by it, since the excluded record would change the fused scores of the others. So does
 * a reranked join, in which that record would take the place of a candidate.
 */
public final class QueryConditions {
  /** Characters of a condition or of a value in an error. */
  private static final int MOST_SHOWN = 300;

  private final QuerySide side;
  private final List<Expression> exclusions;
  private final UnsafeProjection excludedIds;
  private final Expression filtered;
  private final FilterTemplate template;

  private QueryConditions(
      QuerySide side, List<Expression> exclusions, Expression filtered, CollectionSchema schema) {
    this.side = side;
    this.exclusions = exclusions;
    this.excludedIds = Projections.of(exclusions, side.columns());
    this.filtered = filtered;
    this.template = new FilterTemplate(filtered, side, schema);
  }

  /**
   * The condition of a join, which may have an {@link #obstacle}.
   *
   * @param join whose condition is over the queries, and over columns named as the collection's
   */
  public static QueryConditions of(
      JoinParts join, Seq<Attribute> queries, CollectionSchema schema) {
    QuerySide side = new QuerySide(queries);
    List<Expression> exclusions = new ArrayList<>();
    List<Expression> others = new ArrayList<>();
    for (Expression part : Conjunctions.split(join.condition())) {
      excludedId(part, side, schema.key())
          .filter(id -> !join.spec().isHybrid() && join.spec().rerank() == null)
          .ifPresentOrElse(exclusions::add, () -> others.add(part));
    }
    return new QueryConditions(side, exclusions, Conjunctions.join(others), schema);
  }

  /**
   * Why the index is not to answer the join. A join by vectors has a scan to fall back on, so it
   * avoids a filter that some ordinary values would fail.
   */
  public Optional<String> obstacle(NearestSpec spec) {
    return template
        .obstacle()
        .map(part -> part.sql() + " for each query")
        .or(() -> template.gap().filter(any -> !spec.hasTexts()))
        .map(part -> "the store cannot evaluate " + part);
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
    return !Conjunctions.split(filtered).isEmpty();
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
  @Nullable NearestQuery request(InternalRow query, DenseVector vector, @Nullable String text) {
    Filter filter =
        hasFilters() ? template.fill(query).orElseThrow(() -> unfit(query)) : Filters.ALL;
    // The filter may guard the ids against an error. No id is known to differ from null.
    if (filter.equals(Filters.NONE) || excludedIds.apply(query).anyNull()) {
      return null;
    }
    return new NearestQuery(
        vector, filter.equals(Filters.ALL) ? null : FilterText.toSql(filter), text);
  }

  /** The ids, as text, that are no neighbours of a query that has a request. */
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

  private VicinalException unfit(InternalRow query) {
    List<String> values = new ArrayList<>();
    List<Attribute> columns = Seqs.toList(side.columns());
    for (int i = 0; i < columns.size(); i++) {
      Attribute column = columns.get(i);
      if (filtered.references().contains(column)) {
        Object value =
            CatalystTypeConverters.convertToScala(
                query.get(i, column.dataType()), column.dataType());
        values.add(column.name() + " = " + shortened(String.valueOf(value)));
      }
    }
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("Cannot filter by %s for the query with %s; expected values that a filter can say, in"
                + " UTF-8 and not too long, or for vectors the hint KNN_SCAN%s")
            .formatted(
                shortened(filtered.sql()),
                values,
                template
                    .gap()
                    .map(gap -> ". The store cannot evaluate " + shortened(gap))
                    .orElse("")));
  }

  private static String shortened(String text) {
    return Printable.of(text.substring(0, Math.min(MOST_SHOWN, text.length())));
  }
}
