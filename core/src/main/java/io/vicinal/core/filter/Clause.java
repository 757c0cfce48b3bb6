package io.vicinal.core.filter;

import io.vicinal.api.filter.Filter;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.KeyRanges;
import java.util.List;

/** A part of a filter as indexes see it, without negations. Immutable. */
sealed interface Clause {
  /** The filter that is true on the same rows. */
  Filter filter();

  /** About what a test of one row costs, in rows that are read from an index. */
  long testCost();

  /** Whether a test of a row may analyze its text. */
  default boolean analyzes() {
    return false;
  }

  /** True where a text matches, or where one does not if that is wanted. */
  record Terms(Filter.Match condition, boolean wanted) implements Clause {
    /** That of a text of a few sentences. */
    private static final long TEST_COST = 2048;

    @Override
    public Filter filter() {
      return wanted ? condition : new Filter.Not(condition);
    }

    @Override
    public long testCost() {
      return TEST_COST;
    }

    @Override
    public boolean analyzes() {
      return true;
    }
  }

  /** True where a field has one of some keys. */
  record Lookup(Filter filter, long testCost, IndexedField field, KeyRanges keys)
      implements Clause {}

  /** True where all operands are; an index can answer one of them at least. */
  record All(Filter filter, long testCost, List<Clause> operands) implements Clause {
    @Override
    public boolean analyzes() {
      return operands.stream().anyMatch(Clause::analyzes);
    }
  }

  /** True where any operand is; indexes can answer all of them, or one analyzes. */
  record Any(Filter filter, long testCost, List<Clause> operands) implements Clause {
    @Override
    public boolean analyzes() {
      return operands.stream().anyMatch(Clause::analyzes);
    }
  }

  /** What only a test of each row can answer. */
  record Residual(Filter filter, long testCost) implements Clause {}
}
