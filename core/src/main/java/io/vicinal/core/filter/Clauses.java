package io.vicinal.core.filter;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.IndexedField.Kind;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.filter.Clause.Lookup;
import io.vicinal.core.rows.RowGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Turns a bound filter into {@link Clause clauses}.
 *
 * <p>As in {@link RowFilter}, a condition is translated for the answer that is wanted of it, so
 * that NOT vanishes and unknown is in neither answer. Conditions on the same field become one
 * lookup: the two halves of BETWEEN match half of the rows each, and few together.
 */
final class Clauses {
  /** Limits to what one filter has indexed, and to the memory of its keys. */
  private static final int MOST_FIELDS = 16;

  private static final int MOST_LITERALS = 1 << 14;
  private static final int MOST_PATH_CHARACTERS = 256;

  private final RowGroup sample;
  private final Set<IndexedField> fields = new HashSet<>();
  private long literals;

  private Clauses(RowGroup sample) {
    this.sample = sample;
  }

  /** The clause of a filter, on rows whose columns have the types of a row group's. */
  static Clause of(Filter filter, RowGroup sample) {
    return new Clauses(sample).clause(filter, true);
  }

  private Clause clause(Filter filter, boolean wanted) {
    if (filter instanceof Filter.Not not) {
      return clause(not.operand(), !wanted);
    }
    if (filter instanceof Filter.And and) {
      return wanted ? all(clauses(and.operands(), true)) : any(clauses(and.operands(), false));
    }
    if (filter instanceof Filter.Or or) {
      return wanted ? any(clauses(or.operands(), true)) : all(clauses(or.operands(), false));
    }
    if (filter instanceof Filter.Match match) {
      return new Clause.Terms(match, wanted);
    }
    if (filter instanceof Filter.Is is) {
      Clause holds = clause(is.operand(), is.truth());
      return wanted ? holds : complement(holds, new Filter.Not(is));
    }
    return leaf(filter, wanted);
  }

  /** All other rows, those with nulls too. Only an index of values has one key for every row. */
  private static Clause complement(Clause clause, Filter filter) {
    if (clause instanceof Clause.Terms terms) {
      Clause isNull = new Clause.Residual(new Filter.IsNull(terms.condition().field()), 1);
      return any(List.of(new Clause.Terms(terms.condition(), !terms.wanted()), isNull));
    }
    return clause instanceof Lookup lookup && lookup.field().kind() == Kind.VALUE
        ? new Lookup(filter, lookup.testCost(), lookup.field(), lookup.keys().complement())
        : new Clause.Residual(filter, clause.testCost());
  }

  private List<Clause> clauses(List<Filter> filters, boolean wanted) {
    List<Clause> clauses = new ArrayList<>();
    filters.forEach(filter -> clauses.add(clause(filter, wanted)));
    return clauses;
  }

  private static Clause all(List<Clause> nested) {
    List<Clause> operands = new ArrayList<>();
    Map<IndexedField, List<Lookup>> lookups = new LinkedHashMap<>();
    for (Clause outer : nested) {
      for (Clause each : outer instanceof Clause.All all ? all.operands() : List.of(outer)) {
        // Different elements of a list may meet two conditions.
        if (each instanceof Lookup lookup && lookup.field().kind() == Kind.VALUE) {
          lookups.computeIfAbsent(lookup.field(), field -> new ArrayList<>()).add(lookup);
        } else {
          operands.add(each);
        }
      }
    }
    operands.addAll(0, merged(lookups, Filter.And::new, KeyRanges::intersection));
    if (operands.size() == 1) {
      return operands.get(0);
    }
    Filter filter = new Filter.And(filters(operands));
    return operands.stream().allMatch(Clause.Residual.class::isInstance)
        ? new Clause.Residual(filter, testCost(operands))
        : new Clause.All(filter, testCost(operands), operands);
  }

  private static Clause any(List<Clause> nested) {
    List<Clause> operands = new ArrayList<>();
    Map<IndexedField, List<Lookup>> lookups = new LinkedHashMap<>();
    for (Clause each : nested) {
      if (each instanceof Lookup lookup) {
        lookups.computeIfAbsent(lookup.field(), field -> new ArrayList<>()).add(lookup);
      } else {
        operands.add(each);
      }
    }
    operands.addAll(0, merged(lookups, Filter.Or::new, KeyRanges::union));
    if (operands.size() == 1) {
      return operands.get(0);
    }
    Filter filter = new Filter.Or(filters(operands));
    return operands.stream().anyMatch(Clause.Residual.class::isInstance)
            && operands.stream().noneMatch(Clause::analyzes)
        ? new Clause.Residual(filter, testCost(operands))
        : new Clause.Any(filter, testCost(operands), operands);
  }

  /** One lookup for each field. */
  private static List<Lookup> merged(
      Map<IndexedField, List<Lookup>> lookups,
      Function<List<Filter>, Filter> joinFilters,
      Function<List<KeyRanges>, KeyRanges> joinKeys) {
    return lookups.values().stream()
        .map(same ->
            same.size() == 1
                ? same.get(0)
                : new Lookup(
                    joinFilters.apply(filters(same)),
                    testCost(same),
                    same.get(0).field(),
                    joinKeys.apply(same.stream().map(Lookup::keys).toList())))
        .toList();
  }

  private static List<Filter> filters(List<? extends Clause> clauses) {
    return clauses.stream().map(Clause::filter).toList();
  }

  private static long testCost(List<? extends Clause> clauses) {
    return clauses.stream().mapToLong(Clause::testCost).sum();
  }

  private Clause leaf(Filter condition, boolean wanted) {
    Kind kind = condition instanceof Filter.ArrayContains ? Kind.ELEMENTS : Kind.VALUE;
    IndexedField field = new IndexedField(reference(condition), kind);
    FieldValues values = FieldValues.of(field.reference(), sample);
    Filter filter = wanted ? condition : new Filter.Not(condition);
    int more = condition instanceof Filter.In in ? in.literals().size() : 1;
    Optional<KeyRanges> keys =
        isWithinLimits(field, more)
            ? ConditionKeys.of(condition, wanted, values)
            : Optional.empty();
    if (keys.isEmpty()) {
      return new Clause.Residual(filter, values.testCost());
    }
    fields.add(field);
    literals += more;
    return new Lookup(filter, values.testCost(), field, keys.get());
  }

  private boolean isWithinLimits(IndexedField field, int moreLiterals) {
    int characters = 0;
    for (String step : field.reference().path()) {
      characters += 1 + step.length();
    }
    return literals + moreLiterals <= MOST_LITERALS
        && characters <= MOST_PATH_CHARACTERS
        && (fields.size() < MOST_FIELDS || fields.contains(field));
  }

  private static FieldReference reference(Filter condition) {
    if (condition instanceof Filter.Comparison comparison) {
      return comparison.field();
    } else if (condition instanceof Filter.In in) {
      return in.field();
    } else if (condition instanceof Filter.StartsWith startsWith) {
      return startsWith.field();
    } else if (condition instanceof Filter.Like like) {
      return like.field();
    } else if (condition instanceof Filter.CaseMapped mapped) {
      return mapped.field();
    } else if (condition instanceof Filter.IsNull isNull) {
      return isNull.field();
    }
    return ((Filter.ArrayContains) condition).field();
  }
}
