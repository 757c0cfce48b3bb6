package io.vicinal.core.encryption;

import io.vicinal.core.io.DamagedFileException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encrypts the entries of a log that something else keeps. An encrypted entry is what an encrypted
 * file with the same content would be, with a key of its own. Thread safe.
 */
public final class EntryCipher {
  private final DataKeys keys;
  private final String purpose;

  EntryCipher(DataKeys keys, String purpose) {
    this.keys = keys;
    this.purpose = purpose;
  }

  /** The longest entry that is no longer than so many bytes when it is encrypted. */
  public static int longest(int encryptedBytes) {
    int frames = encryptedBytes / EncryptedFormat.MAX_FRAME_LENGTH + 1;
    return encryptedBytes - EncryptedFormat.HEADER_LENGTH - frames * EncryptedFormat.FRAME_OVERHEAD;
  }

  /** Encrypts an entry, from its position to its limit, which stay as they are. */
  public ByteBuffer encrypt(ByteBuffer entry) {
    int frames =
        (entry.remaining() + EncryptedFormat.MAX_CONTENT_LENGTH - 1)
            / EncryptedFormat.MAX_CONTENT_LENGTH;
    ByteBuffer encrypted =
        ByteBuffer.allocate(
            EncryptedFormat.HEADER_LENGTH
                + frames * EncryptedFormat.FRAME_OVERHEAD
                + entry.remaining());
    EncryptedHeader header = EncryptedHeader.create(keys);
    header.encode(encrypted);
    FrameCipher cipher = header.cipher(purpose);
    Nonces nonces = new Nonces(keys.random());
    for (int place = 0; place < entry.remaining(); ) {
      int n = Math.min(entry.remaining() - place, EncryptedFormat.MAX_CONTENT_LENGTH);
      cipher.encrypt(place, entry.slice(entry.position() + place, n), nonces, encrypted);
      place += n;
    }
    return encrypted.flip();
  }

  /**
   * Decrypts an entry.
   *
   * @param location where it comes from, for messages
   * @throws DamagedFileException when it is not what was encrypted, or another log's
   */
  public ByteBuffer decrypt(ByteBuffer encrypted, String location) {
    ByteBuffer rest = encrypted.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    FrameCipher cipher = EncryptedHeader.decode(location, rest, keys).cipher(purpose);
    ByteBuffer entry = ByteBuffer.allocate(rest.remaining());
    while (rest.hasRemaining()) {
      int start = rest.position();
      int length = frameLength(rest, entry.position());
      if (length < 0 || !cipher.decrypt(rest.slice(start, length), entry)) {
        throw new DamagedFileException(
            location, start - encrypted.position(), "an entry as it was encrypted", "other bytes");
      }
      rest.position(start + length);
    }
    return entry.flip();
  }

  /** The length of the frame that begins there and has that place in the entry, or -1. */
  private static int frameLength(ByteBuffer rest, long place) {
    int start = rest.position();
    if (rest.remaining() <= EncryptedFormat.FRAME_OVERHEAD
        || rest.getLong(start + EncryptedFormat.PLACE_OFFSET) != place) {
      return -1;
    }
    int length = rest.getInt(start + EncryptedFormat.LENGTH_OFFSET);
    boolean legal = length > 0 && length <= rest.remaining() - EncryptedFormat.FRAME_OVERHEAD;
    return legal ? length + EncryptedFormat.FRAME_OVERHEAD : -1;
  }
}
