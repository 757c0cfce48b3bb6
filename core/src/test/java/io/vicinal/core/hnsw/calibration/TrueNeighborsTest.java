package io.vicinal.core.hnsw.calibration;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.vector.Candidates;
import org.junit.jupiter.api.Test;

class TrueNeighborsTest {
  private final TrueNeighbors nearest = TrueNeighbors.of(candidates(0, 1, 2, 2));

  @Test
  void areReplacedByOthersThatAreAsFarAsTheLast() {
    assertThat(found(0, 1, 2, 2)).isEqualTo(4);
    assertThat(nearest.foundIn(new long[] {Candidates.of(2, 90), Candidates.of(2, 91)}, 2))
        .isEqualTo(2);
  }

  @Test
  void areNotReplacedWhereTheyAreNearer() {
    assertThat(found(1, 2, 2, 2)).isEqualTo(3);
    assertThat(found(2, 2, 2, 2)).isEqualTo(2);
    assertThat(found(0, 1, 3, 4)).isEqualTo(2);
  }

  @Test
  void areLookedForAmongAsManyAsThereAre() {
    assertThat(found(0, 0, 0, 1, 2, 2)).isEqualTo(4);
    assertThat(found()).isZero();
  }

  private int found(float... ranks) {
    return nearest.foundIn(candidates(ranks), ranks.length);
  }

  private static long[] candidates(float... ranks) {
    long[] candidates = new long[ranks.length];
    for (int i = 0; i < ranks.length; i++) {
      candidates[i] = Candidates.of(ranks[i], i);
    }
    return candidates;
  }
}
