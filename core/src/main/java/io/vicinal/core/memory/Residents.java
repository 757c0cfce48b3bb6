package io.vicinal.core.memory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which indexes of sealed segments are on the heap, for all collections of a budget.
 *
 * <p>What is on the heap has a {@link Priority}. The lowest gives way first, and of that the
 * largest. Something comes to the heap only in place of lower priorities, so no two take turns.
 * When there is room again, indexes are read back in the reverse order, up to 7/8 of it.
 *
 * <p>Thread safe. Indexes leave the heap under this object's monitor, by whichever thread needs the
 * room; they are read to the heap outside of it. Lock order: this, a resident, the budget.
 */
public final class Residents {
  private static final Logger logger = LoggerFactory.getLogger(Residents.class);

  /** Nothing returns to the last of so many parts of the room, which merges and logs come to. */
  private static final int MARGIN = 8;

  private final MemoryBudget budget;
  private final Map<Resident, Reservation> held = new ConcurrentHashMap<>();

  /** Those whose files cannot be read, as when a merge has deleted them under a reader. */
  private final Set<Resident> stuck = ConcurrentHashMap.newKeySet();

  /** A byte of graph or codes saves a search many more reads than a byte of vectors does. */
  private enum Priority {
    VECTORS,
    INDEX,
    REQUIRED_VECTORS,
    REQUIRED_INDEX;

    /** Of what a resident has with a residency, and lacks with the next lower one. */
    static Priority of(Resident resident, Residency residency) {
      if (resident.isRequired()) {
        return residency == Residency.ALL ? REQUIRED_VECTORS : REQUIRED_INDEX;
      }
      return residency == Residency.ALL ? VECTORS : INDEX;
    }

    boolean isBelow(Priority other) {
      return compareTo(other) < 0;
    }
  }

  Residents(MemoryBudget budget) {
    this.budget = budget;
  }

  /**
   * Has an index that is nowhere yet move to the most that there is room for, and counts it until
   * it is {@linkplain #remove removed}. There is always room for its lowest.
   */
  public void open(Resident resident) {
    Residency residency = resident.highest();
    try (Reservation loading = budget.charge(MemoryPart.SEALED, 0)) {
      while (residency != resident.lowest()
          && !makeRoom(loading, resident.bytes(residency), Priority.of(resident, residency), 0)) {
        residency = residency.lower();
      }
      resident.moveTo(residency);
    }
    add(resident);
  }

  /** Counts an index that was just built until it is {@linkplain #remove removed}. */
  public void add(Resident resident) {
    held.put(resident, budget.charge(MemoryPart.SEALED, resident.bytes()));
    shrink();
  }

  /** Forgets an index that is closed, if it was counted. Waits for no other. */
  public void remove(Resident resident) {
    Optional.ofNullable(held.remove(resident)).ifPresent(Reservation::close);
    stuck.remove(resident);
  }

  /** Moves indexes to mapped files until the rest fits, or none can move. */
  public void shrink() {
    if (budget.used(MemoryPart.SEALED) > room(Priority.VECTORS)) {
      evict();
    }
  }

  /** Moves superseded indexes to mapped files, before so many more bytes would evict others. */
  public synchronized void giveWay(List<Resident> superseded, long bytes) {
    for (Resident resident : superseded) {
      if (!hasRoom(bytes) && canLeave(resident, resident.residency())) {
        move(resident, resident.lowest());
      }
    }
  }

  /** Whether so many more bytes would have no index leave the heap. */
  public boolean hasRoom(long bytes) {
    return fits(bytes, Priority.VECTORS, 0);
  }

  /** Whether {@link #restore} would move an index at present. */
  public boolean canRestore(Resident resident) {
    Residency present = resident.residency();
    return present != resident.highest()
        && !stuck.contains(resident)
        && (hasTooMuch(resident)
            || fits(
                resident.bytes(present.higher()) - resident.bytes(present),
                Priority.of(resident, present.higher()),
                margin(resident)));
  }

  /** As after its field was dropped, or got the storage {@code mapped}. */
  private static boolean hasTooMuch(Resident resident) {
    return resident.residency().compareTo(resident.highest()) > 0;
  }

