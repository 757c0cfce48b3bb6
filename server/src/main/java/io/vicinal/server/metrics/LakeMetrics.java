package io.vicinal.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.server.lake.Attachments;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reports the attached collections that fail to follow their directories, and their cache. */
final class LakeMetrics implements MultiCollector {
  private final Supplier<Map<String, Attachments.Status>> attached;
  private final Supplier<RangeCache.Statistics> cache;
  private final StableLabels labels = new StableLabels();

  LakeMetrics(
      Supplier<Map<String, Attachments.Status>> attached, Supplier<RangeCache.Statistics> cache) {
    this.attached = attached;
    this.cache = cache;
  }

  /** One scrape at a time: a collection keeps its label for as long as it is there. */
  @Override
  public synchronized MetricSnapshots collect() {
    Map<String, Attachments.Status> all = attached.get();
    labels.update(all.keySet());
    Map<String, Integer> failing = new TreeMap<>();
    all.forEach(
        (name, status) -> failing.merge(labels.of(name), status.isFailing() ? 1 : 0, Math::max));
    RangeCache.Statistics use = cache.get();
    return MetricSnapshots.of(
        CollectionMetrics.gauge(
            "attachment_failing",
            "1 while the latest version of an attached directory cannot be found or opened.",
            failing,
            Integer::doubleValue),
        counter("rounds", "Rounds in which requests for ranges were sent together.", use.rounds()),
        counter("requests", "Requests for ranges of attached directories.", use.requests()),
        counter("fetched_bytes", "Bytes that these requests have returned.", use.fetchedBytes()),
        counter("cache_hit_bytes", "Bytes read from the cache on the local disk.", use.hitBytes()),
        counter(
            "cache_faults", "Pages that the cache could not write or read back.", use.faults()));
  }

  private static CounterSnapshot counter(String name, String help, long count) {
    return CounterSnapshot.builder()
        .name("vicinal_lake_" + name)
        .help(help)
        .dataPoint(CounterDataPointSnapshot.builder().value((double) count).build())
        .build();
  }
}
