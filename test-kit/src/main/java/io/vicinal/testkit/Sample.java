package io.vicinal.testkit;

import java.util.List;

/**
 * How much a test repeats: in full, unless the system property {@value #PROPERTY} is true, as in
 * {@code bin/test} without {@code --all}.
 */
public final class Sample {
  private static final String PROPERTY = "vicinal.sample";

  /** A prime, so as not to fall in step with the operations that each write repeats. */
  private static final int STRIDE = 7;

  private Sample() {}

  /** The size of a trial: a few of its repetitions, or all. */
  public static int of(int few, int all) {
    return Boolean.getBoolean(PROPERTY) ? few : all;
  }

  /** The cases of a trial: a few of them, or all. */
  public static <T> List<T> of(List<T> few, List<T> all) {
    return Boolean.getBoolean(PROPERTY) ? few : all;
  }

  /** How far it is from a place that a sweep of faults tries to the next. */
  public static int stride() {
    return of(STRIDE, 1);
  }
}
