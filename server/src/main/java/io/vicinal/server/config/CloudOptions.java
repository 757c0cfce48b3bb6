package io.vicinal.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** Says how Azure's and Google's stores are reached; {@link Options} explains each value. */
public record CloudOptions(
    Optional<Path> azureCredentials, Optional<Path> gcsCredentials, Optional<URI> gcsEndpoint) {
  /** Each library finds its own credentials and address. */
  public static final CloudOptions DEFAULTS = of(Settings.of());

  /** The options of some settings. */
  public static CloudOptions of(Settings settings) {
    return new CloudOptions(
        settings.value(Options.AZURE_CREDENTIALS_FILE),
        settings.value(Options.GCS_CREDENTIALS_FILE),
        settings.value(Options.GCS_ENDPOINT));
  }
}
