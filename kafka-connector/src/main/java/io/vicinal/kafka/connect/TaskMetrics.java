package io.vicinal.kafka.connect;

import io.vicinal.kafka.consumer.Committed;
import io.vicinal.kafka.consumer.Progress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a task tells its worker. Written by the task's thread; reporters read from others. */
final class TaskMetrics implements Progress {
  private static final Logger LOG = LoggerFactory.getLogger(TaskMetrics.class);

  private final AtomicLong records = new AtomicLong();
  private final AtomicLong deadLetters = new AtomicLong();
  private final AtomicLong embeddedChunks = new AtomicLong();
  private final AtomicLong reusedChunks = new AtomicLong();
  private final AtomicLong truncatedTexts = new AtomicLong();
  private final AtomicLong stalledMillis = new AtomicLong();

  /** Workers before Kafka 4.1 take no metrics of plugins. */
  void register(SinkTaskContext context) {
    try {
      PluginMetrics metrics = context.pluginMetrics();
      add(metrics, "records-total", "Messages whose changes are committed.", records);
      add(metrics, "dead-letters-total", "Messages that were refused and passed.", deadLetters);
      add(metrics, "embedded-chunks-total", "Chunks that the model embedded.", embeddedChunks);
      add(metrics, "reused-chunks-total", "Chunks with the vector of an equal text.", reusedChunks);
      add(metrics, "truncated-texts-total", "Texts longer than the model reads.", truncatedTexts);
      add(metrics, "stalled-ms", "For how long a service has been unavailable.", stalledMillis);
    } catch (NoSuchMethodError | NoClassDefFoundError e) {
      LOG.info("this worker takes no metrics of a task: {}", e.toString());
    }
  }

  private static void add(PluginMetrics metrics, String name, String help, AtomicLong value) {
    Gauge<Long> gauge = (config, now) -> value.get();
    metrics.addMetric(metrics.metricName(name, help, new LinkedHashMap<>()), gauge);
  }

  @Override
  public void committed(Committed transaction) {
    records.addAndGet(transaction.changes());
    deadLetters.addAndGet(transaction.deadLetters());
    embeddedChunks.addAndGet(transaction.embeddedChunks());
    reusedChunks.addAndGet(transaction.reusedChunks());
  }

  @Override
  public void truncated() {
    truncatedTexts.incrementAndGet();
  }

  @Override
  public void stalled(Duration time) {
    stalledMillis.set(time.toMillis());
  }
}
