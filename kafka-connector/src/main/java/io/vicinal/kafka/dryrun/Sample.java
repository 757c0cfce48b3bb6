package io.vicinal.kafka.dryrun;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Message;
import io.vicinal.kafka.consumer.ConsumedMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * The next messages of one partition, read without a group.
 *
 * @param wanted the offset at which a reader would go on; 0 for a new one
 * @param beginning the first offset that retention has left
 * @param end the offset up to which committed messages could be read
 */
record Sample(
    TopicPartition partition, long wanted, long beginning, long end, List<Message> messages) {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  /** Reads at most so many messages of each partition, and none that comes meanwhile. */
  static List<Sample> read(
      Consumer<byte[], byte[]> consumer,
      List<TopicPartition> partitions,
      ToLongFunction<TopicPartition> stored,
      int limit) {
    Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(partitions);
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    consumer.assign(partitions);
    List<Sample> samples = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      Sample sample =
          new Sample(
              partition,
              stored.applyAsLong(partition),
              beginnings.getOrDefault(partition, 0L),
              ends.getOrDefault(partition, 0L),
              new ArrayList<>());
      consumer.seek(partition, sample.start());
      samples.add(sample);
    }
    fill(consumer, samples, limit);
    return samples;
  }

  private static void fill(Consumer<byte[], byte[]> consumer, List<Sample> samples, int limit) {
    List<Sample> open = new ArrayList<>(samples);
    long lastProgress = System.nanoTime();
    while (true) {
      List<Sample> full = open.stream().filter(each -> each.isFull(consumer, limit)).toList();
      consumer.pause(full.stream().map(Sample::partition).toList());
      open.removeAll(full);
      if (open.isEmpty()) {
        return;
      }
      ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL_TIMEOUT);
      open.forEach(sample -> sample.take(polled.records(sample.partition), limit));
      if (!polled.nextOffsets().isEmpty()) {
        lastProgress = System.nanoTime();
      } else if (System.nanoTime() - lastProgress > STALL_TIMEOUT.toNanos()) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "%s: no message within %d s; expected those below offset %d"
                .formatted(open.get(0).place(), STALL_TIMEOUT.toSeconds(), open.get(0).end));
      }
    }
  }

  /** The position passes aborted messages and the markers of transactions, too. */
  private boolean isFull(Consumer<?, ?> consumer, int limit) {
    return messages.size() >= limit || consumer.position(partition) >= end;
  }

  private void take(List<ConsumerRecord<byte[], byte[]>> records, int limit) {
    for (ConsumerRecord<byte[], byte[]> each : records) {
      if (messages.size() < limit && each.offset() < end) {
        messages.add(ConsumedMessages.of(each));
      }
    }
  }

  long start() {
    return Math.min(Math.max(wanted, beginning), end);
  }

  String place() {
    return place(partition.topic(), partition.partition());
  }

  static String place(String topic, int partition) {
    return "topic " + topic + ", partition " + partition;
  }
}
