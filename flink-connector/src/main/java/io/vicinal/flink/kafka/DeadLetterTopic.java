package io.vicinal.flink.kafka;

import io.vicinal.api.VicinalException;
import io.vicinal.client.deadletter.RefusalLog;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.formats.Letter;
import io.vicinal.formats.Message;
import io.vicinal.formats.deadletter.DeadLetters;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import org.apache.flink.util.function.SerializableSupplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Carries {@link DeadLetters} to a topic. A checkpoint waits for all of them, and does not pass if
 * one was lost.
 */
final class DeadLetterTopic implements InvalidRecordHandler<Message> {
  private static final long serialVersionUID = 3L;

  private record Opened(
      Producer<byte[], byte[]> producer, DeadLetters<Message> letters, RefusalLog log) {}

  private final SerializableSupplier<Producer<byte[], byte[]>> producers;
  private final String topic;
  private transient @Nullable Opened opened;

  DeadLetterTopic(SerializableSupplier<Producer<byte[], byte[]>> producers, String topic) {
    this.producers = producers;
    this.topic = topic;
  }

  /** A wrong name fails the job now, and not at its first bad message. */
  @Override
  public void open() {
    Producer<byte[], byte[]> producer = producers.get();
    RefusalLog log = new RefusalLog(System::nanoTime);
    opened =
        new Opened(producer, new DeadLetters<>(new ToTopic(producer, topic), log::refused), log);
    producer.partitionsFor(topic);
  }

  @Override
  public void handle(Message message, VicinalException error) {
    opened().letters().send(message, message.toString(), error);
    opened().letters().settleAnswered();
  }

  @Override
  public void flush() {
    opened().letters().awaitDurable();
    opened().log().summarizeIfDue();
  }

  /** Waits for nothing: what no checkpoint has flushed is read and refused again. */
  @Override
  public void close() {
    if (opened != null) {
      opened.log().close();
      opened.producer().close(Duration.ZERO);
    }
  }

  private Opened opened() {
    return Objects.requireNonNull(opened, "not open");
  }

  private record ToTopic(Producer<byte[], byte[]> producer, String deadLetterTopic)
      implements DeadLetters.Transport<Message> {
    @Override
    public Future<?> setAside(Message message, VicinalException reason, Letter.Form form) {
      Letter letter = Letter.of(message, reason, form);
      var record = new ProducerRecord<>(deadLetterTopic, letter.key(), letter.value());
      letter.headers().forEach(record.headers()::add);
      return producer.send(record);
    }

    @Override
    public void flush() {
      producer.flush();
    }
  }
}
