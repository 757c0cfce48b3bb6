package io.vicinal.cluster.write;

import io.vicinal.api.CollectionSpec;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A batch of writes, divided by the shards of its rows, which keep their order.
 *
 * @param parts the rows of each shard that has any; released by {@link #close}
 */
public record BatchSplit(Map<Integer, RowGroup> parts) implements AutoCloseable {
  /** Divides a batch, whose rows are copied. Its ids must decide their shards. */
  public static BatchSplit of(
      VectorSchemaRoot batch, CollectionSpec spec, BufferAllocator allocator) {
    IntToLongFunction keys = ShardKeys.of(spec.schema()).in(batch);
    int rows = batch.getRowCount();
    int[] places = new int[rows];
    int[] counts = new int[spec.shards()];
    for (int row = 0; row < rows; row++) {
      places[row] = KeyShards.of(keys.applyAsLong(row), spec.shards());
      counts[places[row]]++;
    }
    Map<Integer, RowGroupBuilder> builders = new TreeMap<>();
    try {
      for (int from = 0, to; from < rows; from = to) {
        int shard = places[from];
        to = from + 1;
        while (to < rows && places[to] == shard) {
          to++;
        }
        builders
            .computeIfAbsent(
                shard,
                each ->
                    RowGroupBuilder.forRowsOf(batch, batch.getSchema(), counts[each], allocator))
            .append(batch, from, to - from);
      }
      return finish(builders);
    } finally {
      builders.values().forEach(RowGroupBuilder::close);
    }
  }

  private static BatchSplit finish(Map<Integer, RowGroupBuilder> builders) {
    Map<Integer, RowGroup> parts = new TreeMap<>();
    try {
      builders.forEach((shard, builder) -> parts.put(shard, builder.finish()));
      return new BatchSplit(parts);
    } catch (RuntimeException | Error e) {
      parts.values().forEach(RowGroup::release);
      throw e;
    }
  }

  @Override
  public void close() {
    parts.values().forEach(RowGroup::release);
  }
}
