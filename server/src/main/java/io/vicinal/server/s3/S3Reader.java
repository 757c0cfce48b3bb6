package io.vicinal.server.s3;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.StoreTimes;
import io.vicinal.server.config.S3Options;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Lists folders of buckets, and reads ranges of their objects, within a time that suits a search.
 *
 * <p>A cold search sends hundreds of requests at once. So connections stay open, which the JDK's
 * client does for only five, and a range is signed and sent without the SDK's pipeline of
 * interceptors, endpoint rules and marshallers. Thread safe.
 */
final class S3Reader implements AutoCloseable {
  /** A credentials file is not read for each request. */
  private static final long CREDENTIALS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** AWS reserves these endings for directory buckets and their access points. */
  private static final Pattern DIRECTORY_BUCKET = Pattern.compile(".*--xa?-s3");

  private static final int LONGEST_ERROR = 4096;
  private static final Pattern CODE = Pattern.compile("<Code>(\\w+)</Code>");

  private final SdkHttpClient http;
  private final S3Client client;
  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final Region region;
  private final S3Credentials credentials;
  private final S3Errors errors;
  private final int attempts;
  private final Duration attemptTimeout;
  private final BackoffStrategy pauses;
  private volatile @Nullable Resolved resolved;

  private record Resolved(AwsCredentials keys, long at) {}

  /** What a store has answered to the request for a range. */
  enum Outcome {
    READ,
    NO_OBJECT,
    TOO_SHORT
  }

  private S3Reader(S3Options options, Duration timeout, Map<String, String> environment) {
    this.region = S3Clients.region(options, environment);
    this.credentials =
        S3Credentials.of(options.section(), options.credentialsFile(), region, environment);
    this.errors =
        new S3Errors(options.section(), credentials.origin(), "check the name of the bucket");
    this.attempts = options.attempts();
    StoreTimes times = StoreTimes.prompt(timeout);
    this.attemptTimeout = times.attempt();
    this.pauses = S3Clients.pauses(times);
    Apache5HttpClient.Builder pool =
        Apache5HttpClient.builder()
            .maxConnections(RangeCache.MOST_REQUESTS)
            .connectionTimeout(timeout)
            .connectionAcquisitionTimeout(attemptTimeout)
            .socketTimeout(timeout);
    S3Clients.trust(options).ifPresent(trust -> pool.tlsTrustManagersProvider(() -> trust));
    this.http = pool.build();
    this.client =
        S3Clients.builder(options, region, credentials)
            .httpClient(http)
            .overrideConfiguration(all ->
                all.retryStrategy(S3Clients.retries(attempts, pauses))
                    .apiCallAttemptTimeout(attemptTimeout))
            .build();
  }

  /**
   * A reader that has sent no request yet.
   *
   * @param timeout how long the store may be silent before an attempt fails
   */
  static S3Reader open(S3Options options, Duration timeout, Map<String, String> environment) {
    return new S3Reader(options, timeout, environment);
  }

