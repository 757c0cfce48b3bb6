package io.vicinal.protocol.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Fusion;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Rerank;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Selection;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.search.HybridSearchRequest.FusionName;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says how a stream of searches fuses the matches of each text with the neighbors of its vector.
 *
 * @param fusion rrf if absent
 * @param constant that of rrf; 60 if absent
 * @param textWeight how much the matches count; 1 if absent
 * @param vectorWeight how much the neighbors count; 1 if absent
 * @param candidates how many records each of the two finds; the larger of 100 and k if absent
 * @param textMaxDistance the negated least BM25 score of a match; any score counts if absent
 * @param vectorMaxDistance how far a neighbor may be; any distance if absent
 */
public record FusionOptions(
    @Nullable FusionName fusion,
    @Nullable Integer constant,
    @Nullable Double textWeight,
    @Nullable Double vectorWeight,
    @Nullable Integer candidates,
    @Nullable Float textMaxDistance,
    @Nullable Float vectorMaxDistance)
    implements Serializable {
  /** Reciprocal ranks of equal weight. */
  public static final FusionOptions DEFAULT =
      new FusionOptions(null, null, null, null, null, null, null);

  private static final long serialVersionUID = 1L;
  private static final int BRANCHES = 2;
  private static final int MAX_CANDIDATES = SearchRequest.MAX_K / BRANCHES;

  /** Refuses what is outside its range, and a constant of another fusion than rrf. */
  public FusionOptions {
    HybridSearchRequest.fusion(fusion, constant);
    checkWeight("text", textWeight);
    checkWeight("vector", vectorWeight);
    checkDistance("text", textMaxDistance);
    checkDistance("vector", vectorMaxDistance);
    if (textMaxDistance != null && textMaxDistance > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the largest text distance is %s; expected a negated BM25 score, as in -%s"
              .formatted(textMaxDistance, textMaxDistance));
    }
    if (candidates != null && (candidates < 1 || candidates > MAX_CANDIDATES)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "candidates is " + candidates + "; expected 1.." + MAX_CANDIDATES);
    }
  }

  private static void checkWeight(String branch, @Nullable Double weight) {
    if (weight != null && !(weight > 0 && weight <= FusedBranch.MAX_WEIGHT)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the %s weight is %s; expected a number above 0 and at most %d"
              .formatted(branch, weight, FusedBranch.MAX_WEIGHT));
    }
  }

  private static void checkDistance(String branch, @Nullable Float distance) {
    if (distance != null && !Float.isFinite(distance)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the largest %s distance is %s; expected a finite number".formatted(branch, distance));
    }
  }

  /** These options with another fusion. */
  public FusionOptions fusedBy(Fusion other) {
    Integer rank = other instanceof Fusion.ReciprocalRank rrf ? rrf.constant() : null;
    FusionName name = rank == null ? FusionName.WEIGHTED : FusionName.RRF;
    return new FusionOptions(
        name, rank, textWeight, vectorWeight, candidates, textMaxDistance, vectorMaxDistance);
  }

  /** These options with other weights. */
  public FusionOptions withWeights(double text, double vector) {
    return new FusionOptions(
        fusion, constant, text, vector, candidates, textMaxDistance, vectorMaxDistance);
  }

  /** These options with another number of candidates. */
  public FusionOptions withCandidates(int count) {
    return new FusionOptions(
        fusion, constant, textWeight, vectorWeight, count, textMaxDistance, vectorMaxDistance);
  }

  /** These options with other largest distances. */
  public FusionOptions within(@Nullable Float text, @Nullable Float vector) {
    return new FusionOptions(fusion, constant, textWeight, vectorWeight, candidates, text, vector);
  }

  /**
   * The hybrid search of one query.
   *
   * @param nearest the search of its vector, which is empty if it has none
   */
  public FusedRequest request(SearchRequest nearest, String textField, MatchQuery text) {
    Selection selection = nearest.selection();
    int found =
        Objects.requireNonNullElse(
            candidates,
            FusedRequest.defaultCandidates(
                selection
                    .rerank()
                    .map(Rerank::candidates)
                    .orElse(selection.offset() + selection.k()),
                BRANCHES,
                selection.grouping()));
    FusedBranch matches =
        new FusedBranch(
            textField,
            text,
            found,
            Objects.requireNonNullElse(textWeight, 1.0),
            Optional.empty(),
            Optional.ofNullable(textMaxDistance));
    // A text without terms finds nothing, and so stands for a missing vector.
    FusedBranch neighbors =
        nearest.vector().dimension() == 0
            ? FusedBranch.of(textField, MatchQuery.of(""), found)
            : new FusedBranch(
                nearest.vectorField(),
                nearest.vector(),
                found,
                Objects.requireNonNullElse(vectorWeight, 1.0),
                nearest.effort(),
                Optional.ofNullable(vectorMaxDistance));
    return new FusedRequest(
        List.of(matches, neighbors),
        HybridSearchRequest.fusion(fusion, constant),
        nearest.k(),
        selection.offset(),
        nearest.filter(),
        nearest.mode(),
        nearest.projection(),
        selection.grouping(),
        selection.rerank());
  }
}
