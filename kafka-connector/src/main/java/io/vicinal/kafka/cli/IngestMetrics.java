package io.vicinal.kafka.cli;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.consumer.Committed;
import io.vicinal.kafka.consumer.Progress;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the command has done, and how far it is behind. Thread safe. */
final class IngestMetrics implements Progress {
  private static final Logger LOG = LoggerFactory.getLogger(IngestMetrics.class);
  private static final String[] LABELS = {"topic", "partition"};

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Brokers brokers;
  private final Clock clock;
  private final Counter records = counter("records", "Messages whose changes are committed.");
  private final Counter deadLetters =
      counter("dead_letters", "Messages sent to the dead-letter topic.");
  private final Counter embeddedChunks =
      counter("embedded_chunks", "Committed chunks whose vector the model computed.");
  private final Counter reusedChunks =
      counter("reused_chunks", "Committed chunks that got the vector of an equal text.");
  private final Counter truncatedTexts =
      Counter.builder()
          .name("vicinal_ingest_truncated_texts_total")
          .help("Texts that were longer than the model reads.")
          .register(registry);
  private final Histogram freshness =
      Histogram.builder()
          .name("vicinal_ingest_freshness_seconds")
          .help("Age of the oldest message of each transaction when it became searchable.")
          .classicOnly()
          .classicUpperBounds(0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 3600)
          .register(registry);
  private final Gauge stalled =
      Gauge.builder()
          .name("vicinal_ingest_stalled_seconds")
          .help("For how long node, brokers or schema registry have been unavailable.")
          .register(registry);
  private volatile Map<TopicPartition, Long> stored = Map.of();

  IngestMetrics(Brokers brokers, Clock clock) {
    this.brokers = brokers;
    this.clock = clock;
    GaugeWithCallback.builder()
        .name("vicinal_ingest_lag")
        .help("Offsets that can be read, and that the collection lacks.")
        .labelNames(LABELS)
        .callback(this::lag)
        .register(registry);
  }

  @Override
  public void committed(Committed transaction) {
    String[] labels = labels(transaction.partition());
    records.labelValues(labels).inc(transaction.changes());
    deadLetters.labelValues(labels).inc(transaction.deadLetters());
    embeddedChunks.labelValues(labels).inc(transaction.embeddedChunks());
    reusedChunks.labelValues(labels).inc(transaction.reusedChunks());
    transaction
        .oldestTimestamp()
        .ifPresent(oldest -> freshness.observe(Math.max(0, clock.millis() - oldest) / 1e3));
  }

  @Override
  public void truncated() {
    truncatedTexts.inc();
  }

  @Override
  public void stalled(Duration time) {
    stalled.set(time.toMillis() / 1e3);
  }

  /** The changes and dead letters that are committed, for people. */
  String totals() {
    long truncated = sum(truncatedTexts);
    long embedded = sum(embeddedChunks);
    long reused = sum(reusedChunks);
    return "committed %d changes and %d dead letters".formatted(sum(records), sum(deadLetters))
        + (embedded + reused == 0
            ? ""
            : "; embedded %d chunks and reused %d".formatted(embedded, reused))
        + (truncated == 0 ? "" : "; truncated %d texts to embed them".formatted(truncated));
  }

  private static long sum(Counter counter) {
    return counter.collect().getDataPoints().stream()
        .mapToLong(each -> (long) each.getValue())
        .sum();
  }

  /** The offsets of the partitions that the command has now. */
  void stored(Map<TopicPartition, Long> offsets) {
    stored = Map.copyOf(offsets);
  }

  MetricSnapshots scrape() {
    return registry.scrape();
  }

  /** Asks the brokers: a consumer does not learn the end of a partition that is paused. */
  private void lag(GaugeWithCallback.Callback samples) {
    Map<TopicPartition, Long> offsets = stored;
    try {
      Map<TopicPartition, Long> ends =
          brokers.ends(offsets.keySet(), IsolationLevel.READ_COMMITTED);
      offsets.forEach((partition, offset) -> {
        long lag = Math.max(0, ends.getOrDefault(partition, offset) - offset);
        samples.call((double) lag, labels(partition));
      });
    } catch (VicinalException e) {
      LOG.warn("metrics without the lag: {}", e.getMessage());
    }
  }

  private Counter counter(String name, String help) {
    return Counter.builder()
        .name("vicinal_ingest_" + name + "_total")
        .help(help)
        .labelNames(LABELS)
        .register(registry);
  }

  private static String[] labels(TopicPartition partition) {
    return new String[] {partition.topic(), Integer.toString(partition.partition())};
  }
}
