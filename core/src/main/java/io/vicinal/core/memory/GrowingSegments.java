package io.vicinal.core.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Keeps the growing segments of all collections of a budget within their share by sealing the
 * largest: in the background from half of the share on, and by the writers themselves when all of
 * it is used. So a lag of sealing slows writers and refuses none. Thread safe, without locks.
 */
public final class GrowingSegments {
  private final MemoryBudget budget;
  private final Set<Owner> owners = ConcurrentHashMap.newKeySet();
  private final AtomicLong filledRowBytes = new AtomicLong();

  /** An engine, which charges its growing segments to {@link MemoryPart#GROWING} itself. */
  public interface Owner {
    /** Bytes of its growing segments, those that are being sealed included. */
    long growingBytes();

    /** Of these, what no seal that is under way or waits for a thread will free. */
    long openBytes();

    /** Whether a seal also writes the overlays of a backfill, which takes much longer. */
    boolean hasOverlays();

    /** Has them sealed in the background. */
    void sealLater();

    /** Seals them; says whether it could. It does not throw at the writer of another collection. */
    boolean seal();
  }

  GrowingSegments(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Has an engine seal under pressure, until it is removed. */
  public void add(Owner owner) {
    owners.add(owner);
  }

  /** Forgets an engine. */
  public void remove(Owner owner) {
    owners.remove(owner);
  }

  /** Counts a change in the stored size of the rows that have a vector in an overlay. */
  public void addFilledRowBytes(long change) {
    filledRowBytes.addAndGet(change);
  }

  /** About the disk space that sealing everything needs. Filled rows may be written as a whole. */
  public long unsealedBytes() {
    return budget.used(MemoryPart.GROWING) + filledRowBytes.get();
  }

  private boolean isFull() {
    return budget.used(MemoryPart.GROWING) >= budget.limit(MemoryPart.GROWING);
  }

  /**
   * Seals until there is room, or all have tried. Before an entry, holding no engine's lock.
   *
   * @return false if there is no room because sealing fails
   */
  public boolean makeRoom() {
    if (!isFull()) {
      return true;
    }
    boolean sealed = true;
    List<Owner> slow = new ArrayList<>();
    for (Map.Entry<Owner, Long> each : largestFirst(Owner::growingBytes)) {
      if (each.getKey().hasOverlays()) {
        slow.add(each.getKey());
      } else if (isFull()) {
        sealed &= each.getKey().seal();
      }
    }
    for (Owner owner : slow) {
      if (isFull()) {
        sealed &= owner.seal();
      }
    }
    return sealed || !isFull();
  }

  /** Begins the seals that are due. After an entry, holding no engine's lock. */
  public void relieve() {
    long half = budget.limit(MemoryPart.GROWING) / 2;
    if (budget.used(MemoryPart.GROWING) < half) {
      return;
    }
    List<Map.Entry<Owner, Long>> open = largestFirst(Owner::openBytes);
    long left = open.stream().mapToLong(Map.Entry::getValue).sum();
    for (int i = 0; i < open.size() && left >= half; i++) {
      open.get(i).getKey().sealLater();
      left -= open.get(i).getValue();
    }
  }

  /** Each size is read once, since sizes change meanwhile. */
  private List<Map.Entry<Owner, Long>> largestFirst(ToLongFunction<Owner> size) {
    return owners.stream()
        .map(owner -> Map.entry(owner, size.applyAsLong(owner)))
        .filter(each -> each.getValue() > 0)
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .toList();
  }
}
