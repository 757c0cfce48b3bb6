package io.vicinal.core.encryption;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of a data directory that is open: with the newest everything new is encrypted, the
 * others are for what is older. Thread safe.
 */
public final class KeyRing extends DataKeys {
  private static final Logger logger = LoggerFactory.getLogger(KeyRing.class);

  private final StorageDirectory directory;
  private final SecureRandom random;
  private final List<WrappedKey> locked;
  private volatile List<DataKey> keys;

  /** Under which keys are stored, the newest first: the present one, and former ones if known. */
  private volatile List<KeyEncryptionKey> encryptedBy;

  /** The key that the directory is to be put under, once its owner says so. */
  private Optional<KeyEncryptionKey> upcoming = Optional.empty();

  /**
   * Keys that are known.
   *
   * @param directory where they are stored, which is not encrypted itself
   * @param keys the oldest first, and none for a directory that is not encrypted
   * @param encryptedBy the keys that these are stored under
   * @param locked others that the directory has, under key-encryption keys that were not given
   */
  KeyRing(
      StorageDirectory directory,
      SecureRandom random,
      List<DataKey> keys,
      List<KeyEncryptionKey> encryptedBy,
      List<WrappedKey> locked) {
    this.directory = directory;
    this.random = random;
    this.keys = keys;
    this.encryptedBy = encryptedBy;
    this.locked = locked;
  }

  /** Whether there are keys, because the directory is encrypted. */
  public boolean isEncrypted() {
    return !keys.isEmpty();
  }

  /** The directory as its owner sees it: what is encrypted on the disk can be read and written. */
  public StorageDirectory files() {
    if (!isEncrypted()) {
      return directory;
    }
    CipherWarmUp.run();
    return new EncryptedDirectory(directory, this);
  }

  /**
   * What is wrong with a file that keeps the keys. There are two with the same content, so that the
   * other one was read.
   */
  public List<DamagedFileException> damage() {
    return isEncrypted() ? KeysFile.damage(directory) : List.of();
  }

  /**
   * Encrypts the entries of a log in the directory that is not written through {@link #files}.
   *
   * @param log which one; an entry of another is refused
   */
  public EntryCipher entries(UUID log) {
    return new EntryCipher(this, "vicinal log " + log);
  }

  /**
   * Encrypts the entries of a replicated log. The other nodes have keys of their own under the same
   * key-encryption key, so each entry brings the key that it needs.
   */
  public SharedEntryCipher sharedEntries(UUID log) {
    return new SharedEntryCipher(this, entries(log));
  }

  /**
   * All keys, for other nodes under the same key-encryption key: three lines for each, its number,
   * the name of the key-encryption key, and what that made of it, in base64. Empty where nothing is
   * encrypted. They are wrapped by the key in use, and once more by an {@linkplain #accept
   * upcoming} one, so nodes under different keys can read each other's entries as soon as they
   * share a third.
   */
  public String share() {
    List<DataKey> shared;
    List<KeyEncryptionKey> wrapping;
    synchronized (this) {
      Optional<KeyEncryptionKey> next = upcoming.filter(key -> !isUnder(key.id()));
      wrapping = Stream.concat(encryptedBy.stream().limit(1), next.stream()).toList();
      shared = keys;
    }
    // Without the monitor, which every log entry needs: a key service may be slow to wrap.
    return wrapping.stream()
        .flatMap(by -> shared.stream().map(key -> WrappedKey.of(key, by)))
        .map(key -> key.id() + "\n" + key.keyEncryptionKey() + "\n" + key.wrapped() + "\n")
        .collect(Collectors.joining());
  }

  /** The ids of the key-encryption keys in what a node {@linkplain #share shares}, in order. */
  public static List<String> keyIds(String shared) {
    return parse(shared).stream().map(WrappedKey::keyEncryptionKey).distinct().toList();
  }

  /** The key-encryption keys that are known, the one in use first. */
  public List<KeyEncryptionKey> keyEncryptionKeys() {
    return encryptedBy;
  }

  /** Whether the key-encryption key in use has that id. */
  public boolean isUnder(String id) {
    return isEncrypted() && encryptedBy.get(0).id().equals(id);
  }

  /** Takes the keys that another node {@linkplain #share shares}, as far as they can be used. */
  public void adopt(String shared) {
    parse(shared).forEach(this::adopt);
  }