  /**
   * The objects of a bucket.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} for a directory bucket
   */
  RemoteFiles files(String bucket) {
    if (DIRECTORY_BUCKET.matcher(bucket).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot read the bucket '%s': it is a directory bucket of S3 Express One Zone, whose"
                  + " sessions a node does not support; copy the directory to a general purpose"
                  + " bucket")
              .formatted(bucket));
    }
    // The SDK knows the endpoint and the addressing; only the last character is ours.
    String url = client.utilities().getUrl(object -> object.bucket(bucket).key("_")).toString();
    return new S3Files(this, bucket, url.substring(0, url.length() - 1));
  }

  /** The lengths of the objects directly below a prefix, by the rest of their keys. */
  Map<String, Long> list(String bucket, String prefix) {
    Map<String, Long> lengths = new TreeMap<>();
    try {
      for (S3Object object :
          client
              .listObjectsV2Paginator(
                  request -> request.bucket(bucket).prefix(prefix).delimiter("/"))
              .contents()) {
        String name = object.key().substring(prefix.length());
        if (StorageDirectory.isName(name)) {
          lengths.put(name, object.size());
        }
      }
    } catch (RuntimeException e) {
      throw errors.of("list s3://" + bucket + "/" + prefix, e);
    }
    return lengths;
  }

  /** Fills an array from a position of an object on; the location is for messages. */
  Outcome read(URI object, String location, long position, byte[] into) {
    for (int attempt = 1; ; attempt++) {
      try {
        return readOnce(object, position, into);
      } catch (RuntimeException e) {
        if (attempt == attempts || !S3Errors.answer(e).isTemporary()) {
          throw errors.of("read " + location, e);
        }
      }
      LockSupport.parkNanos(pauses.computeDelay(attempt + 1).toNanos());
      if (Thread.currentThread().isInterrupted()) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "interrupted while reading " + location);
      }
    }
  }

  private Outcome readOnce(URI object, long position, byte[] into) {
    String range = position + "-" + (position + into.length - 1);
    long deadline = System.nanoTime() + attemptTimeout.toNanos();
    ExecutableHttpRequest request =
        http.prepareRequest(HttpExecuteRequest.builder().request(signed(object, range)).build());
    try {
      HttpExecuteResponse response = request.call();
      SdkHttpResponse head = response.httpResponse();
      InputStream body = response.responseBody().orElseGet(AbortableInputStream::createEmpty);
      Outcome outcome =
          head.isSuccessful() ? check(head, range, position + into.length) : refusal(head, body);
      if (outcome == Outcome.READ) {
        fill(into, body, deadline);
        // Gives the connection back.
        body.close();
      } else {
        request.abort();
      }
      return outcome;
    } catch (IOException e) {
      request.abort();
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      request.abort();
      throw e;
    }
  }

  private SdkHttpRequest signed(URI object, String range) {
    SdkHttpRequest request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.GET)
            .uri(object)
            .putHeader("Range", "bytes=" + range)
            .build();
    return signer
        .sign(signing ->
            signing
                .identity(keys())
                .request(request)
                .putProperty(AwsV4FamilyHttpSigner.SERVICE_SIGNING_NAME, "s3")
                .putProperty(AwsV4HttpSigner.REGION_NAME, region.id())
                .putProperty(AwsV4FamilyHttpSigner.DOUBLE_URL_ENCODE, false)
                .putProperty(AwsV4FamilyHttpSigner.NORMALIZE_PATH, false))
        .request();
  }

  private AwsCredentials keys() {
    Resolved known = resolved;
    if (known == null || System.nanoTime() - known.at() > CREDENTIALS_NANOS) {
      known = new Resolved(credentials.resolveCredentials(), System.nanoTime());
      resolved = known;
    }
    return known.keys();
  }

  /** Lets only the range pass that was asked for: a store or a proxy may ignore the header. */
  private static Outcome check(SdkHttpResponse head, String range, long end) throws IOException {
    String sent = head.firstMatchingHeader("Content-Range").orElse("");
    if (head.statusCode() == 206 && sent.startsWith("bytes " + range + "/")) {
      return Outcome.READ;
    }
    String length = sent.substring(sent.indexOf('/') + 1);
    if (length.matches("\\d{1,18}") && Long.parseLong(length) < end) {
      return Outcome.TOO_SHORT;
    }
    throw new IOException(
        "status %d with the range '%s'; expected 206 with bytes %s"
            .formatted(head.statusCode(), sent.matches("[\\w */-]{0,80}") ? sent : "?", range));
  }

  private static Outcome refusal(SdkHttpResponse head, InputStream body) throws IOException {
    Matcher found =
        CODE.matcher(new String(body.readNBytes(LONGEST_ERROR), StandardCharsets.UTF_8));
    String code = found.find() ? found.group(1) : "";
    if (head.statusCode() == 404 && !code.equals("NoSuchBucket")) {
      return Outcome.NO_OBJECT;
    }
    if (head.statusCode() == 416) {
      return Outcome.TOO_SHORT;
    }
    throw S3Exception.builder()
        .statusCode(head.statusCode())
        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
        .build();
  }

  private static void fill(byte[] into, InputStream body, long deadline) throws IOException {
    for (int filled = 0; filled < into.length; ) {
      int count = body.read(into, filled, into.length - filled);
      if (count < 0 || System.nanoTime() - deadline > 0) {
        throw new IOException(
            "the answer %s after %d of %d bytes"
                .formatted(count < 0 ? "ended" : "timed out", filled, into.length));
      }
      filled += count;
    }
  }

  @Override
  public void close() {
    client.close();
    http.close();
  }
}
