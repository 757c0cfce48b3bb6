package io.vicinal.cluster.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Finds the shards that can have records which pass a filter, where it names their ids.
 *
 * @param placement the shard of an id
 */
record ShardPruning(IdType idType, ToIntFunction<RecordId> placement) {
  private static final FieldReference ID = FieldReference.of(CollectionSchema.ID);

  /** One shard at least; empty where any of them may have such records. */
  Optional<Set<Integer>> shards(Filter filter) {
    if (filter instanceof Filter.Comparison comparison
        && comparison.field().equals(ID)
        && comparison.operator() == Filter.Operator.EQUAL) {
      return shardOf(comparison.literal());
    }
    if (filter instanceof Filter.In in && in.field().equals(ID)) {
      return union(in.literals(), this::shardOf);
    }
    if (filter instanceof Filter.Or or) {
      return union(or.operands(), this::shards);
    }
    if (filter instanceof Filter.And and) {
      return and.operands().stream()
          .flatMap(each -> shards(each).stream())
          .min(Comparator.comparingInt(Set::size));
    }
    return Optional.empty();
  }

  private static <T> Optional<Set<Integer>> union(
      List<T> parts, Function<T, Optional<Set<Integer>>> shards) {
    Set<Integer> all = new HashSet<>();
    for (T part : parts) {
      Optional<Set<Integer>> some = shards.apply(part);
      if (some.isEmpty()) {
        return some;
      }
      all.addAll(some.get());
    }
    return Optional.of(all);
  }

  private Optional<Set<Integer>> shardOf(Object literal) {
    return id(literal).map(id -> Set.of(placement.applyAsInt(id)));
  }

  private Optional<RecordId> id(Object literal) {
    if (idType == IdType.INT64 && literal instanceof Long number) {
      return Optional.of(RecordId.of(number));
    }
    try {
      return idType == IdType.STRING && literal instanceof String text
          ? Optional.of(RecordId.of(text))
          : Optional.empty();
    } catch (VicinalException e) {
      // A filter may compare with a text that is no legal id. It has no shard.
      return Optional.empty();
    }
  }
}
