package io.vicinal.server.chaos;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.LogMember;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;

/**
 * A node in the process of the trial, whose clients call its database without a network. Its files
 * and its connections to the other nodes are real. Code that is compiled once serves all nodes and
 * outlasts their restarts, so that a trial gets through many more calls than on processes.
 */
final class LocalMember implements Member {
  private static final CompletableFuture<@Nullable ShardedDatabase> STOPPED =
      CompletableFuture.completedFuture(null);

  private final Network network;
  private final int number;
  private final Path folder;
  private volatile CompletableFuture<@Nullable ShardedDatabase> database = STOPPED;

  /** A node that does not run. */
  LocalMember(Network network, int number, Path folder) {
    this.network = network;
    this.number = number;
    this.folder = folder;
  }

  @Override
  public Path data() {
    return folder.resolve("data");
  }

  @Override
  public void start() throws IOException {
    network.attach(number);
    // It opens when more than half of the nodes are there.
    database = CompletableFuture.supplyAsync(this::open, task -> new Thread(task).start());
  }

  private ShardedDatabase open() {
    // No hosts file is its own, so it is told addresses. Ratis keeps those that it hears first.
    List<LogMember> members =
        IntStream.range(0, network.nodes())
            .mapToObj(node ->
                new LogMember(
                    Network.name(node), network.address(number, node), network.ports(node).log()))
            .toList();
    Membership membership =
        new Membership("chaos", toString(), members, REPLICAS, "", Optional.empty());
    return ShardedDatabase.open(data(), ShardedOptions.DEFAULT, membership, new RootAllocator());
  }

  /** Throws what its start has failed with. */
  private Optional<ShardedDatabase> running() {
    return Optional.ofNullable(database.getNow(null));
  }

  @Override
  public boolean isListening() {
    return running().isPresent();
  }

  @Override
  public boolean isReady() {
    return running().filter(each -> each.status().isCaughtUp()).isPresent();
  }

  @Override
  public VectorDatabase connect() {
    return proxy(
        VectorDatabase.class,
        (client, method, arguments) ->
            switch (method.getName()) {
              case "collection" -> collection((String) arguments[0]);
              case "close" -> null;
              default -> call(requireRunning(), method, arguments);
            });
  }

  @Override
  public VectorDatabase connectPatiently() {
    return connect();
  }

  /** The collection of whichever database is open when it is called. */
  private VectorCollection collection(String name) {
    return proxy(
        VectorCollection.class,
        (handle, method, arguments) -> call(requireRunning().collection(name), method, arguments));
  }

  private ShardedDatabase requireRunning() {
    return running()
        .orElseThrow(() -> new VicinalException(ErrorCode.UNAVAILABLE, this + " does not run"));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  @Override
  public void stop() throws IOException {
    close();
    network.detach(number);
  }

  /** Threads cannot be killed. */
  @Override
  public void kill() throws IOException {
    stop();
  }

  /** They cannot be told from those of the other nodes, so the first node says it for all. */
  @Override
  public void printThreads() {
    if (number == 0) {
      Thread.getAllStackTraces()
          .forEach((thread, stack) -> {
            System.err.println(thread);
            Stream.of(stack).forEach(frame -> System.err.println("\tat " + frame));
          });
    }
  }

  /** One that is still starting is closed when it has opened. One that failed to has said so. */
  @Override
  public void close() {
    CompletableFuture<@Nullable ShardedDatabase> last = database;
    database = STOPPED;
    CompletableFuture<Void> closed =
        last.exceptionally(failure -> null)
            .thenAccept(open -> Optional.ofNullable(open).ifPresent(ShardedDatabase::close));
    closed.getNow(null);
  }

  @Override
  public String toString() {
    return Network.name(number);
  }
}
