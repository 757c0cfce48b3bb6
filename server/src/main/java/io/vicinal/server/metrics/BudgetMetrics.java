package io.vicinal.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.util.function.ToLongFunction;

/** The memory budget of a node, by part. */
final class BudgetMetrics implements MultiCollector {
  private final MemoryBudget budget;

  BudgetMetrics(MemoryBudget budget) {
    this.budget = budget;
  }

  @Override
  public MetricSnapshots collect() {
    return MetricSnapshots.of(
        parts(
            "vicinal_memory_budget_used_bytes",
            "What a part holds of the memory budget.",
            budget::used),
        parts("vicinal_memory_budget_limit_bytes", "What a part may hold.", budget::limit),
        GaugeSnapshot.builder()
            .name("vicinal_memory_required_bytes")
            .help(
                "Heap that records cannot give up. Writes are refused beyond the limit of sealed.")
            .dataPoint(
                GaugeDataPointSnapshot.builder().value((double) budget.demand().heap()).build())
            .build());
  }

  private static GaugeSnapshot parts(String name, String help, ToLongFunction<MemoryPart> bytes) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    for (MemoryPart part : MemoryPart.values()) {
      gauge.dataPoint(
          GaugeDataPointSnapshot.builder()
              .labels(Labels.of("part", part.label()))
              .value((double) bytes.applyAsLong(part))
              .build());
    }
    return gauge.build();
  }
}
