package io.vicinal.core.remote;

import io.vicinal.core.io.BlockChecksums;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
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
  PageFile(Path path, int sets, Optional<SecretKey> secret) throws IOException {
    this.path = path;
    this.slots = new PageSlots(sets);
    this.secret = secret;
    Files.deleteIfExists(path);
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  synchronized boolean contains(long key) {
    return !closed && slots.find(key) != PageSlots.NONE;
  }

  /**
   * Copies a page to the beginning of an array; says whether it has the page.
   *
   * @throws IOException if the page is damaged. It is then forgotten
   */
  synchronized boolean read(long key, byte[] into, int length) throws IOException {
    int slot = closed ? PageSlots.NONE : slots.find(key);
    if (slot == PageSlots.NONE) {
      return false;
    }
    try {
      file.seek(slots.position(slot));
      file.readFully(into, 0, length);
      crypt(key, into, length);
      if (BlockChecksums.crc32c(into, 0, length) != slots.checksum(slot)) {
        throw new IOException(path + " has changed at offset " + slots.position(slot));
      }
      return true;
    } catch (IOException e) {
      slots.clear(slot);
      throw e;
    }
  }

  synchronized void write(long key, byte[] bytes, int offset, int length) throws IOException {
    if (closed || contains(key)) {
      return;
    }
    byte[] page = Arrays.copyOfRange(bytes, offset, offset + length);
    int checksum = BlockChecksums.crc32c(page, 0, length);
    crypt(key, page, length);
    int slot = slots.evictFor(key);
    file.seek(slots.position(slot));
    file.write(page);
    slots.put(slot, key, checksum);
  }

  synchronized void forget(long key) {
    int slot = slots.find(key);
    if (slot != PageSlots.NONE) {
      slots.clear(slot);
    }
  }

  /** Encrypts or decrypts. A page's key can be its nonce, since it always names the same bytes. */
  private void crypt(long key, byte[] page, int length) {
    if (secret.isEmpty()) {
      return;
    }
    try {
      if (cipher == null) {
        cipher = Cipher.getInstance(AES_CTR);
      }
      byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(key).array();
      cipher.init(Cipher.ENCRYPT_MODE, secret.get(), new IvParameterSpec(nonce));
      cipher.doFinal(page, 0, length, page);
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
