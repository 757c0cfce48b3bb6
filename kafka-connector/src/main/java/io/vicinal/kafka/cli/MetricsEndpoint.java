package io.vicinal.kafka.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;

/** Serves {@code /metrics} to Prometheus. */
final class MetricsEndpoint implements AutoCloseable {
  private static final String PATH = "/metrics";

  private final HttpServer server;

  private MetricsEndpoint(HttpServer server) {
    this.server = server;
  }

  /**
   * Starts to listen.
   *
   * @throws VicinalException {@link ErrorCode#ADDRESS_IN_USE} if it cannot
   */
  static MetricsEndpoint start(InetSocketAddress address, IngestMetrics metrics) {
    try {
      HttpServer server = HttpServer.create(address, 0);
      ExpositionFormats formats = ExpositionFormats.init();
      server.createContext(PATH, exchange -> answer(exchange, formats, metrics));
      server.start();
      return new MetricsEndpoint(server);
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.ADDRESS_IN_USE,
          "metrics at %s: %s; expected a free port of this machine"
              .formatted(address, e.getMessage()),
          e);
    }
  }

  String uri() {
    InetSocketAddress address = server.getAddress();
    return "http://" + address.getHostString() + ":" + address.getPort() + PATH;
  }

  private static void answer(
      HttpExchange exchange, ExpositionFormats formats, IngestMetrics metrics) throws IOException {
    try (exchange) {
      ExpositionFormatWriter writer =
          formats.findWriter(exchange.getRequestHeaders().getFirst("Accept"));
      exchange.getResponseHeaders().set("Content-Type", writer.getContentType());
      exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, 0);
      writer.write(exchange.getResponseBody(), metrics.scrape());
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
