package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.PartOwner;
import io.vicinal.client.RemoteStaging;
import io.vicinal.flink.connection.Link;
import io.vicinal.flink.transaction.Ownership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Channels that stage each batch as a part of a transaction. A part has no effect by itself, so one
 * that is staged twice, or late, does no harm: the commit names the last receipt.
 */
final class StagingTransport implements Transport {
  private final SinkOptions options;
  private final Duration keepFor;
  private final PartOwner owner;
  private final BufferAllocator allocator;

  StagingTransport(
      SinkOptions options, Duration keepFor, PartOwner owner, BufferAllocator allocator) {
    this.options = options;
    this.keepFor = keepFor;
    this.owner = owner;
    this.allocator = allocator;
  }

  @Override
  public Channel connect() {
    return options.connect(
        allocator,
        link ->
            new StagingChannel(
                link,
                link.collection().schema(),
                Ownership.staging(link.collection(), owner),
                keepFor));
  }

  private record StagingChannel(
      Link link, CollectionSchema schema, RemoteStaging staging, Duration keepFor)
      implements Channel {
    /** One at a time: staging builds no index, and is far from what limits a sink. */
    @Override
    public CompletableFuture<?> append(MutationBatch batch) {
      batch.markStaged(staging.stageBatch(batch.root(), keepFor));
      return CompletableFuture.completedFuture(null);
    }

    /** There is no stream between batches, and the sender's interrupt ends that of one. */
    @Override
    public void abort() {}

    @Override
    public void close() {
      link.close();
    }
  }
}
