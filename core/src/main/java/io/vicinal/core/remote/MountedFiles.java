package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Reads the files of a shared file system without keeping them open, as others delete them. It
 * follows no link out of its root, since whoever writes there may not be allowed to read elsewhere.
 */
record MountedFiles(Path root) implements RemoteFiles {
  @Override
  public String location(String path) {
    return root.resolve(path).toString();
  }

  @Override
  public Map<String, Long> list(String folder) {
    Map<String, Long> lengths = new TreeMap<>();
    if (!exists(folder)) {
      return lengths;
    }
    StorageDirectory directory = FileSystemDirectory.openReadOnly(root.resolve(folder));
    for (String name : directory.list()) {
      try {
        if (StorageDirectory.isName(name)) {
          lengths.put(name, directory.length(name));
        }
      } catch (DamagedFileException e) {
        // It was deleted since the listing.
      }
    }
    return lengths;
  }

  @Override
  public void read(String path, long position, byte[] into) {
    Path file = root.resolve(path);
    if (!exists(path)) {
      throw missing(path);
    }
    StorageDirectory folder =
        FileSystemDirectory.openReadOnly(Objects.requireNonNull(file.getParent()));
    try (ReadableFile open = folder.open(file.getFileName().toString())) {
      open.read(position, ByteBuffer.wrap(into));
    }
  }

  private boolean exists(String path) {
    try {
      if (!root.resolve(path).toRealPath().startsWith(root.toRealPath())) {
        throw new VicinalException(
            ErrorCode.STORAGE_FAILURE,
            "%s links to a place outside %s; expected the files themselves"
                .formatted(location(path), root));
      }
      return true;
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot read " + location(path) + ": " + e, e);
    }
  }
}
