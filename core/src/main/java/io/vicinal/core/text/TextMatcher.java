package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.Highlight;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens;
import io.vicinal.core.analysis.WholeWords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Matches a query with single texts, as an index does with its rows. It analyzes a text once, keeps
 * no more of it than a phrase is long, and stops as soon as it has its answer. Immutable.
 */
public final class TextMatcher {
  /** So many tokens are read between two checks whether the request is still wanted. */
  private static final int TOKENS_BETWEEN_CHECKS = 1024;

  private final QueryTerms query;

  /** The terms without variants, each with a set of its number alone. */
  private final Map<ByteBuffer, BitSet> numbers = new HashMap<>();

  /** The tokens of a phrase, the last first; none for the other operators. */
  private final List<PhraseToken> phrase = new ArrayList<>();

  private record PhraseToken(int term, int position) {}

  /** A token of a text, with the terms of the query that it matches. */
  private record Token(BitSet terms, int position, int start) {}

  /** A matcher of the query's terms. */
  public TextMatcher(QueryTerms query) {
    this.query = query;
    for (int term = 0; term < query.terms().size(); term++) {
      if (query.terms().get(term).pattern() == null) {
        BitSet number = new BitSet();
        number.set(term);
        numbers.put(ByteBuffer.wrap(query.terms().get(term).bytes()), number);
      }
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
    return new Pass(text, 0, term -> true).matches();
  }

  /**
   * The first {@value Highlight#MAX_PER_TEXT} terms or phrases in a text, by their chars and joined
   * where they overlap or touch. A text that does not match has none.
   *
   * <p>The frequencies of the variants are not known here, so all variants are marked. The
   * exception is a mere beginning of a word, which is marked only if the text has nothing nearer to
   * that word.
   */
  public List<Highlight> highlights(String text) {
    Pass near = new Pass(text, Highlight.MAX_PER_TEXT, term -> false);
    List<Highlight> ranges = near.matches() ? near.ranges : List.of();
    if (near.patterns.keySet().stream().allMatch(near.seen::get)) {
      return ranges;
    }
    Pass withStems = new Pass(text, Highlight.MAX_PER_TEXT, term -> !near.seen.get(term));
    return withStems.matches() ? withStems.ranges : List.of();
  }

  /** Reads the tokens of one text. */
  private final class Pass implements Tokens.Visitor {
    private final RequestMeter meter = RequestMeter.current();
    private final String text;
    private final int wanted;
    private final List<Highlight> ranges = new ArrayList<>();
    private final BitSet seen = new BitSet();

    /** The terms with variants, by their numbers. */
    private final Map<Integer, Predicate<String>> patterns = new HashMap<>();

    /** Null unless a prefix can match a whole word. */
    private final @Nullable WholeWords words;

    /** The last tokens, by their positions modulo the length of the phrase. */
    private final @Nullable Token[] recent;

    private int tokens;
    private boolean isFull;

    Pass(String text, int wanted, IntPredicate takesStems) {
      for (int term = 0; term < query.terms().size(); term++) {
        WordPattern pattern = query.terms().get(term).pattern();
        if (pattern != null) {
          patterns.put(term, pattern.matcher(takesStems.test(term)));
        }
      }
      TextAnalysis analysis = TextAnalysis.of(query.field());
      this.words =
          query.completes() && WholeWords.areIndexed(analysis) ? WholeWords.of(analysis) : null;
      this.text = text;
      this.wanted = wanted;
      this.isFull = wanted == 0;
      this.recent =
          new Token
              [phrase.isEmpty()
                  ? 0
                  : 1 + phrase.get(0).position() - phrase.get(phrase.size() - 1).position()];
    }

    boolean matches() {
      if (query.terms().isEmpty()) {
        return false;
      }
      Tokens.visit(TextAnalysis.of(query.field()), text, this);
      return isMatch();
    }

    private boolean isMatch() {
      return seen.cardinality() >= (query.operator() == Operator.ALL ? query.terms().size() : 1);
    }

    @Override
    public boolean visit(ByteBuffer bytes, int position, int start, int end) {
      if (tokens++ % TOKENS_BETWEEN_CHECKS == 0) {
        meter.requireWanted();
      }
      BitSet terms = patterns.isEmpty() ? numbers.get(bytes) : withVariants(bytes, start, end);
      if (terms == null) {
        return true;
      }
      int from = phrase.isEmpty() ? start : startOfPhrase(new Token(terms, position, start));
      if (from >= 0) {
        seen.or(terms);
        mark(from, end);
      }
      return !isFull || !isMatch();
    }

    private @Nullable BitSet withVariants(ByteBuffer bytes, int start, int end) {
      BitSet terms = new BitSet();
      Optional.ofNullable(numbers.get(bytes)).ifPresent(terms::or);
      addMatched(UTF_8.decode(bytes.duplicate()).toString(), terms);
      byte[] word = words == null ? null : words.termOf(bytes, text, start, end);
      if (word != null) {
        addMatched(new String(word, UTF_8), terms);
      }
      return terms.isEmpty() ? null : terms;
    }

    private void addMatched(String token, BitSet terms) {
      patterns.forEach((term, pattern) -> terms.set(term, terms.get(term) || pattern.test(token)));
    }

    /** The first char of the phrase that ends with a token; −1 if none does. */
    private int startOfPhrase(Token last) {
      recent[last.position() % recent.length] = last;
      int shift = last.position() - phrase.get(0).position();
      int start = -1;
      for (PhraseToken expected : phrase) {
        int position = expected.position() + shift;
        Token found = position < 0 ? null : recent[position % recent.length];
        if (found == null || found.position() != position || !found.terms().get(expected.term())) {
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
