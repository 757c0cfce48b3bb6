package io.vicinal.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.core.engine.recall.CheckedRecall;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reports the recall that exact checks of this node's real queries have found. */
final class RecallMetrics implements MultiCollector {
  private final Supplier<Map<String, Map<String, CheckedRecall>>> observed;
  private final StableLabels labels = new StableLabels();

  RecallMetrics(Supplier<Map<String, Map<String, CheckedRecall>>> observed) {
    this.observed = observed;
  }

  /** One scrape at a time: a collection keeps its label for as long as it is there. */
  @Override
  public synchronized MetricSnapshots collect() {
    Map<String, Map<String, CheckedRecall>> all = new TreeMap<>(observed.get());
    all.values().removeIf(Map::isEmpty);
    labels.update(all.keySet());
    Map<Labels, CheckedRecall> lowest = new TreeMap<>();
    all.forEach((name, fields) ->
        fields.forEach(
            (field, recall) -> lowest.merge(of(name, field), recall, CheckedRecall::lower)));
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("vicinal_collection_observed_recall")
            .help("Recall of real queries at a field's target; the lowest of this node's shards.");
    GaugeSnapshot.Builder time =
        GaugeSnapshot.builder()
            .name("vicinal_collection_observed_recall_timestamp_seconds")
            .help("When that recall was observed, in seconds since 1970.");
    lowest.forEach((names, found) -> {
      gauge.dataPoint(point(names, found.recall()));
      time.dataPoint(point(names, found.checkedAt().toEpochMilli() / 1e3));
    });
    return MetricSnapshots.of(gauge.build(), time.build());
  }

  private static GaugeDataPointSnapshot point(Labels names, double value) {
    return GaugeDataPointSnapshot.builder().labels(names).value(value).build();
  }

  private Labels of(String collection, String field) {
    String label = labels.of(collection);
    return Labels.of(
        "collection", label, "field", label.equals(StableLabels.OTHERS) ? label : field);
  }
}
