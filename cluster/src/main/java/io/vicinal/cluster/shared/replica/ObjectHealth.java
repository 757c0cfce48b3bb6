package io.vicinal.cluster.shared.replica;

import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.shared.SharedSegment;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which of a ledger's uploads one replica has found sound or damaged, and reports the
 * damaged ones, so that the leader uploads them again. Thread safe.
 */
final class ObjectHealth {
  /** Without this pause, a node that cannot read the store would cause endless uploads. */
  private static final Duration BETWEEN_REPORTS = Duration.ofHours(1);

  private final LedgerLog ledger;
  private final TimeSource clock;

  /** The live jobs whose objects this replica has read and verified. */
  private final Set<UUID> sound = ConcurrentHashMap.newKeySet();

  /** When the objects of each live job have proved to be damaged, in nanoseconds. */
  private final Map<UUID, Long> damagedAt = new ConcurrentHashMap<>();

  /** When each segment was reported as damaged, in nanoseconds. */
  private final Map<UUID, Long> reportedAt = new ConcurrentHashMap<>();

  ObjectHealth(LedgerLog ledger, TimeSource clock) {
    this.ledger = ledger;
    this.clock = clock;
  }

  /** Forgets the jobs that are retired, and the damage that is due for another look. */
  void expire(long now) {
    sound.removeIf(job -> !ledger.applied().isLive(job));
    damagedAt.keySet().removeIf(job -> !ledger.applied().isLive(job));
    damagedAt.values().removeIf(time -> now - time >= BETWEEN_REPORTS.toNanos());
    reportedAt.values().removeIf(time -> now - time >= BETWEEN_REPORTS.toNanos());
  }

  boolean isSound(SharedSegment segment) {
    return sound.contains(segment.job());
  }

  boolean isDamaged(SharedSegment segment) {
    return damagedAt.containsKey(segment.job());
  }

  void foundSound(SharedSegment segment) {
    sound.add(segment.job());
  }

  void foundDamaged(SharedSegment segment) {
    if (!reportedAt.containsKey(segment.uuid())) {
      ledger.reportUseless(segment.job());
      reportedAt.put(segment.uuid(), clock.nanoTime());
    }
    damagedAt.put(segment.job(), clock.nanoTime());
  }
}
