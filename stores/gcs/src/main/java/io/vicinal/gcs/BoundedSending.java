package io.vicinal.gcs;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.http.HttpClientConnection;
import org.apache.http.HttpException;
import org.apache.http.HttpRequest;
import org.apache.http.HttpResponse;
import org.apache.http.protocol.HttpContext;
import org.apache.http.protocol.HttpRequestExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Breaks the connection of a request that takes too long to send: writes have no timeout. */
final class BoundedSending extends HttpRequestExecutor {
  private static final Logger logger = LoggerFactory.getLogger(BoundedSending.class);

  private final Duration limit;

  BoundedSending(Duration limit) {
    this.limit = limit;
  }

  @Override
  protected HttpResponse doSendRequest(
      HttpRequest request, HttpClientConnection connection, HttpContext context)
      throws IOException, HttpException {
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    CompletableFuture<?> unused =
        sent.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(late -> shutDown(connection));
    try {
      return super.doSendRequest(request, connection, context);
    } finally {
      sent.complete(true);
    }
  }

  private static boolean shutDown(HttpClientConnection connection) {
    try {
      connection.shutdown();
    } catch (IOException e) {
      logger.warn("cannot break a stalled connection to Google Cloud Storage: {}", e.toString());
    }
    return false;
  }
}
