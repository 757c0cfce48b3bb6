package io.vicinal.kafka.offsets;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Checks that a partition continues from the offset that a collection has stored. The checks write
 * nothing, and fail with {@link ErrorCode#CONDITION_FAILED}.
 *
 * @param topicId of the topic when the checks began
 */
public record Continuity(Brokers brokers, String group, TopicPartition partition, Uuid topicId) {
  /** Creates the checks, and asks the brokers for the topic's current id. */
  public static Continuity of(Brokers brokers, String group, TopicPartition partition) {
    return new Continuity(brokers, group, partition, brokers.id(partition.topic()));
  }

  /** Offsets say nothing of a topic that was made anew, so the collection keeps this, too. */
  public TransactionId fingerprint() {
    return new TransactionId(
        WriterIds.ofTopic(group, partition.topic()),
        (topicId.getLeastSignificantBits() >>> 1) | 1,
        Map.of("topic-id", topicId.toString()));
  }

  /** Whether the collection has the fingerprint; fails if it has that of a former topic. */
  boolean isKnownTo(RemoteCollection collection) {
    long known = collection.lastCommitted(fingerprint().writer());
    if (known != 0 && known != fingerprint().number()) {
      throw madeAnew();
    }
    return known != 0;
  }

  void requireSameTopic() {
    if (!brokers.id(partition.topic()).equals(topicId)) {
      throw madeAnew();
    }
  }

  /**
   * The offset at which a reader starts. Without a stored one that is the topic's first, unless the
   * group has seen more than the collection knows.
   */
  long start(Position stored) {
    if (stored.hasOffset()) {
      requireKept(stored.offset());
      requireReached(stored.offset());
      return stored.offset();
    }
    long beginning = brokers.beginning(partition);
    if (beginning > 0 && brokers.groupOffsets(group).containsKey(partition)) {
      throw gap(
          partition,
          "the group has read it before, the collection has none of its offsets, and retention has"
              + " deleted those below "
              + beginning);
    }
    return beginning;
  }

  void requireKept(long offset) {
    long beginning = brokers.beginning(partition);
    if (offset < beginning) {
      throw gap(
          partition,
          "the collection goes on at offset %d, and retention has deleted those below %d"
              .formatted(offset, beginning));
    }
  }

  private void requireReached(long offset) {
    long end =
        brokers
            .ends(List.of(partition), IsolationLevel.READ_UNCOMMITTED)
            .getOrDefault(partition, 0L);
    if (offset > end) {
      throw gap(
          partition,
          "the collection goes on at offset %d, and the partition ends at %d"
              .formatted(offset, end));
    }
  }

  private VicinalException madeAnew() {
    return gap(partition, "the collection has the offsets of a former topic of this name");
  }

  /** The error of a topic that does not continue what the collection has. */
  public static VicinalException gap(TopicPartition partition, String found) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        Arrival.place(partition)
            + ": "
            + found
            + "; expected a topic that continues what the collection has. A group of another name"
            + " without a start position reads whatever the topic has now; a new collection avoids"
            + " stale records");
  }
}
