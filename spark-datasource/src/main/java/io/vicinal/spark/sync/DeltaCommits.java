package io.vicinal.spark.sync;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.key.Keys;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.OptionalLong;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies the commits of a Delta table by their files in its log. A version number does not
 * suffice: a copy of the table, or the table restored from a backup, uses the same numbers again.
 *
 * <pre>
 * id = 10¹¹ + (hash of the file mod 9 × 10⁷) × 10⁴ + version mod 10⁴
 * </pre>
 *
 * <p>An id below 10¹¹ is a plain version, as release 0.2.0 stored it.
 */
record DeltaCommits(Path table, Configuration hadoop) {
  private static final Logger logger = LoggerFactory.getLogger(DeltaCommits.class);
  private static final long FIRST_HASHED = 100_000_000_000L;
  private static final long HASHES = 90_000_000;
  private static final long VERSIONS = 10_000;

  /** A commit begins with its time and transaction id, or with the random names of its files. */
  private static final int HASHED_BYTES = 64 << 10;

  static boolean isPlainVersion(long id) {
    return id < FIRST_HASHED;
  }

  /** The id of a commit; its plain version if only the table's catalog can read it. */
  long idOf(long version) {
    try {
      return hashed(version);
    } catch (IOException e) {
      logger.warn(
          "Cannot read commit {} of {} ({}). The sync keeps only its number, so set the option"
              + " 'reload' after restoring the table's files",
          version,
          Printable.of(table.toString()),
          Printable.of(e.toString()));
      return version;
    }
  }

  /** The version of a commit, if the log has it. */
  OptionalLong find(long id, long latest) {
    if (isPlainVersion(id)) {
      return id <= latest ? OptionalLong.of(id) : OptionalLong.empty();
    }
    try {
      for (long version = latest - Math.floorMod(latest - id, VERSIONS);
          version >= 0;
          version -= VERSIONS) {
        if (hashed(version) == id) {
          return OptionalLong.of(version);
        }
      }
      return OptionalLong.empty();
    } catch (FileNotFoundException e) {
      // The log is cleaned up from its start, so it has no older commit either.
      return OptionalLong.empty();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "Cannot read the Delta log of " + table + ": " + e + "; sync again once it is readable",
          e);
    }
  }

  private long hashed(long version) throws IOException {
    Path file = new Path(table, String.format(Locale.ROOT, "_delta_log/%020d.json", version));
    try (InputStream commit = file.getFileSystem(hadoop).open(file)) {
      long hash = Math.floorMod(Keys.hash(commit.readNBytes(HASHED_BYTES)), HASHES);
      return FIRST_HASHED + hash * VERSIONS + version % VERSIONS;
    }
  }
}
