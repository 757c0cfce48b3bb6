package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.VicinalException;
import java.text.BreakIterator;
import java.util.Locale;
import java.util.Optional;

/** Refuses an analyzer that this Java runtime cannot run. Thai needs the JDK's dictionary. */
public final class AnalyzerSupport {
  private AnalyzerSupport() {}

  /** Loads the dictionary only in a process that is asked for Thai. */
  private static final class Thai {
    static final boolean HAS_DICTIONARY = splitsWords();

    /** The phrase "Thai language" has no space, and only a dictionary finds its two words. */
    private static boolean splitsWords() {
      String language = "ภาษา";
      BreakIterator words = BreakIterator.getWordInstance(Locale.forLanguageTag("th"));
      words.setText(language + "ไทย");
      return words.isBoundary(language.length());
    }
  }

  /** What keeps an analyzer from running here, with the remedy. */
  public static Optional<String> obstacle(TextAnalyzer analyzer) {
    return analyzer != TextAnalyzer.THAI || Thai.HAS_DICTIONARY
        ? Optional.empty()
        : Optional.of(
            "the analyzer 'thai' needs the Thai dictionary, which this Java runtime lacks; run a"
                + " whole JDK, link the module jdk.localedata with the locale th, or use the"
                + " analyzer 'trigram'");
  }

  /**
   * Refuses the analyzer of a column.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static void require(String column, TextAnalyzer analyzer) {
    Optional<String> obstacle = obstacle(analyzer);
    if (obstacle.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot use the text index of '%s': %s".formatted(column, obstacle.get()));
    }
  }

  /** Refuses the analyzers of a new collection. */
  public static void requireAll(CollectionSchema schema) {
    for (String column : TextProperties.declared(schema)) {
      TextProperties.analyzer(schema, column).ifPresent(analyzer -> require(column, analyzer));
    }
  }

  /** Refuses the analyzers of a schema if a change has set one. Other changes stay possible. */
  public static void checkChange(CollectionSchema before, CollectionSchema after) {
    for (String column : TextProperties.declared(after)) {
      Optional<TextAnalyzer> analyzer = TextProperties.analyzer(after, column);
      if (analyzer.isPresent() && !analyzer.equals(TextProperties.analyzer(before, column))) {
        require(column, analyzer.get());
      }
    }
  }
}
