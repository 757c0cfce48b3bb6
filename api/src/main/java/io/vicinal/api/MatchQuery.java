package io.vicinal.api;

import io.vicinal.api.internal.text.Unicode;
import java.util.Optional;

/**
 * Searches a {@link TextField} for the terms of a text. The distance of a hit is its negated BM25
 * score, by the statistics of all records that the collection has.
 *
 * @param text is never syntax, and has at most {@value TextQuery#MAX_LENGTH} characters. One
 *     without terms finds nothing
 * @param operator which records match
 * @param highlight the unit of the hits' {@linkplain Neighbor#highlights highlights}; they have
 *     none if empty
 * @param prefix whether the last word also matches the words that begin with it. A word that is
 *     followed by a space is complete
 * @param fuzzy whether a term of four characters or more also matches the terms that differ from it
 *     by one edit, and a term of eight characters or more those that differ by two edits. With an
 *     analyzer that stems, the terms are the stems. A phrase cannot be fuzzy
 */
public record MatchQuery(
    String text, Operator operator, Optional<OffsetUnit> highlight, boolean prefix, boolean fuzzy)
    implements QueryVector {
  /** Says which records match. */
  public enum Operator {
    /** Those with any of the terms. */
    ANY,
    /** Those with all terms. */
    ALL,
    /** Those with all terms in their order, and as far apart as in the text. */
    PHRASE
  }

  /** Refuses a text that is too long or not Unicode, and a fuzzy phrase. */
  public MatchQuery {
    if (text.length() > TextQuery.MAX_LENGTH || !Unicode.isWellFormed(text)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match a text of %d characters; expected well-formed Unicode of at most %d%s"
              .formatted(
                  text.length(),
                  TextQuery.MAX_LENGTH,
                  Unicode.fault(text).map(", but "::concat).orElse("")));
    }
    if (fuzzy && operator == Operator.PHRASE) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match a phrase with 'fuzzy'; use the operator 'all', or leave 'fuzzy' out");
    }
  }

  /** A query that matches whole words, as they are spelled. */
  public MatchQuery(String text, Operator operator, Optional<OffsetUnit> highlight) {
    this(text, operator, highlight, false, false);
  }

  /** A query without highlights. */
  public MatchQuery(String text, Operator operator) {
    this(text, operator, Optional.empty());
  }

  /** Matches any term of a text. */
  public static MatchQuery of(String text) {
    return new MatchQuery(text, Operator.ANY);
  }

  /** This query with highlights, whose offsets fit {@link String#substring(int, int)}. */
  public MatchQuery highlighted() {
    return highlighted(OffsetUnit.UTF16);
  }

  /** This query with highlights whose offsets count a unit. */
  public MatchQuery highlighted(OffsetUnit unit) {
    return new MatchQuery(text, operator, Optional.of(unit), prefix, fuzzy);
  }

  /** This query without highlights. */
  public MatchQuery plain() {
    return new MatchQuery(text, operator, Optional.empty(), prefix, fuzzy);
  }

  /** This query with a last word that may be unfinished, as while a user types. */
  public MatchQuery withPrefix() {
    return new MatchQuery(text, operator, highlight, true, fuzzy);
  }

  /** This query with words that may be misspelled. */
  public MatchQuery withFuzzy() {
    return new MatchQuery(text, operator, highlight, prefix, true);
  }
}
