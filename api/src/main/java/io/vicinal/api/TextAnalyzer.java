package io.vicinal.api;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Says how a {@link TextField} and its queries are split into terms. A language is Lucene's
 * analyzer of that name, which splits at word boundaries, lowers the case, drops stop words and
 * stems.
 */
public enum TextAnalyzer {
  /** Words at Unicode's boundaries, in lower case. */
  STANDARD,
  /** What lies between white space, as it is. */
  WHITESPACE,
  /** Every two consecutive characters, in lower case. */
  BIGRAM,
  /** Every three consecutive characters, in lower case. It suits names and codes. */
  TRIGRAM,
  /** Pairs of Chinese, Japanese and Korean characters, and other words in lower case. */
  CJK,
  /** Arabic. */
  ARABIC,
  /** Bengali. */
  BENGALI,
  /** Bulgarian. */
  BULGARIAN,
  /** Catalan. */
  CATALAN,
  /** Czech. */
  CZECH,
  /** Danish. */
  DANISH,
  /** Dutch. */
  DUTCH,
  /** English. */
  ENGLISH,
  /** Finnish. */
  FINNISH,
  /** French. */
  FRENCH,
  /** German. */
  GERMAN,
  /** Greek. */
  GREEK,
  /** Hindi. */
  HINDI,
  /** Hungarian. */
  HUNGARIAN,
  /** Indonesian. */
  INDONESIAN,
  /** Italian. */
  ITALIAN,
  /** Norwegian. */
  NORWEGIAN,
  /** Persian. */
  PERSIAN,
  /** Portuguese. */
  PORTUGUESE,
  /** Romanian. */
  ROMANIAN,
  /** Russian. */
  RUSSIAN,
  /** Spanish. */
  SPANISH,
  /** Swedish. */
  SWEDISH,
  /** Thai. */
  THAI,
  /** Turkish. */
  TURKISH;

  private static final List<String> LABELS = Stream.of(values()).map(TextAnalyzer::label).toList();

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The name in properties and documents, as in {@code english}. */
  public String label() {
    return label;
  }

  /**
   * The analyzer of a {@link #label}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming all labels
   */
  public static TextAnalyzer of(String label) {
    int ordinal = LABELS.indexOf(label);
    if (ordinal < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "analyzer '%s'; expected one of %s".formatted(Printable.of(label), LABELS));
    }
    return values()[ordinal];
  }
}
