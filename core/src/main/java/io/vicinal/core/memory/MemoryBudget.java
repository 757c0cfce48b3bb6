package io.vicinal.core.memory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Locale;

/**
 * The memory of a node or an embedded database, and who holds how much of it. It allocates nothing:
 * users reserve what they are about to take, or charge what they had to take.
 *
 * <p>{@link MemoryPart#REQUESTS} have a share to themselves, so that searches, deletes and drops go
 * on when data has filled the rest. The other parts have a limit each, and one together.
 *
 * <p>Thread safe. No call waits, and nothing else is locked under this object's monitor.
 */
public final class MemoryBudget {
  private static final MemoryBudget SHARED = of(MemoryLimits.ofProcess());

  private final MemoryLimits limits;
  private final MemoryShares shares;
  private final long[] used = new long[MemoryPart.values().length];
  private final Residents residents = new Residents(this);
  private final GrowingSegments growing = new GrowingSegments(this);
  private final LazyIndexes lazyIndexes = new LazyIndexes(this);
  private final PreemptibleMerges preemptibleMerges = new PreemptibleMerges(this);
  private final BlockCache blockCache;
  private long data;
  private Demand demand = Demand.NONE;

  private MemoryBudget(MemoryLimits limits) {
    this.limits = limits;
    this.shares = MemoryShares.of(limits);
    this.blockCache =
        new BlockCache(
            this,
            new DecryptedRows(
                limits.direct() - shares.requests() - shares.growing() - shares.logs()));
  }

  /** The budget that databases of this process share unless they are given another. */
  public static MemoryBudget shared() {
    return SHARED;
  }

  /** A budget of its own, within these limits. */
  public static MemoryBudget of(MemoryLimits limits) {
    return new MemoryBudget(limits);
  }

  /** The budget of a process with a heap of so many bytes, and as much direct memory. */
  public static MemoryBudget ofHeap(long bytes) {
    return of(new MemoryLimits(bytes, bytes));
  }

  /** Counts bytes that cannot be refused, even beyond the limit. With 0, to be resized later. */
  public Reservation charge(MemoryPart part, long bytes) {
    Reservation reservation = new Reservation(this, part);
    reservation.set(bytes);
    return reservation;
  }

  /** What the budget was derived from. */
  public MemoryLimits limits() {
    return limits;
  }

  /** The most that a part can reserve, when no other holds anything. */
  public long limit(MemoryPart part) {
    return shares.limit(part);
  }

  /** The bytes that a part holds. */
  @SuppressWarnings("EnumOrdinal") // The array is private, and as long as the enum.
  public synchronized long used(MemoryPart part) {
    return used[part.ordinal()];
  }

  /** The bytes that a part could reserve at present, if the {@link #residents} gave way. */
  public synchronized long available(MemoryPart part) {
    long own = limit(part) - used(part);
    long free = shares.data() - data;
    if (part == MemoryPart.REQUESTS || own <= free) {
      return Math.max(0, own);
    }
    return Math.max(0, Math.min(own, free + residents.spareBytes()));
  }

  /** Decides which indexes of sealed segments are on the heap. */
  public Residents residents() {
    return residents;
  }

  /** Decides when growing segments are sealed early. */
  public GrowingSegments growing() {
    return growing;
  }

  /** Decides which indexes of attributes are kept. */
  public LazyIndexes lazyIndexes() {
    return lazyIndexes;
  }

  /** Decides which optional merges give way to other work. */
  public PreemptibleMerges preemptibleMerges() {
    return preemptibleMerges;
  }

  /** Keeps blocks of the files of sealed segments. */
  public BlockCache blockCache() {
    return blockCache;
  }

  /**
   * What the records of all collections need. New ones are refused beyond the limit of sealed
   * segments.
   */
  public synchronized Demand demand() {
    return demand;
  }

  /** Adds to the {@link #demand}, or takes from it what is negative. */
  public synchronized void addDemand(Demand change) {
    demand = demand.plus(change);
  }

  /** The bytes that sealed segments may have beside what the other parts hold. */
  synchronized long spareRoom() {
    long others = data - used(MemoryPart.SEALED) - used(MemoryPart.GROWING);
    return Math.min(limit(MemoryPart.SEALED), shares.data() - shares.growing() - others);
  }

  /** The bytes beyond which even those give way that were asked to stay on the heap. */
  long lastRoom() {
    return shares.data() - shares.growing() / 4;
  }

  /** The error for bytes that a part cannot have; it names the amounts and the remedy. */
  public synchronized VicinalException refusal(MemoryPart part, long bytes, String purpose) {
    return new VicinalException(
        ErrorCode.OVERLOADED,
        "not enough memory for "
            + purpose
            + ": it needs "
            + describe(bytes)
            + ", and "
            + describe(available(part))
            + " of the "
            + describe(limit(part))
            + " for "
            + part.label()
            + " are free; "
            + (bytes > limit(part) ? "ask for less at a time" : "try again later")
            + ", or "
            + moreMemory());
  }

  /** The remedy of every refusal, as a clause. */
  public String moreMemory() {
    return "give the process more memory (its heap, -Xmx, is "
        + describe(limits.heap())
        + (limits.direct() < limits.heap()
            ? ", and its direct memory " + describe(limits.direct())
            : "")
        + ")";
  }

  /** An amount for messages, as in "1.5 MiB". */
  public static String describe(long bytes) {
    return bytes < 1 << 20
        ? bytes + " bytes"
        : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }

  @SuppressWarnings("EnumOrdinal") // As above.
  synchronized void add(MemoryPart part, long bytes) {
    used[part.ordinal()] += bytes;
    if (part != MemoryPart.REQUESTS) {
      data += bytes;
    }
  }

  @Override
  public String toString() {
    return "memory budget of " + describe(shares.data() + shares.requests());
  }
}
