package io.vicinal.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Says how a store is reached; {@link Options} explains each value. None is a secret.
 *
 * @param section of the options, for messages: {@code backups.s3}, {@code lake.s3} or {@code
 *     shared.s3}
 */
public record S3Options(
    String section,
    String region,
    Optional<URI> endpoint,
    Addressing addressing,
    Optional<Path> authorities,
    Optional<Path> credentialsFile,
    int attempts) {
  /** Where requests name the bucket. */
  public enum Addressing {
    AUTO,
    PATH,
    VIRTUAL
  }

  static S3Options ofLake(Settings settings) {
    return new S3Options(
        "lake.s3",
        settings.value(Options.LAKE_S3_REGION),
        settings.value(Options.LAKE_S3_ENDPOINT),
        settings.value(Options.LAKE_S3_ADDRESSING),
        settings.value(Options.LAKE_S3_AUTHORITIES),
        settings.value(Options.LAKE_S3_CREDENTIALS_FILE),
        settings.value(Options.LAKE_S3_ATTEMPTS));
  }

  static S3Options ofShared(Settings settings) {
    return new S3Options(
        "shared.s3",
        settings.value(Options.SHARED_S3_REGION),
        settings.value(Options.SHARED_S3_ENDPOINT),
        settings.value(Options.SHARED_S3_ADDRESSING),
        settings.value(Options.SHARED_S3_AUTHORITIES),
        settings.value(Options.SHARED_S3_CREDENTIALS_FILE),
        settings.value(Options.SHARED_S3_ATTEMPTS));
  }

  static S3Options ofBackups(Settings settings) {
    return new S3Options(
        "backups.s3",
        settings.value(Options.BACKUPS_S3_REGION),
        settings.value(Options.BACKUPS_S3_ENDPOINT),
        settings.value(Options.BACKUPS_S3_ADDRESSING),
        settings.value(Options.BACKUPS_S3_AUTHORITIES),
        settings.value(Options.BACKUPS_S3_CREDENTIALS_FILE),
        settings.value(Options.BACKUPS_S3_ATTEMPTS));
  }

  /** Whether the bucket is named in the path, as most compatible stores need it. */
  public boolean usesPathStyle() {
    return addressing == Addressing.PATH || (addressing == Addressing.AUTO && endpoint.isPresent());
  }
}
