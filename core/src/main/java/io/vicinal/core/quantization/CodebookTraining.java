package io.vicinal.core.quantization;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.kmeans.Lloyd;
import java.nio.FloatBuffer;
import java.util.Arrays;

/**
 * Trains a codebook by k-means, on one thread. The result depends on the points alone.
 *
 * <p>A centroid without points moves to a point that is badly coded, and all centroids start that
 * way. The points are chosen by systematic sampling, with their squared errors as weights. If half
 * of the points are equal, as at the edges of pictures, they therefore get one centroid, and not
 * half of the centroids.
 */
final class CodebookTraining extends Lloyd {
  /** After that many rounds the error falls by less than a hundredth a round. */
  private static final int ROUNDS = 8;

  private final DistanceKernels kernels = Kernels.best();
  private final int dimension;
  private final float[] points;

  /** The squared distance of each point to its centroid. */
  private final float[] errors;

  private CodebookTraining(float[] points, int dimension) {
    this.dimension = dimension;
    this.points = points;
    this.errors = new float[points.length / dimension];
  }

  /**
   * What was learnt.
   *
   * @param codebook the centroids
   * @param error the mean squared distance of a point to its centroid
   */
  record Result(Codebook codebook, double error) {}

  /**
   * Centroids for some points.
   *
   * @param points one after the other, their mean about zero
   */
  static Result train(float[] points, int dimension) {
    CodebookTraining training = new CodebookTraining(points, dimension);
    for (int row = 0; row < training.errors.length; row++) {
      training.errors[row] = squares(points, row * dimension, dimension);
    }
    float[][] first = new float[Codebook.SIZE][dimension];
    training.moveIdle(first, new int[Codebook.SIZE]);
    Codebook codebook = training.codebook(training.run(first, ROUNDS));
    return new Result(codebook, training.error() / training.errors.length);
  }

  private Codebook codebook(float[][] centroids) {
    FloatBuffer joined = FloatBuffer.allocate(Codebook.SIZE * dimension);
    Arrays.stream(centroids).forEach(joined::put);
    return Codebook.of(joined.array());
  }

  @Override
  protected int[] assign(float[][] centroids) {
    Codebook codebook = codebook(centroids);
    float[] point = new float[dimension];
    float[] scores = new float[Codebook.SIZE];
    int[] codes = new int[errors.length];
    for (int row = 0; row < errors.length; row++) {
      System.arraycopy(points, row * dimension, point, 0, dimension);
      codebook.scores(point, scores, kernels);
      codes[row] = Codebook.least(scores);
      errors[row] = Math.max(0, 2 * scores[codes[row]] + squares(point, 0, dimension));
    }
    return codes;
  }

  @Override
  protected void addTo(double[] sum, int point) {
    for (int i = 0; i < dimension; i++) {
      sum[i] += points[point * dimension + i];
    }
  }

  @Override
  protected float[][] adjust(float[][] means, int[] sizes, int[] clusters) {
    moveIdle(means, sizes);
    return means;
  }

  /** Moves centroids without members to points, by their errors, if there are both. */
  private void moveIdle(float[][] centroids, int[] members) {
    int idle = (int) Arrays.stream(members).filter(count -> count == 0).count();
    double share = error() / idle;
    if (!(share > 0 && share < Double.POSITIVE_INFINITY)) {
      return;
    }
    double passed = -share / 2;
    int row = -1;
    for (int code = 0; code < Codebook.SIZE; code++) {
      if (members[code] == 0) {
        while (passed < 0 && row < errors.length - 1) {
          row++;
          passed += errors[row];
        }
        passed -= share;
        System.arraycopy(points, row * dimension, centroids[code], 0, dimension);
      }
    }
  }

  private double error() {
    double sum = 0;
    for (float error : errors) {
      sum += error;
    }
    return sum;
  }

  private static float squares(float[] vector, int at, int dimension) {
    float sum = 0;
    for (int i = at; i < at + dimension; i++) {
      sum += vector[i] * vector[i];
    }
    return sum;
  }
}
