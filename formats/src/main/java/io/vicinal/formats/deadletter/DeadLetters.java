package io.vicinal.formats.deadletter;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Letter;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refused messages on their way to a dead-letter topic. For one thread.
 *
 * <p>Sending does not wait, so that letters travel together. A reader calls {@link #awaitDurable}
 * before it commits the offsets of their messages. A letter that is too large is sent again
 * abridged, and one that its producer gave up is sent again as it was. One that is lost stays, and
 * so fails every later wait.
 *
 * @param <M> a message
 */
public final class DeadLetters<M> {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);

  /** Why a letter did not arrive. */
  private enum Failure {
    TOO_LARGE,
    /** The producer gives up after two minutes, and the brokers may be away for longer. */
    RETRIABLE,
    FATAL;

    /** By the names of Kafka's exceptions: its client is no dependency of this module. */
    static Failure of(Throwable cause) {
      for (Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
        if (type.getName().equals("org.apache.kafka.common.errors.RecordTooLargeException")) {
          return TOO_LARGE;
        }
        if (type.getName().equals("org.apache.kafka.common.errors.RetriableException")) {
          return RETRIABLE;
        }
      }
      return FATAL;
    }
  }

  /** What carries letters. */
  public interface Transport<M> {
    /**
     * Starts to send the letter of a message.
     *
     * @return done when it is durable
     * @throws RuntimeException if refused messages are not put up with
     */
    Future<?> setAside(M message, VicinalException reason, Letter.Form form);

    /** Where letters go, for errors; empty if nowhere. */
    String deadLetterTopic();

    /** Sends at once what it would let linger. */
    default void flush() {}
  }

  private final Transport<M> transport;
  private final Consumer<VicinalException> log;

  /** Those that are not known to be durable, oldest first. */
  private final Queue<Pending> pending = new ArrayDeque<>();

  /** With a log, which is told the reason of each letter. */
  public DeadLetters(Transport<M> transport, Consumer<VicinalException> log) {
    this.transport = transport;
    this.log = log;
  }

  /**
   * The properties of a Kafka producer of letters. Unless the given ones say otherwise letters are
   * compressed, since their messages may have fitted a topic only so (gzip needs no further jar),
   * and it is for the topic to say what is too large.
   */
  public static Map<String, Object> producerProperties(Map<String, ?> given) {
    Map<String, Object> properties = new HashMap<>(given);
    properties.putIfAbsent("compression.type", "gzip");
    properties.putIfAbsent("max.request.size", Letter.MAX_BYTES);
    properties.putIfAbsent("buffer.memory", Letter.MAX_BYTES);
    return properties;
  }

  /**
   * Sends the letter of a message, and logs it.
   *
   * @param place of the message, as errors name it
   * @throws RuntimeException as {@link Transport#setAside} does
   */
  public void send(M message, String place, VicinalException reason) {
    pending.add(new Pending(message, place, reason));
    log.accept(reason);
  }

  /**
   * Forgets the oldest letters that have arrived, for a reader that waits seldom.
   *
   * @throws VicinalException as {@link #awaitDurable} does
   */
  public void settleAnswered() {
    while (!pending.isEmpty() && pending.element().durable.isDone()) {
      settleOldest();
    }
  }

  /**
   * Waits until all letters are durable.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if another call may succeed
   */
  public void awaitDurable() {
    pending.forEach(Pending::sendAgainIfGivenUp);
    while (!pending.isEmpty()) {
      if (!pending.element().durable.isDone()) {
        transport.flush();
      }
      settleOldest();
    }
  }

  /** Removes the oldest letter, or leaves an abridged one in its place. */
  private void settleOldest() {
    Pending oldest = pending.element();
    Throwable cause = oldest.awaitFailure();
    if (cause == null) {
      pending.remove();
      return;
    }
    Failure failure = Failure.of(cause);
    if (failure != Failure.TOO_LARGE || oldest.form == Letter.Form.ABRIDGED) {
      String topic = transport.deadLetterTopic();
      throw new VicinalException(
          failure == Failure.RETRIABLE ? ErrorCode.UNAVAILABLE : ErrorCode.INVALID_RECORD,
          "%s: a bad message cannot be set aside%s: %s"
              .formatted(oldest.place, topic.isEmpty() ? "" : " in topic " + topic, cause),
          cause);
    }
    LOG.warn(
        "{}: its dead letter is abridged, and has no value: {}", oldest.place, cause.toString());
    oldest.sendAs(Letter.Form.ABRIDGED);
  }

  private final class Pending {
    private final M message;
    private final String place;
    private final VicinalException reason;
    private Letter.Form form = Letter.Form.WHOLE;
    private Future<?> durable;

    Pending(M message, String place, VicinalException reason) {
      this.message = message;
      this.place = place;
      this.reason = reason;
      this.durable = transport.setAside(message, reason, form);
    }

    void sendAs(Letter.Form next) {
      durable = transport.setAside(message, reason, next);
      form = next;
    }

    void sendAgainIfGivenUp() {
      Throwable cause = durable.isDone() ? awaitFailure() : null;
      if (cause != null && Failure.of(cause) == Failure.RETRIABLE) {
        sendAs(form);
      }
    }

    /** Null if the letter is durable. */
    @Nullable Throwable awaitFailure() {
      try {
        durable.get();
        return null;
      } catch (ExecutionException e) {
        return Objects.requireNonNullElse(e.getCause(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new VicinalException(ErrorCode.UNAVAILABLE, place + ": interrupted", e);
      }
    }
  }
}
