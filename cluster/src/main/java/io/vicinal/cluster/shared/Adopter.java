package io.vicinal.cluster.shared;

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
final class Adopter {
  /** For how long a segment that the ledger lacks waits for the leader's. */
  static final Duration PATIENCE = Duration.ofMinutes(1);

  private final LedgerLog ledger;

  /** The live segments that this replica has had, or has found to hold none of its records. */
  private final Set<UUID> adopted = ConcurrentHashMap.newKeySet();

  /** Each is reported once, or a node that cannot read the store would cause endless uploads. */
  private final Set<UUID> reported = ConcurrentHashMap.newKeySet();

  /** Since when the ledger lacks each of the other sealed segments, in nanoseconds. */
  private final Map<UUID, Long> privateSince = new HashMap<>();

  Adopter(LedgerLog ledger) {
    this.ledger = ledger;
  }

  /** Compares the sealed segments with the ledger, also while this replica leads. */
  void observe(long now) {
    Set<UUID> sealed = ledger.exchange().sealed();
    Set<UUID> live =
        ledger.applied().segments().stream().map(SharedSegment::uuid).collect(Collectors.toSet());
    adopted.addAll(sealed);
    adopted.retainAll(live);
    privateSince.keySet().removeIf(uuid -> !sealed.contains(uuid) || live.contains(uuid));
    sealed.stream()
        .filter(uuid -> !live.contains(uuid))
        .forEach(uuid -> privateSince.putIfAbsent(uuid, now));
  }

  /** The segments that have waited for too long. */
  Set<UUID> overdue(long now) {
    return privateSince.entrySet().stream()
        .filter(each -> now - each.getValue() >= PATIENCE.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** The segments to adopt, the oldest first, so that none takes rows back from a later merge. */
  List<SharedSegment> due() {
    SharedLedger known = ledger.applied();
    // Until the store has followed a purge, its segments may have the purged values.
    if (known.purged() < ledger.shard().engine().maintenance().purge().lastEntry()) {
      return List.of();
    }
    return known.segments().stream().filter(each -> !adopted.contains(each.uuid())).toList();
  }

  /**
   * Adopts what is due.
   *
   * @throws DamagedFileException after the last segment, if the objects of one were damaged
   */
  void adoptAll(SharedStore store) {
    SegmentExchange exchange = ledger.exchange();
    DamagedFileException damage = null;
    for (SharedSegment segment : due()) {
      try {
        if (isWanted(segment) && !exchange.sealed().contains(segment.uuid())) {
          store.download(segment, ledger.folder(segment.job()), exchange);
          adopted.add(segment.uuid());
        }
      } catch (DamagedFileException e) {
        // The objects of a retired segment are deleted at once.
        if (isWanted(segment)) {
          report(segment);
          damage = e;
        }
      }
    }
    if (damage != null) {
      throw damage;
    }
  }

  private boolean isWanted(SharedSegment segment) {
    return ledger.applied().isLive(segment.job()) && !ledger.shard().isLeader();
  }

  private void report(SharedSegment segment) {
    if (!reported.contains(segment.uuid())) {
      ledger.reportUseless(segment.job());
      reported.add(segment.uuid());
    }
  }
}
