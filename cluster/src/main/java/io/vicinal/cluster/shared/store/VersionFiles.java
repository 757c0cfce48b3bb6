package io.vicinal.cluster.shared.store;

import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.encryption.EncryptedRanges;
import io.vicinal.core.encryption.ObjectKeys;
import io.vicinal.core.remote.RemoteFiles;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shows the versions of one collection as the files of an index directory, and decrypts them if
 * need be. A file is read only after its folder was listed. Thread safe.
 */
final class VersionFiles implements RemoteFiles {
  private final RemoteFiles store;
  private final StoreKeys keys;
  private final String collection;
  private final CircuitBreaker breaker = new CircuitBreaker(Duration.ofSeconds(1));
  private final Map<String, ObjectRanges> listed = new ConcurrentHashMap<>();

  VersionFiles(RemoteFiles store, StoreKeys keys, String collection) {
    this.store = store;
    this.keys = keys;
    this.collection = collection;
  }

  private String key(String path) {
    return VersionFolder.resolve(collection, path);
  }

  @Override
  public String location(String path) {
    return store.location(key(path));
  }

  @Override
  public Map<String, Long> list(String folder) {
    Map<String, Long> lengths = new HashMap<>(store.list(key(folder)));
    if (keys.isEncrypted()) {
      lengths.replaceAll((name, length) -> EncryptedRanges.contentLength(length));
    }
    lengths.forEach((name, length) ->
        listed.computeIfAbsent(
            key(folder) + "/" + name, any -> new ObjectRanges(store, keys, breaker, length)));
    return lengths;
  }

  @Override
  public void read(String path, long position, byte[] into) {
    ObjectRanges object = listed.get(key(path));
    if (object == null) {
      throw missing(path);
    }
    if (position == 0 && VersionId.ofManifest(path).isPresent()) {
      // The wrong key, or none, would else pass for damage.
      Optional<ObjectKeys> unused = keys.forReading();
    }
    object.read(key(path), position, into);
  }
}
