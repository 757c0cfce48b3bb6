package io.vicinal.core.filter;

import io.vicinal.api.CodePointOrder;
import io.vicinal.api.TextField;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.text.LikeMatcher;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.text.QueryTerms;
import io.vicinal.core.text.TextMatcher;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * A filter on the columns of a segment. Immutable.
 *
 * <p>Its literals are of the classes of the attributes that they are compared with. SQL's
 * three-valued logic needs no third value here: a condition is compiled for the answer that is
 * asked for. "Is it true" and "is it false" are both no where it is unknown, and NOT swaps the two
 * questions.
 */
public final class RowFilter {
  private enum Answer {
    TRUE,
    FALSE;

    Answer opposite() {
      return this == TRUE ? FALSE : TRUE;
    }
  }

  /**
   * Compiles the conditions of a filter for one row group, and counts the tests of a long filter.
   */
  private final class Conditions {
    /** So many conditions are not counted: short filters pass a row group quickly. */
    private static final int FEW = 8;

    private static final int TESTS_BETWEEN_CHECKS = 4096;

    private final RowGroup rowGroup;
    private final RequestMeter meter = RequestMeter.current();
    private final Set<String> columns = new HashSet<>();
    private int compiled;
    private int tests;

    Conditions(RowGroup rowGroup) {
      this.rowGroup = rowGroup;
    }

    FieldValues values(FieldReference field) {
      columns.add(field.name());
      return FieldValues.of(field, rowGroup);
    }

    TextMatcher matcher(Filter.Match condition) {
      return RowFilter.this.matcher(condition);
    }

    IntPredicate compile(Filter condition, boolean wanted) {
      IntPredicate test = leaf(condition, this, wanted);
      if (++compiled <= FEW) {
        return test;
      }
      return row -> {
        if (++tests % TESTS_BETWEEN_CHECKS == 0) {
          meter.requireWanted();
        }
        return test.test(row);
      };
    }
  }

  /** A boxed number and its reference are 28 bytes, and about seven characters in a list. */
  private static final long BYTES_PER_CHARACTER = 4;

  /** Before a LIKE that may take more steps on one row, an abandoned request stops. */
  private static final long QUICK_LIKE_STEPS = 1 << 16;

  private final Filter filter;
  private final boolean verifies;
  private final int hash;

  /** Of its MATCH conditions, whose texts are analyzed once. Never changed. */
  private final Map<Filter.Match, TextMatcher> matchers = new HashMap<>();

  private final Set<String> testedForNull = new HashSet<>();

  /** Of its text, once somebody has asked; threads that race come to the same. */
  private int characters;

  private RowFilter(Filter filter, boolean verifies) {
    this.filter = filter;
    this.verifies = verifies;
    this.hash = filter.hashCode();
    prepare(filter);
  }

  private void prepare(Filter part) {
    if (part instanceof Filter.And and) {
      and.operands().forEach(this::prepare);
    } else if (part instanceof Filter.Or or) {
      or.operands().forEach(this::prepare);
    } else if (part instanceof Filter.Not not) {
      prepare(not.operand());
    } else if (part instanceof Filter.Is is) {
      prepare(is.operand());
    } else if (part instanceof Filter.IsNull isNull) {
      testedForNull.add(isNull.field().name());
    } else if (part instanceof Filter.Match match) {
      TextField field = TextField.of(match.field().name(), match.analyzer().orElseThrow());
      QueryTerms terms =
          QueryTerms.of(match.query(), match.normalization().map(field::with).orElse(field));
      RequestMeter.current().take(terms.memoryBytes());
      matchers.put(match, new TextMatcher(terms));
    }
  }

  /** Whether it tests a column for null, which is the only test of a vector field. */
  public boolean testsForNull(String column) {
    return testedForNull.contains(column);
  }

  /** Whether it has a MATCH. */
  boolean matchesText() {
    return !matchers.isEmpty();
  }

