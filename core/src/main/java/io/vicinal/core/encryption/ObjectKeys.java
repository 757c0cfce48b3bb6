package io.vicinal.core.encryption;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import io.vicinal.core.remote.RemoteFiles;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data keys of an object store, as of the moment when they were read. Immutable.
 *
 * <p>All nodes of a cluster rotate at about the same time, without a lock. So each data key has two
 * objects of its own, the second against damage, which are only ever replaced by another wrapping
 * of the same key: no interleaving loses one.
 */
public final class ObjectKeys extends DataKeys {
  private static final Logger logger = LoggerFactory.getLogger(ObjectKeys.class);
  private static final String PREFIX = "keys/";
  private static final List<String> COPIES = List.of(".json", "-copy.json");
  private static final Pattern OBJECT =
      Pattern.compile("(" + PREFIX + "\\d{6}-[0-9a-f-]{36})(-copy)?\\.json");
  private static final String MAC = "HmacSHA256";
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  private final ObjectStore store;
  private final List<Stored> keys;
  private final SecureRandom random = new SecureRandom();

  /** A data key, with the key-encryption key of each copy that can be read. */
  private record Stored(String stem, List<String> wrappedBy, DataKey key) {
    boolean isUnder(KeyEncryptionKey by) {
      return Collections.frequency(wrappedBy, by.id()) == COPIES.size();
    }
  }

  private ObjectKeys(ObjectStore store, List<Stored> keys) {
    this.store = store;
    this.keys = keys;
  }

  /**
   * Reads the keys of a store; empty if it has none.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if one is wrapped by a
   *     key-encryption key that was not given
   */
  public static Optional<ObjectKeys> read(ObjectStore store, Encryption given) {
    List<Stored> keys =
        store.list(PREFIX).stream()
            .map(entry -> OBJECT.matcher(entry.key()))
            .filter(Matcher::matches)
            .map(object -> object.group(1))
            .distinct()
            .map(stem -> unwrap(store, stem, given))
            .toList();
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    CipherWarmUp.run();
    return Optional.of(new ObjectKeys(store, keys));
  }

  private static List<WrappedKey> copies(ObjectStore store, String stem) {
    List<WrappedKey> copies = new ArrayList<>();
    for (String suffix : COPIES) {
      String location = store.location(stem + suffix);
      try {
        store.get(stem + suffix).ifPresent(bytes -> copies.add(parse(bytes, location)));
      } catch (DamagedFileException e) {
        logger.warn("{}; replace it by its twin", e.getMessage());
      }
    }
    if (copies.isEmpty()) {
      throw new DamagedFileException(
          store.location(stem + COPIES.get(0)), 0, "a data key here or in its copy", "none");
    }
    return copies;
  }

  private static WrappedKey parse(ByteBuffer bytes, String location) {
    StoredJson json = StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    json.requireVersion(VERSIONS);
    return new WrappedKey(json.uuid("id"), json.text("keyEncryptionKey"), json.text("wrapped"));
  }

  private static Stored unwrap(ObjectStore store, String stem, Encryption given) {
    List<WrappedKey> copies = copies(store, stem);
    List<String> wrappedBy = copies.stream().map(WrappedKey::keyEncryptionKey).toList();
    for (KeyEncryptionKey key : given.keys()) {
      if (wrappedBy.contains(key.id())) {
        return new Stored(stem, wrappedBy, copies.get(wrappedBy.indexOf(key.id())).unwrap(key));
      }
    }
    throw new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        store.location()
            + " is encrypted under key '"
            + wrappedBy.get(0)
            + "'; expected to be given that key, found "
            + given.keys().stream().map(key -> "'" + key.id() + "'").toList()
            + "; "
            + Encryption.KEY_OPTIONS);
  }

  /** Stores the first data key. */
  public static void create(ObjectStore store, KeyEncryptionKey by) {
    new ObjectKeys(store, List.of()).addKey(by);
  }

  /** Wraps all data keys with another key, and adds one for new objects; idempotent. */
  public void rotate(KeyEncryptionKey by) {
    if (!keys.get(keys.size() - 1).wrappedBy().contains(by.id())) {
      addKey(by);
    }
    keys.stream()
        .filter(each -> !each.isUnder(by))
        .forEach(each -> write(each.stem(), each.key(), by));
  }

  private void addKey(KeyEncryptionKey by) {
    DataKey key = DataKey.random(random);
    write(String.format(Locale.ROOT, "%s%06d-%s", PREFIX, keys.size(), key.id()), key, by);
  }

  private void write(String stem, DataKey key, KeyEncryptionKey by) {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", VERSIONS.newest());
    json.put("id", key.id().toString());
    json.put("keyEncryptionKey", by.id());
    json.put("wrapped", WrappedKey.of(key, by).wrapped());
    COPIES.forEach(suffix -> store.put(stem + suffix, ChecksummedJson.encode(json)));
  }

  /** The cipher of one object, which refuses the content of any other. */
  public EntryCipher cipher(String object) {
    return new EntryCipher(this, "vicinal object " + object);
  }

  /**
   * Has an empty object get its content in the frames of an encrypted file, which can be read by
   * range. The result cannot be truncated.
   */
  public AppendableFile encrypting(AppendableFile object) {
    return EncryptedDirectory.encrypting(
        object,
        this,
        () -> {
          throw new IllegalStateException(
              object.location() + " cannot be read while it is written");
        });
  }

  /** The content of an object that was written through {@link #encrypting}. */
  public ReadableFile decrypting(ReadableFile object) {
    return EncryptedDirectory.decrypting(object, this);
  }

  /**
   * The decrypted content of an object, for readers of scattered ranges. This reads the object's
   * header now.
   *
   * @param length of the content
   */
  public EncryptedRanges decrypting(RemoteFiles files, String path, long length) {
    return new EncryptedRanges(files, path, length, this);
  }

  /**
   * A keyed hash of a hash, so that the name of an object does not confirm a guess of its content.
   * It uses the oldest data key, and therefore survives rotation.
   */
  public byte[] conceal(byte[] hash) {
    SecretKeySpec key =
        keys.get(0).key().derive(new byte[EncryptedFormat.SALT_LENGTH], "vicinal names");
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(key.getEncoded(), MAC));
      return mac.doFinal(hash);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + MAC, e);
    }
  }

  @Override
  SecureRandom random() {
    return random;
  }

  @Override
  DataKey current() {
    return keys.get(keys.size() - 1).key();
  }

  @Override
  @Nullable DataKey find(UUID id) {
    return keys.stream().map(Stored::key).filter(key -> key.id().equals(id)).findAny().orElse(null);
  }

  @Override
  public String toString() {
    return keys.stream().map(Stored::key).toList().toString();
  }
}
