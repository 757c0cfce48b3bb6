package io.vicinal.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.job.LocalJobs;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.server.backup.ConfiguredStore;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * This node's jobs and the last backups. Counters start at 0, so that a first failure is a rise.
 */
record JobMetrics(Supplier<Optional<LocalJobs>> jobs, Supplier<List<ConfiguredStore>> stores)
    implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    Optional<LocalJobs> open = jobs.get();
    CounterSnapshot.Builder ended =
        CounterSnapshot.builder().name("vicinal_jobs").help("Jobs that have ended on this node.");
    GaugeSnapshot.Builder running =
        GaugeSnapshot.builder()
            .name("vicinal_jobs_running")
            .help("Jobs that are queued or running on this node.");
    for (JobKind kind : JobKind.values()) {
      Labels labels = Labels.of("kind", kind.text());
      running.dataPoint(
          point(labels, open.map(all -> all.unfinishedCount(kind)).orElse(0L).doubleValue()));
      for (String state :
          List.of(JobResponse.SUCCEEDED, JobResponse.FAILED, JobResponse.CANCELLED)) {
        ended.dataPoint(
            CounterDataPointSnapshot.builder()
                .labels(labels.add("state", state))
                .value(open.map(all -> all.endedCount(kind, state)).orElse(0L).doubleValue())
                .build());
      }
    }
    return MetricSnapshots.of(ended.build(), running.build(), lastBackups());
  }

  private GaugeSnapshot lastBackups() {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("vicinal_backup_last_success_timestamp_seconds")
            .help("The time of the newest complete backup in a store; 0 without one.");
    for (ConfiguredStore store : stores.get()) {
      Instant ofAny =
          store.newest().ofCollections().values().stream()
              .max(Comparator.naturalOrder())
              .orElse(Instant.EPOCH);
      Map.of("cluster", store.newest().ofCluster(), "collection", ofAny)
          .forEach((scope, time) ->
              gauge.dataPoint(
                  point(
                      Labels.of("store", store.name(), "scope", scope),
                      time.toEpochMilli() / 1e3)));
    }
    return gauge.build();
  }

  private static GaugeDataPointSnapshot point(Labels labels, double value) {
    return GaugeDataPointSnapshot.builder().labels(labels).value(value).build();
  }
}
