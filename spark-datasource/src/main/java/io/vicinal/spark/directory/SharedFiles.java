package io.vicinal.spark.directory;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The little that concurrent jobs need of a file system to agree on a version. No operation is
 * conditional, and one that has failed may still take effect.
 */
interface SharedFiles {
  /**
   * The names in a folder, or with {@code "."} in the directory; none if it does not exist. A file
   * that is created or deleted during the call may or may not be among them.
   */
  List<String> list(String folder);

  void write(String name, ByteBuffer content);

  /** The target appears whole, and no later than the source goes. */
  void rename(String from, String to);

  /** Deletes a file, or a folder with all it holds; does nothing when there is none. */
  void delete(String name);
}
