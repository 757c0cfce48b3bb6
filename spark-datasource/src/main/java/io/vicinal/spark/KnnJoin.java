package io.vicinal.spark;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.functions.VectorType;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Plans;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.join.Comparison;
import io.vicinal.spark.join.NearestJoin;
import io.vicinal.spark.join.StoredTables;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.Cross$;
import org.apache.spark.sql.catalyst.plans.JoinType;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Distinct;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.JoinHint;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.functions;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * A k-NN join of data sets, for what SQL's NEAREST BY cannot say: a condition between a query and
 * its neighbours, k of each group, a greatest distance, a recall target.
 *
 * <pre>{@code
 * Dataset<Row> joined =
 *     KnnJoin.of(documents.as("q"), "embedding")
 *         .with(spark.table("vec.default.documents").as("t"), "embedding")
 *         .where("t.tenant = q.tenant AND t.id <> q.id")
 *         .k(10)
 *         .withDistance("distance")
 *         .join();
 * }</pre>
 *
 * <p>Either side may be any data set. Where the targets are a collection or a directory of segments
 * their index is searched, if that is cheaper than comparing all pairs. Other large targets are
 * clustered on the fly, and the join is approximate unless it is {@link #exact}. Conditions on the
 * target side and those of {@link #where} hold before neighbours are counted; conditions on the
 * result hold after. Errors are {@link VicinalException}s with {@link ErrorCode#INVALID_ARGUMENT},
 * or Spark's for columns that are not there. Immutable.
 *
 * <p>With {@link #matching} it is a keyword join, or a hybrid one if its sides have vectors too.
 *
 * @see VicinalSparkExtensions
 */
public final class KnnJoin {
  private final Side queries;
  private final @Nullable Side targets;
  private final NearestSpec spec;
  private final Clauses clauses;

  private record Side(Dataset<?> rows, @Nullable String vector) {
    /** The texts in a plan of these rows. */
    Expression textIn(LogicalPlan plan, String name, String role) {
      Expression column = columnIn(plan, name);
      if (!StoredTypes.isText(column.dataType())) {
        throw Invalid.argument(
            "column '%s' of the %s has type %s; expected a STRING"
                .formatted(name, role, column.dataType().sql()));
      }
      return column;
    }

    /** The vectors in a plan of these rows. */
    Expression vectorIn(LogicalPlan plan, String role) {
      if (vector == null) {
        throw Invalid.argument(
            "the "
                + role
                + " of a k-NN join have no column of vectors; expected one on both"
                + " sides, or on neither and texts to match");
      }
      Expression column = columnIn(plan, vector);
      if (VectorType.of(column.dataType()).isEmpty()) {
        throw Invalid.argument(
            "column '"
                + vector
                + "' of the "
                + role
                + " has type "
                + column.dataType().sql()
                + "; expected "
                + VectorType.NAMES);
      }
      return column;
    }

    Expression columnIn(LogicalPlan plan, String name) {
      // For Spark's message if there is none.
      rows.col(name);
      return Aliases.strip(plan.resolveQuoted(name, plan.conf().resolver()).get());
    }
  }

  private record Clauses(
      @Nullable Metric metric,
      Column condition,
      @Nullable String group,
      @Nullable String distance,
      @Nullable TextMatch texts) {
    static final Clauses NONE = new Clauses(null, functions.lit(true), null, null, null);
  }

  private KnnJoin(Side queries, @Nullable Side targets, NearestSpec spec, Clauses clauses) {
    this.queries = queries;
    this.targets = targets;
    this.spec = spec;
    this.clauses = clauses;
  }

  /**
   * A join of these queries, which may be a stream.
   *
   * @param queryVector their column of vectors: arrays of floats or of doubles, or MLlib's vectors
   */
  public static KnnJoin of(Dataset<?> queries, String queryVector) {
    return new KnnJoin(new Side(queries, queryVector), null, NearestSpec.NEAREST, Clauses.NONE);
  }

  /** A join of queries without vectors, by {@link #matching} their texts. */
  public static KnnJoin of(Dataset<?> queries) {
    return new KnnJoin(new Side(queries, null), null, NearestSpec.NEAREST, Clauses.NONE);
  }

  /** This join with targets whose vectors are not compared. */
  public KnnJoin with(Dataset<?> rows) {
    return with(new Side(rows, null));
  }

  /**
   * This join with these targets, which are no stream.
   *
   * @param targetVector their column of vectors: arrays of floats or of doubles, or MLlib's vectors
   */
  public KnnJoin with(Dataset<?> rows, String targetVector) {
    return with(new Side(rows, targetVector));
  }

  private KnnJoin with(Side side) {
    if (side.rows().isStreaming()) {
      throw Invalid.argument(
          "the targets of a k-NN join are a stream; expected a table or a batch");
    }
    return new KnnJoin(queries, side, spec, clauses);
  }

  /**
   * This join by BM25, fused with the distance of vectors if it has any. The targets are a
   * collection or a directory with a text index, and the join's distance is the negated score.
   */
  public KnnJoin matching(TextMatch texts) {
    return having(
        new Clauses(clauses.metric, clauses.condition, clauses.group, clauses.distance, texts));
  }

  /**
   * This join with k neighbours for each query, 1 to {@value SearchRequest#MAX_K}; 1 unless set.
   */
  public KnnJoin k(int k) {
    return wanting(spec.withK(k));
  }

  /** This join by a metric; unless set, that of the vector field that the targets' column is. */
  public KnnJoin by(Metric metric) {
    return having(
        new Clauses(metric, clauses.condition, clauses.group, clauses.distance, clauses.texts));
  }

  /**
   * This join with one more condition, over the columns of both sides, that a target has to meet to
   * count as a neighbour of a query.
   */
  public KnnJoin where(Column condition) {
    return having(
        new Clauses(
            clauses.metric,
            clauses.condition.and(condition),
            clauses.group,
            clauses.distance,
            clauses.texts));
  }

  /** As {@link #where(Column)}, in SQL. */
  public KnnJoin where(String condition) {
    return where(functions.expr(condition));
  }

  /**
   * This join with k neighbours for each value that a column has among the targets, null included.
   * A query is searched for once for each value; {@link #leftOuter} keeps it for each without
   * neighbours.
   */
  public KnnJoin perGroup(String targetColumn) {
    return having(
        new Clauses(
            clauses.metric, clauses.condition, targetColumn, clauses.distance, clauses.texts));
  }

  /** This join without the neighbours that are farther than a distance. */
  public KnnJoin within(double maxDistance) {
    return wanting(spec.within((float) maxDistance));
  }

  /** This join with another {@code ef} of the index search, 1 to {@value SearchRequest#MAX_K}. */
  public KnnJoin ef(int ef) {
    return wanting(spec.withEf(ef));
  }

  /** This join finding that share of the true neighbours, 0.5 to 0.999; 1 is {@link #exact}. */
  public KnnJoin recallTarget(double recall) {
    return wanting(spec.withRecallTarget(recall));
  }

  /** This join finding the true neighbours. */
  public KnnJoin exact() {
    return wanting(spec.exact());
  }

  /** This join keeping queries without neighbours, with nulls in the place of a target. */
  public KnnJoin leftOuter() {
    return wanting(spec.leftOuter());
  }

  /** This join with a column, of type {@code FLOAT}, of the distance. */
  public KnnJoin withDistance(String column) {
    return having(
        new Clauses(clauses.metric, clauses.condition, clauses.group, column, clauses.texts));
  }

  /**
   * The columns of the queries, those of the targets, and the distance if wanted. The neighbours of
   * a query follow each other, nearest first.
   */
  public Dataset<Row> join() {
    if (targets == null) {
      throw Invalid.argument("a k-NN join without targets; expected a call of with(…)");
    }
    SparkSetup.requireExtensions(queries.rows().sparkSession());
    // Spark tells the columns of both sides apart, and resolves the condition, as for any join.
    LogicalPlan pairs =
        queries.rows().join(targets.rows(), clauses.condition).queryExecution().analyzed();
    NearestJoin join =
        nearest((Join) pairs.find(Functions.of(Join.class::isInstance)).get(), targets);
    List<NamedExpression> columns = new ArrayList<>();
    join.columnsOfBothSides().stream().filter(pairs.outputSet()::contains).forEach(columns::add);
    if (clauses.distance != null) {
      columns.add(Aliases.of(join.distance(), clauses.distance));
    }
    return Spark40.rows(queries.rows().sparkSession(), join.showing(columns));
  }

  private NearestJoin nearest(Join sides, Side among) {
    TextMatch texts = clauses.texts;
    List<Comparison> compared = new ArrayList<>();
    NearestSpec wanted = spec;
    if (texts == null || queries.vector() != null || among.vector() != null) {
      Comparison vectors =
          new Comparison(
              queries.vectorIn(sides.left(), "queries"), among.vectorIn(sides.right(), "targets"));
      compared.add(vectors);
      wanted = wanted.by(metric(sides.right(), vectors.target(), among));
    }
    if (texts != null) {
      wanted = wanted.matching(compared.isEmpty() ? texts.alone() : texts.fused());
      compared.add(
          new Comparison(
              queries.textIn(sides.left(), texts.queryText(), "queries"),
              among.textIn(sides.right(), texts.targetText(), "targets")));
    }

    LogicalPlan asking = sides.left();
    Expression condition = sides.condition().get();
    if (clauses.group != null) {
      Expression group = among.columnIn(sides.right(), clauses.group);
      LogicalPlan copy = Plans.renewed(among.rows());
      Alias value = Aliases.of(among.columnIn(copy, clauses.group), "_group");
      LogicalPlan groups = new Distinct(new Project(Seqs.of(value), copy));
      JoinType type = spec.outer() ? LeftOuter$.MODULE$ : Cross$.MODULE$;
      asking = new Join(asking, groups, type, Option.apply(Literal.TrueLiteral()), JoinHint.NONE());
      condition = new And(condition, new EqualNullSafe(asking.output().last(), group));
    }
    return NearestJoin.of(asking, sides.right(), compared, condition, wanted);
  }

  private Metric metric(LogicalPlan plan, Expression target, Side among) {
    return Optional.ofNullable(clauses.metric)
        .or(() -> StoredTables.metric(plan, target))
        .orElseThrow(() ->
            Invalid.argument(
                "column '"
                    + among.vector()
                    + "' of the targets is no vector field, which would have a metric;"
                    + " expected a call of by(…), or in Python the keyword 'metric'"));
  }

  private KnnJoin wanting(NearestSpec changed) {
    return new KnnJoin(queries, targets, changed, clauses);
  }

  private KnnJoin having(Clauses changed) {
    return new KnnJoin(queries, targets, spec, changed);
  }
}
