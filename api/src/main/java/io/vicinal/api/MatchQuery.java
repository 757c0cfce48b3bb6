package io.vicinal.api;

/**
 * Searches a {@link TextField} for the terms of a text. The distance of a hit is its negated BM25
 * score, by the statistics of all records that the collection has.
 *
 * @param text is never syntax, and has at most {@value TextQuery#MAX_LENGTH} characters. One
 *     without terms finds nothing
 * @param operator which records match
 */
public record MatchQuery(String text, Operator operator) implements QueryVector {
  /** Says which records match. */
  public enum Operator {
    /** Those with any of the terms. */
    ANY,
    /** Those with all terms. */
    ALL,
    /** Those with all terms in their order, and as far apart as in the text. */
    PHRASE
  }

  /** Refuses a text that is too long or not Unicode. */
  public MatchQuery {
    if (text.length() > TextQuery.MAX_LENGTH || !Unicode.isWellFormed(text)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match a text of %d characters; expected well-formed Unicode of at most %d"
              .formatted(text.length(), TextQuery.MAX_LENGTH));
    }
  }

  /** Matches any term of a text. */
  public static MatchQuery of(String text) {
    return new MatchQuery(text, Operator.ANY);
  }
}
