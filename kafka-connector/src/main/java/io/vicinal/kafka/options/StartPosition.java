package io.vicinal.kafka.options;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses where a group starts to read a topic for which the collection has no offsets. */
public sealed interface StartPosition {
  /** The first message, as the user has asked. */
  StartPosition EARLIEST = new Earliest();

  /** The first message, since the user has named no position. */
  StartPosition DEFAULT = new Unspecified();

  /** The first offset to read in each of a topic's partitions. */
  Map<TopicPartition, Long> offsets(Brokers brokers, String topic);

  /**
   * Reads {@code earliest}, {@code latest}, a time in ISO 8601, or {@code
   * TOPIC:PARTITION:OFFSET,...}.
   *
   * @param option what the user calls it, for messages
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  static StartPosition parse(String option, String text) {
    String value = text.strip();
    if (value.equalsIgnoreCase("earliest")) {
      return EARLIEST;
    }
    if (value.equalsIgnoreCase("latest")) {
      return new Latest();
    }
    return Timestamps.parse(value).orElse(null) instanceof Instant time
        ? new AtTime(time)
        : AtOffsets.parse(option, value);
  }

  /** Starts at the first message that retention has left. */
  record Earliest() implements StartPosition {
    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      return brokers.beginnings(brokers.partitions(topic));
    }
  }

  /** Starts as {@link Earliest} does, and gives way to stored offsets without a warning. */
  record Unspecified() implements StartPosition {
    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      return EARLIEST.offsets(brokers, topic);
    }
  }

  /** Starts behind the last message, or at the first one of an open transaction. */
  record Latest() implements StartPosition {
    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      return brokers.ends(brokers.partitions(topic), IsolationLevel.READ_COMMITTED);
    }
  }

  /** Starts at the first message whose timestamp is not earlier, or else at the end. */
  record AtTime(Instant time) implements StartPosition {
    private static final Logger LOG = LoggerFactory.getLogger(StartPosition.class);

    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      // The ends first, so that a message that arrives between the two requests is not skipped.
      Map<TopicPartition, Long> offsets = new HashMap<>(new Latest().offsets(brokers, topic));
      offsets.putAll(brokers.firstSince(offsets.keySet(), time));
      EARLIEST
          .offsets(brokers, topic)
          .forEach((partition, beginning) -> {
            if (beginning > 0 && beginning.equals(offsets.get(partition))) {
              LOG.warn(
                  "{}: retention has deleted the offsets below {}, which may include messages"
                      + " since the start time {}",
                  Arrival.place(partition),
                  beginning,
                  time);
            }
          });
      return offsets;
    }
  }

  /** Starts at given offsets, which must cover the topic: a default could skip or repeat rows. */
  record AtOffsets(Map<TopicPartition, Long> given) implements StartPosition {
    /** A line of {@code kafka-get-offsets.sh}, but no time that lacks its zone. */
    private static final Pattern ENTRY =
        Pattern.compile("(?!\\d{4}-\\d\\d-\\d\\dT)([\\w.-]+):(\\d{1,9}):(\\d{1,18})");

    private static AtOffsets parse(String option, String text) {
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (String part : text.split("[,\\s]+", -1)) {
        Matcher entry = ENTRY.matcher(part);
        if (!entry.matches()
            || offsets.put(partition(entry), Long.valueOf(entry.group(3))) != null) {
          throw new VicinalException(
              ErrorCode.INVALID_CONFIGURATION,
              ("Cannot use %s '%s': expected earliest, latest, a time with a zone such as"
                      + " 2026-11-24T12:00:00Z, or TOPIC:PARTITION:OFFSET once for each partition")
                  .formatted(option, Printable.of(text)));
        }
      }
      return new AtOffsets(Map.copyOf(offsets));
    }

    private static TopicPartition partition(Matcher entry) {
      return new TopicPartition(entry.group(1), Integer.parseInt(entry.group(2)));
    }

    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      List<TopicPartition> partitions = brokers.partitions(topic);
      Map<TopicPartition, Long> offsets = new HashMap<>(given);
      offsets.keySet().removeIf(partition -> !partition.topic().equals(topic));
      if (!offsets.keySet().equals(Set.copyOf(partitions))) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            ("Cannot start topic %s: the start position names its partitions %s; expected"
                    + " %1$s:PARTITION:OFFSET for each of 0 to %d")
                .formatted(
                    topic,
                    offsets.keySet().stream().map(TopicPartition::partition).sorted().toList(),
                    partitions.size() - 1));
      }
      brokers.requireReadable(offsets);
      return offsets;
    }
  }

  /**
   * Limits a position to the topics that a subscription matches at the group's first start. A
   * consumer discovers later topics minutes after their first messages, so these are read whole.
   */
  record ForInitialTopics(StartPosition position, Predicate<String> subscription)
      implements StartPosition {
    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      return position.offsets(brokers, topic);
    }
  }

  /** Follows Kafka's {@code auto.offset.reset}, which holds only for a group without offsets. */
  record IfGroupIsNew(StartPosition position) implements StartPosition {
    @Override
    public Map<TopicPartition, Long> offsets(Brokers brokers, String topic) {
      return position.offsets(brokers, topic);
    }
  }
}
