package io.vicinal.cluster;

import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.EntryBatch;
import io.vicinal.core.engine.FutureValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * A batch on its way to several shards, each of which has its part whole or not at all. The number
 * of a transaction goes to every shard, so that the least of their numbers is of one that is
 * complete. Those without a part get it last: a transaction that is refused must leave it on none.
 *
 * @param collection its name, for messages
 * @param parts what becomes of the part of each shard
 */
record ShardedWrite(String collection, Map<Integer, CompletableFuture<WriteResult>> parts) {
  /**
   * Submits a batch, whose rows are copied; of a transaction it waits for the parts.
   *
   * @throws VicinalException {@link ErrorCode#READ_ONLY} when a shard takes no more writes; then
   *     none has a part; {@link ErrorCode#INVALID_ARGUMENT} when there are conditions and parts of
   *     several shards, one of which could fail without the others
   */
  static ShardedWrite submit(
      String collection, List<ShardAccess> shards, EntryBatch batch, BufferAllocator allocator) {
    ShardedWrite write = new ShardedWrite(collection, new TreeMap<>());
    try (BatchSplit split = BatchSplit.of(batch.changes(), shards.size(), allocator)) {
      if (split.parts().size() > 1 && hasConditions(batch.changes())) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "a write with a condition to records on several shards of collection '"
                + collection
                + "'; expected records of one shard: write each record with a condition by itself");
      }
      for (int shard = 0; shard < shards.size(); shard++) {
        if (batch.transaction().isPresent() || split.parts().containsKey(shard)) {
          shards.get(shard).requireWritable();
        }
      }
      split
          .parts()
          .forEach(
              (shard, rows) -> {
                EntryBatch part = new EntryBatch(rows.columns(), batch.transaction());
                write.parts.put(shard, write(shards.get(shard), part));
              });
    }
    if (batch.transaction().isPresent() && write.awaitSuccess()) {
      write.tellOthers(shards, batch.transaction().get(), allocator);
    }
    return write;
  }

  /** Waits for the parts; says whether none has failed. */
  private boolean awaitSuccess() {
    return FutureValue.of(
        CompletableFuture.allOf(parts.values().toArray(CompletableFuture<?>[]::new))
            .handle((nothing, failure) -> failure == null));
  }

  /** Has the shards without a part commit the number alone. */
  private void tellOthers(
      List<ShardAccess> shards, TransactionId transaction, BufferAllocator allocator) {
    Schema columns = WriteBatches.of(shards.get(0).schema()).schema();
    try (VectorSchemaRoot none = VectorSchemaRoot.create(columns, allocator)) {
      for (int shard = 0; shard < shards.size(); shard++) {
        parts.computeIfAbsent(
            shard, other -> write(shards.get(other), EntryBatch.of(transaction, none)));
      }
    }
  }

  private static boolean hasConditions(VectorSchemaRoot batch) {
    return WriteBatches.isConditional(batch)
        && IntStream.range(0, batch.getRowCount())
            .anyMatch(row -> WriteBatches.condition(batch, row).kind() != Condition.Kind.NONE);
  }

  private static CompletableFuture<WriteResult> write(ShardAccess shard, EntryBatch part) {
    try {
      return shard.write(part);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Waits for all parts.
   *
   * @param sequenceNumber that of the collection, asked for when all are applied
   * @throws VicinalException what they failed with; {@link ErrorCode#UNKNOWN_OUTCOME} when some
   *     shards have their part, or may have it
   */
  WriteResult outcome(LongSupplier sequenceNumber) {
    long upserted = 0;
    long deleted = 0;
    boolean replayed = true;
    List<Integer> failed = new ArrayList<>();
    List<RuntimeException> failures = new ArrayList<>();
    for (Map.Entry<Integer, CompletableFuture<WriteResult>> write : parts.entrySet()) {
      try {
        WriteResult result = FutureValue.of(write.getValue());
        upserted += result.upserted();
        deleted += result.deleted();
        replayed &= result.replayed();
      } catch (RuntimeException e) {
        failed.add(write.getKey());
        failures.add(e);
      }
    }
    if (failures.isEmpty()) {
      return new WriteResult(sequenceNumber.getAsLong(), upserted, deleted, replayed);
    }
    if (failures.size() == parts.size() && failures.stream().noneMatch(ShardedWrite::isUnknown)) {
      throw failures.get(0);
    }
    throw new VicinalException(
        ErrorCode.UNKNOWN_OUTCOME,
        "a write to collection '"
            + collection
            + "' failed on "
            + failed
            + " of the shards "
            + parts.keySet()
            + " that it went to: "
            + failures.get(0).getMessage(),
        failures.get(0));
  }

  private static boolean isUnknown(RuntimeException failure) {
    return !(failure instanceof VicinalException known)
        || known.code() == ErrorCode.UNKNOWN_OUTCOME;
  }
}
