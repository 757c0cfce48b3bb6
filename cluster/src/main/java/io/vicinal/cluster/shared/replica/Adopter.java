package io.vicinal.cluster.shared.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Has a follower adopt the live segments of its ledger, and tells which of its own segments the
 * leader has failed to replace. One thread {@linkplain #observe observes}, and one {@linkplain
 * #adoptAll adopts}.
 */
public final class Adopter {
  /** For how long a segment that the ledger lacks waits for the leader's. */
  public static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** A download counts as stalled after so long without a byte. */
  private static final Duration DOWNLOADING = Duration.ofSeconds(5);

  private final LedgerLog ledger;
  private final ObjectHealth health;
  private final TimeSource clock;

  /** The live segments that this replica has had, or has found to hold none of its records. */
  private final Set<UUID> adopted = ConcurrentHashMap.newKeySet();

  /** When the last bytes of a download arrived, in nanoseconds. */
  private volatile long downloadedAt;

  /** Since when the ledger lacks each of the other sealed segments, in nanoseconds. */
  private final Map<UUID, Long> privateSince = new HashMap<>();

  /** Those of them that had waited for too long when they were last observed. */
  private Set<UUID> overdue = Set.of();

  /** The overdue segments whose records have not yet been looked for in the live segments. */
  private final Set<UUID> unexamined = ConcurrentHashMap.newKeySet();

  /** The live segments that this replica has, and must adopt again to use all their records. */
  private final Set<UUID> partlyUsed = ConcurrentHashMap.newKeySet();

  Adopter(LedgerLog ledger, ObjectHealth health, TimeSource clock) {
    this.health = health;
    this.ledger = ledger;
    this.clock = clock;
    this.downloadedAt = clock.nanoTime();
  }

  /** Compares the sealed segments with the ledger, also while this replica leads. */
  void observe(long now) {
    Set<UUID> sealed = ledger.exchange().sealed();
    Set<UUID> live = ledger.applied().uuids();
    privateSince.keySet().removeIf(uuid -> !sealed.contains(uuid) || live.contains(uuid));
    sealed.stream()
        .filter(uuid -> !live.contains(uuid))
        .forEach(uuid -> privateSince.putIfAbsent(uuid, now));
    Set<UUID> before = overdue;
    overdue =
        privateSince.entrySet().stream()
            .filter(each -> now - each.getValue() >= TIMEOUT.toNanos())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    if (!before.containsAll(overdue)) {
      // It may be a merge of live segments, which this replica made while it led.
      adopted.retainAll(sealed);
    }
    adopted.addAll(sealed);
    adopted.retainAll(live);
    overdue.stream().filter(uuid -> !before.contains(uuid)).forEach(unexamined::add);
    unexamined.retainAll(overdue);
    partlyUsed.retainAll(live);
  }

  /** The segments that have waited for too long, unless a download is about to replace them. */
  Set<UUID> overdue(long now) {
    return now - downloadedAt < DOWNLOADING.toNanos() ? Set.of() : overdue;
  }

  /** Whether {@link #adoptAll} has work to do. */
  boolean isDue() {
    return !due().isEmpty() || !unexamined.isEmpty();
  }

  /** The segments to adopt, the oldest first, so that none takes rows back from a later merge. */
  private List<SharedSegment> due() {
    SharedLedger known = ledger.applied();
    long purge = ledger.shard().engine().maintenance().purge().lastEntry();
    return known.segments().stream()
        // Until the store has followed a purge, earlier segments may have the purged values.
        .filter(each -> known.purged() >= purge || each.position() >= purge)
        .filter(each -> !adopted.contains(each.uuid()) || partlyUsed.contains(each.uuid()))
        .filter(each -> !health.isDamaged(each))
        .toList();
  }

  /**
   * Adopts what is due.
   *
   * @throws VicinalException at once if the store is unavailable, and after the last segment if
   *     another one has failed
   */
  void adoptAll(SharedStore store) {
    VicinalException failure = null;
    for (SharedSegment segment : due()) {
      try {
        adopt(segment, store);
      } catch (VicinalException e) {
        if (e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.JOB_CANCELLED) {
          throw e;
        }
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    examineOverdue();
  }

  /**
   * Two leaders may have published the same records in different segments. If the later segment is
   * retired, a replica that has adopted both keeps those records outside the ledger.
   */
  private void examineOverdue() {
    Set<UUID> holders = Set.copyOf(unexamined);
    partlyUsed.addAll(ledger.exchange().findPartlyUsed(ledger.applied().uuids(), holders));
    unexamined.removeAll(holders);
  }

  private void adopt(SharedSegment segment, SharedStore store) {
    SegmentExchange exchange = ledger.exchange();
    boolean isPresent =
        exchange.sealed().contains(segment.uuid()) && !partlyUsed.contains(segment.uuid());
    if (isPresent || !isWanted(segment)) {
      return;
    }
    try {
      store.download(
          segment,
          segment.folder(ledger.shard().group()),
          exchange,
          () -> downloadedAt = clock.nanoTime());
      adopted.add(segment.uuid());
      partlyUsed.remove(segment.uuid());
      health.foundSound(segment);
    } catch (DamagedFileException e) {
      // The objects of a retired segment may be deleted during a download.
      if (isWanted(segment)) {
        health.foundDamaged(segment);
        throw e;
      }
    }
  }

  private boolean isWanted(SharedSegment segment) {
    return ledger.applied().isLive(segment.job()) && !ledger.shard().isLeader();
  }
}
