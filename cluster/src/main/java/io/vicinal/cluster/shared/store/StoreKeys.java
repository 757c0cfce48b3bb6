package io.vicinal.cluster.shared.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.encryption.EncryptedRanges;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.ObjectKeys;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.RemoteFiles;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Reads, creates and rotates the data keys of a store of shared segments. Thread safe. */
public final class StoreKeys {
  private final ObjectStore objects;
  private volatile Encryption encryption;

  /** The keys as they were last read. A store only ever gains keys. */
  private volatile Optional<ObjectKeys> known = Optional.empty();

  /**
   * Sends no request yet.
   *
   * @param encryption that of the node's files
   */
  public StoreKeys(ObjectStore objects, Encryption encryption) {
    this.objects = objects;
    this.encryption = encryption;
  }

  public boolean isEncrypted() {
    return !encryption.keys().isEmpty();
  }

  /** Reads the keys; empty if the node or the store is not encrypted. */
  Optional<ObjectKeys> latest() {
    Optional<ObjectKeys> read =
        isEncrypted() ? ObjectKeys.read(objects, encryption) : Optional.empty();
    known = read;
    return read;
  }

  /**
   * Reads the keys for an object that another cluster may have written.
   *
   * @throws VicinalException if only one of the node and the store is encrypted
   */
  Optional<ObjectKeys> forReading() {
    Optional<ObjectKeys> keys = ObjectKeys.read(objects, encryption);
    if (keys.isEmpty() && isEncrypted()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          objects.location()
              + " is not encrypted, but this node has an encryption.key; use a node without one");
    }
    return keys;
  }

  /** A rotation on this node comes before or after the first key, and so cannot miss it. */
  synchronized Optional<ObjectKeys> forWriting() {
    Optional<ObjectKeys> keys = latest();
    if (keys.isEmpty() && isEncrypted()) {
      ObjectKeys.create(objects, encryption.keys().get(0));
      return Optional.of(latest().orElseThrow());
    }
    return keys;
  }

  /** Opens an encrypted object. It reads the keys only if those that it knows do not fit. */
  EncryptedRanges decrypting(RemoteFiles files, String key, long length) {
    Optional<ObjectKeys> former = known;
    DamagedFileException damage =
        new DamagedFileException(objects.location(), 0, "the data keys of " + key, "none");
    try {
      if (former.isPresent()) {
        return former.get().decrypting(files, key, length);
      }
    } catch (DamagedFileException e) {
      damage = e;
    }
    Optional<ObjectKeys> keys = latest();
    if (keys.isEmpty()) {
      throw damage;
    }
    return keys.get().decrypting(files, key, length);
  }

  /**
   * Wraps the data keys with another key.
   *
   * @param isOwn false for the store of another cluster, whose keys stay as they are
   */
  synchronized void change(KeyEncryptionKey key, BooleanSupplier isOwn) {
    // Before the keys are read: another node may have rotated them already.
    encryption = encryption.followedBy(key);
    if (isOwn.getAsBoolean()) {
      latest().ifPresent(keys -> keys.rotate(key));
    }
  }
}
