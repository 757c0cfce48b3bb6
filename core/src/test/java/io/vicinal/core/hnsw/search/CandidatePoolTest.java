package io.vicinal.core.hnsw.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.vector.Candidates;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CandidatePoolTest {
  @Test
  void keepsTheNearestInOrderHoweverManyItKeeps() {
    for (int kept : new int[] {1, 10, 3000}) {
      CandidatePool pool = new CandidatePool();
      pool.reset(kept);
      SplittableRandom random = new SplittableRandom(kept);
      long[] offered =
          IntStream.range(0, 4000)
              .mapToLong(node -> Candidates.of((float) random.nextDouble(), node))
              .toArray();
      for (long candidate : offered) {
        pool.offer(candidate);
      }
      Arrays.sort(offered);
      assertThat(Arrays.copyOf(pool.sorted(), kept)).isEqualTo(Arrays.copyOf(offered, kept));
    }
  }
}
