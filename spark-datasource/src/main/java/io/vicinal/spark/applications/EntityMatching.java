package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.row_number;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.KnnJoin;
import io.vicinal.spark.TextMatch;
import io.vicinal.spark.functions.FolderModel;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.expressions.Window;
import org.jspecify.annotations.Nullable;

/**
 * The rows of two tables that stand for the same thing. Immutable.
 *
 * <pre>{@code
 * EntityMatching.of(offers, "offer", "embedding")
 *     .with(products, "id", "embedding")
 *     .searching(Neighborhood.of(5).within(0.3))
 *     .oneToOne();
 * }</pre>
 *
 * <p>Results have the columns {@code left_id}, {@code right_id} and {@code distance}. Of candidates
 * that are equally far, the one with the lesser id is the better.
 */
public final class EntityMatching {
  private static final String LEFT = "left_id";
  private static final String RIGHT = "right_id";

  private final Points left;
  private final @Nullable Points right;
  private final Neighborhood neighborhood;
  private final @Nullable TextMatch texts;
  private final @Nullable PairReranking reranking;

  private EntityMatching(
      Points left,
      @Nullable Points right,
      Neighborhood neighborhood,
      @Nullable TextMatch texts,
      @Nullable PairReranking reranking) {
    this.reranking = reranking;
    this.left = left;
    this.right = right;
    this.neighborhood = neighborhood;
    this.texts = texts;
  }

  /** Of the left rows, with their columns of ids and of vectors. */
  public static EntityMatching of(Dataset<?> rows, String id, String vector) {
    return of(rows, List.of(id), vector);
  }

  /** The same for a composite key. An id is then a struct of its columns. */
  public static EntityMatching of(Dataset<?> rows, List<String> key, String vector) {
    return new EntityMatching(
        Points.given(rows, key, vector, "left_id"), null, Neighborhood.DEFAULT, null, null);
  }

  /** Of left rows without vectors, by {@link #matching} their texts. */
  public static EntityMatching of(Dataset<?> rows, List<String> key) {
    return new EntityMatching(
        Points.given(rows, key, null, "left_id"), null, Neighborhood.DEFAULT, null, null);
  }

  /** With the right rows, whose index is searched if they have one. */
  public EntityMatching with(Dataset<?> rows, String id, String vector) {
    return with(rows, List.of(id), vector);
  }

  /** The same for a composite key. An id is then a struct of its columns. */
  public EntityMatching with(Dataset<?> rows, List<String> key, String vector) {
    return new EntityMatching(
        left, Points.given(rows, key, vector, "right_id"), neighborhood, texts, reranking);
  }

  /** With right rows whose vectors are not compared. */
  public EntityMatching with(Dataset<?> rows, List<String> key) {
    return new EntityMatching(
        left, Points.given(rows, key, null, "right_id"), neighborhood, texts, reranking);
  }

  /** With the candidates of a keyword or hybrid join; see {@link KnnJoin#matching}. */
  public EntityMatching matching(TextMatch other) {
    return new EntityMatching(left, right, neighborhood, other, reranking);
  }

  /** With other candidates than the ten nearest at any distance. */
  public EntityMatching searching(Neighborhood other) {
    return new EntityMatching(left, right, other, texts, reranking);
  }

  /**
   * With a model that scores each candidate pair, whose distance is then the negated score. The
   * executors need the module {@code vicinal-embedding}.
   *
   * @param model the folder of a cross-encoder or of a rerank endpoint, on every executor
   * @param leftText the column of the left rows that the model reads; a null is an empty text
   * @param rightText the same of the right rows
   */
  public EntityMatching rerankedBy(String model, String leftText, String rightText) {
    PairReranking stage = new PairReranking(new FolderModel(model), leftText, rightText);
    return new EntityMatching(left, right, neighborhood, texts, stage);
  }

  /** Each left row with each of its neighbours. */
  public Dataset<Row> candidates() {
    if (right == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "a matching without right rows; expected a call of with(…)");
    }
    TextMatch matched = texts;
    Neighborhood search =
        matched == null ? neighborhood : neighborhood.and(join -> join.matching(matched));
    // Reranking reads both sides again, and finds the texts by their ids.
    Points queries = (reranking == null ? left : left.settled()).checked();
    Points targets = (reranking == null ? right : right.settled()).checked();
    Dataset<Row> pairs = queries.neighborsIn(targets, search);
    return (reranking == null ? pairs : reranking.apply(pairs, queries, targets))
        .select(col("id").as(LEFT), right.checkedId(col("neighbor")).as(RIGHT), col("distance"));
  }

  /** The candidates that are the best both of their left and of their right row. */
  public Dataset<Row> mutualBest() {
    return mutualBestOf(candidates());
  }

  /**
   * Runs the join, and takes the candidates from the nearest to the farthest, each unless one of
   * its rows is taken. Unlike in {@link #mutualBest}, a row that loses its best gets its next.
   *
   * <p>That is the same as taking the mutually best of what is left, again and again (Preis, STACS
   * 1999): as many rounds as the longest chain of rows that displace each other.
   */
  public Dataset<Row> oneToOne() {
    Dataset<Row> open = Checkpoints.of(candidates());
    Dataset<Row> matched = open.limit(0);
    while (!open.isEmpty()) {
      Dataset<Row> best = Checkpoints.of(mutualBestOf(open));
      matched = matched.union(best);
      open =
          Checkpoints.of(
              open.join(best, LEFT, "left_anti")
                  .join(best, RIGHT, "left_anti")
                  .select(LEFT, RIGHT, "distance"));
    }
    return matched;
  }

  private static Dataset<Row> mutualBestOf(Dataset<Row> pairs) {
    return pairs
        .withColumn("mutual", isBest(LEFT, RIGHT).and(isBest(RIGHT, LEFT)))
        .where(col("mutual"))
        .drop("mutual");
  }

  private static Column isBest(String side, String other) {
    return row_number().over(Window.partitionBy(side).orderBy("distance", other)).equalTo(1);
  }
}
