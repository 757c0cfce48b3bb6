package io.vicinal.server.flight;

import io.vicinal.server.TestNode;
import io.vicinal.testkit.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The contract of a database, over Flight to one of three nodes that replicate every shard. */
class ThreeNodesContractIT extends RemoteDatabaseContractIT {
  private static final List<String> NAMES = List.of("a", "b", "c");

  /** A node is started only once a majority runs, so all start at the same time. */
  @Override
  protected List<TestNode> start(Path folder) {
    String members =
        NAMES.stream()
            .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
            .collect(Collectors.joining(",", "cluster.members=", ""));
    List<CompletableFuture<TestNode>> starting =
        NAMES.stream()
            .map(name ->
                CompletableFuture.supplyAsync(
                    () -> TestNode.start(folder.resolve(name), members, "cluster.node=" + name),
                    task -> new Thread(task, name).start()))
            .toList();
    return starting.stream().map(CompletableFuture::join).toList();
  }

  @Override
  protected int shards() {
    return 2;
  }
}
