package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.RemoteStaging.Receipt;
import io.vicinal.flink.batch.DirectConverter;
import io.vicinal.flink.transaction.StagedBatch;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Changes gathered in Arrow columns, whose memory is used again and again. The task's thread writes
 * it, then {@link Delivery} reads it until it is acknowledged, then the task's thread clears it.
 */
final class MutationBatch implements AutoCloseable {
  private final WriteBatches layout;
  private final VectorSchemaRoot root;
  private int rows;
  private long bytes;
  private long firstMillis;
  private long sentNanos;
  private @Nullable Receipt receipt;

  private MutationBatch(WriteBatches layout, VectorSchemaRoot root) {
    this.layout = layout;
    this.root = root;
  }

  /** An empty batch with memory for so many upserts and deletes. */
  static MutationBatch allocate(CollectionSchema schema, int capacity, BufferAllocator allocator) {
    return allocate(schema, ArrowSchemas.writes(schema), capacity, allocator);
  }

  /** As {@link #allocate}, for patches too. A node takes more trouble over such a batch. */
  static MutationBatch allocateForPatches(
      CollectionSchema schema, int capacity, BufferAllocator allocator) {
    return allocate(schema, ArrowSchemas.conditionalWrites(schema), capacity, allocator);
  }

  private static MutationBatch allocate(
      CollectionSchema schema, Schema columns, int capacity, BufferAllocator allocator) {
    WriteBatches layout = WriteBatches.of(schema);
    VectorSchemaRoot root = VectorSchemaRoot.create(columns, allocator);
    try {
      root.getFieldVectors().forEach(column -> column.setInitialCapacity(capacity));
      root.allocateNew();
      return new MutationBatch(layout, root);
    } catch (RuntimeException | Error e) {
      root.close();
      throw e;
    }
  }

  /**
   * Adds a change that fits the schema.
   *
   * @param size its bytes
   * @param nowMillis when it came
   */
  void add(Mutation mutation, long size, long nowMillis) {
    layout.write(root, rows, mutation);
    count(WriteBatches.rows(mutation), size, nowMillis);
  }

  /** As {@link #add(Mutation, long, long)}, of an element that a direct converter has measured. */
  <T> void add(T element, DirectConverter<T> converter, long size, long nowMillis) {
    converter.write(element, root, rows);
    count(1, size, nowMillis);
  }

  private void count(int added, long size, long nowMillis) {
    if (rows == 0) {
      firstMillis = nowMillis;
    }
    rows += added;
    bytes += size;
  }

  /** Ends writing: the columns show every change from now on. */
  void seal() {
    root.setRowCount(rows);
  }

  /** Empties the batch and keeps its memory. */
  void clear() {
    root.getFieldVectors().forEach(FieldVector::reset);
    root.setRowCount(0);
    rows = 0;
    bytes = 0;
    receipt = null;
  }

  VectorSchemaRoot root() {
    return root;
  }

  int rows() {
    return rows;
  }

  long bytes() {
    return bytes;
  }

  /** When its first change came. */
  long firstMillis() {
    return firstMillis;
  }

  /** When it was sent the last time; written by {@link Delivery}. */
  long sentNanos() {
    return sentNanos;
  }

  void markSent(long nanos) {
    sentNanos = nanos;
  }

  /** Written by its channel, before the batch is acknowledged. */
  void markStaged(Receipt receipt) {
    this.receipt = receipt;
  }

  /** What was staged of it, if it was. */
  Optional<StagedBatch> staged() {
    if (receipt == null) {
      return Optional.empty();
    }
    // A deletion takes the room of a vector, too.
    long size = root.getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
    return Optional.of(
        new StagedBatch(receipt.part(), rows, size + rows * receipt.addedRowBytes(), firstMillis));
  }

  @Override
  public void close() {
    root.close();
  }
}
