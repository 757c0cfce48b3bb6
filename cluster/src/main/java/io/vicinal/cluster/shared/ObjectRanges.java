package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.encryption.EncryptedRanges;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.remote.RemoteFiles;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads ranges of the content of one object, and decrypts them if need be. Thread safe. */
final class ObjectRanges implements RemoteFiles {
  private final RemoteFiles files;
  private final StoreKeys keys;
  private final long length;
  private volatile @Nullable EncryptedRanges decrypted;

  /**
   * Sends no request yet.
   *
   * @param length of the content
   */
  ObjectRanges(RemoteFiles files, StoreKeys keys, long length) {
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
    try {
      return files.list(folder);
    } catch (VicinalException e) {
      throw unavailable(e);
    }
  }

  @Override
  public void read(String path, long position, byte[] into) {
    try {
      if (keys.isEncrypted()) {
        decrypted(path).read(position, into);
      } else {
        files.read(path, position, into);
      }
    } catch (VicinalException e) {
      throw unavailable(e);
    }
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

  /** A store that denies access, or is not mounted, may work again as one that is down may. */
  private static VicinalException unavailable(VicinalException failure) {
    return failure instanceof DamagedFileException
        ? failure
        : new VicinalException(
            ErrorCode.UNAVAILABLE,
            "The store of shared segments is unavailable: " + failure.getMessage(),
            failure);
  }
}
