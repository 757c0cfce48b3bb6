package io.vicinal.flink;

import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import io.vicinal.formats.mapping.UnavailableValue;
import java.io.Serializable;
import java.util.function.BiFunction;
import org.apache.arrow.memory.BufferAllocator;

/**
 * How a sink writes.
 *
 * @param target where to
 * @param batching what is sent together
 * @param patience how long a node may be away
 * @param unavailableValue Debezium's placeholder, which no row may have
 */
record SinkOptions(Target target, Batching batching, Patience patience, String unavailableValue)
    implements Serializable {
  SinkOptions(Target target, Batching batching, Patience patience) {
    this(target, batching, patience, UnavailableValue.DEFAULT);
  }

  /** A channel over a new connection, which is closed if the channel cannot be made. */
  Channel connect(
      BufferAllocator allocator, BiFunction<RemoteCollection, RetryingClient, Channel> channel) {
    ConnectionOptions connection =
        target.connection(patience.requestTimeout(), batching.maxInFlight());
    var client =
        new RetryingClient(target, patience, () -> RemoteDatabase.connect(connection, allocator));
    try {
      return client.attempt(collection -> channel.apply(collection, client));
    } catch (RuntimeException | Error e) {
      client.close();
      throw e;
    }
  }
}
