package io.vicinal.server.federation;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Daemons;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to another cluster. Calls go to one of its nodes until that fails or times out,
 * then to the next. Each cluster has threads of its own, so that one that hangs delays no other.
 * Thread safe.
 */
final class RemoteCluster {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);
  private static final int THREADS = 64;
  private static final int IDLE_SECONDS = 10;

  private final String name;
  private final Supplier<List<ConnectionOptions>> reread;
  private final ThreadPoolExecutor threads;
  private final Map<Integer, CompletableFuture<RemoteDatabase>> connections = new HashMap<>();
  private final AtomicInteger preferred = new AtomicInteger();

  /** Connections with a former key, which calls may still be using. */
  private final List<CompletableFuture<RemoteDatabase>> retired = new ArrayList<>();

  private volatile List<ConnectionOptions> nodes;

  /**
   * A cluster that is not connected yet.
   *
   * @param reread the same nodes, with the API key that its file has now
   */
  RemoteCluster(
      String name, List<ConnectionOptions> nodes, Supplier<List<ConnectionOptions>> reread) {
    this.reread = reread;
    this.name = name;
    this.nodes = nodes;
    this.threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named("vicinal-federation-" + name));
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Begins work that changes nothing. After the limit it is interrupted, and the result is a {@link
   * TimeoutException}.
   */
  <T> CompletableFuture<T> call(Duration limit, Function<RemoteDatabase, T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    AtomicInteger node = new AtomicInteger(preferred.get());
    TraceContext trace = TraceContext.current();
    Future<?> task = threads.submit(() -> trace.run(() -> run(work, node, result)));
    return result
        .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
        .whenComplete((value, failure) -> {
          if (failure instanceof TimeoutException) {
            passOver(node.get());
            task.cancel(true);
          }
        });
  }

  private <T> void run(
      Function<RemoteDatabase, T> work, AtomicInteger node, CompletableFuture<T> result) {
    for (int tried = 1; !result.isDone(); tried++) {
      List<ConnectionOptions> used = nodes;
      try {
        result.complete(work.apply(connection(node.get()).get()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        result.completeExceptionally(e);
      } catch (ExecutionException | RuntimeException | Error e) {
        Throwable cause =
            e instanceof ExecutionException ? Objects.requireNonNullElse(e.getCause(), e) : e;
        if (tried < nodes.size()
            && !result.isDone()
            && cause instanceof VicinalException known
            && known.category() == ErrorCategory.UNAVAILABLE) {
          node.set(passOver(node.get()));
        } else if (!hasNewKeyAfter(cause, used)) {
          result.completeExceptionally(cause);
        }
      }
    }
  }

  /** Whether a call failed for its key, and the file has another one by now. */
  private synchronized boolean hasNewKeyAfter(Throwable failure, List<ConnectionOptions> used) {
    if (!(failure instanceof VicinalException known && known.code() == ErrorCode.UNAUTHENTICATED)) {
      return false;
    }
    try {
      List<ConnectionOptions> latest = reread.get();
      if (!latest.equals(nodes)) {
        nodes = latest;
        retired.addAll(connections.values());
        connections.clear();
      }
    } catch (VicinalException e) {
      LOG.warn("the API key of cluster '{}' stays as it was: {}", name, e.getMessage());
    }
    return !used.equals(nodes);
  }

  private int passOver(int node) {
    int next = (node + 1) % nodes.size();
    preferred.compareAndSet(node, next);
    return next;
  }

  /** Made by a thread of its own: a handshake may take longer than any one call waits. */
  private synchronized CompletableFuture<RemoteDatabase> connection(int node) {
    if (threads.isShutdown()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is stopping");
    }
    CompletableFuture<RemoteDatabase> known = connections.get(node);
    if (known == null || known.isCompletedExceptionally()) {
      known =
          CompletableFuture.supplyAsync(
              () -> RemoteDatabase.connect(nodes.get(node)),
              task -> threads.getThreadFactory().newThread(task).start());
      connections.put(node, known);
    }
    return known;
  }

  void close() {
    threads.shutdownNow();
    try {
      if (!threads.awaitTermination(IDLE_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("calls of cluster '{}' still run; their connections are closed", name);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      retired.addAll(connections.values());
      for (CompletableFuture<RemoteDatabase> connection : retired) {
        CompletableFuture<?> unused = connection.thenAccept(this::disconnect);
      }
    }
  }

  private void disconnect(RemoteDatabase connection) {
    try {
      connection.close();
    } catch (RuntimeException e) {
      LOG.warn("closing a connection to cluster '{}' failed", name, e);
    }
  }
}
