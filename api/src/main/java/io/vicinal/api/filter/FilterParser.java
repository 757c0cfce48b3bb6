package io.vicinal.api.filter;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.api.filter.FilterLexer.Kind;
import io.vicinal.api.filter.FilterLexer.Token;
import io.vicinal.api.internal.request.RequestMeter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Reads the text of a filter. The grammar is in the package's documentation; one method here stands
 * for each of its rules.
 */
public final class FilterParser {
  /** The longest text, in characters. */
  public static final int MAX_LENGTH = 1 << 20;

  /** How deep parentheses and NOT may nest. */
  public static final int MAX_DEPTH = 200;

  /** Words that name a field only in quotes. */
  static final Set<String> RESERVED =
      Set.of("AND", "OR", "NOT", "IN", "BETWEEN", "LIKE", "IS", "NULL", "TRUE", "FALSE");

  private static final String LITERAL =
      "a literal: a number, a 'string', TRUE, FALSE, DATE '…' or TIMESTAMP '…'";
  private static final String OPERATOR =
      "an operator: =, <>, <, <=, >, >=, [NOT] IN, [NOT] BETWEEN, [NOT] LIKE, [NOT] ILIKE,"
          + " [NOT] MATCH or IS [NOT] NULL, TRUE or FALSE";
  private static final String OPERATOR_OR_QUOTES = OPERATOR + FilterLexer.QUOTING;

  /** What no record passes: each has an id. */
  static final Filter NOTHING = new Filter.IsNull(FieldReference.RECORD_ID);

  /** Of the heap, for a parsed filter: a literal of a few characters is an object. */
  private static final long BYTES_PER_CHARACTER = 12;

  private static final int DIGITS_OF_INT64 = 19;

  /** The most characters that are read exactly: enough for every float64. */
  private static final int LONGEST_EXACT = 1_100;

  private final String sql;
  private final List<Token> tokens;
  private final List<Object> values;
  private int next;
  private int nextValue;
  private int depth;

  private FilterParser(String sql, List<Object> values) {
    this.sql = sql;
    this.values = values;
    this.tokens = FilterLexer.tokens(sql);
  }

  /**
   * The filter that a text stands for, not yet bound to a schema.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#INVALID_FILTER} with the position,
   *     what was found there and what was expected
   */
  public static Filter parse(String sql) {
    return parse(sql, List.of());
  }

  /**
   * As {@link #parse(String)}, of a text that has {@code ?} in the place of literals, patterns of
   * LIKE aside. A value is never read as text, whatever it holds.
   *
   * @param values one for each {@code ?}, in their order, of the classes of literals
   */
  public static Filter parse(String sql, List<Object> values) {
    if (sql.length() > MAX_LENGTH) {
      throw FilterErrors.invalid(
          "a filter of " + sql.length() + " characters; expected at most " + MAX_LENGTH);
    }
    RequestMeter.current().take(BYTES_PER_CHARACTER * sql.length());
    try (RequestMeter tokens = RequestMeter.current().part()) {
      return tokens.call(() -> whole(sql, values));
    }
  }

  /**
   * Reads a field alone, as in {@code extra.author."first name"}.
   *
   * @throws VicinalException as {@link #parse(String)} does
   */
  public static FieldReference parseField(String text) {
    try (RequestMeter tokens = RequestMeter.current().part()) {
      FilterParser parser = tokens.call(() -> new FilterParser(text, List.of()));
      FieldReference field = parser.field("a field");
      if (parser.peek().kind() != Kind.END) {
        throw parser.unexpected("'.' or the end");
      }
      return field;
    }
  }

  private static Filter whole(String sql, List<Object> values) {
    FilterParser parser = new FilterParser(sql, values);
    Filter filter = parser.disjunction();
    if (parser.peek().kind() != Kind.END) {
      throw parser.unexpected("AND, OR or the end");
    }
    if (parser.nextValue < values.size()) {
      throw parser.unexpected("a ? for each of " + values.size() + " values");
    }
    return filter;
  }

  private Filter disjunction() {
    Filter first = conjunction();
    if (!peek().isWord("OR")) {
      return first;
    }
    List<Filter> operands = new ArrayList<>(List.of(first));
    while (skipWord("OR")) {
      operands.add(conjunction());
    }
    return new Filter.Or(operands);
  }

