package io.vicinal.server.store;

import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.StoreProvider;
import io.vicinal.server.config.Bucket;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.S3Options;
import io.vicinal.server.s3.S3SegmentStore;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the store of a location, for backups, attached directories and shared collections alike.
 * Opening a store sends no request, and the caller closes the store.
 *
 * @param s3 how S3 is reached, and how often a request to any cloud is tried
 * @param readTimeout how long a store may be silent while a search may be waiting
 */
public record ObjectStores(
    S3Options s3, CloudOptions clouds, Duration readTimeout, Map<String, String> environment) {
  /** Another attempt is often faster than a silent one. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  /** Stores with the usual timeout and the variables of this process. */
  public ObjectStores(S3Options s3, CloudOptions clouds) {
    this(s3, clouds, READ_TIMEOUT, System.getenv());
  }

  /** Opens the store of shared collections. */
  public static SegmentStore open(NodeConfiguration.Sharing sharing, CloudOptions clouds) {
    return new ObjectStores(sharing.s3(), clouds)
        .open(sharing.location(), Options.SHARED_LOCATION.key());
  }

  /**
   * Opens the objects below a location.
   *
   * @param option the one that names the location, for messages
   */
  public SegmentStore open(LakeLocation location, String option) {
    return location
        .bucket()
        .map(bucket -> open(bucket, option).below(location.path()))
        .orElseGet(() -> SegmentStore.of(location.folder()));
  }

  /**
   * Opens all objects of a bucket.
   *
   * @param option the one that names the bucket, for messages
   */
  public SegmentStore open(Bucket bucket, String option) {
    return switch (bucket.cloud()) {
      case S3 -> new S3SegmentStore(bucket.name(), option, s3, readTimeout, environment);
      case AZURE -> ofModule(bucket, clouds.azureCredentials(), Optional.empty());
      case GCS -> ofModule(bucket, clouds.gcsCredentials(), clouds.gcsEndpoint());
    };
  }

  private SegmentStore ofModule(Bucket bucket, Optional<Path> credentials, Optional<URI> endpoint) {
    return StoreModules.open(
        bucket.cloud(),
        new StoreProvider.Access(bucket.name(), credentials, endpoint, s3.attempts(), readTimeout));
  }
}
