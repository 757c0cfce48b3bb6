package io.vicinal.core.manifest;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.text.Sha256;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the deletes with a version that a shard remembers. Immutable.
 *
 * <p>Times are those of the shard's log, which never go back. An expired tombstone is never found,
 * so replicas decide alike whenever each of them frees it.
 *
 * <p>They are in runs, each less than half as large as the one before. Adding some merges the last
 * runs, so a tombstone is copied a logarithmic number of times, and a checkpoint takes no copy.
 *
 * <p>A purge leaves of each id only a {@link Digest}. That changes no answer of {@link #find}.
 */
public final class Tombstones {
  public static final Tombstones NONE = new Tombstones(List.of(), Map.of());

  private static final long HEAP_BYTES_EACH = 150;

  /**
   * Keeps writes up to a version from inserting a record.
   *
   * @param expiresAt in microseconds since 1970
   */
  public record Tombstone(long version, long expiresAt) {
    /** What this and another delete of the same record forbid together. */
    public Tombstone and(Tombstone other) {
      return new Tombstone(Math.max(version, other.version), Math.max(expiresAt, other.expiresAt));
    }
  }

  /**
   * The first 128 bits of the SHA-256 of an id: a letter for its type, and then its value as text.
   */
  record Digest(long high, long low) {
    static Digest of(RecordId id) {
      ByteBuffer hash =
          ByteBuffer.wrap(Sha256.start().digest(bytes(id))).order(ByteOrder.LITTLE_ENDIAN);
      return new Digest(hash.getLong(), hash.getLong());
    }

    private static byte[] bytes(RecordId id) {
      return id instanceof RecordId.Text text
          ? ("t" + text.value()).getBytes(StandardCharsets.UTF_8)
          : ("i" + ((RecordId.Int64) id).value()).getBytes(StandardCharsets.UTF_8);
    }
  }

  /** The map never changes. */
  private record Run(Map<RecordId, Tombstone> byId, long expiresAt) {
    static Run of(Map<RecordId, Tombstone> byId) {
      return new Run(byId, byId.values().stream().mapToLong(Tombstone::expiresAt).max().orElse(0));
    }
  }

  private final List<Run> runs;

  /** Older than all runs. The map never changes. */
  private final Map<Digest, Tombstone> purged;

  private Tombstones(List<Run> runs, Map<Digest, Tombstone> purged) {
    this.runs = List.copyOf(runs);
    this.purged = purged;
  }

  /** Takes over the tombstones of a file. */
  static Tombstones of(Map<RecordId, Tombstone> byId, Map<Digest, Tombstone> purged) {
    return new Tombstones(List.of(), purged).with(byId, 0);
  }

  /** The tombstone of an id, unless it has expired by then. */
  public Optional<Tombstone> find(RecordId id, long now) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      Tombstone found = runs.get(i).byId().get(id);
      if (found != null) {
        return found.expiresAt() > now ? Optional.of(found) : Optional.empty();
      }
    }
    return purged.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(purged.get(Digest.of(id))).filter(each -> each.expiresAt() > now);
  }

  /** Those that have not expired by then, without their ids; this object if that is no change. */
  public Tombstones purged(long now) {
    Map<Digest, Tombstone> all = aliveDigests(now);
    alive(now).forEach((id, tombstone) -> all.put(Digest.of(id), tombstone));
    return runs.isEmpty() && all.size() == purged.size() ? this : new Tombstones(List.of(), all);
  }

  /** Those without an id that have not expired by then, in a map that is the caller's. */
  Map<Digest, Tombstone> aliveDigests(long now) {
    Map<Digest, Tombstone> all = new HashMap<>(purged);
    all.values().removeIf(each -> each.expiresAt() <= now);
    return all;
  }

  /**
   * These with some more, and without the runs that have expired; this object if that is no change.
   *
   * @param added each expires no earlier than the one that it replaces
   */
  public Tombstones with(Map<RecordId, Tombstone> added, long now) {
    List<Run> next = new ArrayList<>(runs);
    if (!next.removeIf(run -> run.expiresAt() <= now) && added.isEmpty()) {
      return this;
    }
    int first = next.size();
    for (long size = added.size(); first > 0 && next.get(first - 1).byId().size() <= 2 * size; ) {
      size += next.get(--first).byId().size();
    }
    List<Run> merged = next.subList(first, next.size());
    Map<RecordId, Tombstone> last = alive(merged, now);
    last.putAll(added);
    merged.clear();
    if (!last.isEmpty()) {
      next.add(Run.of(last));
    }
    return new Tombstones(next, purged);
  }

  /** Those with an id that have not expired by then, in a map that is the caller's. */
  Map<RecordId, Tombstone> alive(long now) {
    return alive(runs, now);
  }

  private static Map<RecordId, Tombstone> alive(List<Run> runs, long now) {
    Map<RecordId, Tombstone> all = new HashMap<>();
    runs.forEach(run -> all.putAll(run.byId()));
    all.values().removeIf(each -> each.expiresAt() <= now);
    return all;
  }

  /** About the heap that they take. */
  public long heapBytes() {
    return HEAP_BYTES_EACH * size();
  }

  /** How many are in memory, expired or not. */
  public long size() {
    return purged.size() + runs.stream().mapToLong(run -> run.byId().size()).sum();
  }
}
