package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.health.Readiness;
import io.vicinal.server.health.ReadinessWatch;
import io.vicinal.server.logging.AccessLog;
import io.vicinal.server.metrics.NodeMetrics;
import io.vicinal.server.tls.TlsIdentity;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** A database served over REST, with what operators ask for. Thread safe. */
public final class RestService implements AutoCloseable, ReadinessWatch.Listener {
  /** Each request has a thread, however slowly its client sends or reads. */
  static final int MAX_REQUESTS = 1024;

  /** For Jetty itself, for probes and metrics, and to refuse the requests beyond. */
  private static final int SPARE_THREADS = 128;

  private final NodeConfiguration.Rest configuration;
  private final Optional<TlsIdentity> tls;
  private final RouteHandler handler;
  private final Server server;
  private final ServerConnector connector;

  private RestService(
      NodeConfiguration.Rest configuration, Optional<TlsIdentity> tls, RouteHandler handler) {
    this.configuration = configuration;
    this.tls = tls;
    this.handler = handler;
    QueuedThreadPool threads =
        new QueuedThreadPool(MAX_REQUESTS + Connectors.MOST_LINGERING + SPARE_THREADS);
    threads.setName("rest");
    this.server = new Server(threads);
    this.connector = Connectors.of(configuration, tls, server);
    server.addConnector(connector);
    server.setHandler(handler);
    server.setErrorHandler(new BrokenRequests());
  }

  /**
   * Listens, and serves until it is closed.
   *
   * @param tls how the node proves who it is; empty for plain connections
   * @param served what requests are about
   * @throws VicinalException {@link ErrorCode#ADDRESS_IN_USE} if something else listens there
   */
  public static RestService start(
      NodeConfiguration.Rest configuration,
      Optional<TlsIdentity> tls,
      Served served,
      Readiness readiness,
      NodeMetrics metrics,
      AccessLog log) {
    List<Route> routes = routes(configuration, served, readiness, metrics);
    RestService service =
        new RestService(
            configuration, tls, new RouteHandler(routes, configuration, served, metrics, log));
    try {
      service.connector.open();
      LifeCycle.start(service.server);
    } catch (IOException | RuntimeException e) {
      service.connector.close();
      service.close();
      throw refusal(configuration, e);
    }
    return service;
  }

  static List<Route> routes(
      NodeConfiguration.Rest configuration,
      Served served,
      Readiness readiness,
      NodeMetrics metrics) {
    return Stream.of(
            new CollectionRoutes(
                    served.database(), () -> served.admin().get().shared().requireStore())
                .routes(),
            new RecordRoutes(
                    served.database(), served.models(), served.schemas(), configuration.scanLimit())
                .routes(),
            new SearchRoutes(served.database()).routes(),
            new SnapshotRoutes(served.database()).routes(),
            new BackupRoutes(served.database(), served.backups()).routes(),
            new AliasRoutes(() -> served.admin().get().aliases(), served.keys()).routes(),
            new ClusterBackupRoutes(served.backups(), served.keys()).routes(),
            new JobRoutes(() -> served.admin().get().jobs()).routes(),
            new PurgeRoutes(served.database(), served.admin(), served.backups()).routes(),
            new StandbyRoutes(served.admin()).routes(),
            new BackfillRoutes(served.database(), served.backfills()).routes(),
            new ModelRoutes(served.database(), served.modelChanges()).routes(),
            new DroppedRoutes(served.database()).routes(),
            new SampleRoutes(served.database()).routes(),
            new WriterRoutes(served.database(), served.admin()).routes(),
            new RecallRoutes(served.database(), () -> metrics.observedRecall()).routes(),
            ConsoleRoutes.routes(),
            new KeyRoutes(served.keys(), () -> served.admin().get().aliases()).routes(),
            new ClusterRoutes(served.cluster(), served.admin()).routes(),
            new ScrubRoutes(() -> served.admin().get().status()).routes(),
            new OperationRoutes(readiness, metrics, served.flightPort()).routes())
        .flatMap(List::stream)
        .toList();
  }

  /** The port it listens on. */
  public int port() {
    return connector.getLocalPort();
  }

  /** The address for clients, as in {@code http://127.0.0.1:8740}. */
  public String uri() {
    String host = configuration.host();
    String scheme = tls.isPresent() ? "https://" : "http://";
    return scheme + (host.contains(":") ? "[" + host + "]" : host) + ":" + port();
  }

  /** Each ends with its next response: closing an idle one would race with a request on its way. */
  @Override
  public void endConnections() {
    handler.keepAlive(false);
  }

  @Override
  public void keepConnections() {
    handler.keepAlive(true);
  }

  /** Refuses new requests for data from now on. Health and metrics are still answered. */
  public void refuseRequests() {
    handler.refuseRequests();
  }

  /** Waits for the requests that run; says whether all ended before the deadline. */
  public boolean awaitRequests(Duration deadline) throws InterruptedException {
    return handler.awaitRequests(deadline);
  }

  /** Stops listening and ends what still runs; idempotent. */
  @Override
  public void close() {
    LifeCycle.stop(server);
  }

  private static VicinalException refusal(NodeConfiguration.Rest rest, Exception cause) {
    String address = rest.host() + ":" + rest.port();
    if (cause.getCause() instanceof BindException) {
      return new VicinalException(
          ErrorCode.ADDRESS_IN_USE,
          "cannot listen for REST on "
              + address
              + ": the address is in use; choose a free port with --port (rest.port)",
          cause);
    }
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "cannot listen for REST on " + address + " (" + cause.getMessage() + ")",
        cause);
  }
}
