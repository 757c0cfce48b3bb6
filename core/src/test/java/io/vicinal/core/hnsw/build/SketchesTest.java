package io.vicinal.core.hnsw.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SketchesTest {
  @ParameterizedTest
  @ValueSource(ints = {128, 200, 384, 512, 1000})
  void hammingDistanceIsProportionalToTheAngle(int dimension) {
    Sketches list = atAngles(dimension, IntStream.rangeClosed(0, 180));

    for (int degrees = 0; degrees <= 180; degrees++) {
      assertThat(list.distance(degrees, list.sketch(0)))
          .isCloseTo(Sketches.BITS * degrees / 180, within(40));
    }
  }

  @Test
  void scanKeepsTheNearestOfTheRowsThatItMaySee() {
    Sketches list = atAngles(384, IntStream.range(0, 200).map(i -> i % 63 == 1 ? 10 : 150 - i / 3));
    SketchScan scan = new SketchScan(list.sketch(1), 3);

    scan.compare(list, 190);

    assertThat(scan.rows()).containsExactlyInAnyOrder(1, 64, 127);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 5, 100})
  void scanKeepsNoMoreTiesThanAreWanted(int count) {
    Sketches list = atAngles(128, Arrays.stream(new int[100]));
    SketchScan scan = new SketchScan(list.sketch(0), 5);

    scan.compare(list, count);

    assertThat(scan.rows()).hasSize(Math.min(count, 5)).doesNotHaveDuplicates();
  }

  /** Sketches vectors that lie in one plane. */
  private static Sketches atAngles(int dimension, IntStream degrees) {
    float[][] rows = degrees.mapToObj(angle -> turned(dimension, angle)).toArray(float[][]::new);
    HeapVectors vectors =
        HeapVectors.of(
            MetricDistance.of(Metric.EUCLIDEAN), dimension, rows.length, VectorSource.of(rows));
    Sketcher sketcher = new Sketcher(vectors, new float[vectors.width()]);
    return Sketches.of(IntStream.range(0, rows.length).toArray(), 0, rows.length, sketcher);
  }

  private static float[] turned(int dimension, int degrees) {
    Random random = new Random(1);
    float[] vector = new float[dimension];
    for (int i = 0; i < dimension; i += 2) {
      double angle = Math.toRadians(degrees + 360 * random.nextDouble());
      vector[i] = (float) Math.cos(angle);
      vector[i + 1] = (float) Math.sin(angle);
    }
    return vector;
  }
}
