package io.vicinal.core;

import io.vicinal.testkit.Sample;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.StressOptions;

/**
 * Has Lincheck call the operations of a structure from two threads, and explain every outcome by
 * some order of the same calls on a sequential specification: once by switching threads at each
 * access of shared memory, and once on real threads, which may see each other's writes late.
 *
 * <p>Callers are named {@code *IT}, which gives each a JVM of its own. Lincheck redefines all
 * loaded classes, and on Java 25 that takes minutes in a JVM that has run the other tests.
 */
public final class Linearizability {
  private static final int SCENARIOS = Sample.of(1, 3);
  private static final int SCHEDULES = Sample.of(20, 50);

  /** More than any loop of these structures has; Lincheck takes it for an endless one then. */
  private static final int LOOP = 1000;

  private Linearizability() {}

  /**
   * Fails with the calls, their results and the schedule of the threads if no order explains them.
   *
   * @param structure public, with a constructor without parameters and operations
   * @param specification the same without any concurrency
   */
  public static void check(Class<?> structure, Class<?> specification) {
    new ModelCheckingOptions()
        .iterations(SCENARIOS)
        .invocationsPerIteration(SCHEDULES)
        .threads(2)
        .actorsPerThread(3)
        .loopBound(LOOP)
        .sequentialSpecification(specification)
        .check(structure);
    new StressOptions()
        .iterations(SCENARIOS)
        .invocationsPerIteration(10 * SCHEDULES)
        .threads(2)
        .actorsPerThread(3)
        .sequentialSpecification(specification)
        .check(structure);
  }
}
