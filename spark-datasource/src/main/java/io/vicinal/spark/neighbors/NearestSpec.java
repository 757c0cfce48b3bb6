package io.vicinal.spark.neighbors;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.search.RerankJson;
import java.io.Serializable;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a k-NN join wants for each query, however it is found.
 *
 * @param metric of the distance
 * @param k number of neighbours, 1 to {@value SearchRequest#MAX_K}
 * @param mode whether an index may be searched
 * @param effort how hard an index is searched
 * @param maxDistance how far a neighbour may be; infinity for any distance
 * @param output what the joined rows have of the queries
 * @param texts what is done with the texts of the queries
 */
public record NearestSpec(
    Metric metric,
    int k,
    SearchMode mode,
    Effort effort,
    float maxDistance,
    Output output,
    Texts texts)
    implements Serializable {
  /** The one nearest by the euclidean distance, approximately, in an inner join. */
  public static final NearestSpec NEAREST =
      new NearestSpec(
          Metric.EUCLIDEAN,
          1,
          SearchMode.APPROXIMATE,
          new Effort(null, null),
          Float.POSITIVE_INFINITY,
          new Output(false, QueryVector.KEPT),
          new Texts(null, null));

  private static final long serialVersionUID = 1L;

  /**
   * Says which queries, and which of their columns, the joined rows have.
   *
   * @param outer whether queries without neighbours are kept
   * @param queryVector whether the column of the query's vector is kept
   */
  public record Output(boolean outer, QueryVector queryVector) implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  /** Says how the text of a query is used. A join by vectors alone has neither part. */
  public record Texts(@Nullable KeywordOptions keywords, @Nullable RerankJson rerank)
      implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  /** The optimizer prunes the column if nothing above the join reads it. */
  public enum QueryVector {
    KEPT,
    PRUNED
  }

  /** One of {@link #ef} and {@link #recallTarget}, or neither. */
  public record Effort(@Nullable Integer ef, @Nullable Double recallTarget)
      implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Refuses a number that is out of its range. */
    public Effort {
      if (ef != null) {
        requireCount("ef", ef);
      }
      if (recallTarget != null) {
        recallTarget = new SearchEffort.RecallTarget(recallTarget).recall();
      }
    }
  }

  /** Refuses numbers that are out of their range, as {@link ErrorCode#INVALID_ARGUMENT}. */
  public NearestSpec {
    requireCount("k", k);
    if (!(maxDistance > Float.NEGATIVE_INFINITY)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the greatest distance is " + maxDistance + "; expected a number");
    }
  }

  private static void requireCount(String name, int value) {
    if (value < 1 || value > SearchRequest.MAX_K) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          name + " is " + value + "; expected 1.." + SearchRequest.MAX_K);
    }
  }

  /** The {@code ef} of the index search; that of the table's options or of its field if null. */
  public @Nullable Integer ef() {
    return effort.ef;
  }

  /** In place of ef: the share of the true neighbours to find. */
  public @Nullable Double recallTarget() {
    return effort.recallTarget;
  }

  /** How texts are matched, without the field; null if they are not. */
  public @Nullable KeywordOptions keywords() {
    return texts.keywords;
  }

  /** How the nodes rerank the neighbors against each query's text; null if they do not. */
  public @Nullable RerankJson rerank() {
    return texts.rerank;
  }

  /** Whether queries without neighbours are kept. */
  public boolean outer() {
    return output.outer;
  }

  /** By another metric. */
  public NearestSpec by(Metric other) {
    return new NearestSpec(other, k, mode, effort, maxDistance, output, texts);
  }

  /** For another number of neighbours. */
  public NearestSpec withK(int neighbors) {
    return new NearestSpec(metric, neighbors, mode, effort, maxDistance, output, texts);
  }

  /** For the true neighbours. */
  public NearestSpec exact() {
    return new NearestSpec(metric, k, SearchMode.EXACT, effort, maxDistance, output, texts);
  }

  /** With an {@code ef} in place of a recall target. */
  public NearestSpec withEf(int ef) {
    return new NearestSpec(metric, k, mode, new Effort(ef, null), maxDistance, output, texts);
  }

  /** With a recall target in place of an {@code ef}; 1 is {@link #exact}. */
  public NearestSpec withRecallTarget(double recall) {
    return recall == 1
        ? exact()
        : new NearestSpec(metric, k, mode, new Effort(null, recall), maxDistance, output, texts);
  }

  /** For neighbours that are no farther than a distance. */
  public NearestSpec within(float distance) {
    return new NearestSpec(metric, k, mode, effort, distance, output, texts);
  }

  /** Keeping the queries without neighbours. */
  public NearestSpec leftOuter() {
    return new NearestSpec(
        metric, k, mode, effort, maxDistance, new Output(true, output.queryVector), texts);
  }

  /** By texts, alone or fused with vectors. */
  public NearestSpec matching(KeywordOptions options) {
    return new NearestSpec(
        metric, k, mode, effort, maxDistance, output, new Texts(options, rerank()));
  }

  /** With a model on the nodes that chooses among the best neighbors. */
  public NearestSpec rerankedBy(RerankJson stage) {
    return new NearestSpec(
        metric, k, mode, effort, maxDistance, output, new Texts(keywords(), stage));
  }

  /** Returns this join with or without the column of the query's vector. */
  public NearestSpec with(QueryVector column) {
    return new NearestSpec(
        metric, k, mode, effort, maxDistance, new Output(outer(), column), texts);
  }

  /** Whether both sides have vectors, as in all but a keyword join. */
  public boolean hasVectors() {
    return texts.keywords == null || isHybrid();
  }

  /** Whether the queries have texts. Only an index can run such a join. */
  public boolean hasTexts() {
    return texts.keywords != null || texts.rerank != null;
  }

  /** Whether both sides have vectors and texts. */
  public boolean isHybrid() {
    return texts.keywords != null && texts.keywords.hybrid() != null;
  }

  /** Whether neighbours may be too far. */
  public boolean hasMaxDistance() {
    return maxDistance != Float.POSITIVE_INFINITY;
  }

  /** For people who read a plan. */
  @Override
  public String toString() {
    return (outer() ? "LeftOuter" : "Inner")
        + (mode == SearchMode.EXACT || !hasVectors() ? ", exact" : ", approximate")
        + ", k = "
        + k
        + ", "
        + ranking()
        + (hasMaxDistance() ? " up to " + maxDistance : "")
        + (ef() == null ? "" : ", ef = " + ef())
        + (recallTarget() == null ? "" : ", recall target " + recallTarget())
        + (texts.rerank == null ? "" : ", reranked " + Json.writeString(texts.rerank));
  }

  private String ranking() {
    String distance = metric.name().toLowerCase(Locale.ROOT) + " distance";
    if (texts.keywords == null) {
      return distance;
    }
    return (isHybrid() ? distance + " fused with BM25 " : "BM25 ")
        + Json.writeString(texts.keywords);
  }
}
