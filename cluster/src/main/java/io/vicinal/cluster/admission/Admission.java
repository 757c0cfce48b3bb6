package io.vicinal.cluster.admission;

import static io.vicinal.core.memory.MemoryBudget.describe;
import static io.vicinal.core.memory.MemoryPart.REQUESTS;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.Reservation;

/**
 * Divides the memory that a node has for requests among them. No call waits. Thread safe: its state
 * is in the budget, under whose monitor it decides, so a node may have several.
 *
 * <p>Large requests may fill seven eighths. The rest is for small ones, so that ordinary searches
 * go on beside them. A request whose answer has begun cannot be refused cleanly, and may overdraw
 * by a quarter, which the budget's margin for the collector bears.
 */
public final class Admission {
  private final MemoryBudget budget;
  private final long limit;
  private final boolean isWarmUp;

  /** The admission to a budget's share for requests. */
  public Admission(MemoryBudget budget) {
    this(budget, false);
  }

  private Admission(MemoryBudget budget, boolean isWarmUp) {
    this.budget = budget;
    this.limit = budget.limit(REQUESTS);
    this.isWarmUp = isWarmUp;
  }

  /** The admission to the same memory for the requests with which a node warms itself up. */
  public Admission forWarmUp() {
    return new Admission(budget, true);
  }

  boolean isWarmUp() {
    return isWarmUp;
  }

  /** The account of a new request, which holds nothing yet. The caller closes it. */
  public RequestAccount open() {
    return new RequestAccount(this, budget.charge(REQUESTS, 0));
  }

  /** The most bytes that one request may hold. */
  public long largeBytes() {
    return limit - limit / 8;
  }

  /** The most bytes that a request holds which counts as small. */
  public long smallBytes() {
    return limit / 128;
  }

  /**
   * The bytes of a scan's batch. A scan holds it twice, and a backlog, so that sixteen scans leave
   * a third of {@link #largeBytes} to others.
   */
  long batchBytes() {
    return largeBytes() / 64;
  }

  /** The bytes for the next step of a request that can choose: fewer, the more others hold. */
  public long stepBytes() {
    return Math.max(smallBytes() / 4, (largeBytes() - budget.used(REQUESTS)) / 16);
  }

  /** Whether there is memory to spare for what only makes a request faster. */
  public boolean hasSpare() {
    return budget.used(REQUESTS) < limit / 4;
  }

  /**
   * Lets a reservation grow to so many bytes, or empties it: of several requests that grow at once,
   * the others find the room of the first that is refused.
   */
  boolean growOrRevoke(Reservation held, long bytes, boolean answering) {
    synchronized (budget) {
      boolean grown = grow(held, bytes, answering);
      if (!grown) {
        held.set(0);
      }
      return grown;
    }
  }

  /** Lets a reservation grow to so many bytes, or leaves it as it is. */
  boolean grow(Reservation held, long bytes, boolean answering) {
    long ceiling = answering ? limit + limit / 4 : bytes <= smallBytes() ? limit : largeBytes();
    synchronized (budget) {
      boolean fits = budget.used(REQUESTS) - held.bytes() + bytes <= ceiling;
      if (fits) {
        held.set(bytes);
      }
      return fits;
    }
  }

  VicinalException overloaded(long bytes) {
    return new VicinalException(
        ErrorCode.OVERLOADED,
        ("not enough memory for this request at present: it needs %s or more, and other requests"
                + " hold %s of %s; try again later")
            .formatted(describe(bytes), describe(budget.used(REQUESTS)), describe(limit)));
  }

  VicinalException tooLarge(String remedy) {
    return new VicinalException(
        ErrorCode.TOO_LARGE,
        "this request needs more than the %s of memory that one request may take; %s, or %s"
            .formatted(describe(largeBytes()), remedy, budget.moreMemory()));
  }
}
