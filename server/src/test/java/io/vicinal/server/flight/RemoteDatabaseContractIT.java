package io.vicinal.server.flight;

import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.WriteResult;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.scan.BatchSource;
import io.vicinal.testkit.VectorDatabaseContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.UUID;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** The contract of a database, over Flight. Fails if a batch leaks, on either side. */
public class RemoteDatabaseContractIT extends VectorDatabaseContract {
  /** Unlike a node, an embedded database closes a collection under its calls to alter it. */
  private static final RetryPolicy PATIENT =
      new RetryPolicy(
          20, Duration.ofMillis(5), Duration.ofSeconds(2), RetryPolicy.UnknownOutcome.FAIL);

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  @Override
  protected VectorDatabase open(Path directory) {
    BufferAllocator memory = opened(new RootAllocator());
    EmbeddedDatabase stored = opened(EmbeddedDatabase.open(directory, DatabaseOptions.DEFAULT));
    FlightService service =
        opened(FlightService.start(new Identified(stored), FlightOptions.loopback(0), memory));
    ConnectionOptions options = ConnectionOptions.of(addressOf(service.uri())).withRetry(PATIENT);
    return RemoteDatabase.connect(options, opened(new RootAllocator()));
  }

  @Override
  protected void release() {
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception e) {
        throw new AssertionError("a resource of the test could not be closed", e);
      }
    }
  }

  /** The address at which the client reaches a service. */
  protected String addressOf(String service) {
    return service;
  }

  protected final <T extends AutoCloseable> T opened(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Gives all collections one UUID, without which a client is told no schema ids. */
  private record Identified(VectorDatabase database) implements BatchDatabase {
    @Override
    public BatchCollection collection(String name) {
      return new IdentifiedCollection(BatchCollection.ofRecords(database.collection(name)));
    }
  }

  private record IdentifiedCollection(BatchCollection inner) implements BatchCollection {
    @Override
    public Optional<UUID> uuid() {
      return Optional.of(new UUID(0, 1));
    }

    @Override
    public VectorCollection collection() {
      return inner.collection();
    }

    @Override
    public BatchCollection atSchema(int id) {
      return new IdentifiedCollection(inner.atSchema(id));
    }

    @Override
    public int shards() {
      return inner.shards();
    }

    @Override
    public WriteResult write(VectorSchemaRoot batch) {
      return inner.write(batch);
    }

    @Override
    public BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator) {
      return inner.scan(shard, request, allocator);
    }
  }
}
