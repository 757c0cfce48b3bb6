package io.vicinal.core.hnsw.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TwoHopListsTest {
  private static final long SEED = 21;
  private static final int ROWS = 4000;
  private static final int K = 10;
  private static final int EF = 48;
  private static final ClusteredVectors SOURCE = ClusteredVectors.of(SEED, 16, 10);
  private static final HnswIndex INDEX = indexWithDuplicates();
  private static final float[][] QUERIES = SOURCE.next(100);

  private static HnswIndex indexWithDuplicates() {
    float[][] base = SOURCE.next(ROWS);
    System.arraycopy(base, 0, base, ROWS - 20, 20);
    return HnswFixture.indexOf(HnswParameters.of(16, 80, EF), Metric.EUCLIDEAN, base);
  }

  /** With a half of the rows, the lists are too long for their room. */
  @ParameterizedTest(name = "{0} match, {1} of them deleted")
  @CsvSource({"0.1, 0", "0.1, 0.25", "0.5, 0", "0.5, 0.25"})
  void changeNoResultAndHideDeletedRows(double matching, double deleted) {
    Random random = new Random(SEED);
    BitSet matches = new BitSet();
    IntStream.range(0, ROWS).filter(row -> random.nextDouble() < matching).forEach(matches::set);
    BitSet left = new BitSet();
    matches.stream().filter(row -> random.nextDouble() >= deleted).forEach(left::set);
    MarkedRows live = MarkedRows.of(left);
    Matches recurring = new Matches(MarkedRows.of(matches), true);

    List<IndexResult> first = search(live, new Matches(MarkedRows.of(matches), false));
    for (int pass = 0; pass < 2; pass++) {
      assertThat(search(live, recurring))
          .as("rows, distances and work, seed %d", SEED)
          .usingRecursiveComparison()
          .isEqualTo(first);
    }

    TwoHopLists kept = (TwoHopLists) Objects.requireNonNull(recurring.kept);
    assertThat(matches.stream().filter(row -> kept.position(row) != TwoHopLists.ABSENT))
        .hasSizeGreaterThan(200);
    double recall = 0;
    for (int i = 0; i < QUERIES.length; i++) {
      assertThat(IntStream.of(first.get(i).ordinals())).hasSize(K).allMatch(left::get);
      recall += HnswFixture.recall(first.get(i), INDEX.exact().nearest(QUERIES[i], K, live));
    }
    assertThat(first)
        .filteredOn(each -> each.plan() == SearchPlan.TWO_HOP_WALK)
        .hasSizeGreaterThan(90);
    assertThat(recall / QUERIES.length).as("recall, seed %d", SEED).isGreaterThan(0.95);
  }

  private static List<IndexResult> search(MarkedRows live, Matches matches) {
    return Stream.of(QUERIES)
        .parallel()
        .map(query ->
            INDEX.search(query, K, EF, INDEX.prepare(live, matches), SearchPlan.TWO_HOP_WALK))
        .toList();
  }

  @Test
  void takeNoMoreThanTheirRoom() {
    BitSet matches = new BitSet();
    IntStream.of(3, 64, 200).forEach(matches::set);
    TwoHopLists lists = new TwoHopLists(MarkedRows.of(matches), 201, 2);

    int position = lists.add(200, new int[] {64, 3, 9}, 2);

    assertThat(lists.position(200)).isEqualTo(position);
    assertThat(lists.lists()).containsSequence(2, 64, 3);
    assertThat(lists.takes(4)).isFalse();
    assertThat(lists.takes(3)).isTrue();
    assertThat(lists.add(3, new int[5], 5)).isEqualTo(TwoHopLists.ABSENT);
    assertThat(lists.takes(64)).isFalse();
  }

  /** Keeps what is derived if its filter recurs. */
  private static final class Matches implements FilterMatches {
    private final MarkedRows ordinals;
    private final boolean recurs;
    @Nullable Object kept;

    Matches(MarkedRows ordinals, boolean recurs) {
      this.ordinals = ordinals;
      this.recurs = recurs;
    }

    @Override
    public MarkedRows ordinals() {
      return ordinals;
    }

    @Override
    public synchronized <T> Optional<T> derived(
        Object index, Class<T> type, long bytes, Supplier<T> maker) {
      if (recurs && kept == null) {
        kept = maker.get();
      }
      return Optional.ofNullable(type.cast(kept));
    }
  }
}
