package io.vicinal.spark.hadoop;

import io.vicinal.core.directory.VersionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The little that concurrent jobs need of a file system to agree on a version. No operation is
 * conditional, and one that has failed may still take effect.
 */
public interface SharedFiles {
  /**
   * The names in a folder, or with {@code "."} in the directory; none if it does not exist. A file
   * that is created or deleted during the call may or may not be among them.
   */
  List<String> list(String folder);

  ByteBuffer read(String name);

  void write(String name, ByteBuffer content);

  /** The target appears whole, and no later than the source goes. */
  void rename(String from, String to);

  /** Deletes a file, or a folder with all it holds; does nothing when there is none. */
  void delete(String name);

  /** The versions that have a manifest, oldest first. */
  default List<VersionId> versionIds() {
    // One listing may miss both a new manifest and the one that its clean-up deletes.
    List<VersionId> earlier;
    List<VersionId> later = listed();
    do {
      earlier = later;
      later = listed();
    } while (!VersionId.greatest(earlier).equals(VersionId.greatest(later)));
    return later;
  }

  private List<VersionId> listed() {
    return list(".").stream()
        .map(VersionId::ofManifest)
        .flatMap(Optional::stream)
        .sorted()
        .toList();
  }

  default Optional<VersionId> latest() {
    return VersionId.greatest(versionIds());
  }
}
