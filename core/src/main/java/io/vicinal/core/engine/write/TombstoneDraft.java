package io.vicinal.core.engine.write;

import io.vicinal.api.RecordId;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.manifest.Tombstones.Tombstone;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Collects the tombstones that one log entry adds to those of its shard. For one thread. */
final class TombstoneDraft {
  private final long now;
  private final Map<RecordId, Tombstone> added = new HashMap<>();
  private Tombstones before;

  /** With the time of the log after the entry, in microseconds since 1970. */
  TombstoneDraft(Tombstones before, long now) {
    this.before = before;
    this.now = now;
  }

  /** The highest version at which an id is remembered as deleted. */
  OptionalLong version(RecordId id) {
    return find(id).map(found -> OptionalLong.of(found.version())).orElseGet(OptionalLong::empty);
  }

  private Optional<Tombstone> find(RecordId id) {
    return Optional.ofNullable(added.get(id)).or(() -> before.find(id, now));
  }

  void add(RecordId id, long version, Duration retention) {
    Tombstone tombstone = new Tombstone(version, now + TimeUnit.MICROSECONDS.convert(retention));
    added.put(id, find(id).map(tombstone::and).orElse(tombstone));
  }

  /** Forgets all. */
  void clear() {
    before = Tombstones.NONE;
    added.clear();
  }

  Tombstones finish() {
    return before.with(added, now);
  }
}
