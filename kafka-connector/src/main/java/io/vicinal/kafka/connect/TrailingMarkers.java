package io.vicinal.kafka.connect;

import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Brokers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the offsets at the end of a partition that hold no message: the markers of producers'
 * transactions, and what these aborted. A worker does not tell its tasks of them. The stored offset
 * has to pass them while they are there: once retention has deleted them, they look like a loss.
 */
final class TrailingMarkers {
  private static final Logger LOG = LoggerFactory.getLogger(TrailingMarkers.class);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
  private static final int MAX_POLLS = 100;

  private final Brokers brokers;
  private final Supplier<Consumer<byte[], byte[]>> consumers;

  TrailingMarkers(Brokers brokers, Supplier<Consumer<byte[], byte[]>> consumers) {
    this.brokers = brokers;
    this.consumers = consumers;
  }

  /**
   * The ends of those partitions that go on behind an offset, and without a message. What cannot be
   * found out now is left for the next call.
   */
  Map<TopicPartition, Long> endsBehind(Map<TopicPartition, Long> offsets) {
    try {
      Map<TopicPartition, Long> ends =
          new HashMap<>(brokers.ends(offsets.keySet(), IsolationLevel.READ_COMMITTED));
      offsets.forEach((partition, offset) ->
          ends.computeIfPresent(partition, (same, end) -> end > offset ? end : null));
      return ends.isEmpty() ? ends : withoutMessages(offsets, ends);
    } catch (VicinalException | KafkaException e) {
      LOG.warn("cannot look for markers at the end of {}: {}", offsets.keySet(), e.getMessage());
      return Map.of();
    }
  }

  private Map<TopicPartition, Long> withoutMessages(
      Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends) {
    try (Consumer<byte[], byte[]> consumer = consumers.get()) {
      consumer.assign(ends.keySet());
      offsets.forEach((partition, offset) -> {
        if (ends.containsKey(partition)) {
          consumer.seek(partition, offset);
        }
      });
      Map<TopicPartition, Long> open = new HashMap<>(ends);
      Map<TopicPartition, Long> passed = new HashMap<>();
      for (int poll = 0; poll < MAX_POLLS && !open.isEmpty(); poll++) {
        var withMessages = consumer.poll(POLL_TIMEOUT).partitions();
        consumer.pause(withMessages);
        open.keySet().removeAll(withMessages);
        open.forEach((partition, end) -> {
          long position = consumer.position(partition);
          if (position >= end) {
            passed.put(partition, position);
          }
        });
        open.keySet().removeAll(passed.keySet());
      }
      return passed;
    }
  }
}
