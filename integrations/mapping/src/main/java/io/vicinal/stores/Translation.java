package io.vicinal.stores;

import io.vicinal.api.filter.Filter;
import java.util.List;
import java.util.stream.Stream;

/**
 * Holds a {@link MetadataFilter} as filters of the database.
 *
 * <p>A search for {@code year != 2020} finds a document whose year is the string "2020". A delete
 * must not remove that document unasked, so a translation also tells where its answer is certain.
 *
 * @param matches passes the documents that the condition matches
 * @param certainlyTrue passes those of them whose match depends on no value of another type, and on
 *     no {@link MetadataFilter.Presumed}
 * @param certainlyFalse passes the documents that fail the condition with the same certainty
 */
record Translation(Filter matches, Filter certainlyTrue, Filter certainlyFalse) {
  Translation negate() {
    // A test for null is never unknown, so its plain negation is exact.
    Filter others = matches instanceof Filter.IsNull ? new Filter.Not(matches) : notTrue(matches);
    return new Translation(
        others, /* certainlyTrue= */ certainlyFalse, /* certainlyFalse= */ certainlyTrue);
  }

  Translation and(Translation other) {
    return new Translation(
        both(matches, other.matches),
        both(certainlyTrue, other.certainlyTrue),
        either(certainlyFalse, other.certainlyFalse));
  }

  Translation or(Translation other) {
    return new Translation(
        either(matches, other.matches),
        either(certainlyTrue, other.certainlyTrue),
        both(certainlyFalse, other.certainlyFalse));
  }

  /** Whether every match is certain, whatever the documents are. */
  boolean isCertain() {
    return matches.equals(certainlyTrue);
  }

  /** Passes the documents that match, but not certainly. */
  Filter doubtful() {
    return both(matches, notTrue(certainlyTrue));
  }

  static Filter notTrue(Filter filter) {
    return new Filter.Not(new Filter.Is(filter, true));
  }

  /** Flattens, because frameworks nest a level for each operand and a node limits the depth. */
  static Filter both(Filter left, Filter right) {
    return new Filter.And(
        Stream.of(left, right)
            .map(each -> each instanceof Filter.And and ? and.operands() : List.of(each))
            .flatMap(List::stream)
            .toList());
  }

  /** Flattens as {@link #both} does. */
  static Filter either(Filter left, Filter right) {
    return new Filter.Or(
        Stream.of(left, right)
            .map(each -> each instanceof Filter.Or or ? or.operands() : List.of(each))
            .flatMap(List::stream)
            .toList());
  }
}
