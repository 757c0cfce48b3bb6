package io.vicinal.api.internal.document;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * A place where a text can be cut: white space, or nothing after an ideographic full stop. The
 * rules are fixed here, since those of {@link java.text.BreakIterator} change with the JDK.
 *
 * @param start where the text before it ends
 * @param end where the text after it begins
 */
record Gap(int start, int end, Kind kind) {
  private static final String TERMINATORS = ".!?…।؟。！？";
  private static final String IDEOGRAPHIC_TERMINATORS = "。！？";
  private static final String CLOSERS = "\"')]”’»」』）";
  private static final char PARAGRAPH_SEPARATOR = '\u2029';

  /** From the worst place to cut to the best. */
  enum Kind {
    CHARACTER,
    WORD,
    LINE,
    SENTENCE,
    PARAGRAPH;

    /** Where to cut what has no gap of this kind. */
    Kind finer() {
      return switch (this) {
        case PARAGRAPH -> SENTENCE;
        case SENTENCE -> LINE;
        case LINE -> WORD;
        case WORD, CHARACTER -> CHARACTER;
      };
    }
  }

  /**
   * The gaps of at least some kind, in a range that neither begins nor ends with white space. They
   * are found one by one, since a long text has millions.
   */
  static Iterable<Gap> within(String text, int from, int to, Kind least) {
    return () ->
        Stream.iterate(
                first(text, from, to, least),
                Optional::isPresent,
                gap -> first(text, gap.orElseThrow().end(), to, least))
            .map(Optional::orElseThrow)
            .iterator();
  }

  private static Optional<Gap> first(String text, int from, int to, Kind least) {
    for (int start = from + 1; start < to; start++) {
      int end = start;
      while (end < to && Character.isWhitespace(text.charAt(end))) {
        end++;
      }
      if (end > start || followsIdeographicStop(text, start)) {
        Kind kind = kind(text, start, end);
        if (kind.compareTo(least) >= 0) {
          return Optional.of(new Gap(start, end, kind));
        }
        start = end;
      }
    }
    return Optional.empty();
  }

  private static boolean followsIdeographicStop(String text, int at) {
    char next = text.charAt(at);
    return IDEOGRAPHIC_TERMINATORS.indexOf(lastMark(text, at)) >= 0
        && TERMINATORS.indexOf(next) < 0
        && CLOSERS.indexOf(next) < 0;
  }

  /** The character before a place, or the one before that if it closes a quotation or a bracket. */
  private static char lastMark(String text, int at) {
    char last = text.charAt(at - 1);
    return at > 1 && CLOSERS.indexOf(last) >= 0 ? text.charAt(at - 2) : last;
  }

  private static Kind kind(String text, int start, int end) {
    int breaks = 0;
    for (int i = start; i < end; i++) {
      breaks += text.charAt(i) == PARAGRAPH_SEPARATOR ? 2 : text.charAt(i) == '\n' ? 1 : 0;
    }
    boolean endsSentence = TERMINATORS.indexOf(lastMark(text, start)) >= 0;
    if (breaks > 1 || (breaks == 1 && endsSentence)) {
      return Kind.PARAGRAPH;
    }
    // A full stop before a small letter ends an abbreviation.
    if (endsSentence && !Character.isLowerCase(text.charAt(end))) {
      return Kind.SENTENCE;
    }
    return breaks == 1 ? Kind.LINE : Kind.WORD;
  }
}