  /** That of one of its conditions. */
  TextMatcher matcher(Filter.Match condition) {
    return Objects.requireNonNull(matchers.get(condition));
  }

  /** A filter whose fields and literals fit the columns it will be asked about. */
  public static RowFilter of(Filter bound) {
    return new RowFilter(bound, false);
  }

  /**
   * As {@link #of}, for a filter that decides what is copied, counted or deleted. It verifies the
   * values that it tests, since damage could otherwise hide a row.
   */
  public static RowFilter verifying(Filter bound) {
    return new RowFilter(bound, true);
  }

  Filter filter() {
    return filter;
  }

  /** Whether another one is true on the same rows, whatever these are. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RowFilter that && filter.equals(that.filter);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /** About what it takes of the heap, by the length of its text: lists of values can be long. */
  public long memoryBytes() {
    int known = characters;
    if (known == 0) {
      known = filter.toString().length();
      characters = known;
    }
    return BYTES_PER_CHARACTER * known
        + matchers.values().stream().mapToLong(each -> each.query().memoryBytes()).sum();
  }

  /** The rows on which the filter is true. */
  public BitSet matches(Rows rows) {
    BitSet matches = new BitSet(rows.count());
    for (int c = 0; c < rows.rowGroups().size(); c++) {
      try (RowGroup rowGroup = rows.rowGroups().get(c).open()) {
        IntPredicate test = on(rowGroup);
        int start = rows.start(c);
        for (int row = 0; row < rowGroup.rowCount(); row++) {
          if (test.test(row)) {
            matches.set(start + row);
          }
        }
      }
    }
    return matches;
  }

  /** Those of some rows on which a part of the filter is true. */
  RoaringBitmap matches(Filter part, Rows rows, RoaringBitmap some) {
    RoaringBitmap matches = new RoaringBitmap();
    PeekableIntIterator each = some.getIntIterator();
    while (each.hasNext()) {
      int index = rows.rowGroupOf(each.peekNext());
      try (RowGroup rowGroup = rows.rowGroups().get(index).open()) {
        IntPredicate test = on(part, rowGroup);
        int start = rows.start(index);
        int end = start + rowGroup.rowCount();
        do {
          int row = each.next();
          if (test.test(row - start)) {
            matches.add(row);
          }
        } while (each.hasNext() && each.peekNext() < end);
      }
    }
    return matches;
  }

  /**
   * The filter as a test of the rows of one row group, for one thread. A long filter is slow, so a
   * request that nobody waits for stops here, or in the test.
   */
  public IntPredicate on(RowGroup rowGroup) {
    return on(filter, rowGroup);
  }

  private IntPredicate on(Filter part, RowGroup rowGroup) {
    RequestMeter.current().requireWanted();
    Conditions conditions = new Conditions(rowGroup);
    IntPredicate test = compile(part, conditions, Answer.TRUE);
    if (!verifies) {
      return test;
    }
    IntConsumer verify = new RowVerifier().ofColumns(rowGroup, conditions.columns);
    return row -> {
      verify.accept(row);
      return test.test(row);
    };
  }

  private static IntPredicate compile(Filter filter, Conditions conditions, Answer wanted) {
    if (filter instanceof Filter.And and) {
      return wanted == Answer.TRUE
          ? all(and.operands(), conditions, wanted)
          : any(and.operands(), conditions, wanted);
    }
    if (filter instanceof Filter.Or or) {
      return wanted == Answer.TRUE
          ? any(or.operands(), conditions, wanted)
          : all(or.operands(), conditions, wanted);
    }
    if (filter instanceof Filter.Not not) {
      return compile(not.operand(), conditions, wanted.opposite());
    }
    if (filter instanceof Filter.Is is) {
      IntPredicate test =
          compile(is.operand(), conditions, is.truth() ? Answer.TRUE : Answer.FALSE);
      return wanted == Answer.TRUE ? test : test.negate();
    }
    return conditions.compile(filter, wanted == Answer.TRUE);
  }

