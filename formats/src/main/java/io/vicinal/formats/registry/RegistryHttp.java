package io.vicinal.formats.registry;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to a registry or its token endpoint, and parses the JSON responses. Follows
 * no redirect.
 */
final class RegistryHttp {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * What a server has answered.
   *
   * @param document empty for a body that is no JSON object, such as the page of a proxy
   */
  record Response(int status, Map<?, ?> document) {
    boolean deniesAccess() {
      return status == 401 || status == 403;
    }
  }

  private final HttpClient http;

  RegistryHttp(Optional<SSLContext> tls) {
    HttpClient.Builder client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    tls.ifPresent(client::sslContext);
    this.http = client.build();
  }

  /**
   * Waits for the response. The time limit of a request ends with the headers; this one includes
   * the body.
   *
   * @param server as errors call it
   */
  Response send(String server, HttpRequest.Builder request) {
    CompletableFuture<HttpResponse<byte[]>> pending =
        http.sendAsync(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofByteArray());
    try {
      HttpResponse<byte[]> response = pending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return new Response(response.statusCode(), document(response.body()));
    } catch (ExecutionException e) {
      String advice =
          e.getCause() instanceof SSLHandshakeException
              ? " (see the options '%s' and '%s')"
                  .formatted(RegistryOptions.TRUSTSTORE, RegistryOptions.KEYSTORE)
              : "";
      throw unavailable(server, "does not answer: " + e.getCause() + advice, e);
    } catch (TimeoutException e) {
      throw unavailable(server, "does not answer within " + TIMEOUT.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable(server, "had not answered when the wait was interrupted", e);
    } finally {
      pending.cancel(true);
    }
  }

  static VicinalException unavailable(String server, String problem, @Nullable Exception cause) {
    return new VicinalException(ErrorCode.UNAVAILABLE, server + " " + problem, cause);
  }

  private static Map<?, ?> document(byte[] body) {
    try {
      return PlainValues.fields("the answer", JsonValues.read(body));
    } catch (VicinalException none) {
      return Map.of();
    }
  }
}
