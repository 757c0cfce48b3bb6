package io.vicinal.kafka;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;

/**
 * A bad message on its way to where those are kept. Its producer gives up after two minutes, and
 * the brokers may be away for longer, so it can be sent again.
 */
final class DeadLetter {
  private final String place;
  private final Supplier<Future<?>> sending;
  private Future<?> durable;

  private DeadLetter(String place, Supplier<Future<?>> sending, Future<?> durable) {
    this.place = place;
    this.sending = sending;
    this.durable = durable;
  }

  static DeadLetter send(String place, Supplier<Future<?>> sending) {
    return new DeadLetter(place, sending, sending.get());
  }

  /** Does not wait, so that the letters of a batch travel together. */
  void sendAgainIfGivenUp() {
    try {
      if (durable.isDone()) {
        awaitDurable();
      }
    } catch (VicinalException e) {
      if (!(e.getCause() instanceof RetriableException)) {
        throw e;
      }
      durable = sending.get();
    }
  }

  /**
   * Waits for the producer's verdict.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if sending it again may help
   */
  void awaitDurable() {
    try {
      durable.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw new VicinalException(
          cause instanceof RetriableException ? ErrorCode.UNAVAILABLE : ErrorCode.INVALID_RECORD,
          place + ": a bad message cannot be set aside: " + cause,
          cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, place + ": interrupted", e);
    }
  }
}
