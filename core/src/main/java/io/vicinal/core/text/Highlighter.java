package io.vicinal.core.text;

import io.vicinal.api.Highlight;
import io.vicinal.api.OffsetUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Marks what one or more queries match in the texts of a column. Immutable.
 *
 * @param unit of the offsets
 */
public record Highlighter(List<TextMatcher> queries, OffsetUnit unit) {
  /** The first {@value Highlight#MAX_PER_TEXT} parts of a text that any query matches. */
  public List<Highlight> mark(String text) {
    List<Highlight> joined = new ArrayList<>();
    queries.stream()
        .flatMap(query -> query.highlights(text).stream())
        .map(range -> ofWholeCharacters(range, text))
        .sorted(Comparator.comparingInt(Highlight::start))
        .forEachOrdered(range -> TextMatcher.append(joined, range, Highlight.MAX_PER_TEXT));
    List<Highlight> counted = new ArrayList<>(joined.size());
    int chars = 0;
    int units = 0;
    for (Highlight range : joined) {
      int start = units + length(text, chars, range.start());
      units = start + length(text, range.start(), range.end());
      chars = range.end();
      counted.add(new Highlight(start, units));
    }
    return List.copyOf(counted);
  }

  /** An analyzer may cut a long word between two surrogates. */
  private static Highlight ofWholeCharacters(Highlight range, String text) {
    return new Highlight(
        range.start() - (splitsPair(text, range.start()) ? 1 : 0),
        range.end() + (splitsPair(text, range.end()) ? 1 : 0));
  }

  private static boolean splitsPair(String text, int offset) {
    return offset < text.length() && Character.isLowSurrogate(text.charAt(offset));
  }

  private int length(String text, int from, int to) {
    return switch (unit) {
      case UTF16 -> to - from;
      case CODE_POINTS -> text.codePointCount(from, to);
      case UTF8 -> utf8Length(text, from, to);
    };
  }

  private static int utf8Length(String text, int from, int to) {
    int bytes = 0;
    for (int i = from; i < to; i++) {
      char each = text.charAt(i);
      bytes += each < 0x80 ? 1 : each < 0x800 || Character.isSurrogate(each) ? 2 : 3;
    }
    return bytes;
  }
}
