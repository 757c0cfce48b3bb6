package io.vicinal.kafka.cli;

import io.vicinal.kafka.Ingestion;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.offsets.OffsetMirror;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of the command: polls, hands over, and mirrors the stored offsets to the group. The
 * mirror is for those who watch the group; nothing is ever read from where it says.
 */
final class GroupMember implements ConsumerRebalanceListener {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
  private static final Duration LAST_MIRROR_TIMEOUT = Duration.ofSeconds(5);

  private final Consumer<byte[], byte[]> consumer;
  private final Ingestion<ConsumerRecord<byte[], byte[]>> ingestion;
  private final IngestMetrics metrics;
  private Map<TopicPartition, Long> mirrored = Map.of();

  GroupMember(
      Consumer<byte[], byte[]> consumer,
      Ingestion<ConsumerRecord<byte[], byte[]>> ingestion,
      IngestMetrics metrics) {
    this.consumer = consumer;
    this.ingestion = ingestion;
    this.metrics = metrics;
  }

  /** Reads topics until it is done, and commits what it has read by then. */
  void run(Collection<String> topics, BooleanSupplier done) {
    consumer.subscribe(topics, this);
    try {
      while (!done.getAsBoolean()) {
        poll();
        ingestion.work();
        mirror();
      }
      ingestion.flush();
    } finally {
      mirrorLast();
      LOG.info("{}", metrics.totals());
    }
  }

  private void poll() {
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Ingestion.POLL_TIMEOUT)) {
      TopicPartition partition = new TopicPartition(record.topic(), record.partition());
      ingestion.add(new Arrival<>(partition, record.offset(), record.timestamp(), record));
    }
    ingestion.storedOffsets().keySet().forEach(this::notePosition);
  }

  /** The position passes markers of transactions, too, and shows a reset before a message does. */
  private void notePosition(TopicPartition partition) {
    try {
      ingestion.reached(partition, consumer.position(partition, Duration.ZERO));
    } catch (TimeoutException e) {
      LOG.debug("the consumer is still asking for its position in {}", partition, e);
    }
  }

  private void mirror() {
    Map<TopicPartition, Long> stored = ingestion.storedOffsets();
    if (stored.equals(mirrored)) {
      return;
    }
    mirrored = stored;
    metrics.stored(stored);
    consumer.commitAsync(
        forGroup(stored),
        (offsets, error) -> {
          if (error != null) {
            LOG.debug("the group lacks offsets, which are sent again", error);
            mirrored = Map.of();
          }
        });
  }

  private void mirrorLast() {
    try {
      consumer.commitSync(forGroup(ingestion.storedOffsets()), LAST_MIRROR_TIMEOUT);
    } catch (KafkaException e) {
      LOG.warn("the group lacks the last offsets, which the collection has: {}", e.getMessage());
    }
  }

  private static Map<TopicPartition, OffsetAndMetadata> forGroup(Map<TopicPartition, Long> stored) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    stored.forEach((partition, offset) -> offsets.put(partition, OffsetMirror.of(offset)));
    return offsets;
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    ingestion.assign(partitions);
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    ingestion.revoke(partitions);
  }
}
