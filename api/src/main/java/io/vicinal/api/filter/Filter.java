package io.vicinal.api.filter;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.text.LikeMatcher;
import java.util.List;
import java.util.Optional;

/**
 * A condition on a record, as a tree. Immutable.
 *
 * <p>Literals are of the classes {@code Boolean, Long, Double, BigDecimal, String, LocalDate,
 * Instant} when they come from a parser; a binding to a schema turns them into the class of the
 * attribute they are compared with.
 */
public sealed interface Filter {
  /** The comparison operators. */
  enum Operator {
    /** {@code =}. */
    EQUAL("="),
    /** {@code <>}. */
    NOT_EQUAL("<>"),
    /** {@code <}. */
    LESS("<"),
    /** {@code <=}. */
    LESS_OR_EQUAL("<="),
    /** {@code >}. */
    GREATER(">"),
    /** {@code >=}. */
    GREATER_OR_EQUAL(">=");

    private final String sql;

    Operator(String sql) {
      this.sql = sql;
    }

    /** The operator in SQL. */
    public String sql() {
      return sql;
    }

    /** The operator that says the same with its sides exchanged: {@code >} of {@code <}. */
    public Operator reversed() {
      return switch (this) {
        case LESS -> GREATER;
        case LESS_OR_EQUAL -> GREATER_OR_EQUAL;
        case GREATER -> LESS;
        case GREATER_OR_EQUAL -> LESS_OR_EQUAL;
        case EQUAL, NOT_EQUAL -> this;
      };
    }
  }

  /** {@code field op literal}; unknown where the field is null. */
  record Comparison(FieldReference field, Operator operator, Object literal) implements Filter {}

  /** {@code field IN (literals)}; unknown where the field is null. */
  record In(FieldReference field, List<Object> literals) implements Filter {
    /** Copies the literals; there is one or more. */
    public In {
      literals = List.copyOf(literals);
      if (literals.isEmpty()) {
        throw FilterErrors.invalid("IN without a literal; expected one or more");
      }
    }
  }

  /** {@code field LIKE 'prefix%'}; unknown where the field is null. */
  record StartsWith(FieldReference field, String prefix) implements Filter {}

  /**
   * {@code field LIKE pattern}; unknown where the field is null.
   *
   * @param field a string, or a place in JSON
   * @param pattern {@code %} matches any text, {@code _} one code point, and a backslash makes the
   *     next character literal
   */
  record Like(FieldReference field, String pattern) implements Filter {
    /** Refuses a pattern that is too long, or ends within an escape. */
    public Like {
      LikeMatcher unused = LikeMatcher.of(pattern);
    }
  }

  /**
   * A condition on {@code lower(field)} or {@code upper(field)}; unknown where the field is not
   * text. {@code ILIKE} is {@code LIKE} with both sides in lower case.
   *
   * @param letters the case that the field's text is mapped to; literals stay as they are
   * @param condition a {@link Comparison}, {@link In}, {@link StartsWith} or {@link Like}
   */
  record CaseMapped(LetterCase letters, Filter condition) implements Filter {
    /** Refuses other conditions. */
    public CaseMapped {
      FieldReference unused = fieldOf(condition);
    }

    /** The field whose text is mapped. */
    public FieldReference field() {
      return fieldOf(condition);
    }

    private static FieldReference fieldOf(Filter condition) {
      if (condition instanceof Comparison comparison) {
        return comparison.field();
      } else if (condition instanceof In in) {
        return in.field();
      } else if (condition instanceof StartsWith prefix) {
        return prefix.field();
      } else if (condition instanceof Like like) {
        return like.field();
      }
      throw FilterErrors.invalid(
          "Cannot map the case in "
              + FilterText.toSql(condition)
              + "; expected a comparison, IN or LIKE");
    }
  }

  /**
   * {@code field MATCH [ANY | ALL | PHRASE] text}: true of the records that a search for the query
   * would find; unknown where the field is null.
   *
   * @param field a column with a text index
   * @param analyzer that of the index, which a binding sets; empty before
   * @param normalization that of the index, which a binding sets too
   */
  record Match(
      FieldReference field,
      MatchQuery query,
      Optional<TextAnalyzer> analyzer,
      Optional<TextNormalization> normalization)
      implements Filter {
    /** Ignores whether the query asks for highlights, and refuses one that expands its words. */
    public Match {
      if (query.prefix() || query.fuzzy()) {
        throw new VicinalException(
            ErrorCode.INVALID_FILTER,
            "Cannot filter by a prefix or fuzzy query, because its words depend on the other"
                + " records; search with that query instead");
      }
      query = query.plain();
    }

    /** A condition without a normalization. */
    public Match(FieldReference field, MatchQuery query, Optional<TextAnalyzer> analyzer) {
      this(field, query, analyzer, Optional.empty());
    }

    /** A condition that is not bound. */
    public Match(FieldReference field, MatchQuery query) {
      this(field, query, Optional.empty());
    }
  }

  /** {@code (operand) IS TRUE} or {@code IS FALSE}; never unknown. */
  record Is(Filter operand, boolean truth) implements Filter {}

  /** {@code field IS NULL}; never unknown. */
  record IsNull(FieldReference field) implements Filter {}

  /** {@code ARRAY_CONTAINS(field, literal)}; unknown where the field is null. */
  record ArrayContains(FieldReference field, Object literal) implements Filter {}

  /** True where every operand is. */
  record And(List<Filter> operands) implements Filter {
    /** Copies the operands; there are two or more. */
    public And {
      operands = List.copyOf(operands);
      if (operands.size() < 2) {
        throw FilterErrors.invalid(
            "AND with " + operands.size() + " operands; expected two or more");
      }
    }
  }

  /** True where any operand is. */
  record Or(List<Filter> operands) implements Filter {
    /** Copies the operands; there are two or more. */
    public Or {
      operands = List.copyOf(operands);
      if (operands.size() < 2) {
        throw FilterErrors.invalid(
            "OR with " + operands.size() + " operands; expected two or more");
      }
    }
  }

  /** True where the operand is false; unknown where it is unknown. */
  record Not(Filter operand) implements Filter {}
}
