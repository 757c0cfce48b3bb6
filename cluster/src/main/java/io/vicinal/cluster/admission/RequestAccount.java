package io.vicinal.cluster.admission;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.memory.Reservation;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one request: the sum of its meters, backed by a reservation. Thread safe.
 *
 * <p>What a meter gives back stays reserved until {@link #trim}, so that a request which was
 * admitted for one step is not refused for the next of the same size.
 */
public final class RequestAccount implements AutoCloseable {
  /** A reservation grows by so much, so that few charges reach the budget that all share. */
  private static final long STEP_BYTES = 32 << 10;

  private final Admission admission;
  private final Reservation reservation;
  private volatile BooleanSupplier abandoned = () -> false;
  private Remedy remedy = Remedy.ANY;
  private long used;
  private boolean answering;
  private boolean closed;
  private @Nullable VicinalException refusal;

  RequestAccount(Admission admission, Reservation reservation) {
    this.admission = admission;
    this.reservation = reservation;
  }

  /** A new meter that charges this account. */
  public RequestMeter meter() {
    return new Meter(false);
  }

  /**
   * As {@link #meter}, for a step that can be tried again: its refusal leaves the rest admitted.
   */
  public RequestMeter retryableMeter() {
    return new Meter(true);
  }

  /** The bytes that its meters count together. */
  public synchronized long used() {
    return used;
  }

  /** Says how to tell that nobody waits for the answer; any thread may ask that. */
  public void abandonWhen(BooleanSupplier gone) {
    abandoned = gone;
  }

  /** Says what the request is told if it can never fit. */
  public synchronized void advise(Remedy advice) {
    remedy = advice;
  }

  /** Notes that the client has a part of the answer, which a refusal would break off. */
  public synchronized void beginAnswer() {
    answering = true;
  }

  /** Returns to the node what the meters have given back; for a request that is going to idle. */
  public synchronized void trim() {
    reservation.set(Math.min(reservation.bytes(), rounded(used)));
  }

  /** Returns everything to the node, and stops work that is still done; idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    reservation.close();
  }

  /** Once it has lost its reservation, all threads of a request are refused. */
  private void requireAdmitted() {
    if (refusal != null) {
      throw new VicinalException(refusal.code(), String.valueOf(refusal.getMessage()));
    }
    if (closed) {
      throw new AbandonedRequestException();
    }
  }

  private void charge(long bytes, boolean retryable) {
    requireAdmitted();
    if (bytes > admission.largeBytes() - used) {
      throw admission.tooLarge(remedy.text());
    }
    long total = used + bytes;
    if (total > reservation.bytes()) {
      grow(total, retryable);
    }
    used = total;
  }

  private void grow(long total, boolean retryable) {
    if (retryable) {
      if (!admission.grow(reservation, rounded(total), answering)) {
        throw admission.overloaded(total);
      }
    } else if (!admission.growOrRevoke(reservation, rounded(total), answering)) {
      refusal = admission.overloaded(total);
      throw refusal;
    }
  }

  private long rounded(long bytes) {
    return Math.min(admission.largeBytes(), (bytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES);
  }

  /** Guarded by the account's monitor. */
  private final class Meter implements RequestMeter {
    private final boolean retryable;
    private long taken;

    Meter(boolean retryable) {
      this.retryable = retryable;
    }

    @Override
    public void take(long bytes) {
      if (bytes <= 0) {
        return;
      }
      synchronized (RequestAccount.this) {
        charge(bytes, retryable);
        taken += bytes;
      }
    }

    @Override
    public void giveBack(long bytes) {
      synchronized (RequestAccount.this) {
        long given = Math.max(0, Math.min(bytes, taken));
        taken -= given;
        used -= given;
      }
    }

    @Override
    public long taken() {
      synchronized (RequestAccount.this) {
        return taken;
      }
    }

    @Override
    public void requireWanted() {
      synchronized (RequestAccount.this) {
        requireAdmitted();
      }
      if (isAbandoned()) {
        throw new AbandonedRequestException();
      }
    }

    @Override
    public boolean isAbandoned() {
      return abandoned.getAsBoolean();
    }

    @Override
    public boolean isWarmUp() {
      return admission.isWarmUp();
    }

    @Override
    public RequestMeter part() {
      return new Meter(retryable);
    }

    @Override
    public long batchBytes() {
      return admission.batchBytes();
    }
  }
}
