package io.vicinal.server.metrics;

import static io.vicinal.server.metrics.LogMetrics.gauge;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.cluster.DatabaseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The cluster as one node sees it. This shows what a failed scrape cannot: a member that service
 * discovery has forgotten, or that Prometheus reaches and its peers do not.
 */
record ClusterMetrics(String self, Supplier<Optional<DatabaseStatus>> database)
    implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    return database.get().map(this::read).orElseGet(MetricSnapshots::of);
  }

  private MetricSnapshots read(DatabaseStatus status) {
    int nodes = Math.max(1, status.nodes().size());
    long led =
        status.logs().stream()
            .flatMap(log -> log.leader().stream())
            .filter(leader -> nodes == 1 || leader.equals(self))
            .count();
    long moving =
        status.shardNodes().values().stream()
            .flatMap(List::stream)
            .filter(shard -> !shard.joining().isEmpty() || !shard.leaving().isEmpty())
            .count();
    return MetricSnapshots.of(
        gauge("vicinal_cluster_nodes", "Members of the cluster, running or not.", nodes),
        gauge("vicinal_logs_led", "Raft logs that this node leads.", led),
        gauge("vicinal_shards_moving", "Shards that are gaining or losing a replica.", moving),
        silences(status.silences()));
  }

  private static GaugeSnapshot silences(Map<String, Duration> silences) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("vicinal_peer_silence_seconds")
            .help("Time since the last message from another node in the Raft log of the metadata.");
    silences.forEach((peer, silence) ->
        gauge.dataPoint(
            GaugeDataPointSnapshot.builder()
                .labels(Labels.of("peer", peer))
                .value(silence.toMillis() / 1e3)
                .build()));
    return gauge.build();
  }
}
