package io.vicinal.flink.kafka;

import io.vicinal.api.VicinalException;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.formats.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.util.function.SerializableSupplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Sends refused messages to a topic without waiting; a checkpoint waits for all of them, and does
 * not pass if one was lost.
 */
final class DeadLetterTopic implements InvalidRecordHandler<Message> {
  private static final long serialVersionUID = 1L;

  private final SerializableSupplier<Producer<byte[], byte[]>> producers;
  private final String topic;

  /** The first, set by the producer's thread. */
  private final AtomicReference<IOException> failure = new AtomicReference<>();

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
  public void handle(Message message, VicinalException error) throws IOException {
    throwFailure();
    ProducerRecord<byte[], byte[]> letter =
        new ProducerRecord<>(topic, message.key(), message.value());
    message.deadLetterHeaders(error).forEach(letter.headers()::add);
    String place = message.toString();
    Future<RecordMetadata> unused = producer().send(letter, (sent, cause) -> note(place, cause));
  }

  @Override
  public void flush() throws IOException {
    producer().flush();
    throwFailure();
  }

  /** Waits for nothing: what no checkpoint has flushed is read and refused again. */
  @Override
  public void close() {
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
  }

  private void note(String place, @Nullable Exception cause) {
    if (cause != null) {
      String problem = "topic " + topic + " did not take the dead letter of " + place;
      failure.compareAndSet(null, new IOException(problem + ": " + cause.getMessage(), cause));
    }
  }

  private void throwFailure() throws IOException {
    IOException first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  private Producer<byte[], byte[]> producer() {
    return Objects.requireNonNull(producer, "not open");
  }
}
