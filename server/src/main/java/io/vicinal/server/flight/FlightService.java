package io.vicinal.server.flight;

import io.grpc.netty.NettyServerBuilder;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.server.flight.call.BatchLoads;
import io.vicinal.server.flight.call.CallAdmission;
import io.vicinal.server.flight.call.CallDispatch;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.call.CallObserver;
import io.vicinal.server.flight.call.CallOrigin;
import io.vicinal.server.flight.call.ClientAddress;
import io.vicinal.server.flight.call.RunningCalls;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.collection.FlightAccess;
import io.vicinal.server.flight.scan.ScanStream;
import io.vicinal.server.health.ReadinessWatch;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.arrow.flight.FlightServer;
import org.apache.arrow.flight.Location;
import org.apache.arrow.memory.BufferAllocator;

/** A database served over Arrow Flight. Thread safe. */
public final class FlightService implements AutoCloseable, ReadinessWatch.Listener {

  /** Pings keep idle connections open through proxies, and find clients that vanished. */
  private static final long KEEP_ALIVE_SECONDS = 45;

  /** Longer than a client's JVM pauses. */
  private static final long PING_TIMEOUT_SECONDS = 300;

  /** How often clients may ping. gRPC's own limit of five minutes closes their connections. */
  private static final long LEAST_PING_MILLIS = 100;

  /**
   * The most calls that one connection has open. Each takes memory before any key is checked. A
   * gRPC client holds further calls back until one ends.
   */
  static final int MOST_CALLS_PER_CONNECTION = 4096;

  private final FlightServer server;
  private final FlightOptions options;
  private final BufferAllocator allocator;
  private final FlightThreads threads;
  private final RunningCalls calls;
  private final FlightConnections connections;
  private final ReadyTrailer ready;

  private FlightService(
      FlightServer server,
      FlightOptions options,
      BufferAllocator allocator,
      FlightThreads threads,
      RunningCalls calls,
      FlightConnections connections,
      ReadyTrailer ready) {
    this.server = server;
    this.options = options;
    this.allocator = allocator;
    this.threads = threads;
    this.calls = calls;
    this.connections = connections;
    this.ready = ready;
  }

  /**
   * As {@link #start(FlightAccess, FlightOptions, BufferAllocator, CallObserver, Admission)}, for
   * whoever calls, and unobserved.
   */
  public static FlightService start(
      BatchDatabase database, FlightOptions options, BufferAllocator parent) {
    return start(request -> database, options, parent, CallObserver.NONE);
  }

  /** Starts the service within the memory budget of the process. */
  public static FlightService start(
      FlightAccess access, FlightOptions options, BufferAllocator parent, CallObserver observer) {
    return start(access, options, parent, observer, new Admission(MemoryBudget.shared()));
  }

  /**
   * Listens, and serves until it is closed. The databases stay whose they are. Clients are told
   * that the node is not ready until {@link #keepConnections}.
   *
   * @param parent where batches live; the endpoint takes a child of it
   * @param observer is told about calls
   * @param admission to the memory for requests
   * @throws VicinalException {@link ErrorCode#ADDRESS_IN_USE} if something else listens there
   */
  public static FlightService start(
      FlightAccess access,
      FlightOptions options,
      BufferAllocator parent,
      CallObserver observer,
      Admission admission) {
    BufferAllocator allocator =
        parent.newChildAllocator("flight", BatchLoads.LISTENER, 0, Long.MAX_VALUE);
    FlightThreads threads = FlightThreads.start();
    RunningCalls calls = new RunningCalls(observer);
    AtomicReference<Location> location = new AtomicReference<>(location(options, options.port()));
    VicinalFlightProducer producer =
        new VicinalFlightProducer(
            access, options, allocator, threads, calls, location::get, admission);
    FlightServer.Builder builder =
        FlightServer.builder(
                allocator, Location.forGrpcInsecure(options.host(), options.port()), producer)
            .executor(threads.streams())
            // CallMemory has the limit, since gRPC enforces its own by a reset without a reason.
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .backpressureThreshold(ScanStream.backlogBytes(admission))
            .middleware(CallOrigin.key(), CallOrigin::onCallStarted);
    FlightConnections connections = new FlightConnections();
    ReadyTrailer ready = new ReadyTrailer();
    builder.transportHint(
        "grpc.builderConsumer",
        (Consumer<NettyServerBuilder>)
            grpc -> {
              configure(grpc, options, admission, threads);
              connections.install(grpc);
              grpc.intercept(ready);
            });
    FlightServer server = builder.build();
    FlightService endpoint =
        new FlightService(server, options, allocator, threads, calls, connections, ready);
    try {
      server.start();
    } catch (IOException e) {
      endpoint.close();
      throw refusal(options, e);
    }
    location.set(location(options, server.getPort()));

    return endpoint;
  }

