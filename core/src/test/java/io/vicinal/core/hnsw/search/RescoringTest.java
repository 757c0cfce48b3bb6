package io.vicinal.core.hnsw.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.QueryRanks;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RescoringTest {
  @Test
  void comparesFewerCandidatesAfterANarrowWalk() {
    CandidatePool estimated = new CandidatePool();
    estimated.reset(100);
    for (int node = 0; node < 1000; node += 11) {
      estimated.offer(Candidates.of(node, node));
    }
    Rescoring reranking = new Rescoring(estimated);

    int narrow = reranking.nearest(new Uncertain(), 10, 12, 100, new CandidatePool());
    int wide = reranking.nearest(new Uncertain(), 10, 30, 100, new CandidatePool());

    assertThat(narrow).isBetween(10, wide - 1);
    assertThat(reranking.nearest(new Uncertain(), 10, 90, 100, new CandidatePool()))
        .isEqualTo(wide);
  }

  /** Ten candidates, ten times the one that was wanted, lost what a trial of ten wanted keeps. */
  @Test
  void comparesEnoughCandidatesForASingleNeighbor() {
    CandidatePool estimated = new CandidatePool();
    estimated.reset(100);
    for (int node = 0; node < 100; node++) {
      estimated.offer(Candidates.of(node, node));
    }
    CandidatePool found = new CandidatePool();

    int compared = new Rescoring(estimated).nearest(new Uncertain(), 1, 100, 10, found);

    assertThat(found.node(0)).isEqualTo(63);
    assertThat(compared).isEqualTo(64);
  }

  @Test
  void dropsWhatIsNearerToAnotherQueryWhateverTheOriginOfItsOwnRanks() {
    CandidatePool pool = new CandidatePool();
    pool.reset(40);
    for (int node = 0; node < 40; node++) {
      pool.offer(Candidates.of(500 + node, node));
    }

    int compared = new Rescoring(pool).dropNearerTo(new Uncertain(), 500, 4);

    assertThat(compared).isEqualTo(36);
    assertThat(IntStream.range(0, pool.size()).map(pool::node).toArray())
        .isEqualTo(IntStream.range(0, 40).filter(node -> node < 4 || node % 2 == 0).toArray());
  }

  /** Estimates that are wrong by much, and the nearest is behind many that seem nearer. */
  private static final class Uncertain implements QueryRanks {
    @Override
    public float origin() {
      return 0;
    }

    @Override
    public float rank(int row) {
      return row == 63 ? -1000 : row + (row % 2 == 0 ? 100 : -100);
    }

    @Override
    public void ranks(int[] rows, int count, float[] into) {
      for (int i = 0; i < count; i++) {
        into[i] = rank(rows[i]);
      }
    }
  }
}
