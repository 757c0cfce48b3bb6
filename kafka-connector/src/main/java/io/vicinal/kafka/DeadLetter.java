package io.vicinal.kafka;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Letter;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bad message on its way to where those are kept. Its producer gives up after two minutes, and
 * the brokers may be away for longer, so it can be sent again. One that is too large is sent again
 * abridged.
 */
final class DeadLetter {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetter.class);

  private final String place;
  private final Function<Letter.Form, Future<?>> sending;
  private Letter.Form form = Letter.Form.WHOLE;
  private Future<?> durable;

  private DeadLetter(String place, Function<Letter.Form, Future<?>> sending, Future<?> durable) {
    this.place = place;
    this.sending = sending;
    this.durable = durable;
  }

  static DeadLetter send(String place, Function<Letter.Form, Future<?>> sending) {
    return new DeadLetter(place, sending, sending.apply(Letter.Form.WHOLE));
  }

  /** Does not wait, so that the letters of a batch travel together. */
  void sendAgainIfGivenUp() {
    if (durable.isDone() && failure() instanceof RetriableException) {
      durable = sending.apply(form);
    }
  }

  /**
   * Waits for the producer's verdict.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if sending it again may help
   */
  void awaitDurable() {
    Throwable cause = failure();
    if (form == Letter.Form.WHOLE && cause instanceof RecordTooLargeException) {
      LOG.warn("{}: its dead letter is abridged, and has no value: {}", place, cause.toString());
      form = Letter.Form.ABRIDGED;
      durable = sending.apply(form);
      cause = failure();
    }
    if (cause != null) {
      throw new VicinalException(
          cause instanceof RetriableException ? ErrorCode.UNAVAILABLE : ErrorCode.INVALID_RECORD,
          place + ": a bad message cannot be set aside: " + cause,
          cause);
    }
  }

  /** Waits; null if the letter is durable. */
  private @Nullable Throwable failure() {
    try {
      durable.get();
      return null;
    } catch (ExecutionException e) {
      return e.getCause() == null ? e : e.getCause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, place + ": interrupted", e);
    }
  }
}
