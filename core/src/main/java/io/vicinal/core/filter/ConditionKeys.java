package io.vicinal.core.filter;

import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.attribute.SortKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The keys of the values on which a single condition is true, or false. */
final class ConditionKeys {
  /** What the range of one literal takes beside its two keys. */
  private static final int RANGE_BYTES = 64;

  private ConditionKeys() {}

  /** The keys on which a condition on a field has the answer wanted; empty if keys cannot tell. */
  static Optional<KeyRanges> of(Filter condition, boolean wanted, FieldValues field) {
    if (condition instanceof Filter.Comparison comparison) {
      return key(comparison.literal(), field)
          .map(key -> compared(key, comparison.operator(), wanted));
    }
    if (condition instanceof Filter.In in) {
      return among(in.literals(), wanted, field);
    }
    if (condition instanceof Filter.StartsWith startsWith) {
      return key(startsWith.prefix(), field).map(key -> startingWith(key, wanted));
    }
    if (condition instanceof Filter.Like || condition instanceof Filter.CaseMapped) {
      return Optional.empty();
    }
    if (condition instanceof Filter.IsNull) {
      KeyRanges nulls = KeyRanges.equalTo(SortKeys.ofNull());
      return Optional.of(wanted ? nulls : nulls.complement());
    }
    if (condition instanceof Filter.ArrayContains contains) {
      // No key of a list says what it lacks.
      return wanted ? key(contains.literal(), field).map(KeyRanges::equalTo) : Optional.empty();
    }
    throw new IllegalStateException("no rule for the filter " + condition);
  }

  private static Optional<byte[]> key(Object literal, FieldValues field) {
    return field.literalKey(literal).filter(key -> key.length < KeyRanges.KEY_BYTES);
  }

  private static KeyRanges compared(byte[] key, Filter.Operator operator, boolean wanted) {
    boolean below = RowFilter.holds(operator, -1) == wanted;
    boolean equal = RowFilter.holds(operator, 0) == wanted;
    boolean above = RowFilter.holds(operator, 1) == wanted;
    if (!below && !above) {
      return KeyRanges.equalTo(key);
    }
    KeyRanges others =
        KeyRanges.union(
            List.of(
                below ? KeyRanges.NONE : KeyRanges.below(key),
                equal ? KeyRanges.NONE : KeyRanges.equalTo(key),
                above ? KeyRanges.NONE : KeyRanges.above(key)));
    return SortKeys.comparableWith(key).minus(others);
  }

  private static Optional<KeyRanges> among(
      List<Object> literals, boolean wanted, FieldValues field) {
    List<KeyRanges> each = new ArrayList<>();
    for (Object literal : literals) {
      Optional<byte[]> key = key(literal, field);
      if (key.isEmpty()) {
        return Optional.empty();
      }
      RequestMeter.current().take(RANGE_BYTES + 2L * key.get().length);
      each.add(compared(key.get(), Filter.Operator.EQUAL, wanted));
    }
    return Optional.of(wanted ? KeyRanges.union(each) : KeyRanges.intersection(each));
  }

  private static KeyRanges startingWith(byte[] prefix, boolean wanted) {
    KeyRanges keys = KeyRanges.startingWith(prefix);
    return wanted ? keys : SortKeys.comparableWith(prefix).minus(keys);
  }
}
