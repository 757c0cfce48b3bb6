package io.vicinal.server.s3;

import io.vicinal.cluster.replica.ShardTorture;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.testkit.Minio;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** What {@code bin/torture simulation --s3} and {@code bin/torture model --s3} run. */
final class S3Torture {
  private S3Torture() {}

  /** Takes the trial, how much of it, and an empty directory. */
  public static void main(String[] arguments) throws IOException {
    boolean hasPassed;
    try (Minio server = Minio.start(Path.of(arguments[2], "store"));
        SegmentStore store = ConfiguredSharing.open(server.sharingOptions(server.address()))) {
      hasPassed = ShardTorture.run(arguments, Optional.of(store));
    }
    System.exit(hasPassed ? 0 : 1);
  }
}
