package io.vicinal.spark;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Fusion;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.search.FusionOptions;
import io.vicinal.protocol.search.MatchKeys;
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

  /** The settings of every row's query; its own text is empty. */
  private final MatchQuery match;

  private final FusionOptions fusion;

  private TextMatch(String queryText, String targetText, MatchQuery match, FusionOptions fusion) {
    this.queryText = queryText;
    this.targetText = targetText;
    this.match = match;
    this.fusion = fusion;
  }

  /**
   * Matches any term of a query's text, and fuses by reciprocal ranks of equal weight.
   *
   * @param queryText a string column of the queries
   * @param targetText a column of the targets that has a text index
   */
  public static TextMatch of(String queryText, String targetText) {
    return new TextMatch(queryText, targetText, MatchQuery.of(""), FusionOptions.DEFAULT);
  }

  /** This match of any terms, all terms or a phrase. */
  public TextMatch operator(Operator other) {
    return with(new MatchQuery("", other, match.highlight(), match.prefix(), match.fuzzy()));
  }

  /** This match with a last word that also matches the words that begin with it. */
  public TextMatch prefix() {
    return with(match.withPrefix());
  }

  /** This match with words that may have one or two typing errors. A phrase cannot be fuzzy. */
  public TextMatch fuzzy() {
    return with(match.withFuzzy());
  }

  /** This match with another fusion. */
  public TextMatch fusedBy(Fusion other) {
    return with(fusion.fusedBy(other));
  }

  /** This match with the weights of the two rankings in their fusion, each above 0. */
  public TextMatch weights(double text, double vector) {
    return with(fusion.withWeights(text, vector));
  }

  /** This match fusing so many targets of each ranking; the larger of 100 and k unless set. */
  public TextMatch candidates(int count) {
    return with(fusion.withCandidates(count));
  }

  /** This match fusing only the targets whose negated BM25 score is at most that. */
  public TextMatch textWithin(float distance) {
    return with(fusion.within(distance, fusion.vectorMaxDistance()));
  }

  /** This match fusing only the targets whose vectors are at that distance or less. */
  public TextMatch vectorWithin(float distance) {
    return with(fusion.within(fusion.textMaxDistance(), distance));
  }

  private TextMatch with(MatchQuery other) {
    return new TextMatch(queryText, targetText, other, fusion);
  }

  private TextMatch with(FusionOptions other) {
    return new TextMatch(queryText, targetText, match, other);
  }

  String queryText() {
    return queryText;
  }

  String targetText() {
    return targetText;
  }

  KeywordOptions fused() {
    return options(fusion);
  }

  KeywordOptions alone() {
    if (!fusion.equals(FusionOptions.DEFAULT)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a fusion, weights or candidates in a join without vectors, or a limit of one ranking;"
              + " name the vector columns of both sides, or leave these out");
    }
    return options(null);
  }

  private KeywordOptions options(@Nullable FusionOptions hybrid) {
    MatchKeys keys = MatchKeys.of(match);
    return new KeywordOptions(null, keys.operator(), keys.prefix(), keys.fuzzy(), hybrid);
  }
}
