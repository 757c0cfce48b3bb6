package io.vicinal.stores;

import static io.vicinal.stores.Translation.both;
import static io.vicinal.stores.Translation.either;
import static io.vicinal.stores.Translation.notTrue;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.DecimalLiteral;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.text.Unicode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates a {@link MetadataFilter} for one collection. Not thread safe. */
final class FilterTranslator {
  private final DocumentTable table;
  private final Set<String> keys = new LinkedHashSet<>();

  FilterTranslator(DocumentTable table) {
    this.table = table;
  }

  /** The metadata keys that the translated filters name. */
  Set<String> keys() {
    return keys;
  }

  Translation translate(MetadataFilter filter) {
    if (filter instanceof MetadataFilter.And and) {
      return translate(and.left()).and(translate(and.right()));
    }
    if (filter instanceof MetadataFilter.Or or) {
      return translate(or.left()).or(translate(or.right()));
    }
    if (filter instanceof MetadataFilter.Not not) {
      return translate(not.operand()).negate();
    }
    if (filter instanceof MetadataFilter.Presumed presumed) {
      Translation operand = translate(presumed.operand());
      return new Translation(operand.matches(), table.nothing(), operand.certainlyFalse());
    }
    if (filter instanceof MetadataFilter.Missing missing) {
      Filter absent = absent(places(missing.key()));
      return new Translation(absent, absent, new Filter.Not(absent));
    }
    if (filter instanceof MetadataFilter.Compare compare) {
      Object literal = literal(compare.key(), compare.value());
      return test(compare.key(), at -> new Filter.Comparison(at, compare.operator(), literal));
    }
    if (filter instanceof MetadataFilter.Contains contains) {
      requireUnicode(contains.key(), contains.text());
      String pattern = "%" + contains.text().replaceAll("[\\\\%_]", "\\\\$0") + "%";
      return test(contains.key(), at -> new Filter.Like(at, pattern));
    }
    return in((MetadataFilter.In) filter);
  }

  /** A value is certainly not in a list if the list has values of its type, and none equals it. */
  private Translation in(MetadataFilter.In in) {
    Map<Class<?>, List<Object>> byType = new LinkedHashMap<>();
    for (Object value : in.values()) {
      Object literal = literal(in.key(), value);
      Class<?> type = literal instanceof Number ? Number.class : literal.getClass();
      byType.computeIfAbsent(type, unused -> new ArrayList<>()).add(literal);
    }
    List<Translation> parts =
        byType.values().stream()
            .map(literals -> test(in.key(), at -> new Filter.In(at, literals)))
            .toList();
    if (parts.isEmpty()) {
      return new Translation(table.nothing(), table.nothing(), new Filter.Not(table.nothing()));
    }
    return parts.stream().reduce(FilterTranslator::union).orElseThrow();
  }

  private static Translation union(Translation left, Translation right) {
    Filter matches = either(left.matches(), right.matches());
    Filter differs = either(left.certainlyFalse(), right.certainlyFalse());
    return new Translation(matches, matches, both(notTrue(matches), differs));
  }

  private Translation test(String key, Function<FieldReference, Filter> test) {
    Filter absent = absent(places(key));
    List<FieldReference> places = table.comparablePlaces(key);
    Filter matches = atFirstValue(places, test);
    Filter differs = atFirstValue(places, at -> new Filter.Not(test.apply(at)));
    return new Translation(matches, matches, either(differs, absent));
  }

  private List<FieldReference> places(String key) {
    requireUnicode(key, key);
    keys.add(key);
    return table.places(key);
  }

  /** Tests the first of the places that has a value. */
  private static Filter atFirstValue(
      List<FieldReference> places, Function<FieldReference, Filter> test) {
    FieldReference first = places.get(0);
    if (places.size() == 1) {
      return test.apply(first);
    }
    Filter later = atFirstValue(places.subList(1, places.size()), test);
    return either(test.apply(first), both(new Filter.IsNull(first), later));
  }

  private static Filter absent(List<FieldReference> places) {
    return places.stream().<Filter>map(Filter.IsNull::new).reduce(Translation::both).orElseThrow();
  }

  private static Object literal(String key, @Nullable Object value) {
    Object instant = MetadataValues.instant(value);
    if (instant != null) {
      return instant;
    }
    Object scalar = MetadataValues.scalar(value);
    if (scalar == null) {
      throw new VicinalException(
          ErrorCode.INVALID_FILTER,
          "Cannot compare the metadata '%s' with %s; expected %s"
              .formatted(key, MetadataValues.describe(value), MetadataValues.SCALARS));
    }
    requireUnicode(key, scalar.toString());
    // The Python stores write a decimal as a string, which only this literal matches.
    return value instanceof BigDecimal decimal ? new DecimalLiteral(decimal) : scalar;
  }

  /** A filter travels as UTF-8, which cannot hold half of a surrogate pair. */
  private static void requireUnicode(String key, String text) {
    Optional<String> fault = Unicode.fault(text);
    if (fault.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_FILTER,
          "Cannot filter the metadata '%s' by a string whose %s".formatted(key, fault.get()));
    }
  }
}
