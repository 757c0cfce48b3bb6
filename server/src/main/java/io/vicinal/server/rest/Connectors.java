package io.vicinal.server.rest;

import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.rest.LingeringEndPoint.Limits;
import io.vicinal.server.tls.TlsIdentity;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Makes what REST listens with. */
final class Connectors {
  /** So many connections at once keep their thread between requests. */
  static final int MOST_LINGERING = 64;

  /** With longer pauses between its requests, a connection costs the node little anyway. */
  private static final Duration LINGER_TIME = Duration.ofMillis(20);

  private Connectors() {}

  static ServerConnector of(
      NodeConfiguration.Rest address, Optional<TlsIdentity> tls, Server server) {
    return of(address, tls, server, new Limits(new Semaphore(MOST_LINGERING), LINGER_TIME));
  }

  static ServerConnector of(
      NodeConfiguration.Rest address, Optional<TlsIdentity> tls, Server server, Limits lingering) {
    ServerConnector connector =
        new ServerConnector(server, protocols(tls)) {
          @Override
          protected SocketChannelEndPoint newEndPoint(
              SocketChannel channel, ManagedSelector selector, SelectionKey key) {
            SocketChannelEndPoint endPoint =
                new LingeringEndPoint(channel, selector, key, getScheduler(), lingering);
            endPoint.setIdleTimeout(getIdleTimeout());
            return endPoint;
          }
        };
    connector.setHost(address.host());
    connector.setPort(address.port());
    connector.setIdleTimeout(address.idleTimeout().toMillis());
    return connector;
  }

  private static ConnectionFactory[] protocols(Optional<TlsIdentity> tls) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setIdleTimeout(SteadyTimerEndPoint.REQUEST_TIMEOUT_MILLIS);
    // Nothing is ambiguous to the router, which splits a path before it decodes the parts.
    http.setUriCompliance(UriCompliance.LEGACY);
    if (tls.isEmpty()) {
      return new ConnectionFactory[] {new HttpConnectionFactory(http)};
    }
    SslContextFactory.Server context = new SslContextFactory.Server();
    context.setSslContext(tls.get().forRest());
    context.setNeedClientAuth(tls.get().asksClients());
    // Clients check that the name fits. Those that use the number of an address send none.
    http.addCustomizer(new SecureRequestCustomizer(false));
    return AbstractConnectionFactory.getFactories(context, new HttpConnectionFactory(http));
  }
}
