package io.vicinal.cluster.shared;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The live rows of a replica, in memory or in its checkpoint. It has no cache of the store. */
final class ReplicaState {
  /** The segment of a row that only this replica stores. */
  static final int PRIVATE = -1;

  final Map<Integer, Row> rows = new TreeMap<>();
  Set<Integer> segments = Set.of();
  int applied;

  /** The position of the ledger whose live segments it uses. */
  int adopted;

  /** A row that no entry after a position has changed. */
  record Row(int segment, int position, int value) {}

  ReplicaState copy() {
    ReplicaState copy = new ReplicaState();
    copy.rows.putAll(rows);
    copy.segments = segments;
    copy.applied = applied;
    copy.adopted = adopted;
    return copy;
  }

  /** Applies the next entry, unless that must read a row which the store does not serve. */
  boolean apply(Entry entry, Bucket bucket, Set<Rule> rules) {
    int position = applied + 1;
    if (entry instanceof Entry.Upsert upsert) {
      rows.put(upsert.key(), new Row(PRIVATE, position, upsert.value()));
    } else if (entry instanceof Entry.BulkLoad load) {
      int written = rules.contains(Rule.BULK_ROWS_HAVE_A_POSITION) ? position : 0;
      rows.put(load.key(), new Row(PRIVATE, written, load.value()));
    } else if (entry instanceof Entry.Delete delete) {
      rows.remove(delete.key());
    } else if (entry instanceof Entry.Patch patch && rows.containsKey(patch.key())) {
      Row former = rows.get(patch.key());
      if (former.segment() != PRIVATE && !bucket.serves(Set.of(former.segment()))) {
        return false;
      }
      rows.put(patch.key(), new Row(PRIVATE, position, former.value() + 1));
    }
    applied = position;
    return true;
  }

  /** Moves to the live segments of the applied ledger, however many merges lie in between. */
  void adopt(Ledger ledger, Bucket bucket) {
    Set<Integer> added = new TreeSet<>(ledger.live);
    added.removeAll(segments);
    if (!added.isEmpty() && !bucket.serves(added)) {
      return;
    }
    for (int id : added) {
      Bucket.Segment segment = bucket.existing(id);
      rows.replaceAll((key, row) ->
          row.position() <= segment.position() && segment.values().containsKey(key)
              ? new Row(id, segment.position(), segment.values().get(key))
              : row);
    }
    rows.values().removeIf(row -> row.segment() != PRIVATE && !ledger.live.contains(row.segment()));
    segments = ledger.live;
    adopted = applied;
  }

  Map<Integer, Integer> values(Predicate<Row> wanted) {
    return rows.entrySet().stream()
        .filter(each -> wanted.test(each.getValue()))
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().value()));
  }

  /** This state as a version, with its private rows in the segment of a job. */
  Bucket.Version asVersion(int job) {
    Map<Integer, Integer> segmentOfKey = new TreeMap<>();
    rows.forEach(
        (key, row) -> segmentOfKey.put(key, row.segment() == PRIVATE ? job : row.segment()));
    return new Bucket.Version(applied, segmentOfKey);
  }
}
