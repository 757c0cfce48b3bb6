package io.vicinal.api;

import java.util.Optional;

/**
 * Declares a BM25 index on a string attribute, which a {@link MatchQuery} searches. A collection
 * keeps it in the properties {@code text.NAME.analyzer}, {@code text.NAME.k1}, {@code text.NAME.b}
 * and {@code text.NAME.normalization}.
 *
 * @param name of the attribute
 * @param analyzer splits its values and the queries into terms
 * @param k1 how much the repetitions of a term count, 0..{@value #MAX_K1}
 * @param b how much a long text is discounted, 0..1
 * @param normalization which characters count as the same. If it is empty, a new index or a new
 *     analyzer gets {@link TextNormalization#UNICODE}, and an index of an earlier release keeps
 *     {@link TextNormalization#NONE}
 */
public record TextField(
    String name,
    TextAnalyzer analyzer,
    double k1,
    double b,
    Optional<TextNormalization> normalization) {
  /** Lucene's. */
  public static final double DEFAULT_K1 = 1.2;

  /** Lucene's. */
  public static final double DEFAULT_B = 0.75;

  /** The largest k1. */
  public static final int MAX_K1 = 1000;

  /** Refuses what is outside its range. */
  public TextField {
    if (!(k1 >= 0 && k1 <= MAX_K1 && b >= 0 && b <= 1)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "k1 %s and b %s; expected 0..%d and 0..1".formatted(k1, b, MAX_K1));
    }
    // −0.0 would turn the bounds of scores around.
    k1 = Math.abs(k1);
  }

  /** An index with the default normalization. */
  public TextField(String name, TextAnalyzer analyzer, double k1, double b) {
    this(name, analyzer, k1, b, Optional.empty());
  }

  /** An index with the default k1 and b. */
  public static TextField of(String name, TextAnalyzer analyzer) {
    return new TextField(name, analyzer, DEFAULT_K1, DEFAULT_B);
  }

  /** The same index on an attribute of another name. */
  public TextField named(String other) {
    return new TextField(other, analyzer, k1, b, normalization);
  }

  /** The same index with a normalization. */
  public TextField with(TextNormalization chosen) {
    return new TextField(name, analyzer, k1, b, Optional.of(chosen));
  }
}
