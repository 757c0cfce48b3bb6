package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.text.Sha256;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.ObjectKeys;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the objects of backups, which are encrypted if there is a key. Other nodes may
 * set the store up, or rotate its keys, at any time. Thread safe.
 */
final class EncryptedObjects {
  private final ObjectStore store;
  private final AtomicReference<Encryption> given;

  /** As last read. Once there are keys they are only replaced, so no writer is left without. */
  private volatile @Nullable ObjectKeys keys;

  EncryptedObjects(ObjectStore store, Encryption encryption) {
    this(store, new AtomicReference<>(encryption));
  }

  private EncryptedObjects(ObjectStore store, AtomicReference<Encryption> given) {
    this.store = store;
    this.given = given;
  }

  /** The same objects and key-encryption keys, by another way to the store. */
  EncryptedObjects through(ObjectStore other) {
    return new EncryptedObjects(other, given);
  }

  private Encryption encryption() {
    return Objects.requireNonNull(given.get());
  }

  /** The objects as they are stored, to list and delete them. */
  ObjectStore store() {
    return store;
  }

  private boolean isEncrypted() {
    return !encryption().keys().isEmpty();
  }

  /**
   * Reads the marker and the keys; returns whether the store has been set up.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if it is encrypted otherwise
   */
  boolean refresh() {
    // The marker is written after the first key, so it is read before.
    Optional<StoredJson> marker =
        store.get(ObjectLayout.MARKER).map(bytes -> parse(ObjectLayout.MARKER, bytes));
    marker.ifPresent(json -> json.requireVersion(ObjectLayout.VERSIONS));
    Optional<ObjectKeys> stored = ObjectKeys.read(store, encryption());
    stored.ifPresent(found -> keys = found);
    if (marker.isEmpty()) {
      return false;
    }
    if (marker.get().flag("encrypted") && stored.isEmpty()) {
      throw keysLost();
    }
    if (!marker.get().flag("encrypted") && isEncrypted()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          store.location() + " is not encrypted; use it without a key, or choose an empty prefix");
    }
    return true;
  }

  /** Must precede writes. Sets up an empty store, which reads leave alone. */
  void prepareWrites() {
    if (!refresh()) {
      if (isEncrypted() && ObjectKeys.read(store, encryption()).isEmpty()) {
        ObjectKeys.create(store, encryption().keys().get(0));
      }
      store.put(
          ObjectLayout.MARKER,
          ChecksummedJson.encode(ObjectLayout.newDocument().put("encrypted", isEncrypted())));
      refresh();
    }
  }

  synchronized void changeKey(KeyEncryptionKey key) {
    if (!isEncrypted()) {
      throw new IllegalStateException(store.location() + " is not encrypted");
    }
    // Before the keys are read: another node may have rotated them already.
    given.set(encryption().followedBy(key));
    ObjectKeys.read(store, encryption()).ifPresent(stored -> stored.rotate(key));
  }

  /** The hash by which equal content is recognized, in hexadecimal. */
  String hash(ByteBuffer content) {
    MessageDigest digest = Sha256.start();
    digest.update(content.duplicate());
    byte[] hash = digest.digest();
    return HexFormat.of().formatHex(isEncrypted() ? keys().conceal(hash) : hash);
  }

  /** What is stored for some content: the same buffer if nothing is encrypted. */
  ByteBuffer encrypt(String key, ByteBuffer content) {
    return isEncrypted() ? keys().cipher(key).encrypt(content) : content;
  }

  /** The inverse of {@link #encrypt}, also under a data key that another node has just added. */
  ByteBuffer decrypt(String key, ByteBuffer stored) {
    if (!isEncrypted()) {
      return stored;
    }
    try {
      return keys().cipher(key).decrypt(stored, store.location(key));
    } catch (DamagedFileException e) {
      refresh();
      return keys().cipher(key).decrypt(stored, store.location(key));
    }
  }

  void writeDocument(String key, ObjectNode content) {
    store.put(key, encrypt(key, ChecksummedJson.encode(content)));
  }

  Optional<StoredJson> readDocument(String key) {
    try {
      return store.get(key).map(stored -> parse(key, decrypt(key, stored)));
    } catch (DamagedFileException e) {
      // A missing key must not pass for damage, whose remedy is to delete the backup.
      refresh();
      throw e;
    }
  }

  private StoredJson parse(String key, ByteBuffer content) {
    return StoredJson.of(ChecksummedJson.decode(content, store.location(key)), store.location(key));
  }

  private ObjectKeys keys() {
    ObjectKeys known = keys;
    if (known == null) {
      throw keysLost();
    }
    return known;
  }

  private DamagedFileException keysLost() {
    return new DamagedFileException(
        store.location("keys/"),
        0,
        "the keys of the backups",
        "none; restore their former versions");
  }
}
