package io.vicinal.core.engine.snapshot;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.StateVerifier;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers across a restart that an engine found damage. Opening does not read large files, so the
 * engine would otherwise serve again until it met the same block.
 */
public final class DamageMark {
  private static final Logger logger = LoggerFactory.getLogger(DamageMark.class);

  /** An empty file in the engine's directory. */
  public static final String FILE = "damaged";

  private DamageMark() {}

  /** Marks a directory, if its disk still takes a write. */
  public static synchronized void write(StorageDirectory directory) {
    try {
      if (!directory.exists(FILE)) {
        directory.writeAtomically(FILE, ByteBuffer.allocate(0));
      }
    } catch (VicinalException e) {
      logger.warn(
          "the damage in {} may not be found at the next start: {}",
          directory.location(),
          e.getMessage());
    }
  }

  /**
   * Reads every segment of a marked directory, and removes the mark if all are sound again.
   *
   * @throws DamagedFileException naming the file that is not what was written
   */
  public static void verify(StorageDirectory directory, Manifest manifest) {
    if (directory.exists(FILE)) {
      StateVerifier.verifyRecords(directory, List.of(manifest));
      directory.delete(FILE);
    }
  }
}