  private Filter conjunction() {
    Filter first = negation();
    if (!peek().isWord("AND")) {
      return first;
    }
    List<Filter> operands = new ArrayList<>(List.of(first));
    while (skipWord("AND")) {
      operands.add(negation());
    }
    return new Filter.And(operands);
  }

  private Filter negation() {
    if (depth == MAX_DEPTH) {
      throw unexpected("at most " + MAX_DEPTH + " levels of parentheses and NOT");
    }
    depth++;
    Filter filter = skipWord("NOT") ? new Filter.Not(negation()) : truthTest(primary());
    depth--;
    return filter;
  }

  private Filter truthTest(Filter operand) {
    if (!isTruthTestNext()) {
      return operand;
    }
    next++;
    boolean negated = skipWord("NOT");
    Filter test = new Filter.Is(operand, tokens.get(next++).isWord("TRUE"));
    return negated ? new Filter.Not(test) : test;
  }

  private boolean isTruthTestNext() {
    if (!peek().isWord("IS")) {
      return false;
    }
    Token value = tokens.get(next + (tokens.get(next + 1).isWord("NOT") ? 2 : 1));
    return value.isWord("TRUE") || value.isWord("FALSE");
  }

  private Filter primary() {
    if (skipSymbol("(")) {
      Filter inside = disjunction();
      expectSymbol(")");
      return inside;
    }
    if (peek().isWord("ARRAY_CONTAINS") && tokens.get(next + 1).isSymbol("(")) {
      return arrayContains();
    }
    if (skipWord("FALSE")) {
      return NOTHING;
    }
    if (skipWord("TRUE")) {
      return new Filter.Not(NOTHING);
    }
    Optional<LetterCase> letters = caseFunction();
    if (letters.isPresent()) {
      FieldReference field = field("a field");
      expectSymbol(")");
      return mapped(letters.get(), predicate(field));
    }
    return predicate(field("a field, NOT or '('"));
  }

  /** Reads {@code lower(} or {@code upper(}. Without the parenthesis, these words name fields. */
  private Optional<LetterCase> caseFunction() {
    for (LetterCase letters : LetterCase.values()) {
      if (peek().isWord(letters.name()) && tokens.get(next + 1).isSymbol("(")) {
        next += 2;
        return Optional.of(letters);
      }
    }
    return Optional.empty();
  }

  private static Filter mapped(LetterCase letters, Filter predicate) {
    if (predicate instanceof Filter.Not not) {
      return new Filter.Not(mapped(letters, not.operand()));
    }
    if (predicate instanceof Filter.And between) {
      return new Filter.And(
          between.operands().stream().map(each -> mapped(letters, each)).toList());
    }
    boolean isUnchanged =
        predicate instanceof Filter.IsNull
            || (predicate instanceof Filter.CaseMapped ilike && ilike.letters() == letters);
    return isUnchanged ? predicate : new Filter.CaseMapped(letters, predicate);
  }

  private Filter arrayContains() {
    next++;
    expectSymbol("(");
    FieldReference field = field("a field");
    expectSymbol(",");
    Object literal = literal();
    expectSymbol(")");
    return new Filter.ArrayContains(field, literal);
  }

  private Filter predicate(FieldReference field) {
    Optional<Operator> operator = operator(peek());
    if (operator.isPresent()) {
      next++;
      return new Filter.Comparison(field, operator.get(), literal());
    }
    if (endsCondition(peek()) || isTruthTestNext()) {
      return new Filter.Comparison(field, Operator.EQUAL, true);
    }
    if (skipWord("IS")) {
      return isNull(field);
    }
    if (skipWord("NOT")) {
      return new Filter.Not(membership(field, "IN, BETWEEN, LIKE, ILIKE or MATCH"));
    }
    return membership(field, peek().kind() == Kind.SYMBOL ? OPERATOR : OPERATOR_OR_QUOTES);
  }

  private static boolean endsCondition(Token token) {
    return token.kind() == Kind.END
        || token.isSymbol(")")
        || token.isWord("AND")
        || token.isWord("OR");
  }

