package io.vicinal.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.core.engine.memory.MemoryUse;
import java.util.function.Supplier;

/** Memory that the records on a node take, by what it is taken for. */
final class MemoryMetrics implements MultiCollector {
  private final Supplier<MemoryUse> memory;
  private final long snapshotLimit;
  private final long filterLimit;

  MemoryMetrics(Supplier<MemoryUse> memory, long snapshotLimit, long filterLimit) {
    this.memory = memory;
    this.snapshotLimit = snapshotLimit;
    this.filterLimit = filterLimit;
  }

  @Override
  public MetricSnapshots collect() {
    MemoryUse use = memory.get();
    GaugeSnapshot parts =
        GaugeSnapshot.builder()
            .name("vicinal_memory_bytes")
            .help("Memory that records take, of all collections; no byte is in two parts.")
            .dataPoint(part("growing", use.growing()))
            .dataPoint(part("indexes", use.sealed().indexes()))
            .dataPoint(part("postings", use.sealed().postings()))
            .dataPoint(part("keys", use.sealed().keys()))
            .dataPoint(part("filters", use.filters()))
            .dataPoint(part("snapshots", use.snapshots()))
            .build();
    return MetricSnapshots.of(
        parts,
        LogMetrics.gauge(
            "vicinal_snapshot_memory_limit_bytes",
            "What opened snapshots may take, but for the one that was read last.",
            snapshotLimit),
        LogMetrics.gauge(
            "vicinal_filter_memory_limit_bytes",
            "What the rows that passed recent filters may take.",
            filterLimit));
  }

  private static GaugeDataPointSnapshot part(String name, long bytes) {
    return GaugeDataPointSnapshot.builder()
        .labels(Labels.of("part", name))
        .value((double) bytes)
        .build();
  }
}
