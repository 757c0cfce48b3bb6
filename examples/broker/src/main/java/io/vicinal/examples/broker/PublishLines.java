package io.vicinal.examples.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Publishes the lines of its standard input, each a key, a tab and a value. A key alone is a
 * tombstone. It creates the topic if that is absent.
 */
public final class PublishLines {
  private PublishLines() {}

  /** Takes the address of the broker and the topic. */
  public static void main(String[] arguments) throws ExecutionException, InterruptedException {
    Map<String, Object> client = Map.of("bootstrap.servers", arguments[0]);
    String topic = arguments[1];
    try (Admin admin = Admin.create(client)) {
      if (!admin.listTopics().names().get().contains(topic)) {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
      }
    }
    try (Producer<String, String> producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      for (String line :
          new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().toList()) {
        String[] parts = line.split("\t", 2);
        producer
            .send(new ProducerRecord<>(topic, parts[0], parts.length == 2 ? parts[1] : null))
            .get();
      }
    }
  }
}
