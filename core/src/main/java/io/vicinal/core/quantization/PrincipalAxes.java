package io.vicinal.core.quantization;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.Random;

/**
 * The directions in which some vectors differ most, by subspace iteration on their covariance
 * (Golub and Van Loan, Matrix Computations, 8.2.4): orthonormal, and together about the span of the
 * leading eigenvectors. Within that span they are random: each component of a projection then
 * varies about as much as the others, and codes of few bits serve all alike.
 *
 * <p>Implementation note: the work is inner products, for which there are kernels, and sums of
 * axes, which are compiled to vectors where each axis has an array of its own.
 */
public final class PrincipalAxes {
  /** After that many rounds the span holds what it can of the variance, but for a per mille. */
  private static final int ROUNDS = 8;

  /** The part of an axis' squared length that is rounding. */
  private static final double NOTHING_LEFT = 1e-10;

  /** Vectors whose components lie in the nearest cache together. */
  private static final int BLOCK = 256;

  /** Rows of a matrix that a thread computes at a time. */
  private static final int SHARE = 16;

  private final DistanceKernels kernels = Kernels.best();
  private final int dimension;
  private final SharedWork work;
  private float[][] axes;

  private PrincipalAxes(int dimension, int count, SharedWork work) {
    this.dimension = dimension;
    this.work = work;
    this.axes = new float[count][dimension];
  }

  /**
   * The leading axes of a sample.
   *
   * @param centred vectors with mean zero, one after the other
   * @param count how many axes, at most {@code dimension}
   * @return axis after axis, each of {@code dimension} components
   */
  public static float[] of(float[] centred, int dimension, int count, long seed) {
    return of(centred, dimension, count, seed, SharedWork.onCaller("finding principal axes"));
  }

  /** The same axes, found by several threads. */
  static float[] of(float[] centred, int dimension, int count, long seed, SharedWork work) {
    PrincipalAxes result = new PrincipalAxes(dimension, count, work);
    float[][] covariance = result.covariance(centred);
    Random random = new Random(seed);
    for (float[] axis : result.axes) {
      for (int i = 0; i < dimension; i++) {
        axis[i] = (float) random.nextGaussian();
      }
    }
    result.orthonormalise();
    for (int round = 0; round < ROUNDS; round++) {
      result.multiply(covariance);
      result.orthonormalise();
    }
    result.mix(random);
    result.orthonormalise();
    float[] all = new float[count * dimension];
    for (int axis = 0; axis < count; axis++) {
      System.arraycopy(result.axes[axis], 0, all, axis * dimension, dimension);
    }
    return all;
  }

  /** The sum of the outer products: the covariance but for a factor. */
  private float[][] covariance(float[] centred) {
    float[][] sum = new float[dimension][dimension];
    int rows = centred.length / dimension;
    float[][] columns = new float[dimension][BLOCK];
    for (int first = 0; first < rows; first += BLOCK) {
      int length = Math.min(BLOCK, rows - first);
      int start = first * dimension;
      work.eachShare(
          dimension,
          SHARE,
          (from, to) -> {
            for (int row = 0; row < length; row++) {
              for (int j = from; j < to; j++) {
                columns[j][row] = centred[start + row * dimension + j];
              }
            }
          });
      work.eachShare(
          dimension,
          SHARE,
          (from, to) -> {
            Products products = new Products();
            for (int j = 0; j < to; j += DistanceKernels.ROWS) {
              for (int i = Math.max(from, j); i < to; i++) {
                products.add(columns[i], columns, j, length, sum[i]);
              }
            }
          });
    }
    for (int i = 0; i < dimension; i++) {
      for (int j = 0; j < i; j++) {
        sum[j][i] = sum[i][j];
      }
    }
    return sum;
  }

  /** Multiplies every axis by a symmetric matrix. */
  private void multiply(float[][] matrix) {
    float[][] multiplied = new float[axes.length][dimension];
    work.eachShare(
        axes.length,
        SHARE,
        (from, to) -> {
          Products products = new Products();
          for (int row = 0; row < dimension; row += DistanceKernels.ROWS) {
            for (int axis = from; axis < to; axis++) {
              products.add(axes[axis], matrix, row, dimension, multiplied[axis]);
            }
          }
        });
    axes = multiplied;
  }

  /** Computes inner products for one thread. */
  private final class Products {
    private final int[] places = new int[2 * DistanceKernels.ROWS];
    private final float[] products = new float[DistanceKernels.ROWS];

    /** Adds the products of a vector with a few rows, from the first on, to the rows' sums. */
    void add(float[] vector, float[][] rows, int first, int length, float[] sums) {
      for (int i = 0; i < DistanceKernels.ROWS; i++) {
        places[2 * i] = Math.min(first + i, rows.length - 1);
      }
      kernels.dots(vector, 0, rows, places, length, products);
      for (int i = 0; i < DistanceKernels.ROWS && first + i < rows.length; i++) {
        sums[first + i] += products[i];
      }
    }
  }

  /** Replaces every axis by a random sum of all. */
  private void mix(Random random) {
    float[][] mixed = new float[axes.length][dimension];
    for (float[] sum : mixed) {
      for (float[] axis : axes) {
        addScaled(sum, (float) random.nextGaussian(), axis);
      }
    }
    axes = mixed;
  }

  /**
   * Modified Gram-Schmidt. An axis of which nothing but rounding errors is left becomes zero: the
   * sample varies in fewer directions.
   */
  private void orthonormalise() {
    double[] before = Arrays.stream(axes).mapToDouble(PrincipalAxes::squaredLength).toArray();
    for (int i = 0; i < axes.length; i++) {
      normalise(axes[i], NOTHING_LEFT * before[i]);
      for (int other = i + 1; other < axes.length; other++) {
        addScaled(axes[other], -kernels.dot(axes[i], 0, axes[other], 0, dimension), axes[i]);
      }
    }
  }

  private static void normalise(float[] axis, double least) {
    double squares = squaredLength(axis);
    float scale = squares > least ? (float) (1 / Math.sqrt(squares)) : 0;
    for (int i = 0; i < axis.length; i++) {
      axis[i] *= scale;
    }
  }

  private static double squaredLength(float[] axis) {
    return MetricDistance.squaredLength(axis, 0, axis.length);
  }

  private static void addScaled(float[] into, float factor, float[] added) {
    for (int i = 0; i < into.length; i++) {
      into[i] += factor * added[i];
    }
  }
}
