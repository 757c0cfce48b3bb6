package io.vicinal.core.text;

import io.vicinal.api.Highlight;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Matches a query with single texts, as an index does with its rows. It analyzes a text once, keeps
 * no more of it than a phrase is long, and stops as soon as it has its answer. Immutable.
 */
public final class TextMatcher {
  /** So many tokens are read between two checks whether the request is still wanted. */
  private static final int TOKENS_BETWEEN_CHECKS = 1024;

  private final QueryTerms query;
  private final Map<ByteBuffer, Integer> numbers = new HashMap<>();

  /** The tokens of a phrase, the last first; none for the other operators. */
  private final List<PhraseToken> phrase = new ArrayList<>();

  private record PhraseToken(int term, int position) {}

  /** A token of a text that has a term of the query. */
  private record Token(int term, int position, int start) {}

  /** A matcher of the query's terms. */
  public TextMatcher(QueryTerms query) {
    this.query = query;
    for (int term = 0; term < query.terms().size(); term++) {
      numbers.put(ByteBuffer.wrap(query.terms().get(term).bytes()), term);
      if (query.operator() == Operator.PHRASE) {
        for (int position : query.terms().get(term).positions()) {
          phrase.add(new PhraseToken(term, position));
        }
      }
    }
    phrase.sort(Comparator.comparingInt(PhraseToken::position).reversed());
  }

  /** The query. */
  public QueryTerms query() {
    return query;
  }

  /** Whether a text matches. */
  public boolean matches(String text) {
    return new Pass(0).matches(text);
  }

  /**
   * The first {@value Highlight#MAX_PER_TEXT} terms or phrases in a text, by their chars and joined
   * where they overlap or touch. A text that does not match has none.
   */
  public List<Highlight> highlights(String text) {
    Pass pass = new Pass(Highlight.MAX_PER_TEXT);
    return pass.matches(text) ? pass.ranges : List.of();
  }

  /** Reads the tokens of one text. */
  private final class Pass implements Tokens.Visitor {
    private final RequestMeter meter = RequestMeter.current();
    private final int wanted;
    private final List<Highlight> ranges = new ArrayList<>();
    private final BitSet seen = new BitSet();

    /** The last tokens, by their positions modulo the length of the phrase. */
    private final @Nullable Token[] recent;

    private int tokens;
    private int missing = query.operator() == Operator.ALL ? numbers.size() : 1;
    private boolean isFull;

    Pass(int wanted) {
      this.wanted = wanted;
      this.isFull = wanted == 0;
      this.recent =
          new Token
              [phrase.isEmpty()
                  ? 0
                  : 1 + phrase.get(0).position() - phrase.get(phrase.size() - 1).position()];
    }

    boolean matches(String text) {
      if (numbers.isEmpty()) {
        return false;
      }
      Tokens.visit(TextAnalysis.of(query.field()), text, this);
      return missing <= 0;
    }

    @Override
    public boolean visit(ByteBuffer bytes, int position, int start, int end) {
      if (tokens++ % TOKENS_BETWEEN_CHECKS == 0) {
        meter.requireWanted();
      }
      Integer term = numbers.get(bytes);
      if (term == null) {
        return true;
      }
      int from = phrase.isEmpty() ? start : startOfPhrase(new Token(term, position, start));
      if (from >= 0) {
        missing -= seen.get(term) ? 0 : 1;
        seen.set(term);
        mark(from, end);
      }
      return missing > 0 || !isFull;
    }

    /** The first char of the phrase that ends with a token; −1 if none does. */
    private int startOfPhrase(Token last) {
      recent[last.position() % recent.length] = last;
      int shift = last.position() - phrase.get(0).position();
      int start = -1;
      for (PhraseToken expected : phrase) {
        int position = expected.position() + shift;
        Token found = position < 0 ? null : recent[position % recent.length];
        if (found == null || found.position() != position || found.term() != expected.term()) {
          return -1;
        }
        start = found.start();
      }
      return start;
    }

    private void mark(int start, int end) {
      isFull = isFull || !append(ranges, new Highlight(start, end), wanted);
    }
  }

  /**
   * Adds a range that starts no earlier than the others, or extends the last one by it.
   *
   * @return false if that would make more than the most
   */
  static boolean append(List<Highlight> ranges, Highlight next, int most) {
    int last = ranges.size() - 1;
    if (last >= 0 && next.start() <= ranges.get(last).end()) {
      Highlight before = ranges.get(last);
      ranges.set(last, new Highlight(before.start(), Math.max(before.end(), next.end())));
      return true;
    }
    return ranges.size() < most && ranges.add(next);
  }
}
