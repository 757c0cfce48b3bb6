package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A directory of files, and all that the engine knows about disks.
 *
 * <p>Durability has two halves, as in POSIX, and needs both:
 *
 * <ol>
 *   <li>the <em>bytes</em> of a file survive a power failure after {@link AppendableFile#sync};
 *   <li>its <em>name</em> (that it was created, renamed or deleted) survives after {@link #sync} of
 *       the directory that holds the name.
 * </ol>
 *
 * <p>Names are single path elements; see {@link #requireName}. Every failure of the storage below
 * is a {@link VicinalException} with {@link ErrorCode#STORAGE_FAILURE} that names the operation and
 * the file; a file that should be there and is not is a {@link DamagedFileException}.
 *
 * <p>Safe for use by several threads. The files it opens state their own rules.
 */
public interface StorageDirectory {
  /** Ends the names of files that {@link #writeAtomically} has not finished. */
  String TEMPORARY_SUFFIX = ".tmp";

  /** Where this directory is, in words for messages: a path, for the file system. */
  String location();

  /** The names of the files here, sorted; subdirectories and hidden files are left out. */
  List<String> list();

  /** The names of the subdirectories here, sorted; without hidden ones and {@code lost+found}. */
  List<String> subdirectories();

  /** Whether a file of that name is here. */
  boolean exists(String file);

  /** The length of a file in bytes. */
  long length(String file);

  /** What the files of a subdirectory take on the disk; those that go meanwhile count as 0. */
  long subdirectoryBytes(String name);

  /**
   * Whether there is such a subdirectory with anything in it. On a file system this never creates
   * it, also while another thread deletes it.
   */
  default boolean hasFilledSubdirectory(String name) {
    if (!subdirectories().contains(name)) {
      return false;
    }
    StorageDirectory found = subdirectory(name);
    return !found.list().isEmpty() || !found.subdirectories().isEmpty();
  }

  /**
   * Passes on the names of the files here and at any depth below. On a file system this creates no
   * directory, also while other threads delete some.
   */
  default void forEachFileBelow(Consumer<String> visitor) {
    list().forEach(visitor);
    subdirectories().forEach(name -> subdirectory(name).forEachFileBelow(visitor));
  }

  /** How many more bytes its disk has room for, about. */
  long freeBytes();

  /** The size of its disk; 0 if that is unknown. */
  default long totalBytes() {
    return 0;
  }

  /** Whether {@link ReadableFile#map} maps; otherwise it takes direct memory for a copy. */
  default boolean mapsFiles() {
    return true;
  }

  /**
   * Whether its files are on another machine, so that readers should {@linkplain
   * ReadableFile#prefetch announce} their ranges, and copy no more than they need.
   */
  default boolean isRemote() {
    return false;
  }

  /** Where this directory and those below it read the files that they have evicted. */
  default BackingStore backing() {
    return BackingStore.NONE;
  }

  /** Creates a file; one of that name must not be here. The name is durable after {@link #sync}. */
  AppendableFile create(String file);

  /** Opens an existing file to write at its end, or to cut its end off. */
  AppendableFile append(String file);

  /** Opens an existing file to read it. */
  ReadableFile open(String file);

  /** Gives a file another name, replacing what had that name in one step. */
  void rename(String from, String to);

  /** Deletes a file; does nothing when there is none. */
  void delete(String file);

  /** Opens a subdirectory, creating it, with a durable name, when there is none. */
  StorageDirectory subdirectory(String name);

  /**
   * Gives a subdirectory another name, in one step and durably; there must be none of that name.
   */
  void renameSubdirectory(String from, String to);

  /** Deletes a subdirectory with all it holds; does nothing when there is none. */
  void deleteSubdirectory(String name);

  /** Makes the names in this directory durable: creations, renames and deletions until now. */
  void sync();

  /**
   * Has another directory hold a file, too, which is durable and never changes: under the same
   * name, without a copy where both are on one disk that can do so. The name is durable after
   * {@link #sync} of the other.
   */
  default void link(String file, StorageDirectory other) {
    try (ReadableFile source = open(file);
        AppendableFile copy = other.create(file)) {
      source.copyTo(copy, source.length());
      copy.sync();
    }
  }

  /**
   * Takes this directory for the calling process until the lock is closed.
   *
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE} when another process, or another
   *     part of this one, holds it
   */
  DirectoryLock lock();

  /**
   * Writes a whole file so that, whatever happens, its name addresses the old content or the new
   * one and never a mixture; the new one is durable when this returns.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} when it is the new one now and may
   *     be the old one again after a power failure; any other when it is the old one
   */
  default void writeAtomically(String file, ByteBuffer content) {
    replace(file, output -> output.write(content));
  }

  /**
   * Writes a file anew, cut to a length, as {@link #writeAtomically} does. What it holds is durable
   * then whatever came before: after a sync that failed, in a process that has ended perhaps, the
   * operating system takes pages for written that the disk never got, and syncing the same file
   * again would not write them.
   */
  default void rewrite(String file, long length) {
    replace(
        file,
        output -> {
          try (ReadableFile source = open(file)) {
            source.copyTo(output, length);
          }
        });
  }

  private void replace(String file, Consumer<AppendableFile> writing) {
    String temporary = file + TEMPORARY_SUFFIX;
    delete(temporary);
    try (AppendableFile output = create(temporary)) {
      writing.accept(output);
      // The bytes go first: a file system may make the rename durable before them, and the name
      // would then address a file of zeros.
      output.sync();
    } catch (RuntimeException e) {
      // The disk may be full because of it.
      AfterFailure.attempt(e, () -> delete(temporary));
      throw e;
    }
    try {
      rename(temporary, file);
      // The rename changed the directory and not the file: without this the old content can return.
      sync();
    } catch (VicinalException e) {
      if (isThere(temporary)) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          location() + "/" + file + " was written and may not be durable: " + e.getMessage(),
          e);
    }
  }

  /** A rename can have happened although it is said to have failed. */
  private boolean isThere(String temporary) {
    try {
      return exists(temporary);
    } catch (VicinalException e) {
      return false;
    }
  }

  /** Deletes what interrupted calls of {@link #writeAtomically} left behind. */
  default void deleteTemporaryFiles() {
    for (String file : list()) {
      if (file.endsWith(TEMPORARY_SUFFIX)) {
        delete(file);
      }
    }
  }

  /**
   * Returns {@code name} if it is a legal name: 1 to 200 of the letters {@code a-z A-Z 0-9}, minus,
   * underscore and dot, not beginning with a dot. No such name leads out of its directory.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} otherwise
   */
  static String requireName(String name) {
    if (!isName(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "expected a file name of 1 to 200 letters, digits, '-', '_' and '.', the first not a"
              + " dot, but found '"
              + name
              + "'");
    }
    return name;
  }

  /** Whether a name is a legal one; see {@link #requireName}. */
  static boolean isName(String name) {
    boolean legal = !name.isEmpty() && name.length() <= 200 && name.charAt(0) != '.';
    for (int i = 0; legal && i < name.length(); i++) {
      char c = name.charAt(i);
      legal =
          (c >= 'a' && c <= 'z')
              || (c >= 'A' && c <= 'Z')
              || (c >= '0' && c <= '9')
              || c == '-'
              || c == '_'
              || c == '.';
    }
    return legal;
  }
}
