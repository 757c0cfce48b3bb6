package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StagedQueryTest {
  private static final int WANTED = 2;
  private static final SharedWork THREADS =
      new SharedWork("a test", task -> new Thread(task).start(), 2);

  /** Every candidate's rank lies 10 above its bound. */
  private static final class Segment implements StagedSearch {
    final List<Float> announced = new ArrayList<>();
    private final float[] bounds;

    Segment(float... bounds) {
      this.bounds = bounds;
    }

    @Override
    public long expectedCodes() {
      return CODES_OF_THREAD;
    }

    @Override
    public float[] scan(SharedWork threads) {
      return new float[] {bounds[0] + 10, bounds[1] + 10};
    }

    @Override
    public float[] bounds() {
      return bounds;
    }

    @Override
    public void prefetch(float rank) {
      for (float bound : bounds) {
        if (bound <= rank && !announced.contains(bound)) {
          announced.add(bound);
        }
      }
    }

    @Override
    public float[] rescore(float rank) {
      return scan(THREADS);
    }

    @Override
    public IndexResult finish(RowOrder ties, float rank, float farthest) {
      throw new AssertionError("the query ends no search");
    }
  }

  private static List<List<Float>> announced(int budget) {
    Segment one = new Segment(1, 3, 5, 7, 20);
    Segment other = new Segment(2, 8, 9, 13);
    StagedQuery query = new StagedQuery(WANTED, budget);
    query.add(0, one);
    query.add(1, other);
    query.scan(THREADS);
    query.rescore();
    return List.of(one.announced, other.announced);
  }

  @Test
  void segmentsFetchTheMostPromisingCandidatesOfAllWithinTheirBudget() {
    assertThat(announced(4)).containsExactly(List.of(1f, 3f, 5f), List.of(2f));
  }

  @Test
  void forARecallTargetTheyFetchWhatMayBeAmongTheNearestOfAll() {
    assertThat(announced(StagedQuery.budget(new SearchEffort.RecallTarget(0.9), WANTED, false)))
        .containsExactly(List.of(1f, 3f, 5f, 7f), List.of(2f, 8f, 9f));
  }
}
