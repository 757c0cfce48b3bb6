package io.vicinal.server.flight;

import io.vicinal.api.VectorDatabase;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.VectorDatabaseContract;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of a database, over Flight to a real node with default settings. The tests share the
 * node, and each has a client of its own, which must leak no batch.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class RemoteDatabaseContractIT extends VectorDatabaseContract {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private List<TestNode> nodes = List.of();

  /** Starts the nodes. The clients talk to the first. */
  protected List<TestNode> start(Path folder) {
    return List.of(TestNode.start(folder));
  }

  @BeforeAll
  final void startNodes(@TempDir Path folder) {
    nodes = start(folder);
  }

  @AfterAll
  final void stopNodes() {
    nodes.forEach(TestNode::close);
  }

  @Override
  protected VectorDatabase open(Path directory) {
    ConnectionOptions options = ConnectionOptions.of(addressOf(nodes.get(0).node().flightUri()));
    return RemoteDatabase.connect(options, opened(new RootAllocator()));
  }

  @Override
  protected void release() {
    try (RemoteDatabase database = nodes.get(0).connect()) {
      database.collectionNames().forEach(database::dropCollectionPermanently);
    }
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
}
