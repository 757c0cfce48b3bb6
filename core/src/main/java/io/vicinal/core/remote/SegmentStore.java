package io.vicinal.core.remote;

import io.vicinal.core.io.ObjectStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * An object store for the files of segments, which can be too large for the heap. They are written
 * in parts, and read by range. Thread safe.
 */
public interface SegmentStore extends ObjectStore, AutoCloseable {
  /** The least size of each part of an upload but the last, as S3 demands it. */
  int LEAST_PART_BYTES = 5 << 20;

  /** The most parts of an upload, as S3 allows them. */
  int MOST_PARTS = 10_000;

  /** An object that is being written. It takes space, but no read or listing sees it. */
  interface Upload {
    /** The key that the object will have. */
    String key();

    /** Deletes its parts; does nothing if they are gone. */
    void abort();
  }

  /** An upload that this process writes. For one thread. */
  interface OpenUpload extends Upload {
    /** Adds a part. The buffer has an array, and its position stays. */
    void write(ByteBuffer part);

    /** Makes the object visible and durable. */
    void finish();
  }

  /** Begins an object whose key no other object has. */
  OpenUpload upload(String key);

  /**
   * The uploads of any process below a prefix that are neither finished nor aborted. A store that
   * cannot list them lists none, and must discard them by itself.
   */
  List<Upload> unfinished(String prefix);

  /** A reader of the objects, for one download. */
  RemoteFiles reader();

  /** The objects below a folder, given by its parts. Closing them closes this store. */
  default SegmentStore below(List<String> folder) {
    return folder.isEmpty() ? this : new PrefixedStore(this, String.join("/", folder));
  }

  @Override
  void close();

  /** The files below a folder of a mounted file system. The folder must exist when it is used. */
  static SegmentStore of(Path folder) {
    return new MountedStore(folder.toAbsolutePath().normalize());
  }
}
