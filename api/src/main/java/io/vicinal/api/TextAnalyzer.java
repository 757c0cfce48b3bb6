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

  /** The name in properties and documents, as in {@code english}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * The analyzer of a {@link #label}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming all labels
   */
  public static TextAnalyzer of(String label) {
    List<String> labels = Stream.of(values()).map(TextAnalyzer::label).toList();
    if (!labels.contains(label)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "analyzer '%s'; expected one of %s".formatted(Printable.of(label), labels));
    }
    return values()[labels.indexOf(label)];
  }
}
