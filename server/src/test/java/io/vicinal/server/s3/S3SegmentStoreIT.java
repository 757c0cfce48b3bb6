package io.vicinal.server.s3;

import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.SegmentStoreContract;
import io.vicinal.testkit.Minio;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Runs against MinIO. */
class S3SegmentStoreIT extends SegmentStoreContract {
  private static Minio server;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    server = Minio.start(folder);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  protected SegmentStore open() {
    return ConfiguredSharing.open(server.sharingOptions(server.address()));
  }

  /** MinIO lists the uploads of a whole key only, and discards others after a day. */
  @Override
  protected boolean listsUploads() {
    return false;
  }
}