  private static IntPredicate all(List<Filter> operands, Conditions conditions, Answer wanted) {
    List<IntPredicate> tests = compile(operands, conditions, wanted);
    return tests.isEmpty() ? row -> true : join(tests, IntPredicate::and);
  }

  private static IntPredicate any(List<Filter> operands, Conditions conditions, Answer wanted) {
    List<IntPredicate> tests = compile(operands, conditions, wanted);
    return tests.isEmpty() ? row -> false : join(tests, IntPredicate::or);
  }

  private static List<IntPredicate> compile(
      List<Filter> operands, Conditions conditions, Answer wanted) {
    return operands.stream().map(operand -> compile(operand, conditions, wanted)).toList();
  }

  /** Joins tests in halves: in a chain the call stack would be as deep as there are operands. */
  private static IntPredicate join(
      List<IntPredicate> tests, BinaryOperator<IntPredicate> operator) {
    int size = tests.size();
    return size == 1
        ? tests.get(0)
        : operator.apply(
            join(tests.subList(0, size / 2), operator),
            join(tests.subList(size / 2, size), operator));
  }

  private static IntPredicate leaf(Filter filter, Conditions conditions, boolean wanted) {
    if (filter instanceof Filter.Comparison comparison) {
      Filter.Operator operator = comparison.operator();
      return conditions
          .values(comparison.field())
          .test(order -> holds(operator, order) == wanted, comparison.literal());
    }
    if (filter instanceof Filter.In in) {
      return conditions.values(in.field()).isIn(in.literals(), wanted);
    }
    if (filter instanceof Filter.StartsWith startsWith) {
      return conditions.values(startsWith.field()).startsWith(startsWith.prefix(), wanted);
    }
    if (filter instanceof Filter.Like like) {
      Predicate<String> test = like(like);
      return conditions.values(like.field()).testText(text -> test.test(text) == wanted);
    }
    if (filter instanceof Filter.Match match) {
      TextMatcher matcher = conditions.matcher(match);
      return conditions.values(match.field()).testText(text -> matcher.matches(text) == wanted);
    }
    if (filter instanceof Filter.CaseMapped mapped) {
      Predicate<String> test = onText(mapped.condition());
      return conditions
          .values(mapped.field())
          .testText(text -> test.test(mapped.letters().apply(text)) == wanted);
    }
    if (filter instanceof Filter.IsNull isNull) {
      FieldValues values = conditions.values(isNull.field());
      return row -> values.isNull(row) == wanted;
    }
    if (filter instanceof Filter.ArrayContains contains) {
      return conditions.values(contains.field()).contains(contains.literal(), wanted);
    }
    throw new IllegalStateException("no rule for the filter " + filter);
  }

  private static Predicate<String> onText(Filter condition) {
    if (condition instanceof Filter.Comparison comparison) {
      String literal = (String) comparison.literal();
      return text -> holds(comparison.operator(), CodePointOrder.compare(text, literal));
    }
    if (condition instanceof Filter.In in) {
      return new HashSet<>(in.literals())::contains;
    }
    return condition instanceof Filter.StartsWith like
        ? text -> text.startsWith(like.prefix())
        : like((Filter.Like) condition);
  }

  private static Predicate<String> like(Filter.Like like) {
    LikeMatcher pattern = LikeMatcher.of(like.pattern());
    RequestMeter meter = RequestMeter.current();
    return text -> {
      if ((long) text.length() * like.pattern().length() > QUICK_LIKE_STEPS) {
        meter.requireWanted();
      }
      return pattern.matches(text);
    };
  }

  static boolean holds(Filter.Operator operator, int order) {
    return switch (operator) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case LESS_OR_EQUAL -> order <= 0;
      case GREATER -> order > 0;
      case GREATER_OR_EQUAL -> order >= 0;
    };
  }
}
