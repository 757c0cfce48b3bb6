package io.vicinal.flink;

import io.vicinal.api.PartOwner;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteStaging;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.transaction.Ownership;
import java.time.Duration;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Channels that stage each batch as a part of a transaction. A part has no effect by itself, so one
 * that is staged twice, or late, does no harm: the commit names the last receipt.
 */
final class StagingTransport implements Transport {
  private final SinkOptions options;
  private final Duration keepFor;
  private final PartOwner owner;
  private final CollectionWatch watch;
  private final BufferAllocator allocator;

  StagingTransport(
      SinkOptions options,
      Duration keepFor,
      PartOwner owner,
      CollectionWatch watch,
      BufferAllocator allocator) {
    this.options = options;
    this.keepFor = keepFor;
    this.owner = owner;
    this.watch = watch;
    this.allocator = allocator;
  }

  PartOwner owner() {
    return owner;
  }

  @Override
  public Channel connect() {
    return options.connect(allocator, this::channel);
  }

  private Channel channel(RemoteCollection current, RetryingClient client) {
    watch.check(current);
    RemoteCollection collection = watch.inWriterSchema(current);
    RemoteStaging staging = Ownership.staging(collection, owner);
    return new StagingChannel(
        collection.schema(),
        batch -> staging.stageWithReceipt(batch.root(), keepFor),
        client::close);
  }
}
