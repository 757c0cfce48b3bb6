package io.vicinal.cluster.write;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.write.EntryBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A batch on its way to several shards, each of which has its part whole or not at all.
 *
 * @param spec of the layout to which it is submitted
 * @param parts what becomes of the part of each shard
 */
record ShardedWrite(CollectionSpec spec, Map<Integer, CompletableFuture<WriteResult>> parts) {
  /**
   * Submits a batch, whose rows are copied.
   *
   * @throws VicinalException {@link ErrorCode#READ_ONLY} when a shard takes no more writes; then
   *     none has a part; {@link ErrorCode#INVALID_ARGUMENT} when there are conditions and parts of
   *     several shards, one of which could fail without the others
   */
  static ShardedWrite submit(
      CollectionSpec spec, List<ShardAccess> shards, EntryBatch batch, BufferAllocator allocator) {
    Map<Integer, CompletableFuture<WriteResult>> parts = new TreeMap<>();
    try (BatchSplit split = BatchSplit.of(batch.changes(), spec, allocator)) {
      if (split.parts().size() > 1) {
        requireNoConditions(spec.name(), batch.changes());
      }
      split.parts().keySet().forEach(shard -> shards.get(shard).requireWritable());
      split
          .parts()
          .forEach((shard, part) ->
              parts.put(shard, write(shards.get(shard), batch.with(part.columns()))));
    }
    return new ShardedWrite(spec, parts);
  }

  private static void requireNoConditions(String collection, VectorSchemaRoot batch) {
    if (WriteBatches.hasCondition(batch)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a write with a condition to records on several shards of collection '"
              + collection
              + "'; expected records of one shard: write each record with a condition by itself");
    }
  }

  private static CompletableFuture<WriteResult> write(ShardAccess shard, EntryBatch part) {
    try {
      return shard.writer().write(part);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Waits for all parts, and sends those again for which the write budget had no room. */
  ShardedWrite admitted(List<ShardAccess> shards, EntryBatch batch, BufferAllocator allocator) {
    if (!OverloadRetry.isNeeded(parts)) {
      return this;
    }
    try (BatchSplit split = BatchSplit.of(batch.changes(), spec, allocator)) {
      IntFunction<CompletableFuture<WriteResult>> send =
          shard ->
              write(
                  shards.get(shard),
                  batch.with(Objects.requireNonNull(split.parts().get(shard)).columns()));
      return new ShardedWrite(spec, OverloadRetry.BLOCKING.complete(parts, send));
    }
  }

  /**
   * Waits for all parts, and sends those again that a split has refused. The others are not sent
   * twice: they could undo a later write. A batch that was refused as a whole is left to whoever
   * sent it.
   *
   * @param epoch of the layout to which the batch was submitted
   * @param resend writes rows to whichever shards have them by then
   */
  ShardedWrite resent(
      LayoutEpoch<?> epoch,
      VectorSchemaRoot batch,
      BufferAllocator allocator,
      Function<VectorSchemaRoot, WriteResult> resend) {
    List<Integer> refused =
        parts.entrySet().stream()
            .filter(part -> isRefused(part.getValue(), epoch))
            .map(Map.Entry::getKey)
            .toList();
    if (refused.isEmpty() || refused.size() == parts.size()) {
      return this;
    }
    Map<Integer, CompletableFuture<WriteResult>> outcomes = new TreeMap<>(parts);
    try (BatchSplit split = BatchSplit.of(batch, spec, allocator)) {
      for (int shard : refused) {
        VectorSchemaRoot part = Objects.requireNonNull(split.parts().get(shard)).columns();
        try {
          WriteResult result = resend.apply(part);
          outcomes.put(shard, CompletableFuture.completedFuture(result));
        } catch (RuntimeException e) {
          outcomes.put(shard, CompletableFuture.failedFuture(e));
          break;
        }
      }
    }
    return new ShardedWrite(spec, outcomes);
  }

  private static boolean isRefused(CompletableFuture<WriteResult> part, LayoutEpoch<?> epoch) {
    return part.handle((result, failure) ->
            failure != null
                && FutureValue.cause(failure) instanceof RuntimeException cause
                && epoch.explains(cause))
        .join();
  }

  /**
   * Waits for all parts.
   *
   * @param sequenceNumber that of the collection, asked for when all are applied
   * @throws VicinalException what they failed with; {@link ErrorCode#UNKNOWN_OUTCOME} when some
   *     shards have their part, or may have it. {@link ErrorCode#WRITER_REPLACED} of any shard
   *     comes before both, because that writer must not try again
   */
  WriteResult outcome(LongSupplier sequenceNumber) {
    long upserted = 0;
    long deleted = 0;
    List<Integer> failed = new ArrayList<>();
    List<RuntimeException> failures = new ArrayList<>();
    for (Map.Entry<Integer, CompletableFuture<WriteResult>> write : parts.entrySet()) {
      try {
        WriteResult result = FutureValue.of(write.getValue());
        upserted += result.upserted();
        deleted += result.deleted();
      } catch (RuntimeException e) {
        failed.add(write.getKey());
        failures.add(e);
      }
    }
    if (failures.isEmpty()) {
      return new WriteResult(sequenceNumber.getAsLong(), upserted, deleted);
    }
    Optional<RuntimeException> fenced =
        failures.stream().filter(ShardedWrite::isFenced).findFirst();
    RuntimeException cause = fenced.orElse(failures.get(0));
    if (failures.size() == parts.size() && failures.stream().noneMatch(ShardedWrite::isUnknown)) {
      throw cause;
    }
    throw new VicinalException(
        fenced.isPresent() ? ErrorCode.WRITER_REPLACED : ErrorCode.UNKNOWN_OUTCOME,
        "a write to collection '"
            + spec.name()
            + "' went to the shards "
            + parts.keySet()
            + ", and failed on "
            + failed
            + ": "
            + cause.getMessage(),
        cause);
  }

  private static boolean isFenced(RuntimeException failure) {
    return failure instanceof VicinalException known && known.code() == ErrorCode.WRITER_REPLACED;
  }

  private static boolean isUnknown(RuntimeException failure) {
    return !(failure instanceof VicinalException known)
        || known.code() == ErrorCode.UNKNOWN_OUTCOME;
  }
}
