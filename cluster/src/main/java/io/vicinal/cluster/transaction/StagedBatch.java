package io.vicinal.cluster.transaction;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.RecordId;
import io.vicinal.api.Staging;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.write.BatchSplit;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.engine.write.WriteGuard;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.Keys;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import io.vicinal.core.transaction.StagedBatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A batch of changes as its shards stage it.
 *
 * <p>With a mutable partition key, any shard may hold the present record of an id. So the rows of
 * each id are divided at its first upsert or delete, and shards apply up to three messages:
 *
 * <ol>
 *   <li>All get the patches before that row, which change the record wherever it is.
 *   <li>All get the id, and remove the record.
 *   <li>The shard of the id's last upsert gets the remaining rows. No reader sees the states
 *       between them.
 * </ol>
 *
 * <p>Every shard applies commits in the same order, so after each of them at most one holds an id.
 *
 * @param rounds Arrow messages by shard; a shard applies its own in the order of the rounds
 * @param changeBytes what it counts toward {@link Staging#MAX_CHANGE_BYTES}
 * @param role whether it patches a mutable partition key
 */
record StagedBatch(
    List<Map<Integer, ByteBuffer>> rounds, long changeBytes, StagedBatchHeader.Role role) {
  /** Divides a valid batch. */
  static StagedBatch of(VectorSchemaRoot batch, CollectionSpec spec, BufferAllocator allocator) {
    StagedBatch staged =
        spec.schema().hasMutablePartitionKey() && spec.shards() > 1
            ? broadcast(batch, spec, allocator)
            : routed(batch, spec, allocator);
    // Deletes may have room for vectors, but a commit keeps nothing of them.
    return rowsOf(batch, WriteBatches.DELETE).count() == batch.getRowCount()
        ? staged.counting(WriteBatches.ids(batch).getBufferSizeFor(batch.getRowCount()))
        : staged;
  }

  /** The same, counted as so many bytes. */
  StagedBatch counting(long bytes) {
    return new StagedBatch(rounds, bytes, role);
  }

  /** The same under a guard. It has only deletes or only patches, so all shards get one message. */
  StagedBatch guardedBy(WriteGuard guard) {
    ByteBuffer message =
        EntryBatchFormat.guarded(guard, Objects.requireNonNull(rounds.get(0).get(0)));
    Map<Integer, ByteBuffer> round = new TreeMap<>(rounds.get(0));
    round.replaceAll((shard, plain) -> message);
    return new StagedBatch(List.of(round), changeBytes, role);
  }

  /** The size of all messages. */
  long bytes() {
    return rounds.stream().mapToLong(StagedBatch::bytes).sum();
  }

  private static long bytes(Map<Integer, ByteBuffer> round) {
    return round.values().stream().mapToLong(ByteBuffer::remaining).sum();
  }

  /**
   * A round in which shards remove some ids, except for the owners, which get them in a segment.
   */
  static Map<Integer, ByteBuffer> evictions(
      List<RecordId> ids, Set<Integer> owners, CollectionSpec spec, BufferAllocator allocator) {
    Map<RecordId, Byte> removals = new LinkedHashMap<>();
    ids.forEach(id -> removals.put(id, WriteBatches.EVICT));
    Map<Integer, ByteBuffer> round = toAll(message(removals, spec, allocator), spec);
    round.keySet().removeAll(owners);
    return round;
  }

  private static StagedBatch routed(
      VectorSchemaRoot batch, CollectionSpec spec, BufferAllocator allocator) {
    Map<Integer, ByteBuffer> messages = new TreeMap<>();
    try (BatchSplit split = BatchSplit.of(batch, spec, allocator)) {
      split
          .parts()
          .forEach((shard, part) ->
              messages.put(shard, EntryBatchFormat.encode(EntryBatch.of(part.columns()))));
    }
    return new StagedBatch(List.of(messages), bytes(messages), StagedBatchHeader.Role.PLAIN);
  }

  private static StagedBatch broadcast(
      VectorSchemaRoot batch, CollectionSpec spec, BufferAllocator allocator) {
    Map<RecordId, Integer> owners = owners(batch, spec);
    BitSet patches = new BitSet();
    Map<RecordId, Byte> removals = new LinkedHashMap<>();
    Map<Integer, BitSet> owned = new TreeMap<>();
    for (int row = 0; row < batch.getRowCount(); row++) {
      RecordId id = Keys.id(WriteBatches.ids(batch), row);
      byte operation = WriteBatches.operations(batch).get(row);
      Integer owner = owners.get(id);
      if (operation == WriteBatches.PATCH && !removals.containsKey(id)) {
        patches.set(row);
      } else {
        removals.putIfAbsent(id, operation == WriteBatches.DELETE ? operation : WriteBatches.EVICT);
        if (owner != null) {
          owned.computeIfAbsent(owner, shard -> new BitSet()).set(row);
        }
      }
    }
    List<ByteBuffer> shared = new ArrayList<>();
    if (!patches.isEmpty()) {
      shared.add(message(batch, patches, allocator));
    }
    if (!removals.isEmpty()) {
      shared.add(message(removals, spec, allocator));
    }
    Map<Integer, ByteBuffer> last = new TreeMap<>();
    owned.forEach((shard, rows) -> last.put(shard, message(batch, rows, allocator)));
    return new StagedBatch(
        Stream.concat(shared.stream().map(each -> toAll(each, spec)), Stream.of(last)).toList(),
        shared.stream().mapToLong(ByteBuffer::remaining).sum() + bytes(last),
        role(batch, spec));
  }

  /** The shard of each id's last upsert. */
  private static Map<RecordId, Integer> owners(VectorSchemaRoot batch, CollectionSpec spec) {
    IntToLongFunction keys = ShardKeys.of(spec.schema()).in(batch);
    FieldVector ids = WriteBatches.ids(batch);
    Map<RecordId, Integer> owners = new HashMap<>();
    rowsOf(batch, WriteBatches.UPSERT)
        .forEach(row ->
            owners.put(Keys.id(ids, row), KeyShards.of(keys.applyAsLong(row), spec.shards())));
    return owners;
  }

  private static StagedBatchHeader.Role role(VectorSchemaRoot batch, CollectionSpec spec) {
    String partitionKey = spec.schema().partitionKey().orElseThrow();
    return rowsOf(batch, WriteBatches.PATCH)
            .anyMatch(row -> WriteBatches.fields(batch, row).contains(partitionKey))
        ? StagedBatchHeader.Role.MOVING
        : StagedBatchHeader.Role.PLAIN;
  }

  private static IntStream rowsOf(VectorSchemaRoot batch, byte operation) {
    TinyIntVector operations = WriteBatches.operations(batch);
    return IntStream.range(0, batch.getRowCount()).filter(row -> operations.get(row) == operation);
  }

  private static Map<Integer, ByteBuffer> toAll(ByteBuffer message, CollectionSpec spec) {
    Map<Integer, ByteBuffer> round = new TreeMap<>();
    IntStream.range(0, spec.shards()).forEach(shard -> round.put(shard, message));
    return round;
  }

  private static ByteBuffer message(
      VectorSchemaRoot batch, BitSet rows, BufferAllocator allocator) {
    RowGroup rowGroup = RowGroupBuilder.copy(batch, rows, allocator);
    try {
      return BatchMessages.encode(rowGroup.columns());
    } finally {
      rowGroup.release();
    }
  }

  /** Not charged: the request has paid for these ids, and a segment's come in many rounds. */
  private static ByteBuffer message(
      Map<RecordId, Byte> removals, CollectionSpec spec, BufferAllocator allocator) {
    WriteBatches batches = WriteBatches.of(spec.schema());
    try (VectorSchemaRoot batch =
        RequestMeter.none().call(() -> batches.encodeRemovals(removals, allocator))) {
      return BatchMessages.encode(batch);
    }
  }
}
