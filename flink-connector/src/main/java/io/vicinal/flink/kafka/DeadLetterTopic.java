package io.vicinal.flink.kafka;

import io.vicinal.api.VicinalException;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.formats.Letter;
import io.vicinal.formats.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.flink.util.function.SerializableSupplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends refused messages to a topic without waiting; a checkpoint waits for all of them, and does
 * not pass if one was lost. One that turns out to be too large is sent again abridged.
 */
final class DeadLetterTopic implements InvalidRecordHandler<Message> {
  private static final long serialVersionUID = 2L;
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterTopic.class);

  /**
   * A letter that is not known to be durable.
   *
   * @param substitute what to send if it is too large; null if it is that already
   */
  private record Sent(String place, Future<?> durable, @Nullable Letter substitute) {}

  private final SerializableSupplier<Producer<byte[], byte[]>> producers;
  private final String topic;

  /** Oldest first; empty when the job is serialized. */
  private final ArrayDeque<Sent> unsettled = new ArrayDeque<>();

  private transient @Nullable Producer<byte[], byte[]> producer;

  DeadLetterTopic(SerializableSupplier<Producer<byte[], byte[]>> producers, String topic) {
    this.producers = producers;
    this.topic = topic;
  }

  /** A wrong name fails the job now, and not at its first bad message. */
  @Override
  public void open() {
    producer = producers.get();
    producer.partitionsFor(topic);
  }

  @Override
  public void handle(Message message, VicinalException error)
      throws IOException, InterruptedException {
    send(
        message.toString(),
        Letter.of(message, error, Letter.Form.WHOLE),
        Letter.of(message, error, Letter.Form.ABRIDGED));
    while (!unsettled.isEmpty() && unsettled.element().durable().isDone()) {
      settleOldest();
    }
  }

  @Override
  public void flush() throws IOException, InterruptedException {
    while (!unsettled.isEmpty()) {
      if (!unsettled.element().durable().isDone()) {
        producer().flush();
      }
      settleOldest();
    }
  }

  /** Waits for nothing: what no checkpoint has flushed is read and refused again. */
  @Override
  public void close() {
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
  }

  private void send(String place, Letter letter, @Nullable Letter substitute) {
    var record = new ProducerRecord<>(topic, letter.key(), letter.value());
    letter.headers().forEach(record.headers()::add);
    unsettled.add(new Sent(place, producer().send(record), substitute));
  }

  /** Waits for its verdict. One that is lost stays, and so fails every flush. */
  private void settleOldest() throws IOException, InterruptedException {
    Sent oldest = unsettled.element();
    try {
      oldest.durable().get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      String problem =
          "topic %s did not take the dead letter of %s: %s"
              .formatted(topic, oldest.place(), cause.getMessage());
      if (oldest.substitute() == null || !(cause instanceof RecordTooLargeException)) {
        throw new IOException(problem, cause);
      }
      LOG.warn("a dead letter is abridged, and has no value: {}", problem);
      send(oldest.place(), oldest.substitute(), null);
    }
    unsettled.remove();
  }

  private Producer<byte[], byte[]> producer() {
    return Objects.requireNonNull(producer, "not open");
  }
}
