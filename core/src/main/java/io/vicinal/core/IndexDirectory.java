package io.vicinal.core;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Examples;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.DirectoryVersion;
import io.vicinal.core.io.FileSystemDirectory;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Searches a local index directory that Spark has written, without Spark and without a node.
 *
 * <p>It writes nothing and starts no thread. Vectors, graphs and attributes are mapped; the heap
 * holds 8 bytes a row for each cosine field, the checksums of blocks, and a cache of keys and
 * sparse indexes. It keeps the version that it opened. Thread safe.
 */
public final class IndexDirectory implements AutoCloseable {
  private final DirectoryVersion version;

  /** Keeps files mapped under a search. */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private boolean closed;

  private IndexDirectory(DirectoryVersion version) {
    this.version = version;
  }

  /**
   * Opens the latest version. Files with checksums of their blocks are verified as they are read,
   * and all others now.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there is no directory, {@link
   *     ErrorCode#UNKNOWN_COLLECTION} if it has no manifest, {@link ErrorCode#DAMAGED_FILE} naming
   *     a file that is damaged or missing
   */
  public static IndexDirectory open(Path path) {
    return new IndexDirectory(DirectoryVersion.openMapped(FileSystemDirectory.openReadOnly(path)));
  }

  /** The number that Spark's {@code versionAsOf} takes. */
  public long version() {
    return version.versionId().number();
  }

  /** The key and fields of the records. */
  public CollectionSchema schema() {
    return version.schema();
  }

  /** How many records there are. */
  public long count() {
    return version.count();
  }

  /**
   * Searches on the calling thread, as {@link io.vicinal.api.VectorCollection#search} does.
   *
   * @throws VicinalException if the query is a text to embed or a list of examples, the request
   *     does not fit the schema, or the directory is closed
   */
  public SearchResult search(SearchRequest request) {
    if (request.query() instanceof Examples || request.query() instanceof TextQuery) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "an index directory embeds no text and takes no examples; expected a vector or a match");
    }
    lock.readLock().lock();
    try {
      if (closed) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the index directory was closed");
      }
      return version.reader().search(request);
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Waits for running searches, and releases the files; idempotent. */
  @Override
  public void close() {
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        version.close();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }
}
