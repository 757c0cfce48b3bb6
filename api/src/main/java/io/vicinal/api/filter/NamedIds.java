package io.vicinal.api.filter;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the only records that can pass a filter which names ids, as {@code id IN (7, 8) AND lang =
 * 'en'} does. No other shard need be asked, and no other row looked at.
 *
 * @param idType that of the collection
 */
public record NamedIds(IdType idType) {
  private static final FieldReference ID = FieldReference.of(CollectionSchema.ID);

  /** One id at least; empty where a record of any id may pass. */
  public Optional<Set<RecordId>> in(Filter filter) {
    if (filter instanceof Filter.Comparison comparison
        && comparison.field().equals(ID)
        && comparison.operator() == Filter.Operator.EQUAL) {
      return id(comparison.literal());
    }
    if (filter instanceof Filter.In in && in.field().equals(ID)) {
      return union(in.literals(), this::id);
    }
    if (filter instanceof Filter.Or or) {
      return union(or.operands(), this::in);
    }
    if (filter instanceof Filter.And and) {
      return and.operands().stream()
          .flatMap(each -> in(each).stream())
          .min(Comparator.comparingInt(Set::size));
    }
    return Optional.empty();
  }

  private static <T> Optional<Set<RecordId>> union(
      List<T> parts, Function<T, Optional<Set<RecordId>>> ids) {
    Set<RecordId> all = new HashSet<>();
    for (T part : parts) {
      Optional<Set<RecordId>> some = ids.apply(part);
      if (some.isEmpty()) {
        return some;
      }
      all.addAll(some.get());
    }
    return Optional.of(all);
  }

  private Optional<Set<RecordId>> id(Object literal) {
    if (idType == IdType.INT64 && literal instanceof Long number) {
      return Optional.of(Set.of(RecordId.of(number)));
    }
    try {
      return idType == IdType.STRING && literal instanceof String text
          ? Optional.of(Set.of(RecordId.of(text)))
          : Optional.empty();
    } catch (VicinalException e) {
      // A filter may compare with a text that is no legal id.
      return Optional.empty();
    }
  }
}
