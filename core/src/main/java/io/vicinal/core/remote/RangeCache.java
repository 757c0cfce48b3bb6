package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Reads {@link RemoteFiles} through a cache of bounded size on the local disk. One serves all
 * directories of a process. It starts empty, and a full or damaged disk only makes it slower.
 *
 * <p>It keeps its files open, so their directory may be deleted while it is used. Thread safe.
 */
public final class RangeCache implements AutoCloseable {
  /**
   * So many reads of its stores may be under way. Their clients should keep as many connections.
   */
  public static final int MOST_REQUESTS = 256;

  /** The size of the smallest cache. */
  public static final long LEAST_BYTES = PageStore.LEAST_BYTES;

  private static final int KEY_BYTES = 32;

  private final PageStore pages;
  private final Fetcher fetcher;

  /**
   * What a cache has done since it was opened.
   *
   * @param hitBytes read from the local disk
   * @param rounds in which it has sent requests together
   * @param requests for ranges of files
   * @param fetchedBytes that these have returned
   * @param faults pages that the local disk could not take or give back
   */
  public record Statistics(
      long hitBytes, long rounds, long requests, long fetchedBytes, long faults) {}

  private RangeCache(Path directory, long bytes, Optional<SecretKey> key) {
    if (bytes < LEAST_BYTES) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "a cache of " + bytes + " bytes; expected " + LEAST_BYTES + " or more");
    }
    this.pages = new PageStore(directory, bytes, key);
    this.fetcher = new Fetcher(pages);
  }

  /**
   * Opens a cache in a directory of its own, which is created if it is missing.
   *
   * @param bytes that its files take at most
   * @throws VicinalException {@link ErrorCode#STORAGE_FAILURE} if they cannot be created
   */
  public static RangeCache open(Path directory, long bytes) {
    return new RangeCache(directory, bytes, Optional.empty());
  }

  /** As {@link #open}, but the files are encrypted under a key that never leaves the memory. */
  public static RangeCache openEncrypted(Path directory, long bytes) {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return new RangeCache(directory, bytes, Optional.of(new SecretKeySpec(key, "AES")));
  }

  /** The heap that a cache of so many bytes takes at most, with the answers on their way to it. */
  public static long memoryBytes(long bytes) {
    return bytes / PagedFile.PAGE_BYTES * PageSlots.SLOT_BYTES + Fetcher.MOST_BYTES_IN_FLIGHT;
  }

  /**
   * Shows remote files as a directory to read. It and each subdirectory are listed once, at their
   * first use, and have cached pages of their own. So keep a subdirectory for as long as its files
   * are read, and call this again to see new files.
   */
  public StorageDirectory directory(RemoteFiles files) {
    return new RemoteDirectory(files, "", fetcher);
  }

  /**
   * Shows one remote file of a known length, without a request. It has cached pages of its own, so
   * keep it for as long as the file is read.
   */
  public ReadableFile file(RemoteFiles files, String path, long length) {
    return new RemoteFile(files, path, length, fetcher);
  }

  /**
   * Removes all pages from the disk.
   *
   * @throws VicinalException {@link ErrorCode#STORAGE_FAILURE} if the disk refuses
   */
  public void clear() {
    pages.clear();
  }

  /** What it has done. */
  public Statistics statistics() {
    return fetcher.statistics();
  }

  /** Fails the reads that are under way, and deletes its files. */
  @Override
  public void close() {
    fetcher.close();
    pages.close();
  }
}