  /** Moves an index to its highest residency as far as there is room; the caller keeps it open. */
  public void restore(Resident resident) {
    while (canRestore(resident)) {
      if (hasTooMuch(resident)) {
        move(resident, resident.highest());
        continue;
      }
      Residency next = resident.residency().higher();
      long bytes = resident.bytes(next) - resident.bytes(next.lower());
      try (Reservation loading = budget.charge(MemoryPart.SEALED, 0)) {
        if (makeRoom(loading, bytes, Priority.of(resident, next), margin(resident))
            && move(resident, next).equals(Optional.of(ErrorCode.UNAVAILABLE))) {
          // A remote store is down, and may be back at the next call.
          stuck.remove(resident);
          return;
        }
      }
    }
  }

  /** Bytes that give way to any other part of the budget. Takes no lock. */
  long spareBytes() {
    return budget.blockCache().borrowedBytes() + bytesBelow(Priority.REQUIRED_VECTORS);
  }

  private long margin(Resident resident) {
    return budget.limit(MemoryPart.SEALED) / (resident.isRequired() ? MARGIN * MARGIN : MARGIN);
  }

  private synchronized boolean makeRoom(
      Reservation loading, long bytes, Priority priority, long margin) {
    if (!fits(bytes, priority, margin)) {
      return false;
    }
    loading.set(bytes);
    shrink();
    return true;
  }

  private boolean fits(long bytes, Priority priority, long margin) {
    long excess = firmBytes() + bytes + margin - room(priority);
    return excess <= 0 || (priority != Priority.VECTORS && excess <= bytesBelow(priority));
  }

  /** What sealed segments hold, without the room that the block cache gives back on demand. */
  private long firmBytes() {
    return budget.used(MemoryPart.SEALED) - budget.blockCache().borrowedBytes();
  }

  private long room(Priority priority) {
    return priority.isBelow(Priority.REQUIRED_VECTORS) ? budget.spareRoom() : budget.lastRoom();
  }

  private long bytesBelow(Priority priority) {
    long bytes = 0;
    for (Resident resident : held.keySet()) {
      Residency residency = resident.residency();
      while (canLeave(resident, residency) && Priority.of(resident, residency).isBelow(priority)) {
        bytes += saving(resident, residency);
        residency = residency.lower();
      }
    }
    return bytes;
  }

  private synchronized void evict() {
    budget.blockCache().repay();
    for (Priority priority : Priority.values()) {
      while (firmBytes() > room(priority)) {
        Optional<Resident> largest = largest(priority);
        if (largest.isEmpty()) {
          break;
        }
        move(largest.get(), largest.get().residency().lower());
      }
    }
  }

  private Optional<Resident> largest(Priority priority) {
    return held.keySet().stream()
        .filter(each -> canLeave(each, each.residency()))
        .filter(each -> Priority.of(each, each.residency()) == priority)
        .max(Comparator.comparingLong(each -> saving(each, each.residency())));
  }

  private boolean canLeave(Resident resident, Residency residency) {
    return residency != resident.lowest() && !stuck.contains(resident);
  }

  private static long saving(Resident resident, Residency residency) {
    return resident.bytes(residency) - resident.bytes(residency.lower());
  }

  /** Returns the code of the failure, if it cannot move. */
  private Optional<ErrorCode> move(Resident resident, Residency residency) {
    Optional<ErrorCode> failure = Optional.empty();
    try {
      resident.moveTo(residency);
    } catch (VicinalException e) {
      // It serves on where it is, and whoever needs the room has nothing to do with its files.
      logger.info("{} stays where it is in memory: {}", resident, e.getMessage());
      stuck.add(resident);
      failure = Optional.of(e.code());
    }
    recount(resident);
    return failure;
  }

  /** Counts the heap that an index takes now, since it may have been opened without a move. */
  public void recount(Resident resident) {
    Reservation reservation = held.get(resident);
    if (reservation == null) {
      stuck.remove(resident);
    } else {
      reservation.set(resident.bytes());
    }
  }
}
