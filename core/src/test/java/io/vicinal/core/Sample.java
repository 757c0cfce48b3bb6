package io.vicinal.core;

/**
 * Which places a sweep of faults tries: all, unless the system property {@value #PROPERTY} is true,
 * as in {@code bin/test} without {@code --all}.
 */
final class Sample {
  private static final String PROPERTY = "vicinal.sample";

  /** A prime, so as not to fall in step with the operations that each write repeats. */
  private static final int STRIDE = 7;

  private Sample() {}

  /** How far it is from a place that is tried to the next. */
  static int stride() {
    return Boolean.getBoolean(PROPERTY) ? STRIDE : 1;
  }
}
