package io.vicinal.gcs;

import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.apache.v2.ApacheHttpTransport;
import com.google.api.gax.paging.Page;
import com.google.api.gax.retrying.BasicResultRetryAlgorithm;
import com.google.api.gax.retrying.ResultRetryAlgorithm;
import com.google.api.gax.retrying.RetrySettings;
import com.google.auth.Credentials;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import com.google.cloud.NoCredentials;
import com.google.cloud.http.HttpTransportOptions;
import com.google.cloud.storage.Blob;
import com.google.cloud.storage.BlobId;
import com.google.cloud.storage.HttpStorageOptions;
import com.google.cloud.storage.Storage;
import com.google.cloud.storage.Storage.BlobListOption;
import com.google.cloud.storage.StorageException;
import com.google.cloud.storage.StorageRetryStrategy;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Causes;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RenewedClient;
import io.vicinal.core.remote.StoreErrors;
import io.vicinal.core.remote.StoreErrors.Answer;
import io.vicinal.core.remote.StoreProvider.Access;
import io.vicinal.core.remote.StoreTimes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Sends requests to one bucket, with the node's credentials. Thread safe. */
final class GcsBucket implements AutoCloseable {
  private static final String OPTION = "gcs.credentials-file";
  private static final String DEFAULTS = "Google's Application Default Credentials";

  private final Access access;
  private final String source;
  private final ApacheHttpTransport connections;
  private final RenewedClient<Storage> patient;
  private final RenewedClient<Storage> prompt;
  private final StoreTimes promptTimes;

  /** One or more calls of the library. */
  interface Request<T> {
    T send(Storage client) throws IOException;
  }

  GcsBucket(Access access) {
    this.access = access;
    this.source =
        access
            .credentialsFile()
            .map(file -> file + " (" + OPTION + ")")
            .orElse(DEFAULTS + " (" + OPTION + " is not set)");
    // A cold search sends hundreds of requests at once, and the JDK keeps only five connections.
    this.connections =
        new ApacheHttpTransport(
            ApacheHttpTransport.newDefaultHttpClientBuilder()
                .setMaxConnPerRoute(RangeCache.MOST_REQUESTS)
                .setMaxConnTotal(RangeCache.MOST_REQUESTS)
                .setRequestExecutor(new BoundedSending(StoreTimes.PATIENT.attempt()))
                .build());
    // Each write may be repeated, also one without a precondition.
    this.patient =
        client(StoreTimes.PATIENT, StorageRetryStrategy.getUniformStorageRetryStrategy());
    this.promptTimes = StoreTimes.prompt(access.readTimeout());
    this.prompt = client(promptTimes, new NoRetries());
  }

  String name() {
    return access.bucket();
  }

  BlobId object(String key) {
    return BlobId.of(name(), key);
  }

  /** Where an object is; the empty key is the bucket. */
  String location(String key) {
    return "gs://" + name() + (key.isEmpty() ? "" : "/" + key);
  }

  /** Makes a request, whose failure becomes an error that names the action and the object. */
  <T> T send(String verb, String key, Request<T> request) {
    return send(patient, verb, key, request);
  }

