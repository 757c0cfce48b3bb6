package io.vicinal.server.cli.connection;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.TlsFiles;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.transport.ErrorHeader;
import io.vicinal.protocol.transport.Problem;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.protocol.transport.RateLimitHeaders;
import io.vicinal.protocol.transport.WarningHeader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Asks a running node over REST. */
public final class NodeClient {
  private static final String RETRY =
      "try again, and check that this is the REST port, not Flight's";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LONG_TIMEOUT = Duration.ofDays(7);
  private static final String SECURE = "https";

  private final URI node;
  private final Optional<String> apiKey;
  private final Duration timeout;
  private final HttpClient http;
  private final Consumer<String> warnings;

  private NodeClient(
      URI node,
      Optional<String> apiKey,
      Duration timeout,
      HttpClient http,
      Consumer<String> warnings) {
    this.node = node;
    this.apiKey = apiKey;
    this.timeout = timeout;
    this.http = http;
    this.warnings = warnings;
  }

  /**
   * A client of the node at an address such as {@code http://127.0.0.1:8740}, or {@code
   * https://node:8740} with the files that {@link TlsFiles} describes.
   *
   * @param apiKey sent with every request, if there is one
   * @param warnings takes those of successful responses
   */
  static NodeClient of(String address, Optional<String> apiKey, Consumer<String> warnings) {
    apiKey.ifPresent(ConnectionOptions::requirePrintableKey);
    try {
      URI uri = new URI(address);
      boolean known = "http".equals(uri.getScheme()) || SECURE.equals(uri.getScheme());
      if (known && uri.getHost() != null) {
        return new NodeClient(uri, apiKey, TIMEOUT, http(uri, apiKey), warnings);
      }
    } catch (URISyntaxException e) {
      throw refusal(address, e);
    }
    throw refusal(address, null);
  }

  private static HttpClient http(URI node, Optional<String> apiKey) {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
    if (SECURE.equals(node.getScheme())) {
      return builder.sslContext(ClientTls.context(TlsFiles.of(node))).build();
    }
    apiKey.ifPresent(key -> ConnectionOptions.requireProtectedKey(node, SECURE));
    return builder.build();
  }

  /** The same for what reads or writes all of a collection: it takes as long as it takes. */
  public NodeClient patient() {
    return new NodeClient(node, apiKey, LONG_TIMEOUT, http, warnings);
  }

  /** The address of Arrow Flight on the same node. */
  String flightUri(int port) {
    String query = node.getRawQuery() == null ? "" : "?" + node.getRawQuery();
    String scheme = SECURE.equals(node.getScheme()) ? "grpc+tls://" : "grpc://";
    return scheme + node.getHost() + ":" + port + query;
  }

  /** Sends a GET, and parses the response. */
  public <T> T get(String path, Class<T> answer) {
    return send(request(path).GET().build(), answer);
  }

  /** Posts a JSON document, and parses the response. */
  public <T> T post(String path, Object body, Class<T> answer) {
    return send(request(path).POST(BodyPublishers.ofByteArray(Json.write(body))).build(), answer);
  }

  /** Posts a request that changes nothing, so that a lost answer is no unknown outcome. */
  public JsonNode query(String path, Object body) {
    try {
      return post(path, body, JsonNode.class);
    } catch (VicinalException e) {
      throw e.code() != ErrorCode.UNKNOWN_OUTCOME
          ? e
          : new VicinalException(
              ErrorCode.UNAVAILABLE, "POST " + path + " at " + node + ": no response; " + RETRY, e);
    }
  }

  /** Sends a DELETE, and parses the response. */
  public <T> T delete(String path, Class<T> answer) {
    return send(request(path).DELETE().build(), answer);
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve(path)).timeout(timeout);
    request.header(ProtocolVersion.HEADER, ProtocolVersion.CURRENT.headerValue());
    apiKey.ifPresent(key -> request.header("Authorization", "Bearer " + key));
    return request;
  }

  private <T> T send(HttpRequest request, Class<T> answer) {
    HttpResponse<byte[]> response = sendWithinRateLimit(request);
    if (response.statusCode() < 300) {
      response.headers().allValues(WarningHeader.NAME).forEach(warnings);
      return Json.readResponse(response.body(), answer);
    }
    String type = response.headers().firstValue("content-type").orElse("");
    if (!type.startsWith(Problem.MEDIA_TYPE)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "what answers at " + node + " is no Vicinal node (status " + response.statusCode() + ")");
    }
    Problem problem = Json.readResponse(response.body(), Problem.class);
    throw new VicinalException(
        ErrorHeader.parse(problem.code()).orElse(ErrorCode.INTERNAL), problem.detail());
  }

  private HttpResponse<byte[]> sendWithinRateLimit(HttpRequest request) {
    while (true) {
      HttpResponse<byte[]> response = send(request);
      Optional<Duration> pause =
          response
              .headers()
              .firstValue(RateLimitHeaders.RETRY_AFTER_MILLIS)
              .flatMap(RateLimitHeaders::retryAfter);
      if (pause.isEmpty() || Thread.currentThread().isInterrupted()) {
        return response;
      }
      LockSupport.parkNanos(pause.get().toNanos());
    }
  }

  private HttpResponse<byte[]> send(HttpRequest request) {
    try {
      return exchange(request);
    } catch (ConnectException | HttpConnectTimeoutException e) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "nothing answers at " + node + "; expected a node that serves REST there (--node)",
          e);
    } catch (SSLHandshakeException e) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "no connection over TLS to "
              + node
              + " ("
              + e.getMessage()
              + "); if the node's certificate is not trusted, add ?authorities=FILE to --node;"
              + " see docs/operations/security.md",
          e);
    } catch (IOException e) {
      throw unanswered(request, e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unanswered(request, "interrupted", e);
    }
  }

  /** The timeout of a request ends at the response's headers, so the body gets as long again. */
  private HttpResponse<byte[]> exchange(HttpRequest request)
      throws IOException, InterruptedException {
    Future<HttpResponse<byte[]>> response = http.sendAsync(request, BodyHandlers.ofByteArray());
    try {
      return response.get(timeout.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("the response did not end in time", e);
    } finally {
      response.cancel(true);
    }
  }

  /** The node may have done what it was asked for, or do it yet, unless it was to read only. */
  private VicinalException unanswered(
      HttpRequest request, @Nullable String reason, Exception cause) {
    String what =
        request.method()
            + " "
            + request.uri().getPath()
            + " at "
            + node
            + ": no response ("
            + reason;
    return request.method().equals("GET")
        ? new VicinalException(ErrorCode.UNAVAILABLE, what + "); " + RETRY, cause)
        : new VicinalException(
            ErrorCode.UNKNOWN_OUTCOME,
            what + "); it may have happened: look before you try again",
            cause);
  }

  private static VicinalException refusal(String address, @Nullable Throwable cause) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "node '" + address + "'; expected an address such as http://127.0.0.1:8740",
        cause);
  }
}
