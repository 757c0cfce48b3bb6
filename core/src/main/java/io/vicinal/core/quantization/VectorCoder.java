package io.vicinal.core.quantization;

import io.vicinal.api.Metric;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;

/**
 * Codes vectors, and estimates from a code the rank of its vector for a query.
 *
 * <p>Immutable and thread-safe.
 */
public abstract sealed class VectorCoder permits LinearCoder, ProductCoder {
  VectorCoder() {}

  /**
   * Whether ranks of this metric can be estimated: manhattan distances do not survive a rotation.
   */
  public static boolean supports(Metric metric) {
    return metric != Metric.MANHATTAN;
  }

  /**
   * Reads what {@link #writeTo} wrote.
   *
   * @param shape what was written beside
   */
  public static VectorCoder read(
      ChecksummedInput input, Metric metric, int dimension, CodeShape shape) {
    return shape.kind().read(input, metric, dimension, shape);
  }

  /** Writes what the coder learnt; the {@link #shape} is the caller's to write. */
  public abstract void writeTo(ChecksummedOutput output);

  /** What {@link #read} needs to know. */
  public abstract CodeShape shape();

  /** Components of a vector. */
  public abstract int dimension();

  /** Memory of what the coder learnt, which is most of it. */
  public final long memoryBytes() {
    return shape().length(dimension());
  }

  /** Ints of a code. */
  public abstract int codeInts();

  /** Room for a query. */
  public abstract QueryCode newQuery();

  /**
   * Codes a prepared vector.
   *
   * @param workspace is overwritten
   * @param into receives {@link #codeInts} ints
   */
  public abstract void encode(float[] vector, int offset, QueryCode workspace, int[] into, int at);

  /** Prepares a query for {@link #ranks}. */
  public abstract void code(float[] query, int offset, QueryCode into);

  /**
   * Prepares what a code stands for as a query, which is quicker than from its vector; unless two
   * codes say too little of how far apart their vectors are.
   *
   * @return whether it did
   */
  public abstract boolean queryOf(int[] codes, int at, QueryCode into);

  /**
   * Estimates the ranks of coded vectors for a query, less what is the same for every vector.
   *
   * @param places for code i, the number of its array at {@code 2i}, its offset there after that
   * @param count codes to compare
   * @param into receives a rank for each code
   */
  public abstract void ranks(
      QueryCode query, int[][] arrays, int[] places, int count, float[] into);

  /** The same for one code. */
  public final float rank(QueryCode query, int[] codes, int at) {
    float[] rank = new float[1];
    ranks(query, new int[][] {codes}, new int[] {0, at}, 1, rank);
    return rank[0];
  }

  /** The mean of vectors that lie one after the other. */
  static float[] mean(float[] sample, int dimension) {
    float[] mean = new float[dimension];
    int rows = sample.length / dimension;
    for (int i = 0; i < sample.length; i++) {
      mean[i % dimension] += sample[i] / rows;
    }
    return mean;
  }
}
