package io.vicinal.core.engine.recall;

import io.vicinal.api.DenseVector;
import io.vicinal.core.index.SampleMean;
import java.util.List;
import java.util.Map;

/**
 * Summarizes a sample of queries, to tell without a search whether later queries are of another
 * kind. Immutable.
 *
 * <p>It runs two two-sample tests. One compares the distances to the nearest hit. The other
 * compares the centroids of the queries, which separate questions, words and passages even where
 * those distances are alike.
 */
final class QueryDistribution {
  /** Standard errors by which the mean distances must differ. */
  private static final double DISTANCE_ERRORS = 4.5;

  /** The same for the squared distance of the centroids, whose distribution has a longer tail. */
  private static final double CENTROID_ERRORS = 8;

  /** Fewer distances give no reliable standard error. */
  private static final int LEAST_DISTANCES = 16;

  private final int count;
  private final SampleMean distances;
  private final float[] centroid;

  /** The trace of the queries' covariance matrix. */
  private final double variance;

  /** The Frobenius norm of that matrix, estimated from the products of neighbors in the sample. */
  private final double covarianceNorm;

  /** Summarizes two or more queries, each with the distance of its nearest hit or with NaN. */
  QueryDistribution(Map<DenseVector, Float> sample) {
    this.count = sample.size();
    this.distances = distances(sample);
    this.centroid = centroid(sample);
    List<DenseVector> queries = List.copyOf(sample.keySet());
    double squares = 0;
    double products = 0;
    for (int i = 0; i < queries.size(); i++) {
      squares += centeredProduct(queries.get(i), queries.get(i));
      products +=
          Math.pow(centeredProduct(queries.get(i), queries.get((i + 1) % queries.size())), 2);
    }
    this.variance = squares / (queries.size() - 1);
    this.covarianceNorm = Math.sqrt(products / queries.size());
  }

  /** Whether chance hardly explains how much another sample differs from this one. */
  boolean differsFrom(Map<DenseVector, Float> sample) {
    SampleMean others = distances(sample);
    double error = Math.hypot(distances.standardError(), others.standardError());
    if (Math.min(distances.count(), others.count()) >= LEAST_DISTANCES
        && Math.abs(distances.mean() - others.mean()) > DISTANCE_ERRORS * error) {
      return true;
    }
    DenseVector other = DenseVector.of(centroid(sample));
    double scale = 1.0 / count + 1.0 / sample.size();
    return centeredProduct(other, other)
        > scale * (variance + CENTROID_ERRORS * Math.sqrt(2) * covarianceNorm);
  }

  private double centeredProduct(DenseVector one, DenseVector other) {
    double sum = 0;
    for (int i = 0; i < centroid.length; i++) {
      sum += (double) (one.component(i) - centroid[i]) * (other.component(i) - centroid[i]);
    }
    return sum;
  }

  private static SampleMean distances(Map<DenseVector, Float> sample) {
    SampleMean mean = new SampleMean();
    sample.values().stream().filter(Float::isFinite).forEach(mean::add);
    return mean;
  }

  private static float[] centroid(Map<DenseVector, Float> sample) {
    float[] mean = new float[sample.keySet().iterator().next().dimension()];
    float weight = 1f / sample.size();
    for (DenseVector query : sample.keySet()) {
      for (int i = 0; i < mean.length; i++) {
        mean[i] += weight * query.component(i);
      }
    }
    return mean;
  }
}
