package io.vicinal.kafka;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * What the brokers know of topics and groups, and a consumer does not tell. Thread safe.
 *
 * <p>Errors are {@link ErrorCode#UNAVAILABLE} if another attempt may help, which it may with a
 * topic that a broker has not heard of, and {@link ErrorCode#INVALID_CONFIGURATION} otherwise.
 */
public final class Brokers implements AutoCloseable {
  private final Admin admin;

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
    return describe(topic).partitions().stream()
        .map(each -> new TopicPartition(topic, each.partition()))
        .toList();
  }

  /** The offset of each partition up to which a consumer of that level can read now. */
  public Map<TopicPartition, Long> ends(
      Collection<TopicPartition> partitions, IsolationLevel level) {
    Map<TopicPartition, OffsetSpec> wanted =
        partitions.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.latest()));
    Map<TopicPartition, Long> ends = new HashMap<>();
    await(
            admin.listOffsets(wanted, new ListOffsetsOptions(level)).all(),
            "the end of " + partitions)
        .forEach((partition, end) -> ends.put(partition, end.offset()));
    return ends;
  }

  /** The first offset that retention has left. */
  long beginning(TopicPartition partition) {
    var answer = admin.listOffsets(Map.of(partition, OffsetSpec.earliest()));
    return await(answer.partitionResult(partition), Arrival.place(partition)).offset();
  }

  /** What tells a topic from a former one of its name. */
  Uuid id(String topic) {
    return describe(topic).topicId();
  }

  /** Whether a group has an offset of its own for a partition. */
  boolean hasOffset(String group, TopicPartition partition) {
    var answer = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
    return await(answer, "the offsets of group " + group).get(partition) != null;
  }

  private TopicDescription describe(String topic) {
    var answer = admin.describeTopics(List.of(topic)).allTopicNames();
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
