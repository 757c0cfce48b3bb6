package io.vicinal.server.cli.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.protocol.cluster.NodeResponse;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.logging.NodeLogging;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Connects a command over Arrow Flight, for whole collections (decision 0041). */
public final class FlightTarget {
  /** A snapshot is made, or a batch indexed, within this time. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

  @Option(
      names = "--uri",
      paramLabel = "URI",
      description =
          "The Flight address, in place of --node: grpc://host:port, with ,host:port for each"
              + " further node, or grpc+tls://host:port?authorities=FILE. Default: the host of"
              + " --node, with the Flight port that the node reports.")
  private @Nullable String uri;

  /** Connects to the given address, or else to the node that serves REST. */
  public RemoteDatabase connect(NodeTarget node) {
    NodeLogging.configure(new NodeConfiguration.Log(LogFormat.TEXT, LogLevel.WARN));
    String given = uri;
    if (given != null) {
      return RemoteDatabase.connect(node.usage(() -> options(given, node)));
    }
    NodeClient rest = node.client();
    String reported = rest.flightUri(rest.get("/v1/node", NodeResponse.class).flightPort());
    try {
      return RemoteDatabase.connect(options(reported, node));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
      throw new VicinalException(
          e.code(), e.getMessage() + ". If Flight is mapped to another address, pass --uri", e);
    }
  }

  private static ConnectionOptions options(String address, NodeTarget node) {
    ConnectionOptions options = ConnectionOptions.of(address).withRequestTimeout(REQUEST_TIMEOUT);
    return node.apiKey().map(options::withApiKey).orElse(options);
  }
}
