package io.vicinal.kafka.consumer;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Asks the brokers for the metadata of topics and groups that a consumer does not expose. Thread
 * safe.
 *
 * <p>Errors are {@link ErrorCode#UNAVAILABLE} if another attempt may help, which it may with a
 * topic that a broker has not heard of, and {@link ErrorCode#INVALID_CONFIGURATION} otherwise.
 */
public final class Brokers implements AutoCloseable {
  /** Short, since an idle reader asks too, and cannot stop meanwhile. */
  private static final int ID_TIMEOUT_MILLIS = 10_000;

  private final Admin admin;
  private final Map<String, Uuid> ids = new ConcurrentHashMap<>();

  private Brokers(Admin admin) {
    this.admin = admin;
  }

  /** With the properties of a Kafka client; it connects at the first call. */
  public static Brokers open(Map<String, ?> properties) {
    try {
      return new Brokers(Admin.create(new HashMap<String, Object>(properties)));
    } catch (KafkaException e) {
      throw error("a client of Kafka", e.getCause() == null ? e : e.getCause());
    }
  }

  /** The partitions of a topic. */
  public List<TopicPartition> partitions(String topic) {
    return describe(topic, new DescribeTopicsOptions()).partitions().stream()
        .map(each -> new TopicPartition(topic, each.partition()))
        .toList();
  }

  /** The offset of each partition up to which a consumer of that level can read now. */
  public Map<TopicPartition, Long> ends(
      Collection<TopicPartition> partitions, IsolationLevel level) {
    return offsets(partitions, OffsetSpec.latest(), level);
  }

  /** The first offsets that retention has left. */
  public Map<TopicPartition, Long> beginnings(Collection<TopicPartition> partitions) {
    return offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
  }

  /** The first offset whose timestamp is not earlier, of the partitions that have one. */
  public Map<TopicPartition, Long> firstSince(Collection<TopicPartition> partitions, Instant time) {
    // Negative timestamps are Kafka's codes for other questions.
    OffsetSpec since = OffsetSpec.forTimestamp(Math.max(0, time.toEpochMilli()));
    Map<TopicPartition, Long> found = offsets(partitions, since, IsolationLevel.READ_COMMITTED);
    found.values().removeIf(offset -> offset < 0);
    return found;
  }

  /** Refuses an offset that lies outside its partition. */
  public void requireReadable(Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, Long> beginnings = beginnings(offsets.keySet());
    Map<TopicPartition, Long> ends = ends(offsets.keySet(), IsolationLevel.READ_UNCOMMITTED);
    offsets.forEach((partition, offset) -> {
      long beginning = beginnings.getOrDefault(partition, 0L);
      long end = ends.getOrDefault(partition, 0L);
      if (offset < beginning || offset > end) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "Cannot read %s from offset %d: expected an offset from %d to %d"
                .formatted(Arrival.place(partition), offset, beginning, end));
      }
    });
  }

  private Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel level) {
    Map<TopicPartition, OffsetSpec> wanted =
        partitions.stream().collect(Collectors.toMap(each -> each, each -> spec));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    var answer = admin.listOffsets(wanted, new ListOffsetsOptions(level)).all();
    await(answer, "the offsets of " + partitions)
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
    return offsets;
  }

  /** The names of all topics but Kafka's own. */
  public Set<String> topics() {
    return await(admin.listTopics().names(), "the list of topics");
  }

  /** The first offset that retention has left. */
  public long beginning(TopicPartition partition) {
    var answer = admin.listOffsets(Map.of(partition, OffsetSpec.earliest()));
    return await(answer.partitionResult(partition), Arrival.place(partition)).offset();
  }

  /** A topic's id. It is cached, because the brokers' response lists all partitions. */
  public Uuid id(String topic) {
    var options = new DescribeTopicsOptions().timeoutMs(ID_TIMEOUT_MILLIS);
    return ids.computeIfAbsent(topic, same -> describe(topic, options).topicId());
  }

  /** To be called after each poll: an id vouches only for the messages that were read before. */
  public void forgetIds() {
    ids.clear();
  }

  /** The offsets that Kafka itself has for a group. */
  public Map<TopicPartition, OffsetAndMetadata> groupOffsets(String group) {
    var answer = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
    Map<TopicPartition, OffsetAndMetadata> offsets =
        new HashMap<>(await(answer, "the offsets of group " + group));
    offsets.values().removeIf(Objects::isNull);
    return offsets;
  }

  private TopicDescription describe(String topic, DescribeTopicsOptions options) {
    var answer = admin.describeTopics(List.of(topic), options).allTopicNames();
    return await(answer, "topic " + topic).values().iterator().next();
  }

  private static <T> T await(Future<T> answer, String subject) {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw error(subject, e.getCause() == null ? e : e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, subject + ": interrupted", e);
    }
  }

  private static VicinalException error(String subject, Throwable cause) {
    ErrorCode code =
        cause instanceof RetriableException
            ? ErrorCode.UNAVAILABLE
            : ErrorCode.INVALID_CONFIGURATION;
    String problem =
        cause instanceof UnknownTopicOrPartitionException
            ? " is not known to the brokers; expected one that exists"
            : ": Kafka says: " + cause.getMessage();
    return new VicinalException(code, subject + problem, cause);
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
