package io.vicinal.spark;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Fusion;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.search.FusedDocument.FusionName;
import io.vicinal.protocol.search.FusionOptions;
import org.jspecify.annotations.Nullable;

/**
 * Says which texts a {@link KnnJoin} matches by BM25, and how a join that has vectors too fuses the
 * two rankings. A number outside its range is a {@link VicinalException}. Immutable.
 *
 * <pre>{@code
 * TextMatch.of("title", "name").fusedBy(Fusion.WEIGHTED).weights(2, 1)
 * }</pre>
 */
public final class TextMatch {
  private final String queryText;
  private final String targetText;
  private final Operator operator;
  private final FusionOptions fusion;

  private TextMatch(String queryText, String targetText, Operator operator, FusionOptions fusion) {
    this.queryText = queryText;
    this.targetText = targetText;
    this.operator = operator;
    this.fusion = fusion;
  }

  /**
   * Matches any term of a query's text, and fuses by reciprocal ranks of equal weight.
   *
   * @param queryText a string column of the queries
   * @param targetText a column of the targets that has a text index
   */
  public static TextMatch of(String queryText, String targetText) {
    return new TextMatch(queryText, targetText, Operator.ANY, FusionOptions.DEFAULT);
  }

  /** This match of any terms, all terms or a phrase. */
  public TextMatch operator(Operator other) {
    return new TextMatch(queryText, targetText, other, fusion);
  }

  /** This match with another fusion. */
  public TextMatch fusedBy(Fusion other) {
    Integer constant = other instanceof Fusion.ReciprocalRank rrf ? rrf.constant() : null;
    return with(
        new FusionOptions(
            constant == null ? FusionName.WEIGHTED : FusionName.RRF,
            constant,
            fusion.textWeight(),
            fusion.vectorWeight(),
            fusion.candidates(),
            fusion.textMaxDistance(),
            fusion.vectorMaxDistance()));
  }

  /** This match with the weights of the two rankings in their fusion, each above 0. */
  public TextMatch weights(double text, double vector) {
    return with(
        new FusionOptions(
            fusion.fusion(),
            fusion.constant(),
            text,
            vector,
            fusion.candidates(),
            fusion.textMaxDistance(),
            fusion.vectorMaxDistance()));
  }

  /** This match fusing so many targets of each ranking; the larger of 100 and k unless set. */
  public TextMatch candidates(int count) {
    return with(
        new FusionOptions(
            fusion.fusion(),
            fusion.constant(),
            fusion.textWeight(),
            fusion.vectorWeight(),
            count,
            fusion.textMaxDistance(),
            fusion.vectorMaxDistance()));
  }

  /** This match fusing only the targets whose negated BM25 score is at most that. */
  public TextMatch textWithin(float distance) {
    return within(distance, fusion.vectorMaxDistance());
  }

  /** This match fusing only the targets whose vectors are at that distance or less. */
  public TextMatch vectorWithin(float distance) {
    return within(fusion.textMaxDistance(), distance);
  }

  private TextMatch within(@Nullable Float text, @Nullable Float vector) {
    return with(
        new FusionOptions(
            fusion.fusion(),
            fusion.constant(),
            fusion.textWeight(),
            fusion.vectorWeight(),
            fusion.candidates(),
            text,
            vector));
  }

  private TextMatch with(FusionOptions other) {
    return new TextMatch(queryText, targetText, operator, other);
  }

  String queryText() {
    return queryText;
  }

  String targetText() {
    return targetText;
  }

  KeywordOptions fused() {
    return new KeywordOptions(null, operator, fusion);
  }

  KeywordOptions alone() {
    if (!fusion.equals(FusionOptions.DEFAULT)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a fusion, weights or candidates in a join without vectors, or a limit of one ranking;"
              + " name the vector columns of both sides, or leave these out");
    }
    return new KeywordOptions(null, operator, null);
  }
}
