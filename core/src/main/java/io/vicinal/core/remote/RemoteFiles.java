package io.vicinal.core.remote;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Reads files that never change from a store where each request takes long, as in S3. A path has
 * slashes, and starts below the root of these files.
 *
 * <p>Every failure is a {@link VicinalException}, after any retries. Many threads call at once.
 */
public interface RemoteFiles {
  /** Where a path is, for messages. The empty path is the root. */
  String location(String path);

  /** The lengths of the files directly in a folder, by name; empty if there is no such folder. */
  Map<String, Long> list(String folder);

  /**
   * Fills a whole array with the bytes of a file from a position on.
   *
   * @throws DamagedFileException if the file is {@linkplain #missing missing}, or ends before that
   */
  void read(String path, long position, byte[] into);

  /** The error for a file that is not there. */
  default DamagedFileException missing(String path) {
    return new DamagedFileException(location(path), 0, "a file", "none of that name");
  }

  /** The error for a file that ends before the given number of bytes from a position on. */
  default DamagedFileException tooShort(String path, long position, int bytes) {
    return new DamagedFileException(
        location(path), position, bytes + " more bytes", "the end of the file");
  }

  /** The files below a folder, given by its parts. */
  default RemoteFiles below(List<String> folder) {
    return folder.isEmpty() ? this : new PrefixedFiles(this, String.join("/", folder));
  }

  /** The files below a folder of a mounted file system. */
  static RemoteFiles of(Path folder) {
    return new MountedFiles(folder.toAbsolutePath().normalize(), () -> {});
  }
}
