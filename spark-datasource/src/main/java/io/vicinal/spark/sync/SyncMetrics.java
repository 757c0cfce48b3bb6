package io.vicinal.spark.sync;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.vicinal.spark.interop.Seqs;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.spark.SparkEnv;
import org.apache.spark.metrics.MetricsSystem;
import org.apache.spark.metrics.source.Source;

/**
 * The syncs of one collection or directory, in the metrics system of Spark's driver. Thread safe.
 */
public final class SyncMetrics implements Source {
  private final String name;
  private final MetricRegistry registry = new MetricRegistry();
  private final Counter reloads = registry.counter("reloads");
  private final Counter failures = registry.counter("failures");

  /** The collection has all that the source had committed by then. */
  private volatile OptionalLong freshAtNanos = OptionalLong.empty();

  private SyncMetrics(String name) {
    this.name = name;
    registry.register("lagSeconds", (Gauge<Double>) this::lagSeconds);
  }

  private double lagSeconds() {
    OptionalLong fresh = freshAtNanos;
    return fresh.isEmpty()
        ? Double.POSITIVE_INFINITY
        : (System.nanoTime() - fresh.getAsLong()) / 1e9;
  }

  /** Those of a collection, which are registered at the first call. */
  public static synchronized SyncMetrics of(String catalog, String collection) {
    String name = "vicinal.sync." + catalog + "." + collection;
    MetricsSystem system = SparkEnv.get().metricsSystem();
    for (Source known : Seqs.toList(system.getSourcesByName(name))) {
      if (known instanceof SyncMetrics metrics) {
        return metrics;
      }
    }
    SyncMetrics metrics = new SyncMetrics(name);
    system.registerSource(metrics);
    return metrics;
  }

  /** Runs a sync, and records how it ends. */
  public SyncOutcome measure(Supplier<SyncOutcome> sync) {
    long start = System.nanoTime();
    try {
      SyncOutcome outcome = sync.get();
      freshAtNanos = OptionalLong.of(start);
      if (outcome.reason() != null) {
        reloads.inc();
      }
      return outcome;
    } catch (Exception e) {
      failures.inc();
      throw e;
    }
  }

  @Override
  public String sourceName() {
    return name;
  }

  @Override
  public MetricRegistry metricRegistry() {
    return registry;
  }
}
