package io.vicinal.benchmarks;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * How the comparison of a query with rows is measured, and on which rows.
 *
 * <p>Each combination runs in a virtual machine of its own: on Java 17, kernels that were compiled
 * beside others are slower than alone.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 300, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgsAppend = {
      "--add-modules=jdk.incubator.vector",
      "-XX:+UseTransparentHugePages",
      "-Xms1g",
      "-Xmx1g"
    })
public abstract class RowBenchmark {
  static final long SEED = 42;

  /** Components of a vector. */
  @Param({"100", "128", "384", "784", "1536"})
  public int dimension;

  /** MiB of rows: 0 for one row, which stays in the nearest cache. */
  @Param({"0", "512"})
  public int mebibytes;

  RowBenchmark() {}
}