  /**
   * Makes a request for which a search may be waiting. The attempts are counted here, because the
   * library would reopen a download that stalls or breaks off without end.
   */
  <T> T sendPromptly(String verb, String key, Request<T> request) {
    for (int attempt = 1; ; attempt++) {
      try {
        return send(prompt, verb, key, request);
      } catch (VicinalException e) {
        if (attempt == access.attempts()
            || e.code() != ErrorCode.UNAVAILABLE
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
      LockSupport.parkNanos(promptTimes.pauseAfter(attempt).toNanos());
    }
  }

  private <T> T send(RenewedClient<Storage> client, String verb, String key, Request<T> request) {
    try {
      return request.send(client.get());
    } catch (IOException | RuntimeException e) {
      throw error(verb + " " + location(key), e);
    }
  }

  /** Whether a request has failed because its object is missing from a bucket that exists. */
  boolean isNoObject(Storage client, String key, Exception failure) {
    if (Causes.find(failure, StorageException.class)
        .filter(refusal -> refusal.getCode() == 404)
        .isEmpty()) {
      return false;
    }
    // A missing bucket has the same status, but then a listing fails too.
    Page<Blob> unused = client.list(name(), BlobListOption.prefix(key), BlobListOption.pageSize(1));
    return true;
  }

  private VicinalException error(String request, Exception failure) {
    Answer answer =
        Causes.find(failure, StorageException.class)
            .filter(refusal -> refusal.getCode() != 0)
            .map(each -> Answer.of(each.getCode(), Objects.toString(each.getReason(), "")))
            // The service that exchanges a key for a token can refuse too.
            .or(() ->
                Causes.find(failure, HttpResponseException.class)
                    .map(refusal -> Answer.of(refusal.getStatusCode(), "")))
            .orElseGet(() -> Answer.none(failure));
    return new StoreErrors(
            source,
            "the JVM's trust store",
            "gcs.endpoint",
            "create the bucket, or correct its name")
        .of(request, failure, answer);
  }

  private RenewedClient<Storage> client(StoreTimes times, StorageRetryStrategy strategy) {
    int silence = (int) Math.min(times.silence().toMillis(), Integer.MAX_VALUE);
    HttpTransportOptions transport =
        HttpTransportOptions.newBuilder()
            .setHttpTransportFactory(() -> connections)
            .setConnectTimeout(silence)
            .setReadTimeout(silence)
            .build();
    RetrySettings retries =
        RetrySettings.newBuilder()
            .setMaxAttempts(access.attempts())
            .setInitialRetryDelayDuration(StoreTimes.FIRST_PAUSE)
            .setRetryDelayMultiplier(2)
            .setMaxRetryDelayDuration(times.longestPause())
            .setTotalTimeoutDuration(times.attempt().multipliedBy(access.attempts()))
            .build();
    return new RenewedClient<>(
        "gcs",
        access.credentialsFile(),
        key -> {
          HttpStorageOptions.Builder options =
              HttpStorageOptions.newBuilder()
                  // No request needs a project, but the library would ask a metadata server.
                  .setProjectId("none")
                  .setCredentials(credentials(key))
                  .setTransportOptions(transport)
                  .setRetrySettings(retries)
                  .setStorageRetryStrategy(strategy);
          access.endpoint().ifPresent(uri -> options.setHost(uri.toString().replaceAll("/$", "")));
          return options.build().getService();
        });
  }

  private Credentials credentials(Optional<String> key) {
    try {
      if (key.isPresent()) {
        return ServiceAccountCredentials.fromStream(
            new ByteArrayInputStream(key.get().getBytes(StandardCharsets.UTF_8)));
      }
      return access.endpoint().filter(uri -> uri.getScheme().equals("http")).isPresent()
          ? NoCredentials.getInstance()
          : GoogleCredentials.getApplicationDefault();
    } catch (IOException | RuntimeException e) {
      // The library's message can quote the key.
      throw key.isPresent()
          ? StoreErrors.noCredentials(
              "gcs", "the file has no such key", "the JSON key of a service account in " + source)
          : StoreErrors.noCredentials(
              "gcs",
              DEFAULTS + " are missing or unreadable",
              OPTION + ", GOOGLE_APPLICATION_CREDENTIALS, or a service account of the machine");
    }
  }

  @Override
  public void close() {
    try {
      connections.shutdown();
    } catch (IOException e) {
      throw error("close the connections to " + location(""), e);
    }
  }

  private static final class NoRetries implements StorageRetryStrategy {
    private static final long serialVersionUID = 1L;

    @Override
    public ResultRetryAlgorithm<?> getIdempotentHandler() {
      return new BasicResultRetryAlgorithm<>() {
        @Override
        public boolean shouldRetry(Throwable failure, Object response) {
          return false;
        }
      };
    }

    @Override
    public ResultRetryAlgorithm<?> getNonidempotentHandler() {
      return getIdempotentHandler();
    }
  }
}