  private Filter isNull(FieldReference field) {
    boolean negated = skipWord("NOT");
    if (!skipWord("NULL")) {
      throw unexpected(negated ? "NULL, TRUE or FALSE" : "NULL, TRUE, FALSE or NOT");
    }
    Filter isNull = new Filter.IsNull(field);
    return negated ? new Filter.Not(isNull) : isNull;
  }

  private Filter membership(FieldReference field, String expected) {
    if (skipWord("IN")) {
      return in(field);
    }
    if (skipWord("BETWEEN")) {
      return between(field);
    }
    if (skipWord("LIKE")) {
      return like(field, UnaryOperator.identity());
    }
    if (skipWord("ILIKE")) {
      return new Filter.CaseMapped(LetterCase.LOWER, like(field, LetterCase.LOWER::apply));
    }
    if (skipWord("MATCH")) {
      return match(field);
    }
    throw unexpected(expected);
  }

  /** MATCH follows a field, where no name can stand, so it is not reserved. */
  private Filter match(FieldReference field) {
    MatchQuery.Operator operator = matchOperator();
    int start = next;
    boolean isValue =
        peek().kind() == Kind.STRING || (peek().isSymbol("?") && nextValue < values.size());
    if (isValue && constant() instanceof String text) {
      return new Filter.Match(field, new MatchQuery(text, operator));
    }
    next = start;
    throw unexpected("a 'string', as in MATCH 'red fox', MATCH ALL '…' or MATCH PHRASE '…'");
  }

  private MatchQuery.Operator matchOperator() {
    for (MatchQuery.Operator operator : MatchQuery.Operator.values()) {
      if (skipWord(operator.name())) {
        return operator;
      }
    }
    return MatchQuery.Operator.ANY;
  }

  private Filter in(FieldReference field) {
    expectSymbol("(");
    List<Object> literals = new ArrayList<>();
    do {
      literals.add(literal());
    } while (skipSymbol(","));
    expectSymbol(")");
    return new Filter.In(field, literals);
  }

  private Filter between(FieldReference field) {
    Object low = literal();
    if (!skipWord("AND")) {
      throw unexpected("AND and the upper bound of BETWEEN");
    }
    Object high = literal();
    return new Filter.And(
        List.of(
            new Filter.Comparison(field, Operator.GREATER_OR_EQUAL, low),
            new Filter.Comparison(field, Operator.LESS_OR_EQUAL, high)));
  }

  private Filter like(FieldReference field, UnaryOperator<String> folding) {
    Optional<LetterCase> letters = caseFunction();
    Token pattern = peek();
    if (pattern.kind() != Kind.STRING) {
      throw unexpected("a pattern such as 'prefix%'");
    }
    next++;
    letters.ifPresent(function -> expectSymbol(")"));
    String written = letters.map(function -> function.apply(pattern.text())).orElse(pattern.text());
    return LikePattern.toFilter(field, sql, pattern.start(), written, escape(), folding);
  }

  private Optional<Character> escape() {
    if (!skipWord("ESCAPE")) {
      return Optional.empty();
    }
    Token token = peek();
    if (token.kind() != Kind.STRING || token.text().length() != 1) {
      throw unexpected("the escape character as a string of one character");
    }
    next++;
    return Optional.of(token.text().charAt(0));
  }

  private FieldReference field(String expected) {
    Token token = peek();
    boolean reserved =
        token.kind() == Kind.WORD && RESERVED.contains(token.text().toUpperCase(Locale.ROOT));
    if (reserved || !isName(token)) {
      throw unexpected(expected);
    }
    next++;
    List<String> path = new ArrayList<>();
    while (skipSymbol(".")) {
      if (!isName(peek())) {
        throw unexpected("the name of a key; quote it as in payload.\"my key\"");
      }
      path.add(peek().text());
      next++;
    }
    return new FieldReference(token.text(), path);
  }

  private Object literal() {
    Optional<LetterCase> letters = caseFunction();
    int start = next;
    Object value = constant();
    if (letters.isEmpty()) {
      return value;
    }
    if (!(value instanceof String text)) {
      next = start;
      throw unexpected("a 'string'");
    }
    expectSymbol(")");
    return letters.get().apply(text);
  }

