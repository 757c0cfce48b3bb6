package io.vicinal.kafka;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.offsets.Continuity;
import io.vicinal.kafka.offsets.WriterIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** A topic and a collection of one name, for one test. */
public record Books(Platform platform, String name) {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("embedding", 2, Metric.EUCLIDEAN)),
          List.of(
              new Attribute("title", ScalarType.STRING),
              new Attribute("pages", ScalarType.INT32),
              new Attribute("printed", ScalarType.TIMESTAMP)));

  /** Waits for long, since the machine may be busy, and looks often. */
  public static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(100)).pollInterval(Duration.ofMillis(20));
  }

  /** The value of a message. */
  public static String json(String title) {
    return "{\"embedding\": [1, 2], \"title\": \"" + title + "\"}";
  }

  public void createTopic(int partitions) {
    done(platform.admin().createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all());
    // The broker hears of it a moment after the controller has answered.
    var last = Map.of(partition(partitions - 1), OffsetSpec.latest());
    eventually()
        .ignoreExceptions()
        .until(() -> !done(platform.admin().listOffsets(last).all()).isEmpty());
  }

  void createCollection() {
    createCollection(SCHEMA);
  }

  /** Gives a topic that has none a collection. */
  public void createCollection(CollectionSchema schema) {
    platform.database().createCollection(new CollectionSpec(name, schema, platform.shards()));
  }

  /** Changes the schema of the collection. */
  public void alter(UnaryOperator<CollectionSchema> change) {
    platform.database().alterCollection(name, change);
  }

  public void deleteTopic() {
    done(platform.admin().deleteTopics(List.of(name)).all());
    eventually().until(() -> !done(platform.admin().listTopics().names()).contains(name));
  }

  /** Does to the first partition what retention does. */
  public void expireBelow(long offset) {
    var wanted = Map.of(partition(0), RecordsToDelete.beforeOffset(offset));
    done(platform.admin().deleteRecords(wanted).all());
  }

  public TopicPartition partition(int number) {
    return new TopicPartition(name, number);
  }

  /** Appends a message, and returns when the broker has it. */
  public void publish(int partition, String key, @Nullable String value) {
    done(platform.producer().send(new ProducerRecord<>(name, partition, key, value)));
  }

  /** Appends a message to the first partition that may be larger than a topic takes it plain. */
  public void publishCompressed(String key, String value) {
    int room = 2 * value.length();
    var large =
        Map.<String, Object>of(
            "compression.type", "gzip", "max.request.size", room, "buffer.memory", room);
    try (var producer = platform.producer(large)) {
      done(producer.send(new ProducerRecord<>(name, 0, key, value)));
    }
  }

  /** Appends a message for each of some keys, which are their numbers, over two partitions. */
  public void publishNumbered(int from, int to) {
    for (int i = from; i < to; i++) {
      publish(i % 2, Integer.toString(i), json("numbered"));
    }
  }

  /**
   * Publishes a row for each key, and leaves the collection as a reader of the first release with
   * {@code id-field=title} did: with the records and the offset, and nothing about the keys.
   */
  public void storeAsFirstRelease(String group, int partition, Map<String, String> titlesByKey) {
    List<Mutation> rows = new ArrayList<>();
    titlesByKey.forEach((key, title) -> {
      publish(partition, key, json(title));
      RecordId id = RecordId.of(title);
      rows.add(new Mutation.Upsert(VectorRecord.of(id, "embedding", DenseVector.of(1, 2))));
    });
    collection().commit(new TransactionId(writer(group, partition), rows.size()), rows);
    try (Brokers brokers = Brokers.open(platform.client())) {
      collection().commit(Continuity.of(brokers, group, partition(0)).fingerprint(), List.of());
    }
  }

  /** The first messages of the first partition, when they are there. */
  public List<ConsumerRecord<String, String>> messages(int count) {
    List<ConsumerRecord<String, String>> messages = new ArrayList<>();
    try (Consumer<String, String> consumer =
        new KafkaConsumer<>(
            platform.client(), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition(0)));
      consumer.seek(partition(0), 0);
      eventually()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(messages::add);
            return messages.size() >= count;
          });
    }
    return messages;
  }

  public RemoteCollection collection() {
    return platform.database().collection(name);
  }

  /** Every record, by its id. */
  public Map<String, VectorRecord> records() {
    Map<String, VectorRecord> records = new TreeMap<>();
    try (var cursor = collection().scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(book -> records.put(((RecordId.Text) book.id()).value(), book));
    }
    return records;
  }

  /** The title of every record, by its id. */
  public Map<String, String> titles() {
    Map<String, String> titles = new TreeMap<>();
    records().forEach((id, book) -> titles.put(id, String.valueOf(book.attributes().get("title"))));
    return titles;
  }

  /** The writer that has a group's offset. */
  public String writer(String group, int partition) {
    return WriterIds.ofPartition(group, partition(partition));
  }

  /** The offset that the collection has for a group. */
  public long stored(String group, int partition) {
    // The bits above count how often the offset was moved.
    return collection().lastCommitted(writer(group, partition)) % (1L << 50);
  }

  /** The offset that Kafka has for a group; -1 if none. */
  public long mirrored(String group, int partition) {
    var offsets = platform.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
    OffsetAndMetadata offset = done(offsets).get(partition(partition));
    return offset == null ? -1 : offset.offset();
  }

  /** Gives a group an offset in the first partition. */
  public void mirror(String group, long offset) {
    var offsets = Map.of(partition(0), new OffsetAndMetadata(offset));
    done(platform.admin().alterConsumerGroupOffsets(group, offsets).all());
  }

  static <T> T done(Future<T> answer) {
    try {
      return answer.get();
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
