package io.vicinal.server.flight.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.call.ReadAhead;
import io.vicinal.server.flight.scan.RecordSize;
import java.util.function.BooleanSupplier;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;

/**
 * Holds the worker of a stream of searches back until its client reads and there is memory, and
 * charges what waits to be sent. For that worker; any thread may {@link #wake} it.
 *
 * <p>A client with one thread does not read while it is held up in sending. So while it does not
 * read:
 *
 * <ol>
 *   <li>the stream receives the five batches that Flight asks for, or is refused if they do not
 *       fit. That is enough for clients that leave at most four unanswered;
 *   <li>once those have arrived, responses pile up to a limit, which makes room for more queries.
 *       That is for clients that send everything first.
 * </ol>
 */
final class ResponseWindow {
  /** Flight's usual backlog of 10 MiB, and a whole message. */
  private static final long MOST_BACKLOG_BYTES = (10 << 20) + RecordSize.MESSAGE_BYTES;

  /** Of a message without rows. */
  private static final long HEADER_BYTES = 512;

  private static final long PAUSE_MILLIS = 100;

  /** Ten seconds of pauses: clients take thirty for a node that has gone. */
  private static final int MOST_REFUSALS = 100;

  private final ServerStreamListener client;
  private final ReadAhead<?, ?> queries;
  private final BooleanSupplier cancelled;
  private final long mostBacklog;
  private final CallMemory memory = CallMemory.current();
  private final RequestAccount account = memory.account();

  /** The last batch, and gRPC's copy of it. */
  private final RequestMeter message = account.retryableMeter();

  /** gRPC's copies of the batches before it, since the client was last ready. */
  private final RequestMeter backlog = account.retryableMeter();

  private boolean begun;
  private int refusals;

  ResponseWindow(
      ServerStreamListener client,
      ReadAhead<?, ?> queries,
      BooleanSupplier cancelled,
      Admission admission) {
    this.client = client;
    this.queries = queries;
    this.cancelled = cancelled;
    this.mostBacklog = Math.min(MOST_BACKLOG_BYTES, admission.largeBytes() / 4);
  }

  /**
   * Waits until a batch of so many bytes may be sent; false if the call is cancelled.
   *
   * @throws VicinalException if the stream's queries were refused, or as {@link #awaitMemory}
   */
  boolean awaitRoom(long bytes) {
    for (boolean paused = false; !cancelled.getAsBoolean(); paused = true) {
      memory.requireAdmitted();
      boolean ready = client.isReady();
      if (ready) {
        queries.relax();
      } else {
        queries.force();
      }
      if (!ready && !mayPileUp(paused)) {
        pause(client::isReady);
        continue;
      }
      try {
        charge(HEADER_BYTES + bytes, ready);
        return true;
      } catch (VicinalException e) {
        awaitMemory(e);
      }
    }
    return false;
  }

  /**
   * Pauses before a step that failed is tried again.
   *
   * @throws VicinalException the failure, unless others hold the memory, the client has some of the
   *     response, and the stream has not waited for long
   */
  void awaitMemory(VicinalException failure) {
    memory.requireAdmitted();
    if (failure.code() != ErrorCode.OVERLOADED || !begun || ++refusals > MOST_REFUSALS) {
      throw failure;
    }
    account.trim();
    pause(() -> false);
  }

  /** Says that the client may be ready, or gone. */
  synchronized void wake() {
    notifyAll();
  }

  /** Not before a pause, within which a client that does read is ready again. */
  private boolean mayPileUp(boolean paused) {
    return (paused || backlog.taken() > 0) && backlog.taken() < mostBacklog && queries.isFull();
  }

  private void charge(long bytes, boolean ready) {
    if (ready) {
      backlog.clear();
    } else {
      backlog.take(message.taken() / 2);
    }
    message.clear();
    message.take(2 * bytes);
    account.beginAnswer();
    begun = true;
    refusals = 0;
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private synchronized void pause(BooleanSupplier isOver) {
    try {
      if (!cancelled.getAsBoolean() && !isOver.getAsBoolean()) {
        wait(PAUSE_MILLIS);
      }
    } catch (InterruptedException expected) {
      // Only a cancel interrupts the worker, which asks for that next.
    }
  }
}
