package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A topic of random changes: JSON for an upsert, whose {@code n} counts up, and a tombstone for a
 * delete. The keys are few, so that each changes about once a second.
 */
final class ChangeTopic implements AutoCloseable {
  private static final int PARTITIONS = 4;
  private static final int KEYS = 200;
  private static final int AT_ONCE = 5;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String servers;
  private final String name;
  private final SplittableRandom random;
  private final KafkaProducer<String, String> producer;
  private final List<Future<?>> sent = new ArrayList<>();
  private final AtomicLong newest = new AtomicLong();

  private ChangeTopic(String servers, String name, SplittableRandom random) {
    this.servers = servers;
    this.name = name;
    this.random = random;
    int patience = (int) Waiting.LONGEST.toMillis();
    this.producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers", servers,
                "delivery.timeout.ms", patience,
                "max.block.ms", patience),
            new StringSerializer(),
            new StringSerializer());
  }

  static ChangeTopic create(String servers, String name, SplittableRandom random)
      throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.createTopics(Set.of(new NewTopic(name, PARTITIONS, (short) 1))).all().get();
    }
    return new ChangeTopic(servers, name, random);
  }

  /** Sends a few more changes, a quarter of them deletes, and does not wait for the broker. */
  void grow() {
    for (int i = 0; i < AT_ONCE; i++) {
      long key = random.nextInt(KEYS);
      publish(random.nextInt(4) == 0 ? Change.delete(key) : nextUpsert(key));
    }
  }

  /** Sends a message of the caller's to the partition of its key; null is a tombstone. */
  void send(String key, @Nullable String json) {
    sent.add(producer.send(new ProducerRecord<>(name, key, json)));
  }

  /** The value of the last upsert so far. Any thread may ask. */
  long newest() {
    return newest.get();
  }

  /**
   * Ends each partition with an upsert, by which a reader can tell that it has seen all.
   *
   * @return the values of these
   */
  Set<Long> finish() throws ExecutionException, InterruptedException {
    List<Change> ends = IntStream.range(0, PARTITIONS).mapToObj(this::nextUpsert).toList();
    ends.forEach(this::publish);
    for (Future<?> acknowledgement : sent) {
      acknowledgement.get();
    }
    return Set.copyOf(ends.stream().map(end -> end.value().orElseThrow()).toList());
  }

  /** What the broker has, which is the truth whatever was sent. */
  History read() {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(name, i)).toList();
    List<ConsumerRecord<String, String>> messages = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                100_000),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      await("the end of topic " + name)
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(messages::add);
            return ends.entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
          });
    }
    return new History(
        messages.stream()
            .collect(groupingBy(ConsumerRecord::partition, mapping(ChangeTopic::parse, toList())))
            .values());
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }

  private Change nextUpsert(long key) {
    return Change.upsert(key, newest.incrementAndGet());
  }

  private void publish(Change change) {
    long key = change.key();
    String json =
        change.value().isEmpty()
            ? null
            : "{\"v\": [%1$d, 1], \"n\": %1$d}".formatted(change.value().getAsLong());
    int partition = (int) (key % PARTITIONS);
    sent.add(producer.send(new ProducerRecord<>(name, partition, Long.toString(key), json)));
  }

  private static Change parse(ConsumerRecord<String, String> message) {
    long key = Long.parseLong(message.key());
    try {
      return message.value() == null
          ? Change.delete(key)
          : Change.upsert(key, JSON.readTree(message.value()).required("n").asLong());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
