package io.vicinal.server.metrics;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.transaction.CommitDocument;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.scan.BatchSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** A collection whose batches are counted. */
final class MeasuredBatches implements BatchCollection {
  private final BatchCollection inner;
  private final NodeMetrics metrics;

  MeasuredBatches(BatchCollection inner, NodeMetrics metrics) {
    this.inner = inner;
    this.metrics = metrics;
  }

  @Override
  public VectorCollection collection() {
    return new MeasuredCollection(inner.collection(), metrics);
  }

  @Override
  public BatchCollection reading(ReadOptions options) {
    return new MeasuredBatches(inner.reading(options), metrics);
  }

  @Override
  public void requireNamesOf(int schemaId, IntPredicate isRead) {
    inner.requireNamesOf(schemaId, isRead);
  }

  @Override
  public List<Integer> columnIds() {
    return inner.columnIds();
  }

  @Override
  public BatchCollection atSchema(int id) {
    return new MeasuredBatches(inner.atSchema(id), metrics);
  }

  @Override
  public int shards() {
    return inner.shards();
  }

  @Override
  public int firstShards() {
    return inner.firstShards();
  }

  @Override
  public void requireWritable() {
    inner.requireWritable();
  }

  @Override
  public WriteResult write(VectorSchemaRoot batch) {
    return written(() -> inner.write(batch));
  }

  @Override
  public List<WriteResult> writeLeading(List<VectorSchemaRoot> batches) {
    OngoingOperation writes = metrics.begin(Operation.WRITE);
    try {
      List<WriteResult> results = writes.step(() -> inner.writeLeading(batches));
      writes.end(results.size());
      results.forEach(metrics::written);
      return results;
    } finally {
      writes.end();
    }
  }

  @Override
  public WriteResult commit(TransactionId transaction, VectorSchemaRoot batch) {
    return written(() -> inner.commit(transaction, batch));
  }

  @Override
  public ShardList describeShards() {
    return inner.describeShards();
  }

  @Override
  public Optional<UUID> uuid() {
    return inner.uuid();
  }

  @Override
  public int compact() {
    return inner.compact();
  }

  @Override
  public PurgeDocument purge() {
    return inner.purge();
  }

  @Override
  public ShardedStaging staging() {
    return inner.staging();
  }

  @Override
  public WriteResult commitParts(CommitDocument commit) {
    return written(() -> inner.commitParts(commit));
  }

  private WriteResult written(Supplier<WriteResult> write) {
    WriteResult result = metrics.measure(Operation.WRITE, write);
    metrics.written(result);
    return result;
  }

  @Override
  public BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator) {
    return scanned(() -> inner.scan(shard, request, allocator));
  }

  @Override
  public BatchSource scanChanges(
      ChangeRange range, ChangeSelection selection, BufferAllocator allocator) {
    return scanned(() -> inner.scanChanges(range, selection, allocator));
  }

  @Override
  public BatchSource scanSplit(
      int shard, int before, ScanRequest request, BufferAllocator allocator) {
    return scanned(() -> inner.scanSplit(shard, before, request, allocator));
  }

  private BatchSource scanned(Supplier<BatchSource> open) {
    OngoingOperation scan = metrics.begin(Operation.SCAN);
    try {
      return new MeasuredScan(open.get(), scan);
    } catch (RuntimeException | Error e) {
      scan.failed(e);
      scan.end();
      throw e;
    }
  }

  private final class MeasuredScan implements BatchSource {
    private final BatchSource batches;
    private final OngoingOperation scan;

    MeasuredScan(BatchSource batches, OngoingOperation scan) {
      this.batches = batches;
      this.scan = scan;
    }

    @Override
    public VectorSchemaRoot root() {
      return batches.root();
    }

    @Override
    public boolean loadNext() {
      boolean loaded = scan.step(batches::loadNext);
      metrics.scanned(loaded ? batches.root().getRowCount() : 0);
      return loaded;
    }

    @Override
    public void close() {
      scan.end();
      batches.close();
    }
  }
}
