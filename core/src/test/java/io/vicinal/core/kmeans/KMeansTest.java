package io.vicinal.core.kmeans;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.SharedWork;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KMeansTest {
  private static final MetricDistance EUCLIDEAN = MetricDistance.of(Metric.EUCLIDEAN);

  /** An error of one last digit in the first component would be larger than the clusters' gap. */
  @Test
  void findsTheExactMeansBesideAHugeConstantComponent() {
    List<float[]> points =
        IntStream.range(0, 2 * 3 * 77)
            .mapToObj(i -> new float[] {1e9f, 20 * (i % 2) + i / 2 % 3})
            .toList();

    assertThat(KMeans.on(SharedWork.onCaller("k-means")).centroids(EUCLIDEAN, points, 2))
        .isDeepEqualTo(new float[][] {{1e9f, 1}, {1e9f, 21}});
  }
}