  private Object constant() {
    if (nextValue < values.size() && skipSymbol("?")) {
      return values.get(nextValue++);
    }
    Token token = peek();
    next++;
    return switch (token.kind()) {
      case INTEGER -> integer(token.text());
      case DECIMAL -> decimal(token.text());
      case STRING -> token.text();
      case WORD -> word(token);
      case QUOTED_NAME, SYMBOL, END -> {
        next--;
        throw unexpected(LITERAL);
      }
    };
  }

  private Object word(Token token) {
    if (token.isWord("TRUE") || token.isWord("FALSE")) {
      return token.isWord("TRUE");
    }
    if (peek().kind() == Kind.STRING && token.isWord("DATE")) {
      return date();
    }
    if (peek().kind() == Kind.STRING && token.isWord("TIMESTAMP")) {
      return timestamp();
    }
    if (peek().kind() == Kind.STRING && token.isWord("DECIMAL")) {
      DecimalLiteral number =
          DecimalLiteral.parse(peek().text())
              .orElseThrow(() -> unexpected("a number such as '9.50'"));
      next++;
      return number;
    }
    next--;
    throw unexpected(token.isWord("NULL") ? "a literal; test for null with IS NULL" : LITERAL);
  }

  private LocalDate date() {
    Optional<LocalDate> date = TemporalText.date(peek().text());
    if (date.isEmpty()) {
      throw unexpected(TemporalText.DATE_FORM);
    }
    next++;
    return date.get();
  }

  private Instant timestamp() {
    Optional<Instant> timestamp = TemporalText.timestamp(peek().text());
    if (timestamp.isEmpty()) {
      throw unexpected(TemporalText.TIMESTAMP_FORM);
    }
    next++;
    return timestamp.get();
  }

  private static Object integer(String text) {
    if (digits(text) > DIGITS_OF_INT64) {
      return decimal(text);
    }
    BigInteger value = new BigInteger(text);
    return value.bitLength() < Long.SIZE ? value.longValue() : decimal(text);
  }

  /** A float64 if there is one that stands for the number, otherwise the exact value. */
  static Object decimal(String text) {
    double nearest = Double.parseDouble(text);
    // To read a long text exactly would take time in the square of its length.
    if (nearest == 0 || Double.isInfinite(nearest) || text.length() > LONGEST_EXACT) {
      return nearest;
    }
    BigDecimal exact = new BigDecimal(text);
    return exact.compareTo(Decimals.written(nearest)) == 0 ? nearest : (Object) exact;
  }

  /** How many digits an integer has, without sign and leading zeros. */
  private static int digits(String text) {
    int first = 0;
    while (first < text.length() && "+-0".indexOf(text.charAt(first)) >= 0) {
      first++;
    }
    return text.length() - first;
  }

  private static Optional<Operator> operator(Token token) {
    if (token.isSymbol("==")) {
      return Optional.of(Operator.EQUAL);
    }
    if (token.isSymbol("!=")) {
      return Optional.of(Operator.NOT_EQUAL);
    }
    for (Operator operator : Operator.values()) {
      if (token.isSymbol(operator.sql())) {
        return Optional.of(operator);
      }
    }
    return Optional.empty();
  }

  private static boolean isName(Token token) {
    return token.kind() == Kind.WORD || token.kind() == Kind.QUOTED_NAME;
  }

  private Token peek() {
    return tokens.get(next);
  }

  private boolean skipWord(String word) {
    boolean found = peek().isWord(word);
    next += found ? 1 : 0;
    return found;
  }

  private boolean skipSymbol(String symbol) {
    boolean found = peek().isSymbol(symbol);
    next += found ? 1 : 0;
    return found;
  }

  private void expectSymbol(String symbol) {
    if (!skipSymbol(symbol)) {
      throw unexpected("'" + symbol + "'");
    }
  }

  private VicinalException unexpected(String expected) {
    Token token = peek();
    String found =
        token.kind() == Kind.END
            ? "the end"
            : token.kind().description() + " " + sql.substring(token.start(), token.end());
    return FilterErrors.syntax(sql, token.start(), shorten(found), expected);
  }

  private static String shorten(String found) {
    return found.length() <= 60 ? found : found.substring(0, 60) + "…";
  }
}
