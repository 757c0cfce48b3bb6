package io.vicinal.api.internal.rules;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import java.util.Optional;
import java.util.stream.Stream;

/** Holds the settings of a text index that decide which terms a text has. */
public record TextAnalysis(TextAnalyzer analyzer, TextNormalization normalization) {
  /** The analysis of a stored index, which normalizes only if it says so. */
  public static TextAnalysis of(TextField field) {
    return new TextAnalysis(field.analyzer(), field.normalization().orElse(TextNormalization.NONE));
  }

  /** The analysis of a {@link #label}, if this release has it. */
  public static Optional<TextAnalysis> find(String label) {
    return Stream.of(TextAnalyzer.values())
        .filter(analyzer -> label.startsWith(analyzer.label()))
        .flatMap(analyzer ->
            Stream.of(TextNormalization.values()).map(each -> new TextAnalysis(analyzer, each)))
        .filter(each -> each.label().equals(label))
        .findAny();
  }

  /** The name in segments, as in {@code english} or {@code english+unicode}. */
  public String label() {
    return normalization == TextNormalization.NONE
        ? analyzer.label()
        : analyzer.label() + "+" + normalization.label();
  }
}
