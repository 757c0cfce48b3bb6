package io.vicinal.tools.anonymize;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Replaces a value by its HMAC-SHA256, in hexadecimal digits. For one thread. */
final class KeyedHash implements Treatment.OfScalars {
  private static final String ALGORITHM = "HmacSHA256";

  /** Whoever guesses the key can try out every name and number. */
  private static final int LEAST_KEY_BYTES = 32;

  private static final int MOST_KEY_BYTES = 4096;

  private final Mac mac;

  private KeyedHash(Mac mac) {
    this.mac = mac;
  }

  /** With the bytes of a file as the key, but for line breaks at its end. */
  static KeyedHash withKeyIn(Path file) {
    byte[] key;
    try (InputStream in = Files.newInputStream(file)) {
      key = in.readNBytes(MOST_KEY_BYTES + 1);
    } catch (IOException e) {
      // Without its name, which may be the key itself.
      throw invalid("cannot be read (" + e.getClass().getSimpleName() + ")");
    }
    int length = key.length;
    while (length > 0 && (key[length - 1] == '\n' || key[length - 1] == '\r')) {
      length--;
    }
    if (length < LEAST_KEY_BYTES || key.length > MOST_KEY_BYTES) {
      throw invalid(
          file + (length < LEAST_KEY_BYTES ? " has " + length + " bytes" : " is too long"));
    }
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, 0, length, ALGORITHM));
      return new KeyedHash(mac);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
    }
  }

  @Override
  public Rewrite of(AttributeType type) {
    return new Rewrite(
        ScalarType.STRING,
        value -> {
          mac.update(bytes(type, value));
          return HexFormat.of().formatHex(mac.doFinal());
        });
  }

  private static ByteBuffer bytes(AttributeType type, Object value) {
    if (CanonicalText.existsFor(type)) {
      return UTF_8.encode(CanonicalText.of(type, value));
    }
    if (value instanceof ByteBuffer binary) {
      return binary.duplicate();
    }
    // One zero, and one NaN.
    long bits = Double.doubleToLongBits(((Number) value).doubleValue() + 0.0);
    return ByteBuffer.allocate(Long.BYTES).putLong(0, bits);
  }

  private static VicinalException invalid(String found) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "--hash-key-file %s; expected a file of %s to %s bytes, as from 'openssl rand -hex 32'"
            .formatted(found, LEAST_KEY_BYTES, MOST_KEY_BYTES));
  }
}
