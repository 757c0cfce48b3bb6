package io.vicinal.kafka.connect;

import io.vicinal.kafka.Books;
import io.vicinal.kafka.options.BatchLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/** Drives a task over the first partition of some books as a worker does, by the test's clock. */
final class FakeWorker implements SinkTaskContext, AutoCloseable {
  static final String GROUP = "connect-sink";

  /** The errors of the records that were reported, by their offsets. */
  final Map<Long, String> reported = new HashMap<>();

  boolean hasReporter = true;

  /** The time that passes beside that of {@link #putsAfter}, in nanoseconds. */
  LongSupplier elapsed = () -> 0;

  private final TopicPartition partition;
  private final Map<String, String> properties;
  private final VicinalSinkTask task;
  private final Set<TopicPartition> paused = new HashSet<>();
  private final Map<TopicPartition, Long> sought = new HashMap<>();
  private final List<SinkRecord> polled = new ArrayList<>();
  private final Metrics metrics = new Metrics();
  private long position;
  private long nanos;

  /** With a task that has just got its partition, at the group's position. */
  FakeWorker(Books books, String format, long position) {
    this(books, Map.of("vicinal.format", format), position);
  }

  FakeWorker(Books books, Map<String, String> more, long position) {
    this.partition = books.partition(0);
    this.position = position;
    this.properties = properties(books);
    properties.putAll(more);
    this.task = new VicinalSinkTask(() -> nanos + elapsed.getAsLong());
    task.initialize(this);
    task.start(properties);
    task.open(List.of(partition));
  }

  /** The least that a connector needs. */
  static Map<String, String> properties(Books books) {
    return new HashMap<>(
        Map.of(
            "name", "sink",
            "vicinal.uri", books.platform().uri(),
            "vicinal.collection", books.name(),
            "vicinal.kafka.bootstrap.servers", books.platform().bootstrapServers(),
            "consumer.override.isolation.level", "read_committed"));
  }

  /** Adds a record to the next poll, after a transformation that gives it another topic. */
  FakeWorker reads(@Nullable Object key, @Nullable Object value) {
    seek();
    SinkRecord read = new SinkRecord(partition.topic(), 0, null, key, null, value, position++);
    polled.add(read.newRecord("routed", 7, null, key, null, value, null));
    return this;
  }

  /** Reads a record that a transformation drops. */
  void filters() {
    seek();
    position++;
  }

  void putsAfter(Duration time) {
    seek();
    nanos += time.toNanos();
    task.put(List.copyOf(polled));
    polled.clear();
  }

  /** Hands over the poll, and an empty one when its batch is due. */
  void puts() {
    putsAfter(Duration.ZERO);
    putsAfter(BatchLimits.DEFAULT.interval());
  }

  /** The offset that the task lets the group have; -1 for none. */
  long commits() {
    OffsetAndMetadata offset =
        task.preCommit(Map.of(partition, new OffsetAndMetadata(position))).get(partition);
    return offset == null ? -1 : offset.offset();
  }

  /** A commit and the polls behind it; returns the offset that the group may have then. */
  long commitsAndPuts() {
    commits();
    puts();
    return commits();
  }

  /** The offset of the next record that it reads. */
  int position() {
    seek();
    return (int) position;
  }

  boolean isPaused() {
    return paused.contains(partition);
  }

  private void seek() {
    position = sought.getOrDefault(partition, position);
    sought.clear();
  }

  @Override
  public @Nullable ErrantRecordReporter errantRecordReporter() {
    ErrantRecordReporter reporter =
        (record, error) -> {
          reported.put(record.originalKafkaOffset(), error.getMessage());
          return CompletableFuture.completedFuture(null);
        };
    return hasReporter ? reporter : null;
  }

  @Override
  public Map<String, String> configs() {
    return properties;
  }

  @Override
  public void offset(Map<TopicPartition, Long> offsets) {
    sought.putAll(offsets);
  }

  @Override
  public void offset(TopicPartition wanted, long offset) {
    sought.put(wanted, offset);
  }

  @Override
  public void timeout(long millis) {}

  @Override
  public Set<TopicPartition> assignment() {
    return Set.of(partition);
  }

  @Override
  public void pause(TopicPartition... partitions) {
    paused.addAll(List.of(partitions));
  }

  @Override
  public void resume(TopicPartition... partitions) {
    List.of(partitions).forEach(paused::remove);
  }

  @Override
  public void requestCommit() {}

  @Override
  public PluginMetrics pluginMetrics() {
    return new PluginMetricsImpl(metrics, Map.of());
  }

  /** The value of a metric of the task. */
  long metric(String name) {
    return (Long) metrics.metric(metrics.metricName(name, "plugins")).metricValue();
  }

  @Override
  public void close() {
    task.close(List.of(partition));
    task.stop();
    metrics.close();
  }
}
