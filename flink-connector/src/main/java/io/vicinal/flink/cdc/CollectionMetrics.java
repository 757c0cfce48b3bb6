package io.vicinal.flink.cdc;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.Gauge;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.groups.OperatorIOMetricGroup;
import org.apache.flink.metrics.groups.SinkWriterMetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;

/**
 * The metrics of one of the collections that a subtask writes. Flink's counters of sinks are the
 * subtask's; the others are in a group of the collection, and pass from one of its writers to the
 * next, since Flink takes a name only once.
 */
final class CollectionMetrics extends UnregisteredMetricsGroup implements SinkWriterMetricGroup {
  private final SinkWriterMetricGroup subtask;
  private final MetricGroup collection;
  private final Map<String, Counter> counters = new HashMap<>();

  /** Read by the threads of reporters. */
  private final Map<String, Gauge<?>> gauges = new ConcurrentHashMap<>();

  CollectionMetrics(SinkWriterMetricGroup subtask, String collection) {
    this.subtask = subtask;
    this.collection = subtask.addGroup("collection", collection);
  }

  /** A writer takes its name from these. */
  @Override
  public Map<String, String> getAllVariables() {
    return collection.getAllVariables();
  }

  @Override
  public Counter counter(String name) {
    return counters.computeIfAbsent(name, collection::counter);
  }

  @Override
  public <T, G extends Gauge<T>> G gauge(String name, G gauge) {
    if (gauges.put(name, gauge) == null) {
      Gauge<Object> newest = () -> gauges.getOrDefault(name, gauge).getValue();
      collection.gauge(name, newest);
    }
    return gauge;
  }

  @Override
  public void setCurrentSendTimeGauge(Gauge<Long> gauge) {
    gauge("currentSendTime", gauge);
  }

  @Override
  public OperatorIOMetricGroup getIOMetricGroup() {
    return subtask.getIOMetricGroup();
  }

  @Override
  public Counter getNumRecordsOutErrorsCounter() {
    return subtask.getNumRecordsOutErrorsCounter();
  }

  @Override
  public Counter getNumRecordsSendErrorsCounter() {
    return subtask.getNumRecordsSendErrorsCounter();
  }

  @Override
  public Counter getNumRecordsSendCounter() {
    return subtask.getNumRecordsSendCounter();
  }

  @Override
  public Counter getNumBytesSendCounter() {
    return subtask.getNumBytesSendCounter();
  }
}
