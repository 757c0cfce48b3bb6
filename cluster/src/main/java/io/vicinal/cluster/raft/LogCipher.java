package io.vicinal.cluster.raft;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Pause;
import io.vicinal.core.encryption.EntryCipher;
import io.vicinal.core.encryption.SharedEntryCipher;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encrypts the entries of a log, for one node or for all that keep it. Thread safe. */
interface LogCipher {
  ByteBuffer encrypt(ByteBuffer entry);

  ByteBuffer decrypt(ByteBuffer entry, String location);

  /** The longest entry that is no longer than so many bytes when it is encrypted. */
  int longest(int encryptedBytes);

  /** Why {@link #decrypt} is waiting, if it is. */
  default Optional<String> stall() {
    return Optional.empty();
  }

  /** For a log that a node keeps alone. */
  static LogCipher of(EntryCipher cipher) {
    return new Own(cipher);
  }

  /**
   * For a log of several nodes.
   *
   * @param isClosed whether nobody waits for an entry any more
   * @param search asks the other nodes for their keys
   */
  static LogCipher of(SharedEntryCipher cipher, BooleanSupplier isClosed, Runnable search) {
    return new Shared(cipher, isClosed, search);
  }

  /** With the keys of one node. */
  record Own(EntryCipher cipher) implements LogCipher {
    @Override
    public ByteBuffer encrypt(ByteBuffer entry) {
      return cipher.encrypt(entry);
    }

    @Override
    public ByteBuffer decrypt(ByteBuffer entry, String location) {
      return cipher.decrypt(entry, location);
    }

    @Override
    public int longest(int encryptedBytes) {
      return EntryCipher.longest(encryptedBytes);
    }
  }

  /**
   * With the keys of any node. An entry may be older than the present key-encryption key, or newer
   * than the one that this node knows: nodes learn of a change one after the other. Then it asks
   * the others for their data keys, and waits until it can use the one that it needs.
   */
  final class Shared implements LogCipher {
    private static final Logger logger = LoggerFactory.getLogger(Shared.class);
    private static final int REPORTED_TRIES = 60;

    private final SharedEntryCipher cipher;
    private final BooleanSupplier isClosed;
    private final Runnable search;
    private volatile Optional<String> stall = Optional.empty();

    private Shared(SharedEntryCipher cipher, BooleanSupplier isClosed, Runnable search) {
      this.cipher = cipher;
      this.isClosed = isClosed;
      this.search = search;
    }

    @Override
    public Optional<String> stall() {
      return stall;
    }

    @Override
    public ByteBuffer encrypt(ByteBuffer entry) {
      return cipher.encrypt(entry);
    }

    @Override
    public ByteBuffer decrypt(ByteBuffer entry, String location) {
      for (int tries = 0; !isClosed.getAsBoolean(); tries++) {
        Optional<ByteBuffer> decrypted = cipher.decrypt(entry, location);
        if (decrypted.isPresent()) {
          stall = Optional.empty();
          return decrypted.get();
        }
        if (tries % REPORTED_TRIES == 1) {
          stall =
              Optional.of(
                  "Cannot decrypt "
                      + location
                      + ": another node wrote it under a key that this one lacks; keep all keys"
                      + " and data directories, and give every node the same encryption.key, with"
                      + " its present key as encryption.former-key");
          stall.ifPresent(logger::error);
        }
        if (tries > 0) {
          Pause.of(500, "interrupted while waiting for a key");
        }
        search.run();
      }
      throw new VicinalException(ErrorCode.UNAVAILABLE, location + " waited for a key");
    }

    @Override
    public int longest(int encryptedBytes) {
      return SharedEntryCipher.longest(encryptedBytes);
    }
  }
}
