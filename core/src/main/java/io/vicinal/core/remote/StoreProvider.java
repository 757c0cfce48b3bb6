package io.vicinal.core.remote;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Opens the buckets of one cloud. An optional module implements this service with the library of
 * that cloud's maker, and the node finds it with {@link java.util.ServiceLoader}.
 */
public interface StoreProvider {
  /**
   * Says which bucket is wanted, and how it is reached.
   *
   * @param bucket the authority of its location, which follows {@code ://}
   * @param credentialsFile empty for the library's usual sources of credentials
   * @param endpoint empty for the cloud's own address
   * @param attempts how often each request is tried
   * @param readTimeout how long the store may be silent while a search may be waiting
   */
  record Access(
      String bucket,
      Optional<Path> credentialsFile,
      Optional<URI> endpoint,
      int attempts,
      Duration readTimeout) {}

  /** All objects of a bucket. Sends no request yet, and looks for no credentials yet. */
  SegmentStore open(Access access);
}
