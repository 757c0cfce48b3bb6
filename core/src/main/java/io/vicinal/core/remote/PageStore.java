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

  private static final int FILES = 16;

  /** The smallest store. */
  static final long LEAST_BYTES = (long) FILES * PageSlots.WAYS * PagedFile.PAGE_BYTES;

  private final Path directory;
  private final int sets;
  private final List<PageFile> files = new ArrayList<>();
  private final AtomicLong faults = new AtomicLong();

  /** Replaces the files that an earlier store has left in a directory. */
  PageStore(Path directory, long bytes, Optional<SecretKey> key) {
    this.directory = directory;
    this.sets = Math.toIntExact(bytes / LEAST_BYTES);
    try {
      Files.createDirectories(directory);
      while (files.size() < FILES) {
        files.add(new PageFile(directory.resolve("pages-" + files.size()), sets, key));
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
    return (long) FILES * sets * PageSlots.WAYS;
  }

  /** How often a page could not be written or read back. */
  long faults() {
    return faults.get();
  }

  private PageFile file(long key) {
    return files.get((int) (PageSlots.hash(key) & (FILES - 1)));
  }

  boolean contains(long key) {
    return file(key).contains(key);
  }

  /** Copies a page to the beginning of an array; says whether it has a sound one. */
  boolean read(long key, byte[] into, int length) {
    try {
      return file(key).read(key, into, length);
    } catch (IOException e) {
      report("read", e);
      return false;
    }
  }

  void write(long key, byte[] bytes, int offset, int length) {
    try {
      file(key).write(key, bytes, offset, length);
    } catch (IOException e) {
      report("write", e);
    }
  }

  void forget(long key) {
    file(key).forget(key);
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
