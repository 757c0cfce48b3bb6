package io.vicinal.core.manifest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StoredJson;

/**
 * Records the last purge of a shard in its manifest, so that one which a restart or a copy of the
 * state interrupts is finished. Immutable.
 *
 * @param entry the log entry that asked for it; 0 if an earlier log had that
 * @param micros when it was asked for, since 1970
 * @param isPending whether this replica has yet to finish it
 * @param isOutdated whether records may have changed since it was asked for
 */
public record PurgeState(long entry, long micros, boolean isPending, boolean isOutdated) {
  /** Of a shard that was never purged. */
  public static final PurgeState NONE = new PurgeState(0, 0, false, true);

  /** Of a purge that was just asked for. */
  public static PurgeState requested(long entry, long micros) {
    return new PurgeState(entry, micros, true, false);
  }

  /** After this replica has finished it. */
  public PurgeState finished() {
    return new PurgeState(entry, micros, false, isOutdated);
  }

  /** After a change of records. */
  public PurgeState outdated() {
    return isOutdated ? this : new PurgeState(entry, micros, isPending, true);
  }

  /** What a new log begins with. */
  PurgeState inherited() {
    return new PurgeState(0, 0, isPending, true);
  }

  void write(ObjectNode json) {
    json.put("entry", entry).put("micros", micros);
    json.put("pending", isPending).put("outdated", isOutdated);
  }

  static PurgeState read(StoredJson json) {
    return new PurgeState(
        json.number("entry"), json.number("micros"), json.flag("pending"), json.flag("outdated"));
  }
}
