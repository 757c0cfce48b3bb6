package io.vicinal.spark;

import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;

/**
 * Local files under the scheme {@code unsteady}. Beside each segment is the folder of an attempt
 * that was killed, and a rename may happen and be said to have failed.
 */
final class UnsteadyFiles extends RawLocalFileSystem {
  /** The setting for that. */
  static final String LOSES_ANSWERS = "fs.unsteady.loses-answers";

  @Override
  public URI getUri() {
    return URI.create("unsteady:///");
  }

  @Override
  public FSDataOutputStream create(Path file, boolean overwrite) throws IOException {
    if (file.getName().equals("segment.json")) {
      mkdirs(file.getParent().suffix("-killed"));
    }
    return super.create(file, overwrite);
  }

  @Override
  public boolean rename(Path from, Path to) throws IOException {
    return super.rename(from, to) && !getConf().getBoolean(LOSES_ANSWERS, false);
  }
}
