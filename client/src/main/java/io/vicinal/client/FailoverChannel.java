package io.vicinal.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends calls to one node at a time, and connects anew when that node fails: to the next address,
 * or to the only one, where a load balancer may choose another node. It repeats no call. Calls in
 * flight stay on their connection, which closes after the last of them.
 *
 * <p>A node that is unready but serves is left only for one that a probe has found ready, since it
 * may be the last that runs.
 *
 * <p>Thread safe. The monitor guards the fields, and is not held while waiting for the network.
 */
final class FailoverChannel extends ManagedChannel {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverChannel.class);

  /** An error that all nodes give, as for a lost shard, must not cost a handshake for each call. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A node that says it is ready is left after so many failures in a row. */
  private static final int MOST_FAILURES = 3;

  /**
   * Where this process last turned, for each list of several nodes. Connectors replace their client
   * after an error, and the new one must not begin with the node that has just failed.
   */
  private static final Map<List<URI>, Integer> LAST_CHOSEN = new ConcurrentHashMap<>();

  private final ConnectionOptions options;
  private final ChannelFactory factory;
  private final ConnectionThreads threads;
  private final List<URI> nodes;
  private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
  private final Set<Integer> olderNodes = ConcurrentHashMap.newKeySet();
  private Route current;
  private long nextFailoverNanos;
  private long nextProbeNanos;
  private boolean probing;
  private boolean shutDown;

  FailoverChannel(ConnectionOptions options, ChannelFactory factory, ConnectionThreads threads) {
    this.options = options;
    this.factory = factory;
    this.threads = threads;
    this.nodes = factory.nodes();
    this.nextFailoverNanos = System.nanoTime();
    this.nextProbeNanos = nextFailoverNanos;
    this.current = open(LAST_CHOSEN.getOrDefault(nodes, 0));
  }

  /** One connection to one node. */
  final class Route {
    private final int node;
    private final boolean pingsRarely;
    private final ManagedChannel channel;

    /** Counts the calls, and one more until the route is given up. */
    private final AtomicInteger users = new AtomicInteger(1);

    /** Since the last success. Calls that fail together count once. */
    private final AtomicInteger failures = new AtomicInteger();

    private volatile boolean late;

    private Route(int node, boolean pingsRarely, ManagedChannel channel) {
      this.node = node;
      this.pingsRarely = pingsRarely;
      this.channel = channel;
    }

    URI address() {
      return nodes.get(node);
    }

    /** Sends later calls to the next address. Calls that fail together move on only once. */
    void failOver() {
      replace(this, (node + 1) % nodes.size());
    }

    private void release() {
      if (users.decrementAndGet() == 0) {
        channel.shutdownNow();
      }
    }
  }

  /** The route of a call that begins now. */
  synchronized Route current() {
    return current;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions callOptions) {
    Route route = acquire();
    int failuresBefore = route.failures.get();
    return new SimpleForwardingClientCall<>(route.channel.newCall(method, callOptions)) {
      @Override
      public void start(Listener<A> caller, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(caller) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                try {
                  // First, so that the caller's next attempt takes the new route.
                  ended(route, failuresBefore, status, trailers);
                } finally {
                  route.release();
                  super.onClose(status, trailers);
                }
              }
            },
            headers);
      }
    };
  }

  private synchronized Route acquire() {
    current.users.incrementAndGet();
    return current;
  }

  private void ended(Route route, int failuresBefore, Status status, Metadata trailers) {
    switch (NodeHealth.of(status, trailers)) {
      case UNREACHABLE -> route.failOver();
      case FAILING -> {
        failOverUnlessJustDone(route);
        probeInBackground(route);
      }
      case LATE -> {
        route.late = true;
        failed(route, failuresBefore);
      }
      case DOUBTFUL -> failed(route, failuresBefore);
      case UNREADY -> probeInBackground(route);
      case READY -> {
        if (status.isOk()) {
          route.failures.set(0);
          noteRelease(route, trailers);
        }
      }
    }
  }

  private void noteRelease(Route route, Metadata trailers) {
    if (!NodeHealth.isOlderNode(trailers)) {
      olderNodes.remove(route.node);
    } else if (!route.pingsRarely) {
      olderNodes.add(route.node);
      replace(route, route.node);
    }
  }

  private void failed(Route route, int failuresBefore) {
    route.failures.compareAndSet(failuresBefore, failuresBefore + 1);
    if (route.failures.get() < MOST_FAILURES) {
      return;
    }
    if (nodes.size() == 1) {
      failOverUnlessJustDone(route);
    } else {
      probeInBackground(route);
    }
  }

  /**
   * Leaves a node that has missed a deadline, if it answers no probe either. The caller waits for
   * that, since its request would wait much longer for a paused node.
   */
  void verifyLateNode() {
    Route route = current();
    if (!route.late) {
      return;
    }
    long millis = Math.min(NodeProbe.TIMEOUT_MILLIS, options.requestTimeout().toMillis());
    NodeHealth health = probe(route, route.node, millis);
    if (health == NodeHealth.READY || health == NodeHealth.UNREADY) {
      route.late = false;
    } else if (!Thread.currentThread().isInterrupted()) {
      route.failOver();
    }
  }

  private synchronized void failOverUnlessJustDone(Route route) {
    long now = System.nanoTime();
    if (isCurrent(route) && now - nextFailoverNanos >= 0) {
      nextFailoverNanos = now + PAUSE_NANOS;
      route.failOver();
    }
  }

  /** With one address, the unready node itself ends the connection. */
  private synchronized void probeInBackground(Route route) {
    boolean due = !probing && System.nanoTime() - nextProbeNanos >= 0;
    if (due && nodes.size() > 1 && isCurrent(route)) {
      probing = true;
      // A node that keeps failing is asked last, since it says that it is ready.
      int first = route.failures.get() < MOST_FAILURES ? route.node : route.node + 1;
      threads.execute(() -> {
        try {
          chooseNode(route, first);
        } finally {
          probed();
        }
      });
    }
  }

  private synchronized void probed() {
    probing = false;
    nextProbeNanos = System.nanoTime() + PAUSE_NANOS;
  }

  /**
   * Of several nodes, turns to the first that is ready, or else to the first that serves. An
   * interrupt ends the probes, and stays set.
   */
  void chooseNode() {
    if (nodes.size() > 1) {
      Route route = current();
      chooseNode(route, route.node);
    }
  }

  private void chooseNode(Route from, int first) {
    int chosen = -1;
    for (int step = 0; step < nodes.size() && !Thread.currentThread().isInterrupted(); step++) {
      int node = (first + step) % nodes.size();
      NodeHealth health = probe(from, node, NodeProbe.TIMEOUT_MILLIS);
      if (health == NodeHealth.READY) {
        chosen = node;
        break;
      }
      if (health == NodeHealth.UNREADY && chosen < 0) {
        chosen = node;
      }
    }
    if (chosen >= 0 && chosen != from.node) {
      replace(from, chosen);
    }
  }

  /** Empty if there is nothing left to choose. */
  private synchronized Optional<Route> openProbe(Route from, int node) {
    if (!isCurrent(from)) {
      return Optional.empty();
    }
    return Optional.of(node == from.node ? acquire() : open(node));
  }

  private NodeHealth probe(Route from, int node, long timeoutMillis) {
    return openProbe(from, node)
        .map(route -> probe(route, timeoutMillis))
        .orElse(NodeHealth.UNREACHABLE);
  }

  private NodeHealth probe(Route route, long timeoutMillis) {
    try {
      return NodeProbe.ask(route.channel, options, timeoutMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return NodeHealth.UNREACHABLE;
    } finally {
      route.release();
    }
  }

  private synchronized void replace(Route former, int node) {
    if (!isCurrent(former)) {
      return;
    }
    current = open(node);
    former.release();
    if (node != former.node) {
      LAST_CHOSEN.put(nodes, node);
      LOG.info("{} is unavailable or not ready; using {}", former.address(), current.address());
    }
  }

  private boolean isCurrent(Route route) {
    return route == current && !shutDown;
  }

  private Route open(int node) {
    boolean pingsRarely = olderNodes.contains(node);
    ManagedChannel channel = factory.build(node, pingsRarely, threads);
    channels.removeIf(ManagedChannel::isTerminated);
    channels.add(channel);
    return new Route(node, pingsRarely, channel);
  }

  @Override
  public String authority() {
    return current().channel.authority();
  }

  @Override
  public synchronized ManagedChannel shutdown() {
    shutDown = true;
    channels.forEach(ManagedChannel::shutdown);
    return this;
  }

  @Override
  public synchronized ManagedChannel shutdownNow() {
    shutDown = true;
    channels.forEach(ManagedChannel::shutdownNow);
    return this;
  }

  @Override
  public synchronized boolean isShutdown() {
    return shutDown;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown() && channels.stream().allMatch(ManagedChannel::isTerminated);
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    long end = System.nanoTime() + unit.toNanos(timeout);
    for (ManagedChannel channel : channels) {
      channel.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    return isTerminated();
  }
}
