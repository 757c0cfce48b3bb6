package io.vicinal.core.encryption;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of a data directory, each encrypted by a key-encryption key. There are two files with
 * the same content: without it nothing in the directory can be read any more, and one bad sector is
 * not to cost all of it.
 *
 * <p>The copy is written first. So it has every key with which anything was ever encrypted,
 * whatever becomes of the other.
 */
final class KeysFile {
  private static final Logger logger = LoggerFactory.getLogger(KeysFile.class);
  private static final String FILE = DataDirectory.KEYS_FILE;
  private static final String COPY = DataDirectory.KEYS_COPY;
  private static final Pattern ASIDE = Pattern.compile("keys-[0-9a-f-]{36}\\.json");
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  private KeysFile() {}

  /** Whether either file is there. */
  static boolean exists(StorageDirectory directory) {
    return directory.exists(FILE) || directory.exists(COPY);
  }

  /** Writes both files, durably. */
  static void write(StorageDirectory directory, List<WrappedKey> keys) {
    write(directory, COPY, keys);
    write(directory, FILE, keys);
  }

  /**
   * What the files say, the one with the most keys first; each the oldest key first. They differ
   * after a crash in the midst of {@link #write}, and when somebody has put back an old one.
   *
   * @throws DamagedFileException when both are missing or damaged
   */
  static List<List<WrappedKey>> read(StorageDirectory directory) {
    List<List<WrappedKey>> found = new ArrayList<>();
    List<DamagedFileException> damage = new ArrayList<>();
    for (String file : List.of(FILE, COPY)) {
      try {
        found.add(read(directory, file));
      } catch (DamagedFileException e) {
        damage.add(e);
      }
    }
    if (found.isEmpty()) {
      throw damage.get(0);
    }
    damage.forEach(each -> logger.warn("{}; there is another like it", each.getMessage()));
    found.sort(Comparator.comparingInt((List<WrappedKey> keys) -> keys.size()).reversed());
    return found;
  }

  /**
   * Has both files say the same. One that has other keys stays under another name: it may be all
   * there is of them.
   */
  static void settle(StorageDirectory directory, List<WrappedKey> keys) {
    for (String file : List.of(COPY, FILE)) {
      List<WrappedKey> present = find(directory, file);
      if (!keys.equals(present)) {
        if (present != null && !ids(keys).containsAll(ids(present))) {
          setAside(directory, file, present);
        }
        write(directory, file, keys);
      }
    }
    deleteSuperseded(directory, keys);
  }

  private static void setAside(StorageDirectory directory, String file, List<WrappedKey> keys) {
    String usual = asideName(keys.get(keys.size() - 1).id());
    // One with the same last key may have others before it.
    String name = directory.exists(usual) ? asideName(UUID.randomUUID()) : usual;
    logger.warn(
        "{}/{} has keys that cannot be used, and is called {} now",
        directory.location(),
        file,
        name);
    directory.rename(file, name);
  }

  private static String asideName(UUID id) {
    return "keys-" + id + ".json";
  }

  /** The keys that some file has beside these, each as often as it is there. */
  static List<WrappedKey> others(StorageDirectory directory, List<WrappedKey> keys) {
    Set<UUID> known = ids(keys);
    return Stream.concat(Stream.of(FILE, COPY), filesSetAside(directory).stream())
        .flatMap(file -> Stream.ofNullable(find(directory, file)))
        .flatMap(List::stream)
        .filter(key -> !known.contains(key.id()))
        .toList();
  }

  /**
   * Deletes files that were set aside and have no keys but these, which are stored: a former
   * key-encryption key is to open nothing.
   */
  private static void deleteSuperseded(StorageDirectory directory, List<WrappedKey> keys) {
    for (String file : filesSetAside(directory)) {
      List<WrappedKey> aside = find(directory, file);
      if (aside != null && ids(keys).containsAll(ids(aside))) {
        directory.delete(file);
      }
    }
  }

  private static List<String> filesSetAside(StorageDirectory directory) {
    return directory.list().stream().filter(ASIDE.asMatchPredicate()).toList();
  }

  private static Set<UUID> ids(List<WrappedKey> keys) {
    return keys.stream().map(WrappedKey::id).collect(Collectors.toSet());
  }

  /** What is wrong with either file. */
  static List<DamagedFileException> damage(StorageDirectory directory) {
    List<DamagedFileException> damage = new ArrayList<>();
    for (String file : List.of(FILE, COPY)) {
      try {
        read(directory, file);
      } catch (DamagedFileException e) {
        damage.add(e);
      }
    }
    return damage;
  }

  private static @Nullable List<WrappedKey> find(StorageDirectory directory, String file) {
    try {
      return read(directory, file);
    } catch (DamagedFileException e) {
      return null;
    }
  }

  private static List<WrappedKey> read(StorageDirectory directory, String file) {
    String location = directory.location() + "/" + file;
    StoredJson json = StoredJson.of(ChecksummedJson.read(directory, file), location);
    json.requireVersion(VERSIONS);
    List<WrappedKey> keys = new ArrayList<>();
    for (StoredJson key : json.list("keys")) {
      keys.add(new WrappedKey(key.uuid("id"), key.text("keyEncryptionKey"), key.text("wrapped")));
    }
    if (keys.isEmpty()) {
      throw json.damaged("at least one key", "none");
    }
    return List.copyOf(keys);
  }

  private static void write(StorageDirectory directory, String file, List<WrappedKey> keys) {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", VERSIONS.newest());
    ArrayNode list = json.putArray("keys");
    for (WrappedKey key : keys) {
      ObjectNode node = list.addObject();
      node.put("id", key.id().toString());
      node.put("keyEncryptionKey", key.keyEncryptionKey());
      node.put("wrapped", key.wrapped());
    }
    ChecksummedJson.write(directory, file, json);
  }
}
