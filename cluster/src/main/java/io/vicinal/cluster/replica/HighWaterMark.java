package io.vicinal.cluster.replica;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.OptionalLong;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable high-water mark of a shard's Raft log. It is the file {@value #FILE} among the
 * shard's files, apart from the log. A log that ends before the mark has lost entries, which the
 * log alone could not tell from a new log or from a torn write.
 *
 * <p>The mark trails the log and is never ahead of it. It {@linkplain #begin begins} when the log
 * is first ready, before any write is acknowledged. It advances periodically and when the shard is
 * closed. Before it has begun, it ignores every update.
 *
 * <p>If the state of the shard was copied from another member, the log begins behind that state.
 * There is then no mark until the log has an entry of its own.
 *
 * <p>Thread safe.
 */
public final class HighWaterMark {
  private static final Logger logger = LoggerFactory.getLogger(HighWaterMark.class);
  public static final String FILE = "log.json";

  /** The first version with a log that begins behind a state. */
  private static final int WITH_STATE = 2;

  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_STATE);
  private static final String STATE = "state";
  private static final String LOG = "log";

  private final StorageDirectory directory;
  private final UUID log;
  private OptionalLong settled;
  private long state;
  private boolean failing;
  private boolean closed;

  private HighWaterMark(StorageDirectory directory, UUID log, OptionalLong settled, long state) {
    this.directory = directory;
    this.log = log;
    this.settled = settled;
    this.state = state;
  }

  /**
   * Reads the file, if there is one.
   *
   * @param log the group of the log
   * @throws DamagedFileException when it is not what was written, or is that of another shard,
   *     whose files these are then
   */
  public static HighWaterMark open(StorageDirectory directory, UUID log) {
    return directory.exists(FILE)
        ? read(directory, log)
        : new HighWaterMark(directory, log, OptionalLong.empty(), 0);
  }

  private static HighWaterMark read(StorageDirectory directory, UUID log) {
    String location = directory.location() + "/" + FILE;
    StoredJson json = StoredJson.of(ChecksummedJson.read(directory, FILE), location);
    json.requireVersion(VERSIONS);
    // Earlier releases did not say whose it is.
    if (json.node().has(LOG) && !json.uuid(LOG).equals(log)) {
      throw new DamagedFileException(
          location,
          0,
          "the shard of log " + log,
          "the files of another shard, that of log " + json.uuid(LOG));
    }
    long settled = json.number("settled");
    if (settled < 0) {
      throw new DamagedFileException(location, 0, "settled 0 or more", "" + settled);
    }
    return new HighWaterMark(directory, log, OptionalLong.of(settled), json.numberOr(STATE, 0));
  }

  /** The last entry that is known to have been durable in the log; empty before it began. */
  public synchronized OptionalLong settled() {
    return settled.isPresent() && state > 0 && settled.getAsLong() <= state
        ? OptionalLong.empty()
        : settled;
  }

  /** As {@link #settled}, after reading the file; throws if that is damaged or gone. */
  synchronized OptionalLong verified() {
    if (settled.isPresent() && !closed) {
      HighWaterMark unused = read(directory, log);
    }
    return settled();
  }

  /** Whether it has begun. */
  synchronized boolean hasBegun() {
    return settled.isPresent();
  }

  /**
   * Writes the first mark, unless there is one.
   *
   * @param entry the last one that is durable, in the log or in the state before it
   * @param before the last entry of the state that came from another member, 0 if none did
   */
  synchronized void begin(long entry, long before) {
    if (settled.isEmpty() && !closed) {
      state = before;
      write(entry);
    }
  }

  /**
   * Makes it known, in the file too, that the log has an entry that is durable there. Does not
   * throw: the log has it all the same, and the next call tries again. A failure is logged when it
   * begins.
   */
  synchronized void advance(long entry) {
    if (closed || settled.isEmpty() || entry <= settled.getAsLong()) {
      return;
    }
    try {
      write(entry);
      failing = false;
    } catch (RuntimeException e) {
      if (!failing) {
        logger.warn(
            "cannot write down in {} that the log has entry {}", directory.location(), entry, e);
      }
      failing = true;
    }
  }

  private void write(long entry) {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", state == 0 ? VERSIONS.oldest() : WITH_STATE);
    json.put("settled", entry);
    json.put(LOG, log.toString());
    if (state > 0) {
      json.put(STATE, state);
    }
    ChecksummedJson.write(directory, FILE, json);
    settled = OptionalLong.of(entry);
  }

  /** Writes nothing from now on, for the directory may be deleted. */
  synchronized void close() {
    closed = true;
  }
}
