package io.vicinal.server.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.core.engine.view.VectorOverlay;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Pauses a backfill between its steps, to a rate or to a share of the node's processors.
 *
 * <p>A step costs the CPU time of its thread, which includes a local model but no waiting for an
 * endpoint. Other threads index the vectors later, so that cost is estimated from the dimensions.
 * For one thread.
 */
final class Pace {
  private static final double PROCESSOR_SHARE = 0.1;
  private static final long INDEX_NANOS_PER_COMPONENT = 750;

  /** A narrower vector takes about as long to index. */
  private static final int LEAST_COMPONENTS = 128;

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final BooleanSupplier mayBeSearched;
  private long stepStart = System.nanoTime();
  private long stepStartCpu = threads.getCurrentThreadCpuTime();
  private long rows;
  private long shardRows;

  Pace(BooleanSupplier mayBeSearched) {
    this.mayBeSearched = mayBeSearched;
  }

  /** Notes how many records each shard has to fill. They may all be in one segment. */
  void expect(long rowsPerShard) {
    shardRows = rowsPerShard;
  }

  void wrote(int records) {
    rows += records;
  }

  /**
   * Waits until the next step is due.
   *
   * @param schema gives the present schema, so that a new rate applies at once. Throws to stop
   */
  void awaitStep(Supplier<CollectionSchema> schema, String field) {
    long cpu = threads.getCurrentThreadCpuTime() - stepStartCpu;
    pauseUntil(() -> stepStart + stepNanos(schema.get(), field, cpu));
    beginStep();
  }

  /** Forgets the cost of the work until now. */
  void beginStep() {
    stepStart = System.nanoTime();
    stepStartCpu = threads.getCurrentThreadCpuTime();
    rows = 0;
  }

  private long stepNanos(CollectionSchema schema, String field, long cpu) {
    Optional<Long> rate = SourceProperties.backfillRate(schema, field);
    if (rate.isPresent()) {
      return TimeUnit.SECONDS.toNanos(rows) / rate.get();
    }
    if (rows == 0 || !mayBeSearched.getAsBoolean()) {
      return 0;
    }
    // The records of a complete field or a large segment are written again, with all their vectors.
    boolean indexesAll =
        EmbeddingSource.isComplete(schema, field) || !VectorOverlay.canPay(shardRows, schema);
    long components =
        schema.vectorFields().stream()
            .filter(each -> indexesAll || each.name().equals(field))
            .mapToLong(each -> Math.max(LEAST_COMPONENTS, each.dimension()))
            .sum();
    double processors = PROCESSOR_SHARE * Runtime.getRuntime().availableProcessors();
    return (long) ((cpu + rows * components * INDEX_NANOS_PER_COMPONENT) / processors);
  }

  /** Pauses, and runs a check now and then, which throws to stop. */
  static void pause(Duration time, Runnable check) {
    long end = System.nanoTime() + time.toNanos();
    pauseUntil(() -> {
      check.run();
      return end;
    });
  }

  private static void pauseUntil(LongSupplier end) {
    for (long left; (left = end.getAsLong() - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(Math.min(left, POLL_NANOS));
    }
  }
}
