package io.vicinal.cluster.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the shards that can have records which pass a filter, where it names the values of the
 * partition key, or without one the ids.
 */
record ShardPruning(CollectionSpec spec) {
  /** One shard at least; empty where any of them may have such records. */
  Optional<Set<Integer>> shards(Filter filter) {
    CollectionSchema schema = spec.schema();
    // Binding turns the literal of day = '2026-01-31' into a date.
    return ShardKeys.of(schema)
        .namedIn(schema.partitionKey().isPresent() ? FilterBinding.bind(filter, schema) : filter)
        .map(keys ->
            keys.mapToObj(key -> KeyShards.of(key, spec.shards())).collect(Collectors.toSet()));
  }
}
