package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.TextField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens;
import io.vicinal.core.analysis.Tokens.Token;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds the distinct terms of a query, in the order of their first tokens. An unfinished last word
 * is a term of its own. Immutable.
 *
 * @param field that it searches
 * @param operator which rows match
 * @param settings see {@link TextStatistics#settings}
 */
public record QueryTerms(
    TextField field, List<QueryTerm> terms, MatchQuery.Operator operator, String settings) {
  /** Each takes a cursor in each segment. */
  static final int MOST_TOKENS = 4096;

  /** Each is looked up all over the dictionaries, and takes a cursor for each variant. */
  static final int MOST_FUZZY_TERMS = 128;

  private static final long TOKEN_BYTES = 256;

  /**
   * A term, and its positions in the query.
   *
   * @param pattern of its variants; null if it has none
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  record QueryTerm(byte[] bytes, List<Integer> positions, @Nullable WordPattern pattern) {}

  /**
   * Analyzes a query.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it has too many tokens
   */
  public static QueryTerms of(MatchQuery query, TextField field) {
    TextAnalysis analysis = TextAnalysis.of(field);
    List<Token> tokens = Tokens.of(analysis, query.text());
    if (tokens.size() > MOST_TOKENS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match a text of %d tokens; expected at most %d"
              .formatted(tokens.size(), MOST_TOKENS));
    }
    Optional<Token> unfinished =
        query.prefix() ? Tokens.unfinishedWord(analysis, query.text()) : Optional.empty();
    Token last = tokens.isEmpty() ? unfinished.orElse(null) : tokens.get(tokens.size() - 1);
    // After other words, a stop word is taken to be complete.
    unfinished = unfinished.filter(word -> last != null && word.position() == last.position());
    Map<String, List<Integer>> positions = new LinkedHashMap<>();
    for (Token token : tokens) {
      if (unfinished.isEmpty() || !token.equals(last)) {
        positions.computeIfAbsent(token.term(), any -> new ArrayList<>()).add(token.position());
      }
    }
    List<QueryTerm> terms = new ArrayList<>();
    Map<String, String> spellings =
        query.fuzzy() ? Tokens.withEndings(analysis, query.text()) : Map.of();
    positions.forEach(
        (term, places) -> terms.add(term(term, spellings, places, null, query, field)));
    if (last != null && unfinished.isPresent()) {
      terms.add(
          term(
              last.term(),
              spellings,
              List.of(last.position()),
              unfinished.get().term(),
              query,
              field));
    }
    if (query.fuzzy() && terms.size() > MOST_FUZZY_TERMS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match %d different terms with 'fuzzy'; expected at most %d, so shorten the text"
              .formatted(terms.size(), MOST_FUZZY_TERMS));
    }
    return new QueryTerms(field, List.copyOf(terms), query.operator(), settings(field));
  }

  private static QueryTerm term(
      String term,
      Map<String, String> spellings,
      List<Integer> positions,
      @Nullable String prefix,
      MatchQuery query,
      TextField field) {
    int edits = query.fuzzy() ? WordPattern.editsOf(term) : 0;
    String spelled = spellings.getOrDefault(term, term);
    if (WordPattern.editsOf(spelled) == 0) {
      spelled = term;
    }
    WordPattern pattern =
        prefix == null && edits == 0 && spelled.equals(term)
            ? null
            : new WordPattern(term, spelled, prefix, edits, TextAnalysis.of(field));
    return new QueryTerm(term.getBytes(UTF_8), positions, pattern);
  }

  /** Whether some term may have variants. */
  boolean expands() {
    return terms.stream().anyMatch(term -> term.pattern() != null);
  }

  /** Whether its last word is unfinished. */
  boolean completes() {
    return terms.stream()
        .map(QueryTerm::pattern)
        .anyMatch(pattern -> pattern != null && pattern.prefix() != null);
  }

  /** About the heap that it takes, with a {@link TextMatcher}. */
  public long memoryBytes() {
    return terms.stream().mapToLong(term -> TOKEN_BYTES * term.positions().size()).sum();
  }

  /** Whether a row matches only with all terms. */
  boolean needsAll() {
    return operator != MatchQuery.Operator.ANY;
  }

  private static String settings(TextField field) {
    // By their bits, since releases of Java print a double differently.
    return TextAnalysis.of(field).label()
        + " "
        + Double.toHexString(field.k1())
        + " "
        + Double.toHexString(field.b());
  }
}
