package io.vicinal.cluster.recover;

import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;

/**
 * Forgets the documents that are written to a read-only directory. A catalog or a key ring on it
 * changes in memory only.
 */
final class UnsavedDirectory extends ForwardingDirectory {

  UnsavedDirectory(StorageDirectory readOnly) {
    super(readOnly);
  }

  @Override
  public void writeAtomically(String file, ByteBuffer content) {
    // The writer keeps the content in memory.
  }

  @Override
  public StorageDirectory subdirectory(String name) {
    return directory.subdirectory(name);
  }
}
