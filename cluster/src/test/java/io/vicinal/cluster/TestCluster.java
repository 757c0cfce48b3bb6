package io.vicinal.cluster;

import static org.awaitility.Awaitility.await;

import io.vicinal.cluster.assembly.NodeAssembly;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.arrow.memory.RootAllocator;
import org.apache.ratis.util.FileUtils;

/** The databases of some nodes in one process, with real logs. For one thread. */
public final class TestCluster implements AutoCloseable {
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  /** One for each task: they wait for each other. */
  public static final Executor THREADS = task -> new Thread(task).start();

  private final Path folder;
  private final ShardedOptions options;
  private final int replicas;
  private final BiFunction<String, ReplicatedLogs, ReplicatedLogs> decoration;
  private final Function<String, Optional<SharedLocation>> sharing;
  private final List<LogMember> members = new ArrayList<>();
  private final Map<String, List<String>> told = new ConcurrentHashMap<>();
  private final Map<String, StorageDirectory> disks = new ConcurrentHashMap<>();
  private final Map<String, ShardedDatabase> running = new ConcurrentHashMap<>();

  /** Starts three nodes, a, b and c, which keep their files in subfolders. */
  public TestCluster(Path folder, ShardedOptions options) {
    this(folder, options, 0);
  }

  /**
   * As above.
   *
   * @param replicas how many nodes have each shard; 0 for all
   */
  public TestCluster(Path folder, ShardedOptions options, int replicas) {
    this(folder, options, replicas, List.of("a", "b", "c"));
  }

  /** As above, with other nodes. */
  public TestCluster(Path folder, ShardedOptions options, int replicas, List<String> nodes) {
    this(folder, options, replicas, nodes, (node, logs) -> logs);
  }

  /** As above, with something around the logs of each node that starts. */
  public TestCluster(
      Path folder,
      ShardedOptions options,
      int replicas,
      List<String> nodes,
      BiFunction<String, ReplicatedLogs, ReplicatedLogs> decoration) {
    this(folder, options, replicas, nodes, decoration, node -> Optional.empty());
  }

  /** As above, with the store of shared segments that each node gets when it starts. */
  public TestCluster(
      Path folder,
      ShardedOptions options,
      int replicas,
      List<String> nodes,
      BiFunction<String, ReplicatedLogs, ReplicatedLogs> decoration,
      Function<String, Optional<SharedLocation>> sharing) {
    this.sharing = sharing;
    this.decoration = decoration;
    this.folder = folder;
    this.options = options;
    this.replicas = replicas;
    nodes.forEach(node -> members.add(member(node)));
    nodes.forEach(node -> told.put(node, nodes));
    start(nodes.toArray(String[]::new));
  }

  private static LogMember member(String node) {
    return new LogMember(node, "127.0.0.1", TestPorts.reserve());
  }

  /** A node that comes later, which alone is told of itself and the others. */
  public LogMember later(String node) {
    LogMember member = member(node);
    members.add(member);
    told.put(node, members.stream().map(LogMember::node).toList());
    return member;
  }

  /** Gives a node other members for its next start. */
  public void tell(String node, String... names) {
    told.put(node, List.of(names));
  }

  /** Gives a node another view of its directory for its next start. */
  public void mount(String node, StorageDirectory disk) {
    disks.put(node, disk);
  }

  /** Whether a node has files of any shard. */
  public boolean hasShardFiles(String node) {
    StorageDirectory home = FileSystemDirectory.open(folder.resolve(node));
    return home.subdirectories().stream()
        .filter(name -> name.startsWith(Catalog.DIRECTORY_PREFIX))
        .anyMatch(name -> !home.subdirectory(name).subdirectories().isEmpty());
  }

  /** Starts nodes beside each other, since one waits for another. */
  public void start(String... nodes) {
    List<CompletableFuture<Void>> starting = new ArrayList<>();
    for (String node : nodes) {
      starting.add(startLater(node));
    }
    starting.forEach(CompletableFuture::join);
  }

  /** Starts a node that may have to wait for others. */
  CompletableFuture<Void> startLater(String node) {
    return CompletableFuture.runAsync(() -> running.put(node, open(node)), THREADS);
  }

  /** Whether a node has got as far as to its own identity, with which it asks the others. */
  boolean hasAsked(String node) {
    return Files.exists(folder.resolve(node).resolve("node.json"));
  }

  /** Deletes everything that a stopped node has. */
  public void loseDirectory(String node) {
    try {
      FileUtils.deleteFully(folder.resolve(node).toFile());
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private ShardedDatabase open(String node) {
    List<String> names = Objects.requireNonNull(told.get(node));
    List<LogMember> known = members.stream().filter(each -> names.contains(each.node())).toList();
    Membership membership =
        new Membership("test", node, known, replicas, zone(node), Optional.empty());
    Path home = folder.resolve(node);
    NodeAssembly assembly =
        new NodeAssembly(options, membership, DatabaseThreads.start(options), sharing.apply(node));
    return new ShardedDatabase(
        assembly.start(
            disks.getOrDefault(node, FileSystemDirectory.open(home)),
            new RootAllocator(),
            file -> decoration.apply(node, assembly.startLogs(home, file))));
  }

  /** A node named as in "west-1" is in a zone. */
  private static String zone(String node) {
    return node.substring(0, Math.max(0, node.indexOf('-')));
  }

  /** The database of a node that runs. */
  public ShardedDatabase node(String node) {
    ShardedDatabase database = running.get(node);
    if (database == null) {
      throw new IllegalStateException(node + " does not run");
    }
    return database;
  }

  /** The node that leads the log of the first shard of the first collection. */
  public String leader() {
    ShardedDatabase any = running.values().iterator().next();
    return await()
        .atMost(PATIENCE)
        .until(() -> any.status().logs().get(1).leader().orElse(""), running::containsKey);
  }

  public void awaitCaughtUp(String node) {
    await().atMost(PATIENCE).until(node(node).status()::isCaughtUp);
  }

  public void stop(String node) {
    ShardedDatabase database = running.remove(node);
    if (database != null) {
      database.close();
    }
  }

  @Override
  public void close() {
    // One after the other, the last ones would wait to hand their logs over to nobody.
    Futures.forEach(List.copyOf(running.keySet()), this::stop, THREADS);
  }
}
