package io.vicinal.core.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.TextField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;

/**
 * Holds the distinct terms of a query, in the order of their first tokens. Immutable.
 *
 * @param field that it searches
 * @param operator which rows match
 * @param settings see {@link TextStatistics#settings}
 */
public record QueryTerms(
    TextField field, List<QueryTerm> terms, MatchQuery.Operator operator, String settings) {
  /** Each takes a cursor in each segment. */
  static final int MOST_TOKENS = 4096;

  private static final long TOKEN_BYTES = 256;

  /** A term, and its positions in the query. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  record QueryTerm(byte[] bytes, List<Integer> positions) {}

  /**
   * Analyzes a query.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it has too many tokens
   */
  public static QueryTerms of(MatchQuery query, TextField field) {
    Map<ByteBuffer, QueryTerm> terms = new LinkedHashMap<>();
    int tokens =
        Tokens.split(
            TextAnalysis.of(field),
            query.text(),
            (bytes, from, to, position) -> {
              byte[] term = Arrays.copyOfRange(bytes, from, to);
              terms
                  .computeIfAbsent(
                      ByteBuffer.wrap(term), key -> new QueryTerm(term, new ArrayList<>()))
                  .positions()
                  .add(position);
            });
    if (tokens > MOST_TOKENS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match a text of %d tokens; expected at most %d".formatted(tokens, MOST_TOKENS));
    }
    return new QueryTerms(field, List.copyOf(terms.values()), query.operator(), settings(field));
  }

  /** About the heap that it takes, with a {@link TextMatcher}. */
  public long memoryBytes() {
    return terms.stream().mapToLong(term -> TOKEN_BYTES * term.positions().size()).sum();
  }

  /** Whether a row matches only with all terms. */
  boolean needsAll() {
    return operator != MatchQuery.Operator.ANY;
  }

  /** New cursors of the terms that an index has; none if it lacks one that a row needs. */
  List<ScoredTerm> termsIn(TextIndex index, IntToDoubleFunction weights) {
    TermDictionary dictionary = index.dictionary();
    List<ScoredTerm> found = new ArrayList<>();
    for (int term = 0; term < terms.size(); term++) {
      QueryTerm asked = terms.get(term);
      float weight = (float) weights.applyAsDouble(term);
      dictionary
          .find(asked.bytes())
          .map(
              stored -> new ScoredTerm(new PostingCursor(index, stored), weight, asked.positions()))
          .ifPresent(found::add);
    }
    return needsAll() && found.size() < terms.size() ? List.of() : found;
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
