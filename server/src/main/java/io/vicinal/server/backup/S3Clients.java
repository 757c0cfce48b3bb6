package io.vicinal.server.backup;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.S3Options;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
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
final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** Sockets have no timeout for writes. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(3);

  private S3Clients() {}

  static Region region(S3Options options, Map<String, String> environment) {
    return Stream.of(options.region(), environment.getOrDefault("AWS_REGION", ""))
        .filter(name -> !name.isBlank())
        .findFirst()
        .map(Region::of)
        .orElse(Region.US_EAST_1);
  }

  /** A client that has sent no request yet. */
  static S3Client create(S3Options options, Region region, S3Credentials credentials) {
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(READ_TIMEOUT);
    options
        .authorities()
        .map(S3Clients::trust)
        .ifPresent(trust -> http.tlsTrustManagersProvider(() -> trust));
    S3ClientBuilder client =
        S3Client.builder()
            .region(region)
            .credentialsProvider(credentials)
            .httpClientBuilder(http)
            .forcePathStyle(options.usesPathStyle())
            // Many stores reject trailing checksums and aws-chunked bodies, or store their framing.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
            .overrideConfiguration(
                all ->
                    all.retryStrategy(retries(options.attempts()))
                        .apiCallAttemptTimeout(ATTEMPT_TIMEOUT));
    options.endpoint().ifPresent(client::endpointOverride);
    return client.build();
  }

  private static RetryStrategy retries(int attempts) {
    BackoffStrategy pauses =
        BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(50), Duration.ofSeconds(20));
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(attempts)
        .backoffStrategy(pauses)
        .throttlingBackoffStrategy(pauses)
        // It would end a long backup to a store that throttles steadily.
        .circuitBreakerEnabled(false)
        .build();
  }

  private static TrustManager[] trust(Path authorities) {
    try {
      AdvancedTlsX509TrustManager manager = AdvancedTlsX509TrustManager.newBuilder().build();
      manager.updateTrustCredentials(authorities.toFile());
      return new TrustManager[] {manager};
    } catch (IOException | GeneralSecurityException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          Options.BACKUPS_S3_AUTHORITIES.key()
              + " is "
              + authorities
              + "; expected a file of certificates in PEM: "
              + e,
          e);
    }
  }
}
