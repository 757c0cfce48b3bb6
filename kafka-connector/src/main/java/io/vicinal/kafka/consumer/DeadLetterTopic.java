package io.vicinal.kafka.consumer;

import io.vicinal.formats.Letter;
import io.vicinal.formats.deadletter.DeadLetters;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Sends refused messages to a dead-letter topic, with headers that give their origin and the error.
 * Thread safe.
 */
public final class DeadLetterTopic implements AutoCloseable {
  private final String topic;
  private final Producer<byte[], byte[]> producer;

  private DeadLetterTopic(String topic, Producer<byte[], byte[]> producer) {
    this.topic = topic;
    this.producer = producer;
  }

  /** With the properties of a Kafka client. */
  public static DeadLetterTopic open(String topic, Map<String, Object> client) {
    Map<String, Object> properties = DeadLetters.producerProperties(client);
    properties.put(ProducerConfig.ACKS_CONFIG, "all");
    return new DeadLetterTopic(
        topic,
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()));
  }

  /** The topic's name. */
  public String name() {
    return topic;
  }

  /**
   * Sends a letter with the present time, lest retention delete it before anybody has looked.
   *
   * @param headers what it has before its own
   * @return done when it is durable
   */
  public Future<?> send(Letter letter, Iterable<Header> headers) {
    var record = new ProducerRecord<>(topic, null, letter.key(), letter.value(), headers);
    letter.headers().forEach(record.headers()::add);
    return producer.send(record);
  }

  /** Waits for no letter: the offset of one that is still on its way was not committed. */
  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
