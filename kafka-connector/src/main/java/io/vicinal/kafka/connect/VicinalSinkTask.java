package io.vicinal.kafka.connect;

import io.vicinal.kafka.Ingestion;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.offsets.OffsetMirror;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;

/**
 * A task of {@link VicinalSinkConnector}, for the thread that the worker gives it.
 *
 * <p>All writing happens in {@link #put}, which the worker calls after each poll, even an empty
 * one. There is no timer whose failure could go unseen, and nothing is thrown from {@link
 * #preCommit}, where the worker would only log it.
 */
public final class VicinalSinkTask extends SinkTask {
  private record Started(
      Brokers brokers, WorkerFeed feed, TrailingMarkers markers, Ingestion<SinkRecord> ingestion) {}

  private final LongSupplier nanoTime;

  /** How far the worker has read, which is beyond the last record if it has dropped some. */
  private final Map<TopicPartition, Long> positions = new HashMap<>();

  private @Nullable Started started;

  /** For the worker. */
  public VicinalSinkTask() {
    this(System::nanoTime);
  }

  VicinalSinkTask(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  @Override
  public String version() {
    return VicinalSinkConnector.release();
  }

  @Override
  public void start(Map<String, String> properties) {
    SinkSettings settings = SinkSettings.of(properties);
    Brokers brokers = Brokers.open(settings.kafka());
    TaskMetrics metrics = new TaskMetrics();
    metrics.register(context);
    WorkerFeed feed = new WorkerFeed(context, settings, metrics);
    TrailingMarkers markers = new TrailingMarkers(brokers, settings::openConsumer);
    var ingestion = new Ingestion<>(settings.ingestion(), brokers, feed, nanoTime);
    started = new Started(brokers, feed, markers, ingestion);
    shortenNextPoll();
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    started().ingestion().assign(partitions);
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    Ingestion<SinkRecord> ingestion = started().ingestion();
    started().feed().polled();
    positions.forEach(ingestion::reached);
    for (SinkRecord record : records) {
      Arrival<SinkRecord> arrival = ConnectRecords.arrival(record);
      ingestion.add(arrival);
      positions.remove(arrival.partition());
    }
    passMarkers(ingestion);
    positions.clear();
    started().feed().reportSkipped();
    ingestion.work();
    shortenNextPoll();
  }

  /**
   * Once for each of the worker's commits, in the partitions of which the collection has all that
   * was read. The worker is moved along, or its next position would seem to have gone back.
   */
  private void passMarkers(Ingestion<SinkRecord> ingestion) {
    Map<TopicPartition, Long> quiet = new HashMap<>(positions);
    quiet.entrySet().retainAll(ingestion.storedOffsets().entrySet());
    if (!quiet.isEmpty()) {
      Map<TopicPartition, Long> ends = started().markers().endsBehind(quiet);
      ends.forEach(ingestion::reached);
      ends.forEach(started().feed()::seek);
    }
  }

  /**
   * The offsets that the collection has. None while a partition is not claimed: the worker would
   * commit its own position for that, and the group would seem to have read it.
   */
  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> current) {
    shortenNextPoll();
    Map<TopicPartition, Long> stored = started().ingestion().storedOffsets();
    Map<TopicPartition, OffsetAndMetadata> mirrored = new HashMap<>();
    current.forEach((partition, position) -> {
      Long offset = stored.get(partition);
      if (offset != null && !started().feed().isSeeking(partition)) {
        positions.put(partition, position.offset());
        mirrored.put(partition, OffsetMirror.of(offset));
      }
    });
    return mirrored.size() == current.size() ? mirrored : Map.of();
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    started().ingestion().revoke(partitions);
  }

  @Override
  public void stop() {
    if (started != null) {
      started.ingestion().close();
      started.feed().close();
      started.brokers().close();
    }
  }

  /** Otherwise a poll without messages lasts until the worker's next commit, a minute. */
  private void shortenNextPoll() {
    context.timeout(Ingestion.POLL_TIMEOUT.toMillis());
  }

  private Started started() {
    return Objects.requireNonNull(started, "the task was not started");
  }
}
