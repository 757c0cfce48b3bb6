package io.vicinal.cluster.shared.store;

import io.vicinal.core.encryption.EncryptedRanges;
import io.vicinal.core.remote.RemoteFiles;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads ranges of the content of one object, and decrypts them if need be. Thread safe. */
final class ObjectRanges implements RemoteFiles {
  private final RemoteFiles files;
  private final StoreKeys keys;
  private final CircuitBreaker breaker;
  private final long length;
  private volatile @Nullable EncryptedRanges decrypted;

  /**
   * Sends no request yet.
   *
   * @param length of the content
   */
  ObjectRanges(RemoteFiles files, StoreKeys keys, CircuitBreaker breaker, long length) {
    this.breaker = breaker;
    this.files = files;
    this.keys = keys;
    this.length = length;
  }

  @Override
  public String location(String path) {
    return files.location(path);
  }

  @Override
  public Map<String, Long> list(String folder) {
    return breaker.call(() -> files.list(folder));
  }

  @Override
  public void read(String path, long position, byte[] into) {
    breaker.call(() -> {
      if (keys.isEncrypted()) {
        decrypted(path).read(position, into);
      } else {
        files.read(path, position, into);
      }
      return into;
    });
  }

  /** It takes no lock, behind which the readers of a silent store would time out one by one. */
  private EncryptedRanges decrypted(String path) {
    EncryptedRanges known = decrypted;
    if (known == null) {
      known = keys.decrypting(files, path, length);
      decrypted = known;
    }
    return known;
  }
}
