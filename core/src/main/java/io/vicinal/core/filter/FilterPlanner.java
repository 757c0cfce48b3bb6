package io.vicinal.core.filter;

import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.IndexedField.Kind;
import io.vicinal.core.attribute.Postings;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.text.MatchingRows;
import io.vicinal.core.text.QueryTerms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the rows that pass a filter by the indexes of a segment's attributes and texts. For one
 * request, and one thread at a time.
 *
 * <p>An index counts the rows of a lookup before it reads any. The cheapest operand of an AND
 * leads, as Qdrant's primary clause does. Each other operand is read from its index if that is
 * cheaper than testing the rows that are left, which is the choice of Lucene's {@code
 * IndexOrDocValuesQuery}. Of an operand that most rows pass, the index lists the exceptions.
 * Whatever an index leaves in doubt is tested by {@link RowFilter}.
 */
public final class FilterPlanner {
  /** Tests that cost no more than this are not worth another index. */
  private static final long NEGLIGIBLE = 4096;

  private final RowFilter filter;
  private final MemoryBudget budget;
  private @Nullable Clause clause;

  /**
   * A way to the rows on which a filter is true, deleted or not.
   *
   * @param count the most rows that it finds
   * @param cost about what it takes, in rows that are read from an index
   * @param rows finds them, in a bitmap that is the caller's
   */
  public record Plan(long count, long cost, Supplier<RoaringBitmap> rows) {
    /** Whether it takes so little that its result is not worth keeping. */
    public boolean isNegligible() {
      return cost <= NEGLIGIBLE;
    }
  }

  /**
   * An operand of an AND, and its plan if it has one.
   *
   * @param exceptions the rows on which it may not be true, where they are the fewer
   */
  private record Operand(Clause clause, Optional<Plan> plan, Optional<Postings> exceptions) {
    long cost() {
      return plan.map(Plan::cost).orElse(Long.MAX_VALUE);
    }

    long exceptionCost() {
      return exceptions
          .map(some -> some.certainCount() + some.doubtfulCount())
          .orElse(Long.MAX_VALUE);
    }

    long testCost(long rows) {
      return rows * clause.testCost();
    }
  }

  /** A planner whose indexes are charged to a budget. */
  public FilterPlanner(RowFilter filter, MemoryBudget budget) {
    this.filter = filter;
    this.budget = budget;
  }

  /** The filter that it plans. */
  public RowFilter filter() {
    return filter;
  }

  /** A plan for the rows of a segment; empty if every row has to be tested. May build indexes. */
  public Optional<Plan> plan(Rows all, Segment segment) {
    return plan(all, segment, Long.MAX_VALUE);
  }

  /**
   * A plan for a caller that wants only so many rows; the testing of rows ends when it has them.
   */
  public Optional<Plan> plan(Rows all, Segment segment, long wanted) {
    return plan(IndexedRows.of(all, segment, budget), wanted);
  }

  Optional<Plan> plan(IndexedRows source, long wanted) {
    Rows rows = source.rows();
    // A few texts can be long.
    if (rows.count() < (filter.matchesText() ? 1 : AttributeIndexes.LEAST_ROWS)) {
      return Optional.empty();
    }
    if (clause == null) {
      try (RowGroup sample = rows.rowGroups().get(0).open()) {
        clause = Clauses.of(filter.filter(), sample);
      }
    }
    // With m matches, an index reads m rows, where about wanted · rows / m would be tested.
    double most = Math.sqrt((double) clause.testCost() * wanted * rows.count());
    return plan(clause, source).filter(plan -> plan.cost() <= Math.max(NEGLIGIBLE, most));
  }

  private Optional<Plan> plan(Clause part, IndexedRows source) {
    Rows rows = source.rows();
    if (part instanceof Clause.Terms terms) {
      QueryTerms query = filter.matcher(terms.condition()).query();
      return source
          .text()
          .apply(query.field())
          .map(indexes -> read(terms, new MatchingRows(query, indexes), rows));
    }
    if (part instanceof Clause.Lookup lookup && rows.count() >= AttributeIndexes.LEAST_ROWS) {
      // A lookup may sort the rows first.
      RequestMeter.current().requireWanted();
      return source
          .attributes()
          .find(lookup.field(), lookup.keys(), FieldValues.keys(rows, lookup.field()), budget)
          .map(postings -> read(lookup, postings, rows));
    }
    if (part instanceof Clause.All all) {
      return intersection(all.operands(), source);
    }
    return part instanceof Clause.Any any ? union(any, source) : Optional.empty();
  }

  private Plan read(Clause lookup, Postings postings, Rows rows) {
    return new Plan(
        Math.min(rows.count(), postings.certainCount() + postings.doubtfulCount()),
        postings.certainCount() + lookup.testCost() * postings.doubtfulCount(),
        () -> {
          RequestMeter.current().requireWanted();
          RoaringBitmap found = postings.certain();
          if (postings.doubtfulCount() > 0) {
            found.or(filter.matches(lookup.filter(), rows, postings.doubtful()));
          }
          return found;
        });
  }

