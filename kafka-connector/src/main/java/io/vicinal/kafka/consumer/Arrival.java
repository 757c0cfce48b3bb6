package io.vicinal.kafka.consumer;

import io.vicinal.api.VicinalException;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds a consumed message with its position in Kafka.
 *
 * @param timestamp the message's, in milliseconds since 1970; negative if it has none
 * @param message as its {@link Feed} has it
 */
public record Arrival<M>(TopicPartition partition, long offset, long timestamp, M message) {
  /** As errors name it: {@code topic docs, partition 2, offset 17}. */
  public String place() {
    return place(partition) + ", offset " + offset;
  }

  /** The same error, with this place. */
  public VicinalException blamed(VicinalException error) {
    return new VicinalException(error.code(), place() + ": " + error.getMessage(), error);
  }

  /** Names a partition for errors and logs. */
  public static String place(TopicPartition partition) {
    return "topic " + partition.topic() + ", partition " + partition.partition();
  }
}