  private static void configure(
      NettyServerBuilder grpc, FlightOptions options, Admission admission, FlightThreads threads) {
    new CallDispatch(threads.streams()).install(grpc);
    grpc.keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(LEAST_PING_MILLIS, TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .maxConcurrentCallsPerConnection(MOST_CALLS_PER_CONNECTION);
    grpc.addStreamTracerFactory(CallMemory.factory(admission, options.maxMessageBytes()));
    grpc.intercept(new CallAdmission(admission, options.maxMessageBytes()));
    grpc.intercept(new ClientAddress());
    // Flight's own way to have TLS reads the certificate once and for all.
    options.tls().ifPresent(tls -> grpc.sslContext(tls.forFlight()));
  }

  /** Where clients read a shard: where they are, if the node listens everywhere. */
  private static Location location(FlightOptions options, int port) {
    String host = options.advertisedHost();
    if (new InetSocketAddress(host, port).getAddress().isAnyLocalAddress()) {
      return Location.reuseConnection();
    }
    return options.tls().isPresent()
        ? Location.forGrpcTls(host, port)
        : Location.forGrpcInsecure(host, port);
  }

  /** The port it listens on. */
  public int port() {
    return server.getPort();
  }

  /** The address for clients, as in {@code grpc://127.0.0.1:8741}. */
  public String uri() {
    String host = options.advertisedHost();
    String scheme = options.tls().isPresent() ? "grpc+tls://" : "grpc://";
    return scheme + (host.contains(":") ? "[" + host + "]" : host) + ":" + port();
  }

  @Override
  public void announceUnready() {
    ready.set(false);
  }

  @Override
  public void endConnections() {
    connections.endAll();
  }

  @Override
  public void keepConnections() {
    ready.set(true);
  }

  /**
   * Refuses new calls and the next batches of streams, and waits for what runs. Batches of a stream
   * that are being applied are acknowledged; those behind them are not applied.
   *
   * @return whether all calls ended before the deadline
   */
  public boolean drain(Duration deadline) throws InterruptedException {
    announceUnready();
    return calls.stop(deadline);
  }

  /** Stops listening, gives calls three seconds, then ends them; idempotent. */
  @Override
  public void close() {
    try {
      closeServer();
      threads.shutDown();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      connections.close();
      allocator.close();
    }
  }

  private void closeServer() throws InterruptedException {
    try {
      server.close();
    } finally {
      // Before the threads end, which close what scans hold.
      calls.abandon();
    }
  }

  private static VicinalException refusal(FlightOptions options, IOException cause) {
    String address = options.host() + ":" + options.port();
    for (Throwable inner = cause; inner != null; inner = inner.getCause()) {
      if (inner instanceof BindException) {
        return new VicinalException(
            ErrorCode.ADDRESS_IN_USE,
            "cannot listen for Flight on "
                + address
                + ": "
                + inner.getMessage()
                + "; choose a free port with --flight-port (flight.port)",
            cause);
      }
    }
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION, "cannot listen for Flight on " + address, cause);
  }
}
