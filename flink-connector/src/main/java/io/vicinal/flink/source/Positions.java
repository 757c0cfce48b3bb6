package io.vicinal.flink.source;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.connection.Target;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The snapshots that a source's splits go through, oldest first, and which of them can be deleted.
 * Not thread safe.
 *
 * <p>A position is released when a checkpoint completes that is beyond it, unless a savepoint may
 * need it (decision 0075). Flink does not say which checkpoint is a savepoint, but it never tells
 * how one ended. So these stay until they expire:
 *
 * <ul>
 *   <li>what a checkpoint needs whose end is untold when a later one completes;
 *   <li>what was there before this object, of whose savepoints it knows nothing.
 * </ul>
 */
final class Positions {
  private final List<String> oldestFirst = new ArrayList<>();
  private final Set<String> releasable = new HashSet<>();
  private final NavigableMap<Long, Checkpoint> pending = new TreeMap<>();

  /** The positions that there were when a checkpoint began. */
  private record Checkpoint(List<String> passed, List<String> needed) {}

  /** What a job is told whose position is not on the node. */
  static VicinalException gone(Target target, VicinalException cause) {
    return new VicinalException(
        ErrorCode.UNKNOWN_SNAPSHOT,
        ("a snapshot of %s that the source needs has expired or was deleted, or the collection"
                + " was replaced; empty what the job has written, and start it without state: %s")
            .formatted(target, cause.getMessage()),
        cause);
  }

  /** Appends those that somebody else has made. */
  void inherit(List<String> positions) {
    oldestFirst.addAll(positions);
  }

  /** Appends one that was made just now. */
  void add(String position) {
    oldestFirst.add(position);
    releasable.add(position);
  }

  boolean contains(String position) {
    return oldestFirst.contains(position);
  }

  /** The one after a position; none after the newest. */
  Optional<String> after(String position) {
    return oldestFirst.stream().skip(oldestFirst.indexOf(position) + 1L).findFirst();
  }

  /** A checkpoint begins, in which no split is before the oldest of these positions. */
  void checkpointFrom(long checkpoint, Collection<String> reached) {
    List<String> passed = oldestFirst.stream().takeWhile(each -> !reached.contains(each)).toList();
    List<String> needed = List.copyOf(oldestFirst.subList(passed.size(), oldestFirst.size()));
    pending.put(checkpoint, new Checkpoint(passed, needed));
  }

  /** A checkpoint begins, and it is not known where its splits are. */
  void checkpointAnywhere(long checkpoint) {
    checkpointFrom(checkpoint, oldestFirst);
  }

  void aborted(long checkpoint) {
    pending.remove(checkpoint);
  }

  /** Forgets what a checkpoint has passed, and returns what is to be deleted of that. */
  List<String> completed(long checkpoint) {
    Checkpoint completed = pending.remove(checkpoint);
    if (completed == null) {
      return List.of();
    }
    Map<Long, Checkpoint> savepoints = pending.headMap(checkpoint);
    savepoints.values().forEach(savepoint -> savepoint.needed().forEach(releasable::remove));
    savepoints.clear();
    List<String> released = completed.passed().stream().filter(releasable::contains).toList();
    released.forEach(releasable::remove);
    oldestFirst.removeAll(completed.passed());
    return released;
  }

  /** All that can be deleted if the job has no checkpoint. */
  List<String> own() {
    return List.copyOf(releasable);
  }
}
