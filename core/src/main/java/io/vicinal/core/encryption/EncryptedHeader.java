package io.vicinal.core.encryption;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.UnsupportedFormatException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.UUID;

/** The header of an encrypted file, and the cipher that follows from it. Immutable. */
final class EncryptedHeader {
  private final DataKey key;
  private final byte[] salt;

  private EncryptedHeader(DataKey key, byte[] salt) {
    this.key = key;
    this.salt = salt;
  }

  /** A header for something new, which has a key of its own by its salt. */
  static EncryptedHeader create(DataKeys keys) {
    byte[] salt = new byte[EncryptedFormat.SALT_LENGTH];
    keys.random().nextBytes(salt);
    return new EncryptedHeader(keys.current(), salt);
  }

  /** Reads the header of a file. */
  static EncryptedHeader read(ReadableFile file, DataKeys keys) {
    int length = (int) Math.min(EncryptedFormat.HEADER_LENGTH, file.length());
    ByteBuffer bytes = ByteBuffer.allocate(length);
    file.read(0, bytes);
    return decode(file.location(), bytes.flip(), keys);
  }

  /**
   * Reads the header at the position of {@code source}, and moves behind it.
   *
   * @param location where the bytes come from, for messages
   * @throws DamagedFileException when it is none, or names a key that is not there
   * @throws UnsupportedFormatException when it is of another version
   */
  static EncryptedHeader decode(String location, ByteBuffer source, DataKeys keys) {
    if (source.remaining() < EncryptedFormat.HEADER_LENGTH) {
      throw new DamagedFileException(
          location,
          0,
          "the header of an encrypted file, " + EncryptedFormat.HEADER_LENGTH + " bytes",
          source.remaining() + " bytes");
    }
    ByteBuffer header =
        source
            .slice(source.position(), EncryptedFormat.HEADER_LENGTH)
            .order(ByteOrder.LITTLE_ENDIAN);
    long magic = header.getLong(EncryptedFormat.MAGIC_OFFSET);
    if (magic != EncryptedFormat.MAGIC) {
      throw new DamagedFileException(
          location,
          EncryptedFormat.MAGIC_OFFSET,
          "the header of an encrypted file",
          "0x" + HexFormat.of().toHexDigits(magic));
    }
    UUID id = id(header);
    int version = header.getInt(EncryptedFormat.VERSION_OFFSET);
    int reserved = header.getInt(EncryptedFormat.RESERVED_OFFSET);
    DataKey key = keys.find(id);
    if (key == null) {
      keys.requireNotLocked(id, location);
      throw new DamagedFileException(
          location, EncryptedFormat.KEY_OFFSET, "one of " + keys, "data key " + id);
    }
    if (!EncryptedFormat.VERSIONS.contains(version)) {
      // A later version confirms itself, so that a flipped bit is repaired as damage.
      throw reserved == ~version
          ? new UnsupportedFormatException(
              location, EncryptedFormat.VERSION_OFFSET, version, EncryptedFormat.VERSIONS)
          : new DamagedFileException(
              location,
              EncryptedFormat.VERSION_OFFSET,
              "version " + EncryptedFormat.VERSIONS.newest(),
              "version " + version);
    }
    if (reserved != 0) {
      throw new DamagedFileException(
          location, EncryptedFormat.RESERVED_OFFSET, "reserved zeros", "" + reserved);
    }
    byte[] salt = new byte[EncryptedFormat.SALT_LENGTH];
    header.get(EncryptedFormat.SALT_OFFSET, salt);
    source.position(source.position() + EncryptedFormat.HEADER_LENGTH);
    return new EncryptedHeader(key, salt);
  }

  /** Puts the header at the position of {@code target}. */
  void encode(ByteBuffer target) {
    ByteBuffer header =
        ByteBuffer.allocate(EncryptedFormat.HEADER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    header.putLong(EncryptedFormat.MAGIC_OFFSET, EncryptedFormat.MAGIC);
    header.putInt(EncryptedFormat.VERSION_OFFSET, EncryptedFormat.VERSIONS.newest());
    // Big-endian, this once: a hex dump then shows the key as messages do.
    header.putLong(
        EncryptedFormat.KEY_OFFSET, Long.reverseBytes(key.id().getMostSignificantBits()));
    header.putLong(
        EncryptedFormat.KEY_OFFSET + Long.BYTES,
        Long.reverseBytes(key.id().getLeastSignificantBits()));
    header.put(EncryptedFormat.SALT_OFFSET, salt);
    target.put(header);
  }

  /**
   * The cipher for the frames behind this header.
   *
   * @param purpose what they hold; see {@link DataKey#derive}
   */
  FrameCipher cipher(String purpose) {
    return new FrameCipher(key.derive(salt, purpose));
  }

  /** The data key that a header names which begins at the position of these bytes. */
  static UUID dataKey(ByteBuffer encrypted) {
    return id(encrypted.slice().order(ByteOrder.LITTLE_ENDIAN));
  }

  private static UUID id(ByteBuffer header) {
    return new UUID(
        Long.reverseBytes(header.getLong(EncryptedFormat.KEY_OFFSET)),
        Long.reverseBytes(header.getLong(EncryptedFormat.KEY_OFFSET + Long.BYTES)));
  }
}
