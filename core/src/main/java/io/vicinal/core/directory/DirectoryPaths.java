package io.vicinal.core.directory;

import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;

/** Opens the files and folders that the manifest of an index directory names by their paths. */
public final class DirectoryPaths {
  private DirectoryPaths() {}

  /** Decodes a whole file, given its content and its location. */
  public static <T> T read(
      StorageDirectory root, String path, BiFunction<ByteBuffer, String, T> decoder) {
    try (ReadableFile file = open(root, path)) {
      return decoder.apply(file.content(), file.location());
    }
  }

  /** The folder at a path. */
  public static StorageDirectory folder(StorageDirectory root, String path) {
    StorageDirectory folder = root;
    for (String name : path.split("/", -1)) {
      folder = folder.subdirectory(name);
    }
    return folder;
  }

  static ReadableFile open(StorageDirectory root, String path) {
    int slash = path.lastIndexOf('/');
    StorageDirectory parent = slash < 0 ? root : folder(root, path.substring(0, slash));
    return parent.open(path.substring(slash + 1));
  }
}
