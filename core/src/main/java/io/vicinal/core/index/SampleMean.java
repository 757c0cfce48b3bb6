package io.vicinal.core.index;

/** Averages the values of a sample, and says how exact that mean is. For one thread. */
public final class SampleMean {
  private int count;
  private double sum;
  private double squares;

  /** Adds a value. */
  public void add(double value) {
    count++;
    sum += value;
    squares += value * value;
  }

  /** The number of values. */
  public int count() {
    return count;
  }

  /** NaN without a value. */
  public double mean() {
    return sum / count;
  }

  /** The standard error of the mean. */
  public double standardError() {
    return Math.sqrt(Math.max(0, squares - sum * mean())) / count;
  }
}
