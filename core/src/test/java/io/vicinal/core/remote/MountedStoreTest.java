package io.vicinal.core.remote;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class MountedStoreTest extends SegmentStoreContract {
  private final Path root;

  MountedStoreTest(@TempDir Path root) {
    this.root = root;
  }

  @Override
  protected SegmentStore open() {
    return SegmentStore.of(root);
  }

  /** A mounted store creates only the folders that Vicinal names. */
  @Override
  protected String folder() {
    return "plain";
  }
}
