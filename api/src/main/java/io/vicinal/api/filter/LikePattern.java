package io.vicinal.api.filter;

import io.vicinal.api.internal.text.LikeMatcher;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads the pattern of a LIKE. */
final class LikePattern {
  private LikePattern() {}

  /**
   * The simplest condition that says the same: indexes answer an equality and a prefix.
   *
   * @param start where the pattern is in the text of the filter
   * @param folding changes the case of the letters, after escapes are read
   */
  static Filter toFilter(
      FieldReference field,
      String sql,
      int start,
      String written,
      Optional<Character> escape,
      UnaryOperator<String> folding) {
    StringBuilder literal = new StringBuilder();
    StringBuilder pattern = new StringBuilder();
    boolean hasWildcard = false;
    for (int i = 0; i < written.length(); i++) {
      char c = written.charAt(i);
      boolean last = i == written.length() - 1;
      boolean escapes = escape.isPresent() && c == escape.get();
      if (escapes && last) {
        throw FilterErrors.syntax(
            sql, start, "pattern '" + written + "'", "a character after the escape character");
      }
      if (escapes || (c != '%' && c != '_')) {
        char matched = escapes ? written.charAt(++i) : c;
        literal.append(matched);
        appendLiteral(matched, pattern);
      } else if (c == '%' && last && !hasWildcard) {
        return new Filter.StartsWith(field, folding.apply(literal.toString()));
      } else {
        pattern.append(c);
        hasWildcard = true;
      }
    }
    return hasWildcard
        ? new Filter.Like(field, folding.apply(pattern.toString()))
        : new Filter.Comparison(field, Filter.Operator.EQUAL, folding.apply(literal.toString()));
  }

  /** Appends what matches only that character. */
  static void appendLiteral(char c, StringBuilder pattern) {
    if (c == '%' || c == '_' || c == LikeMatcher.ESCAPE) {
      pattern.append(LikeMatcher.ESCAPE);
    }
    pattern.append(c);
  }
}
