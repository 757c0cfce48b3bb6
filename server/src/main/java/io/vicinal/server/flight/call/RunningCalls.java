package io.vicinal.server.flight.call;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.server.flight.call.CallObserver.EndedCall;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the running calls, so that a stopping node can let them finish. Thread safe.
 *
 * <p>Streams that wait for their client may do so for ever: they are told when the node stops.
 */
public final class RunningCalls {
  private final CallObserver observer;
  private final Set<Call> running = new HashSet<>();
  private boolean stopping;
  private boolean abandoned;

  public RunningCalls(CallObserver observer) {
    this.observer = observer;
  }

  /** A call between its begin and its end. */
  public final class Call {
    private final String method;
    private final TraceContext trace;
    private final long startedNanos = System.nanoTime();
    private Runnable onStop = () -> {};
    private Runnable onAbandon = () -> {};
    private final Runnable onEnd;

    private Call(String method, TraceContext trace, Runnable onEnd) {
      this.onEnd = onEnd;
      this.method = method;
      this.trace = trace;
    }

    public TraceContext trace() {
      return trace;
    }

    /** Runs {@code action} when the node stops, or now if it does already. */
    public void onStop(Runnable action) {
      synchronized (RunningCalls.this) {
        onStop = action;
        if (!stopping) {
          return;
        }
      }
      action.run();
    }

    /** Runs {@code action} when the node waits no longer, or now if it does not already. */
    public void onAbandon(Runnable action) {
      synchronized (RunningCalls.this) {
        onAbandon = action;
        if (!abandoned) {
          return;
        }
      }
      action.run();
    }

    /** Ends the call; idempotent, the first status counts. */
    public void end(String status) {
      synchronized (RunningCalls.this) {
        if (!running.remove(this)) {
          return;
        }
        RunningCalls.this.notifyAll();
      }
      onEnd.run();
      Duration duration = Duration.ofNanos(System.nanoTime() - startedNanos);
      trace.run(() -> observer.ended(new EndedCall(method, status, trace.requestId(), duration)));
    }
  }

  /**
   * Begins a call.
   *
   * @param onEnd runs once, when it ends
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if the node stops
   */
  public Call begin(String method, TraceContext trace, Runnable onEnd) {
    Call call = new Call(method, trace, onEnd);
    synchronized (this) {
      requireNotStopping();
      running.add(call);
    }
    observer.started();
    return call;
  }

  /** Refuses new calls, tells the waiting, and says whether all ended before the deadline. */
  public boolean stop(Duration deadline) throws InterruptedException {
    List<Call> told;
    synchronized (this) {
      stopping = true;
      told = List.copyOf(running);
    }
    told.forEach(call -> call.onStop.run());
    return awaitNone(deadline);
  }

  /** Refuses new calls, and has those that still run let go of what they hold. */
  public void abandon() {
    List<Call> told;
    synchronized (this) {
      stopping = true;
      abandoned = true;
      told = List.copyOf(running);
    }
    told.forEach(call -> call.onAbandon.run());
  }

  private synchronized boolean awaitNone(Duration deadline) throws InterruptedException {
    long end = System.nanoTime() + deadline.toNanos();
    while (!running.isEmpty()) {
      long millis = Duration.ofNanos(end - System.nanoTime()).toMillis();
      if (millis <= 0) {
        return false;
      }
      wait(millis);
    }
    return true;
  }

  /** The refusal of whatever comes too late. */
  static VicinalException stopped() {
    return new VicinalException(
        ErrorCode.UNAVAILABLE, "the node is stopping; try another one, or later");
  }

  /** Throws {@link ErrorCode#UNAVAILABLE} if the node stops. */
  public synchronized void requireNotStopping() {
    if (stopping) {
      throw stopped();
    }
  }
}
