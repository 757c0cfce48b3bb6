package io.vicinal.server.s3;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.remote.StoreTimes;
import io.vicinal.server.config.S3Options;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the SDK to use only what all compatible stores understand. */
public final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private S3Clients() {}

  /** The region that the options or the environment name. */
  public static Region region(S3Options options, Map<String, String> environment) {
    return Stream.of(options.region(), environment.getOrDefault("AWS_REGION", ""))
        .filter(name -> !name.isBlank())
        .findFirst()
        .map(Region::of)
        .orElse(Region.US_EAST_1);
  }

  /** A patient client, which has sent no request yet. */
  static S3Client forWrites(S3Options options, Region region, S3Credentials credentials) {
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(StoreTimes.PATIENT.silence());
    trust(options).ifPresent(trust -> http.tlsTrustManagersProvider(() -> trust));
    RetryStrategy retries = retries(options.attempts(), pauses(StoreTimes.PATIENT));
    return builder(options, region, credentials)
        .httpClientBuilder(http)
        .overrideConfiguration(
            all -> all.retryStrategy(retries).apiCallAttemptTimeout(StoreTimes.PATIENT.attempt()))
        .build();
  }

  static S3ClientBuilder builder(S3Options options, Region region, S3Credentials credentials) {
    S3ClientBuilder client =
        S3Client.builder()
            .region(region)
            .credentialsProvider(credentials)
            .forcePathStyle(options.usesPathStyle())
            // Many stores reject trailing checksums and aws-chunked bodies, or store their framing.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false));
    options.endpoint().ifPresent(client::endpointOverride);
    return client;
  }

  static BackoffStrategy pauses(StoreTimes times) {
    return BackoffStrategy.exponentialDelayHalfJitter(StoreTimes.FIRST_PAUSE, times.longestPause());
  }

  static RetryStrategy retries(int attempts, BackoffStrategy pauses) {
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(attempts)
        .backoffStrategy(pauses)
        .throttlingBackoffStrategy(pauses)
        // It would end a long backup to a store that throttles steadily.
        .circuitBreakerEnabled(false)
        .build();
  }

  /** Empty for the JVM's trust store. */
  static Optional<TrustManager[]> trust(S3Options options) {
    return options.authorities().map(file -> trust(options.section(), file));
  }

  private static TrustManager[] trust(String section, Path authorities) {
    try {
      AdvancedTlsX509TrustManager manager = AdvancedTlsX509TrustManager.newBuilder().build();
      manager.updateTrustCredentials(authorities.toFile());
      return new TrustManager[] {manager};
    } catch (IOException | GeneralSecurityException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          section
              + ".authorities is "
              + authorities
              + "; expected a file of certificates in PEM: "
              + e,
          e);
    }
  }
}
