package io.vicinal.spark.neighbors.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.spark.neighbors.NearestSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NearestTargetsTest {
  private static final long SEED = 21;
  private static final float[] DISTANCES = {-3e38f, -2, 0, 2, 3e38f};

  private record Target(float distance, int row) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 50, 90})
  void keepsTheFirstRowsAmongTiesInWhateverOrderTheyCome(int k) {
    Random random = new Random(SEED);
    List<Target> targets = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      int row = i % 2 == 0 ? i : Integer.MAX_VALUE - i;
      targets.add(new Target(DISTANCES[random.nextInt(DISTANCES.length)], row));
    }
    List<Target> expected =
        targets.stream()
            .sorted(Comparator.comparingDouble(Target::distance).thenComparingInt(Target::row))
            .limit(k)
            .toList();

    for (int order = 0; order < 20; order++) {
      Collections.shuffle(targets, random);
      assertThat(nearest(targets, k)).as("seed %d", SEED).isEqualTo(expected);
    }
  }

  private static List<Target> nearest(List<Target> targets, int k) {
    NearestTargets nearest = new NearestTargets(1, NearestSpec.NEAREST.withK(k));
    for (Target target : targets) {
      if (nearest.wants(0, target.distance(), target.row())) {
        nearest.add(0, target.distance(), target.row());
      }
    }
    nearest.sort(0);
    return IntStream.range(0, nearest.size(0))
        .mapToObj(place -> new Target(nearest.distance(0, place), nearest.row(0, place)))
        .toList();
  }
}
