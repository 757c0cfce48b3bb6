package io.vicinal.formats;

import java.util.Map;

/**
 * Keeps in the collection since when a table of PostgreSQL logs whole rows. Its updates show that
 * by their row before; the insert of a key change never has one.
 *
 * <p>A table can be altered, and messages are read again after a failure. So the facts are commit
 * times: an update without a row before casts doubt only on the key changes near it. Events without
 * a time count in their order.
 */
final class ReplicaIdentities {
  private static final String FULL = "updates have the row before since\n";
  private static final String PARTIAL = "updates lack the row before since\n";

  private final KeyEvidence evidence;

  ReplicaIdentities(KeyEvidence evidence) {
    this.evidence = evidence;
  }

  /** Stores a time only if nothing is known, or the update contradicts it. */
  void noteUpdate(Map<?, ?> source, boolean hasBefore) {
    String table = table(source);
    long full = evidence.cachedCount(FULL + table);
    long partial = evidence.cachedCount(PARTIAL + table);
    if (full == partial || hasBefore != (full > partial)) {
      long last = Math.max(full, partial);
      long time = time(source, last + 1);
      if (time >= last) {
        evidence.raise((hasBefore ? FULL : PARTIAL) + table, Math.max(time, last + 1));
      }
    }
  }

  /** Whether the table of an event is known to have logged whole rows at the event's time. */
  boolean wasFull(Map<?, ?> source) {
    String table = table(source);
    long time = time(source, Long.MAX_VALUE);
    long full = evidence.count(FULL + table);
    if (full == 0) {
      return false;
    }
    long partial = evidence.count(PARTIAL + table);
    return partial < full ? partial == 0 || time >= full : time < partial;
  }

  private static long time(Map<?, ?> source, long otherwise) {
    return source.get("ts_ms") instanceof Number millis ? millis.longValue() : otherwise;
  }

  private static String table(Map<?, ?> source) {
    return source.get("name") + "." + source.get("schema") + "." + source.get("table");
  }
}
