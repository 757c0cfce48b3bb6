package io.vicinal.core.remote;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Reads the files of a shared file system without keeping them open, as others delete them. */
record MountedFiles(Path root) implements RemoteFiles {
  @Override
  public String location(String path) {
    return root.resolve(path).toString();
  }

  @Override
  public Map<String, Long> list(String folder) {
    Map<String, Long> lengths = new TreeMap<>();
    if (Files.notExists(root.resolve(folder))) {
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
    if (Files.notExists(file)) {
      throw missing(path);
    }
    StorageDirectory folder =
        FileSystemDirectory.openReadOnly(Objects.requireNonNull(file.getParent()));
    try (ReadableFile open = folder.open(file.getFileName().toString())) {
      open.read(position, ByteBuffer.wrap(into));
    }
  }
}
