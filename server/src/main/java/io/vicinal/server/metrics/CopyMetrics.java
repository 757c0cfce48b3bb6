package io.vicinal.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Of when the newest snapshot and the newest backup of each collection are. One without any has 0,
 * and those that share a label the earliest of theirs, so that an alert on the age misses none.
 */
final class CopyMetrics implements MultiCollector {
  private static final Logger LOG = LoggerFactory.getLogger(CopyMetrics.class);

  private final Supplier<Optional<VectorDatabase>> database;
  private final Supplier<Map<String, Instant>> newestBackups;
  private final StableLabels labels = new StableLabels();

  CopyMetrics(
      Supplier<Optional<VectorDatabase>> database, Supplier<Map<String, Instant>> newestBackups) {
    this.database = database;
    this.newestBackups = newestBackups;
  }

  /** One scrape at a time: a collection keeps its label for as long as it is there. */
  @Override
  public synchronized MetricSnapshots collect() {
    return database.get().map(this::read).orElseGet(MetricSnapshots::of);
  }

  private MetricSnapshots read(VectorDatabase open) {
    List<String> names = open.collectionNames();
    labels.update(names);
    Map<String, Instant> backups = newestBackups.get();
    return MetricSnapshots.of(
        gauge("snapshot", names, name -> newestSnapshot(open, name)),
        gauge("backup", names, name -> backups.getOrDefault(name, Instant.EPOCH)));
  }

  private static Instant newestSnapshot(VectorDatabase open, String name) {
    try {
      return open.collection(name).snapshots().stream()
          .map(Snapshot::createdAt)
          .max(Comparator.naturalOrder())
          .orElse(Instant.EPOCH);
    } catch (VicinalException e) {
      LOG.debug("snapshots of collection {} cannot be listed, and count as none", name, e);
      return Instant.EPOCH;
    }
  }

  private GaugeSnapshot gauge(String kind, List<String> names, Function<String, Instant> newest) {
    Map<String, Double> seconds = new TreeMap<>();
    for (String name : names) {
      seconds.merge(labels.of(name), newest.apply(name).toEpochMilli() / 1e3, Math::min);
    }
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("vicinal_collection_" + kind + "_timestamp_seconds")
            .help("Of when the records in the newest " + kind + " are; 0 without one.");
    seconds.forEach((label, value) ->
        gauge.dataPoint(
            GaugeDataPointSnapshot.builder()
                .labels(Labels.of("collection", label))
                .value(value)
                .build()));
    return gauge.build();
  }
}