  private Plan read(Clause.Terms terms, MatchingRows matching, Rows rows) {
    long most = matching.most();
    Supplier<RoaringBitmap> matches = () -> RoaringBitmap.and(matching.find(), all(rows));
    if (terms.wanted()) {
      return new Plan(Math.min(rows.count(), most), most, matches);
    }
    Filter hasText = new Filter.Not(new Filter.IsNull(terms.condition().field()));
    return new Plan(
        rows.count(),
        most + rows.count(),
        () -> filter.matches(hasText, rows, RoaringBitmap.andNot(all(rows), matches.get())));
  }

  private static RoaringBitmap all(Rows rows) {
    return RoaringBitmap.bitmapOfRange(0, rows.count());
  }

  private Optional<Plan> union(Clause.Any any, IndexedRows source) {
    // All are asked for, also after one has no index, so that each gets one.
    List<Plan> plans = new ArrayList<>();
    boolean analyzes = any.analyzes();
    for (Clause operand : any.operands()) {
      // To test the other operands on all rows is cheaper than to analyze their texts.
      boolean mayTest = analyzes && !operand.analyzes();
      plan(operand, source)
          .or(() -> mayTest ? Optional.of(tested(operand, source.rows())) : Optional.empty())
          .ifPresent(plans::add);
    }
    if (plans.size() < any.operands().size()) {
      return Optional.empty();
    }
    long count = Math.min(source.count(), plans.stream().mapToLong(Plan::count).sum());
    long cost = plans.stream().mapToLong(Plan::cost).sum();
    return Optional.of(new Plan(count, cost, () -> united(plans)));
  }

  private Plan tested(Clause part, Rows rows) {
    return new Plan(
        rows.count(),
        part.testCost() * rows.count(),
        () -> filter.matches(part.filter(), rows, all(rows)));
  }

  private static RoaringBitmap united(List<Plan> plans) {
    RoaringBitmap found = new RoaringBitmap();
    plans.forEach(plan -> found.or(plan.rows().get()));
    return found;
  }

  private Optional<Plan> intersection(List<Clause> clauses, IndexedRows source) {
    Rows rows = source.rows();
    List<Operand> operands = new ArrayList<>();
    long fewest = Long.MAX_VALUE;
    for (Clause each : clauses) {
      Optional<Plan> plan =
          fewest > NEGLIGIBLE / each.testCost() ? plan(each, source) : Optional.empty();
      boolean isCommon = plan.filter(found -> found.count() > rows.count() / 2).isPresent();
      operands.add(
          new Operand(
              each,
              plan,
              isCommon ? exceptions(each, rows, source.attributes()) : Optional.empty()));
      fewest = Math.min(fewest, plan.map(Plan::count).orElse(fewest));
    }
    operands.sort(Comparator.comparingLong(Operand::cost));
    List<Operand> others = operands.subList(1, operands.size());
    return operands.get(0).plan().map(lead -> ledBy(lead, others, rows));
  }

  /** A row has one key of a value, null too; so what has none of the other keys passes. */
  private Optional<Postings> exceptions(Clause clause, Rows rows, AttributeIndexes indexes) {
    if (!(clause instanceof Clause.Lookup lookup) || lookup.field().kind() != Kind.VALUE) {
      return Optional.empty();
    }
    IndexedField field = lookup.field();
    return indexes.find(field, lookup.keys().complement(), FieldValues.keys(rows, field), budget);
  }

  private Plan ledBy(Plan lead, List<Operand> others, Rows rows) {
    long cost = lead.cost();
    for (Operand other : others) {
      long indexed = Math.min(other.cost(), other.exceptionCost());
      cost += Math.min(indexed, other.testCost(lead.count()));
    }
    return new Plan(lead.count(), cost, () -> narrowed(lead.rows().get(), others, rows));
  }

  private RoaringBitmap narrowed(RoaringBitmap found, List<Operand> others, Rows rows) {
    List<Filter> tests = new ArrayList<>();
    for (Operand other : others) {
      long testCost = other.testCost(found.getLongCardinality());
      if (other.exceptionCost() < testCost) {
        dropFailing(found, other, rows);
      } else if (other.cost() < testCost) {
        found.and(other.plan().orElseThrow().rows().get());
      } else {
        tests.add(other.clause().filter());
      }
    }
    return tests.isEmpty()
        ? found
        : filter.matches(tests.size() == 1 ? tests.get(0) : new Filter.And(tests), rows, found);
  }

  private void dropFailing(RoaringBitmap found, Operand operand, Rows rows) {
    Postings exceptions = operand.exceptions().orElseThrow();
    RoaringBitmap doubtful = RoaringBitmap.and(found, exceptions.doubtful());
    found.andNot(exceptions.certain());
    found.andNot(doubtful);
    found.or(filter.matches(operand.clause().filter(), rows, doubtful));
  }
}
