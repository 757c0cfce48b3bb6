package io.vicinal.spark.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RetryPolicy;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * How a node is reached, in a form that travels to executors.
 *
 * @param uri {@code grpc://host:port}
 * @param apiKey sent with every request, if there is one
 * @param requestTimeoutSeconds the longest time that a single request may take, and that a node may
 *     be silent while it owes an answer
 * @param requestAttempts how often a request is made while the node is unavailable
 */
public record ConnectionSettings(
    String uri, @Nullable String apiKey, int requestTimeoutSeconds, int requestAttempts)
    implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final int LONGEST_TIMEOUT_SECONDS = 86_400;
  private static final int MOST_ATTEMPTS = 10_000;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  /** The settings in a catalog's, a reader's or a writer's options. */
  public static ConnectionSettings of(CaseInsensitiveStringMap options) {
    return new ConnectionSettings(
        TableOption.URI.require(options, "grpc://127.0.0.1:8741"),
        findApiKey(options).orElse(null),
        TableOption.REQUEST_TIMEOUT.findPositive(options, LONGEST_TIMEOUT_SECONDS).orElseThrow(),
        TableOption.REQUEST_ATTEMPTS.findPositive(options, MOST_ATTEMPTS).orElseThrow());
  }

  private static Optional<String> findApiKey(CaseInsensitiveStringMap options) {
    Optional<String> key = TableOption.API_KEY.find(options);
    // An empty key withdraws one that a configuration file has set.
    return key.filter(set -> !set.isEmpty())
        .or(() -> TableOption.API_KEY_FILE.find(options).map(ConnectionSettings::readApiKey))
        .or(() -> key);
  }

  private static String readApiKey(String file) {
    String refusal =
        "option 'api-key-file' is '%s', which %s; expected a file on the driver with one API key";
    String key;
    try {
      key = Files.readString(Path.of(file)).strip();
    } catch (IOException | InvalidPathException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, refusal.formatted(file, "cannot be read: " + e), e);
    }
    if (key.lines().count() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          refusal.formatted(file, "has " + key.lines().count() + " lines"));
    }
    return key;
  }

  /** These settings for another node. */
  public ConnectionSettings at(String otherUri) {
    return new ConnectionSettings(otherUri, apiKey, requestTimeoutSeconds, requestAttempts);
  }

  /** How requests are made again. */
  public RetryPolicy retry() {
    RetryPolicy usual = RetryPolicy.DEFAULT;
    return new RetryPolicy(
        requestAttempts, usual.firstPause(), LONGEST_PAUSE, usual.unknownOutcome());
  }

  ConnectionOptions toOptions() {
    ConnectionOptions options =
        ConnectionOptions.of(uri)
            .withRequestTimeout(Duration.ofSeconds(requestTimeoutSeconds))
            .withRetry(retry());
    return apiKey == null ? options : options.withApiKey(apiKey);
  }

  /** Everything but the key. */
  @Override
  public String toString() {
    return uri + (apiKey == null ? "" : " with an API key");
  }
}
