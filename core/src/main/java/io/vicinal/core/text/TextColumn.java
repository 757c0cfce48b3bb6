package io.vicinal.core.text;

import io.vicinal.api.internal.rules.TextAnalysis;

/**
 * Gives a text index the strings of a segment's rows.
 *
 * @param count of the rows
 */
public record TextColumn(TextAnalysis analysis, int count, Strings strings) {
  /** Takes strings. */
  @FunctionalInterface
  public interface Visitor {
    /** Takes that of a row, and says whether it wants more. */
    boolean visit(int row, String text);
  }

  /** Has the strings. */
  @FunctionalInterface
  public interface Strings {
    /** Gives a visitor those that are not null, from a row on. */
    void forEach(int from, Visitor visitor);
  }
}
