package io.vicinal.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** The options {@code backups.s3}, which {@link Options} explains. None is a secret. */
public record S3Options(
    Optional<URI> uri,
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

  static S3Options of(Settings settings) {
    return new S3Options(
        settings.value(Options.BACKUPS_S3_URI),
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
