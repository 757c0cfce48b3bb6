package io.vicinal.core.remote;

import static io.vicinal.core.remote.PagedFile.PAGE_BYTES;

import io.vicinal.core.io.BlockChecksums;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Keeps pages in the slots of one file, which has no format: only this object knows what is where.
 * A page is verified whenever it is read. Thread safe; calls take turns.
 */
final class PageFile {
  private static final String AES_CTR = "AES/CTR/NoPadding";
  private static final int NONCE_BYTES = 16;

  private final Path path;
  private final PageSlots slots;
  private final Optional<SecretKey> secret;

  /** No channel, which an interrupt of one reader would close for all. */
  private final RandomAccessFile file;

  private @Nullable Cipher cipher;
  private boolean closed;

  /** An empty file, whose pages are encrypted if there is a key. */
  PageFile(Path path, int pages, Optional<SecretKey> secret) throws IOException {
    this.path = path;
    this.slots = new PageSlots(pages);
    this.secret = secret;
    Files.deleteIfExists(path);
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  synchronized boolean contains(long key) {
    return !closed && slots.find(key) != PageSlots.NONE;
  }

  /**
   * Copies pages with consecutive keys to the beginning of an array, as far as they lie side by
   * side.
   *
   * @param length of all that are wanted; only the last may be short
   * @return the bytes that were copied; 0 if it lacks the first page
   * @throws IOException if one is damaged. They are then forgotten
   */
  synchronized int read(long key, byte[] into, int length) throws IOException {
    int slot = closed ? PageSlots.NONE : slots.find(key);
    if (slot == PageSlots.NONE) {
      return 0;
    }
    int pages = 1;
    while (pages * PAGE_BYTES < length && slots.find(key + pages) == slot + pages) {
      pages++;
    }
    int bytes = Math.min(length, pages * PAGE_BYTES);
    try {
      file.seek(PagedFile.start(slot));
      file.readFully(into, 0, bytes);
      for (int page = 0; page < pages; page++) {
        slots.markRead(slot + page);
        crypt(key, into, page, bytes);
        if (checksum(into, page, bytes) != slots.checksum(slot + page)) {
          throw new IOException(path + " has changed at offset " + PagedFile.start(slot + page));
        }
      }
      return bytes;
    } catch (IOException e) {
      IntStream.range(slot, slot + pages).forEach(slots::clear);
      throw e;
    }
  }

  /** Stores those of some pages with consecutive keys that it lacks; only the last may be short. */
  synchronized void write(long key, byte[] bytes, int offset, int length) throws IOException {
    int end = closed ? 0 : PagedFile.covering(length);
    for (int first = 0, last = 0; first < end; first = ++last) {
      if (!contains(key + first)) {
        int slot = slots.evict();
        while (last + 1 < end && !contains(key + last + 1) && slots.evictFollowing()) {
          last++;
        }
        int to = Math.min(length, (last + 1) * PAGE_BYTES);
        put(slot, key + first, Arrays.copyOfRange(bytes, offset + first * PAGE_BYTES, offset + to));
      }
    }
  }

  /** Takes over pages, and writes them to consecutive empty slots. */
  private void put(int slot, long key, byte[] pages) throws IOException {
    int[] checksums = new int[PagedFile.covering(pages.length)];
    for (int page = 0; page < checksums.length; page++) {
      checksums[page] = checksum(pages, page, pages.length);
      crypt(key, pages, page, pages.length);
    }
    file.seek(PagedFile.start(slot));
    file.write(pages);
    for (int page = 0; page < checksums.length; page++) {
      slots.put(slot + page, key + page, checksums[page]);
    }
  }

  /** Of one of the pages in the first bytes of an array. */
  private static int checksum(byte[] pages, int page, int length) {
    int offset = page * PAGE_BYTES;
    return BlockChecksums.crc32c(pages, offset, Math.min(PAGE_BYTES, length - offset));
  }

  synchronized void forget(long key) {
    int slot = slots.find(key);
    if (slot != PageSlots.NONE) {
      slots.clear(slot);
    }
  }

  /** Forgets all pages, and cuts them off the file. */
  synchronized void clear() throws IOException {
    if (!closed) {
      IntStream.range(0, PagedFile.covering(file.length())).forEach(slots::clear);
      file.setLength(0);
    }
  }

  /** Encrypts or decrypts one. Its key can be its nonce, since that always names the same bytes. */
  private void crypt(long firstKey, byte[] pages, int page, int length) {
    if (secret.isEmpty()) {
      return;
    }
    try {
      if (cipher == null) {
        cipher = Cipher.getInstance(AES_CTR);
      }
      byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(firstKey + page).array();
      cipher.init(Cipher.ENCRYPT_MODE, secret.get(), new IvParameterSpec(nonce));
      int offset = page * PAGE_BYTES;
      cipher.doFinal(pages, offset, Math.min(PAGE_BYTES, length - offset), pages, offset);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no " + AES_CTR, e);
    }
  }

  /** Deletes the file. */
  synchronized void close() throws IOException {
    closed = true;
    file.close();
    Files.deleteIfExists(path);
  }
}
