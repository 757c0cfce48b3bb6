package io.vicinal.core.hnsw.build;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.kmeans.Lloyd;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.RowPlace;
import io.vicinal.core.vector.SharedWork;
import java.util.function.IntConsumer;

/** Trains {@link Centroids} on sampled rows, which it reads in place. */
final class CellTraining extends Lloyd {
  private final IndexVectors vectors;
  private final int[] sample;
  private final float[] centre;
  private final SharedWork work;
  private final IntConsumer before;
  private final RowPlace place = new RowPlace();

  CellTraining(
      IndexVectors vectors, int[] sample, float[] centre, SharedWork work, IntConsumer before) {
    this.vectors = vectors;
    this.sample = sample;
    this.centre = centre;
    this.work = work;
    this.before = before;
  }

  @Override
  protected int[] assign(float[][] centroids) {
    return new Centroids(vectors, centroids, centre).nearest(sample, 1, work, before);
  }

  @Override
  protected void addTo(double[] sum, int point) {
    vectors.locate(sample[point], place);
    for (int i = 0; i < sum.length; i++) {
      sum[i] += place.array()[place.offset() + i];
    }
  }

  /**
   * Puts each mean as far out as its rows are. The mean of a diffuse cell is short, so it would
   * otherwise be near to all rows, and most rows would probe the same large cells.
   */
  @Override
  protected float[][] adjust(float[][] means, int[] sizes, int[] cells) {
    if (vectors.metric().scales()) {
      for (float[] mean : means) {
        KMeans.prepare(vectors.metric(), mean);
      }
    } else if (vectors.metric().metric() == Metric.EUCLIDEAN) {
      double[] radii = new double[means.length];
      for (int i = 0; i < sample.length; i++) {
        if (cells[i] != IntTable.NONE) {
          vectors.locate(sample[i], place);
          radii[cells[i]] += radius(place.array(), place.offset()) / sizes[cells[i]];
        }
      }
      for (int cell = 0; cell < means.length; cell++) {
        moveOut(means[cell], radii[cell]);
      }
    }
    return means;
  }

  private void moveOut(float[] mean, double radius) {
    float factor = (float) (radius / radius(mean, 0));
    if (Float.isFinite(factor) && factor > 1) {
      for (int i = 0; i < mean.length; i++) {
        mean[i] = centre[i] + factor * (mean[i] - centre[i]);
      }
    }
  }

  private double radius(float[] vector, int offset) {
    MetricDistance metric = vectors.metric();
    return metric.toDistance(metric.rank(vector, offset, centre, 0, vectors.width()));
  }
}