  private static List<WrappedKey> parse(String shared) {
    List<WrappedKey> parsed = new ArrayList<>();
    List<String> lines = shared.lines().toList();
    for (int i = 0; i + 2 < lines.size(); i += 3) {
      UUID id = UUID.fromString(lines.get(i));
      parsed.add(new WrappedKey(id, lines.get(i + 1), lines.get(i + 2)));
    }
    return parsed;
  }

  /** The key of that number as others under the same key-encryption key can use it. */
  synchronized WrappedKey wrapped(UUID id) {
    DataKey key = find(id);
    if (key == null) {
      throw new IllegalArgumentException("no data key " + id);
    }
    return WrappedKey.of(key, encryptedBy.get(0));
  }

  /**
   * Takes a key that another node has, if it is new here, and keeps it.
   *
   * @return false when it is under a key-encryption key that is not known here, or not yet
   */
  synchronized boolean adopt(WrappedKey other) {
    if (find(other.id()) != null) {
      return true;
    }
    for (KeyEncryptionKey each : encryptedBy) {
      if (each.id().equals(other.keyEncryptionKey())) {
        List<DataKey> more = new ArrayList<>(keys);
        // Before the last, with which what is new is encrypted.
        more.add(more.size() - 1, other.unwrap(each));
        store(more, encryptedBy.get(0));
        return true;
      }
    }
    return false;
  }

  /** Shares and adopts data keys under an upcoming key, before this directory is put under it. */
  public synchronized void accept(KeyEncryptionKey key) {
    upcoming = Optional.of(key);
    if (encryptedBy.stream().noneMatch(each -> each.id().equals(key.id()))) {
      encryptedBy = Stream.concat(encryptedBy.stream(), Stream.of(key)).toList();
    }
  }

  /**
   * Changes the key-encryption key, while the directory is in use. No file is written again: what
   * there is keeps its keys, which are stored under the new one from now on, and everything new has
   * a new key. Nothing happens when it is that key already.
   *
   * @throws VicinalException when that cannot be stored; the former key-encryption key is needed
   *     then, or this one
   */
  public synchronized void rotate(KeyEncryptionKey key) {
    if (!isEncrypted()) {
      throw new IllegalStateException(directory.location() + " is not encrypted");
    }
    if (isStoredUnder(key)) {
      return;
    }
    List<DataKey> more = new ArrayList<>(keys);
    more.add(DataKey.random(random));
    store(more, key);
    List<KeyEncryptionKey> known = new ArrayList<>(encryptedBy);
    known.removeIf(each -> each.id().equals(key.id()));
    known.add(0, key);
    encryptedBy = List.copyOf(known);
    logger.info("the data keys of {} are now wrapped by key '{}'", directory.location(), key.id());
  }

  private boolean isStoredUnder(KeyEncryptionKey key) {
    return KeysFile.read(directory).stream()
        .flatMap(List::stream)
        .allMatch(each -> each.keyEncryptionKey().equals(key.id()));
  }

  /** Nothing is encrypted with a key that is not stored. */
  synchronized void store(List<DataKey> next, KeyEncryptionKey key) {
    KeysFile.write(directory, next.stream().map(each -> WrappedKey.of(each, key)).toList());
    keys = List.copyOf(next);
  }

  @Override
  SecureRandom random() {
    return random;
  }

  @Override
  DataKey current() {
    List<DataKey> present = keys;
    return present.get(present.size() - 1);
  }

  /**
   * Tells a data key that cannot be used from one that there is not.
   *
   * @param location what needs it
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when the directory has it
   *     under a key-encryption key that was not given
   */
  @Override
  void requireNotLocked(UUID id, String location) {
    for (WrappedKey key : locked) {
      if (key.id().equals(id)) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            location
                + " needs data key "
                + id
                + ", which "
                + directory.location()
                + " has under key '"
                + key.keyEncryptionKey()
                + "'; expected to be given that key, and '"
                + encryptedBy.get(0).id()
                + "' as the former one");
      }
    }
  }

  @Override
  @Nullable DataKey find(UUID id) {
    for (DataKey key : keys) {
      if (key.id().equals(id)) {
        return key;
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return keys.toString();
  }
}
