package io.vicinal.core.memory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Cancels optional merges whose memory other work needs, for all collections of a budget. A merge
 * is cancelled only if that makes enough room. Thread safe, under the monitor of the budget.
 */
public final class PreemptibleMerges {
  /** How much some work needs its memory now. */
  public enum Priority {
    /** The work can run later, or with less memory. */
    ROUTINE,
    /** The work is a purge, or a caller waits for it. */
    URGENT
  }

  private final MemoryBudget budget;
  private final List<Lease> leases = new CopyOnWriteArrayList<>();

  PreemptibleMerges(MemoryBudget budget) {
    this.budget = budget;
  }

  /** The memory of one merge, none at first. Work of at least this priority may preempt it. */
  public Lease lease(Priority yieldsTo) {
    Lease lease = new Lease(yieldsTo);
    leases.add(lease);
    return lease;
  }

  /**
   * Resizes a reservation, if necessary with the bytes of merges that it cancels; says whether it
   * did. The caller must {@link #awaitPreempted} before it allocates the bytes.
   */
  public boolean takeOver(Reservation work, long total, Priority priority) {
    synchronized (budget) {
      long lacking = lacking(work, total);
      for (Lease lease : preempt(lacking, priority)) {
        long taken = Math.min(lacking, lease.reservation.bytes());
        lease.reservation.set(lease.reservation.bytes() - taken);
        lacking -= taken;
      }
      if (lacking <= 0) {
        work.set(total);
      }
      return lacking <= 0;
    }
  }

  /** Cancels merges so that a reservation of this size fits once they have ended. */
  void makeRoomLater(Reservation work, long total) {
    synchronized (budget) {
      preempt(lacking(work, total), Priority.ROUTINE);
    }
  }

  /** Waits until the cancelled merges have ended. The caller must hold no lock that they need. */
  public void awaitPreempted() {
    leases.stream().filter(Lease::isPreempted).forEach(each -> each.closed.join());
  }

  private long lacking(Reservation work, long total) {
    return total - work.bytes() - budget.available(work.part());
  }

  /** Cancels and returns merges that hold so many bytes together, or none. */
  private List<Lease> preempt(long bytes, Priority priority) {
    List<Lease> chosen = new ArrayList<>();
    long held = 0;
    for (Lease lease : leases) {
      if (held < bytes
          && lease.reservation.bytes() > 0
          && priority.compareTo(lease.yieldsTo) >= 0) {
        chosen.add(lease);
        held += lease.reservation.bytes();
      }
    }
    if (held < bytes) {
      return List.of();
    }
    chosen.forEach(each -> each.isPreempted = true);
    return Collections.unmodifiableList(chosen);
  }

  /** Holds the memory of one merge, which must end soon after it is preempted. */
  public final class Lease implements AutoCloseable {
    private final Reservation reservation = budget.charge(MemoryPart.MERGES, 0);
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Priority yieldsTo;
    private volatile boolean isPreempted;

    private Lease(Priority yieldsTo) {
      this.yieldsTo = yieldsTo;
    }

    /** The merge's bytes. */
    public Reservation reservation() {
      return reservation;
    }

    /** Whether other work needs these bytes. */
    public boolean isPreempted() {
      return isPreempted;
    }

    @Override
    public void close() {
      reservation.close();
      leases.remove(this);
      closed.complete(true);
    }
  }
}
