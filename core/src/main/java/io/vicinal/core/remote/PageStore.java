package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.SecretKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps pages on the local disk, in several {@link PageFile}s that are used side by side. A disk
 * that is full or fails only makes it forget pages. Thread safe.
 */
final class PageStore implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(PageStore.class);

  private static final int MOST_FILES = 16;

  /** Smaller files would fill too unevenly. */
  private static final int LEAST_FILE_PAGES = 1024;

  /** So many consecutive pages are in the same file. */
  private static final int EXTENT_PAGES = 16;

  /** The smallest store. */
  static final long LEAST_BYTES = 1 << 20;

  private final Path directory;
  private final int filePages;
  private final List<PageFile> files = new ArrayList<>();
  private final AtomicLong faults = new AtomicLong();

  /** Replaces the files that an earlier store has left in a directory. */
  PageStore(Path directory, long bytes, Optional<SecretKey> key) {
    this.directory = directory;
    long pages = bytes / PagedFile.PAGE_BYTES;
    long count = Math.max(1, Math.min(MOST_FILES, pages / LEAST_FILE_PAGES));
    this.filePages = Math.toIntExact(pages / count);
    try {
      Files.createDirectories(directory);
      while (files.size() < count) {
        files.add(new PageFile(directory.resolve("pages-" + files.size()), filePages, key));
      }
    } catch (IOException e) {
      close();
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "cannot create a cache in " + directory + ": " + e + "; expected a writable directory",
          e);
    }
  }

  /** How many pages it has room for. */
  long capacity() {
    return (long) files.size() * filePages;
  }

  /** How often pages could not be written or read back. */
  long faults() {
    return faults.get();
  }

  private PageFile file(long key) {
    return files.get((int) (PageSlots.hash(key / EXTENT_PAGES) % files.size()));
  }

  boolean contains(long key) {
    return file(key).contains(key);
  }

  /** As {@link PageFile#read}; 0 too if a page is damaged. */
  int read(long key, byte[] into, int length) {
    try {
      return file(key).read(key, into, inExtent(key, length));
    } catch (IOException e) {
      report("read", e);
      return 0;
    }
  }

  /** Stores pages with consecutive keys. */
  void write(long firstKey, byte[] pages) {
    for (int done = 0; done < pages.length; ) {
      long key = firstKey + PagedFile.at(done);
      int length = inExtent(key, pages.length - done);
      try {
        file(key).write(key, pages, done, length);
      } catch (IOException e) {
        report("write", e);
      }
      done += length;
    }
  }

  /** How many of so many bytes from a page on are in its extent. */
  private static int inExtent(long key, int length) {
    return (int) Math.min(length, (EXTENT_PAGES - key % EXTENT_PAGES) * PagedFile.PAGE_BYTES);
  }

  void forget(long key) {
    file(key).forget(key);
  }

  void clear() {
    try {
      for (PageFile file : files) {
        file.clear();
      }
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot empty the cache in " + directory + ": " + e, e);
    }
  }

  /** Ever more rarely, since a full disk fails every write. */
  private void report(String action, IOException failure) {
    long count = faults.incrementAndGet();
    if (Long.bitCount(count) == 1) {
      logger.warn(
          "cannot {} a page of the cache in {}: {}. Such pages are fetched again, {} so far",
          action,
          directory,
          failure,
          count);
    }
  }

  @Override
  public void close() {
    for (PageFile file : files) {
      try {
        file.close();
      } catch (IOException e) {
        logger.warn("cannot delete a file of the cache in {}", directory, e);
      }
    }
  }
}
