package io.vicinal.kafka.cli;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Where bad messages go: as they were, with headers that say where from and why. */
final class DeadLetterTopic implements AutoCloseable {
  private final String topic;
  private final Producer<byte[], byte[]> producer;

  private DeadLetterTopic(String topic, Producer<byte[], byte[]> producer) {
    this.topic = topic;
    this.producer = producer;
  }

  static DeadLetterTopic open(String topic, Map<String, Object> properties) {
    return new DeadLetterTopic(
        topic,
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()));
  }

  /** The letter has the present time, lest retention delete it before anybody has looked. */
  Future<?> send(Message message, Headers headers, VicinalException reason) {
    ProducerRecord<byte[], byte[]> letter =
        new ProducerRecord<>(topic, message.key(), message.value());
    headers.forEach(letter.headers()::add);
    message.deadLetterHeaders(reason).forEach(letter.headers()::add);
    return producer.send(letter);
  }

  /** Waits for no letter: the offset of one that is still on its way was not committed. */
  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
