package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import java.util.Set;

/**
 * Reads the files that a {@link StorageDirectory} has evicted to an object store. Thread safe.
 *
 * <p>A store that cannot be reached, or that denies access, fails with {@link
 * ErrorCode#UNAVAILABLE}. A missing or spoiled object is a {@link DamagedFileException}.
 */
public interface BackingStore {
  /** That of a directory without a store, whose evicted files cannot be read. */
  BackingStore NONE = new NoBackingStore();

  /**
   * Opens a file without a request. Its folder stays in the store until the file is closed.
   *
   * @param length that the file has
   */
  ReadableFile open(String folder, String name, long length);

  /** Asks the store for the names of the files in a folder. */
  Set<String> list(String folder);

  /** Removes from the local disk what it has cached of files that are closed, for a purge. */
  void forgetClosedFiles();
}
