package io.vicinal.core.engine.recall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchEffort;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the queries of a field are checked. */
class FieldRecallTest {
  private static final RecallGoal GOAL = new RecallGoal(new SearchEffort.RecallTarget(0.9), 10, 0);
  private static final long CHECK_NANOS = 100;
  private static final int MOST_QUERIES = 20 * FieldRecall.WINDOW;

  private final Random random = new Random(3);
  private final AtomicLong now = new AtomicLong();
  private final FieldRecall field = new FieldRecall(now::get, Map.of());

  /** The mean of the queries' components, and that of the distances to their nearest hits. */
  private float center;

  private float distance = 10;
  private boolean downloads;

  @Test
  void checksTheFirstWindowAndThenOnlyWhatSearchesOrTimeHavePaidFor() {
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.WINDOW);
    check(1);
    assertThat(queriesUntilCheck(GOAL)).isEmpty();

    field.record(List.of(), i -> 0, GOAL, CHECK_NANOS * CheckBudget.SEARCH_TIME_PER_CHECK, false);
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.QUERIES);
    check(1);
    assertThat(queriesUntilCheck(GOAL)).isEmpty();

    now.addAndGet(CHECK_NANOS * CheckBudget.TIME_PER_CHECK);
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.QUERIES);
  }

  @ParameterizedTest
  @CsvSource({"0.5, 10", "0, 12"})
  void widensAtOnceAndChecksAgainWhenTheQueriesChange(float nextCenter, float nextDistance) {
    queriesUntilCheck(GOAL);
    check(1);
    center = nextCenter;
    distance = nextDistance;

    assertThat(queriesUntilCheck(GOAL)).hasValue(2 * FieldRecall.WINDOW);
    assertThat(field.observed(GOAL).widening()).isEqualTo(FieldRecall.PRECAUTION);
    check(3);
    assertThat(field.observed(GOAL).widening()).isEqualTo(3);
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.QUERIES);
    check(3);
    assertThat(queriesUntilCheck(GOAL)).isEmpty();
  }

  @Test
  void restoresTheMarginOfEveryGoalWhenTheQueriesChange() {
    RecallGoal other = new RecallGoal(GOAL.target(), 1, 0);
    queriesUntilCheck(other);
    field.check(sample -> Map.of(other, new ObservedRecall(1, Optional.empty(), false)));
    assertThat(field.observed(other).hasMargin()).isFalse();
    center++;
    queriesUntilCheck(GOAL);
    check(1);
    assertThat(field.observed(other).hasMargin()).isTrue();
  }

  @Test
  void staysWithinItsBudgetWhenTheQueriesAlwaysChange() {
    for (int i = 0; i < CheckBudget.MOST_UNPAID; i++) {
      assertThat(queriesUntilCheck(GOAL)).isPresent();
      check(1);
      center++;
    }
    assertThat(queriesUntilCheck(GOAL)).isEmpty();
    assertThat(field.observed(GOAL).widening()).isEqualTo(FieldRecall.PRECAUTION);
  }

  @Test
  void lendsAWideningToAnotherGoalUntilThatIsChecked() {
    queriesUntilCheck(GOAL);
    check(3);
    RecallGoal other = new RecallGoal(GOAL.target(), 1, 0);
    assertThat(field.observed(other)).isEqualTo(new ObservedRecall(3, Optional.empty()));
    assertThat(field.observed(new RecallGoal(new SearchEffort.RecallTarget(0.8), 10, 0)))
        .isEqualTo(ObservedRecall.NONE);
    assertThat(queriesUntilCheck(other)).hasValue(FieldRecall.WINDOW);
  }

  @Test
  void lendsTheGreatestWideningWhereAGoalNeedsExactSearches() {
    queriesUntilCheck(GOAL);
    check(Double.POSITIVE_INFINITY);

    assertThat(field.observed(new RecallGoal(GOAL.target(), 20, 0)).widening())
        .isEqualTo(RecallCheck.MOST_WIDENING);
  }

  @Test
  void checksTheNextWindowAfterAFailure() {
    queriesUntilCheck(GOAL);
    assertThatThrownBy(() ->
            field.check(sample -> {
              throw new IllegalStateException("no disk");
            }))
        .hasMessage("no disk");
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.WINDOW);
  }

  @Test
  void aFailedCheckKeepsThePrecautionAndThePrepaidQueries() {
    downloads = true;
    queriesUntilCheck(GOAL);
    check(1);
    center++;
    queriesUntilCheck(GOAL);

    field.check(sample -> Map.of());

    assertThat(field.observed(GOAL).widening()).isEqualTo(FieldRecall.PRECAUTION);
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.WINDOW);
  }

  @ParameterizedTest
  @CsvSource({"1, 32", "10, 320", "500, 1024"})
  void aFailedCheckPaysForTheDownloadsOfItsSearches(int searches, int paying) {
    downloads = true;
    for (int failure = 0; failure < 2; failure++) {
      queriesUntilCheck(GOAL);
      failAfter(FieldRecall.WINDOW);
    }
    // The credit is spent, so searches must pay for all of the next check.
    assertThat(queriesUntilCheck(GOAL)).isEmpty();
    assertThat(queriesUntilCheck(GOAL)).isPresent();

    failAfter(searches);

    int first = queriesUntilCheck(GOAL).orElse(MOST_QUERIES);
    assertThat(first < MOST_QUERIES ? first : first + queriesUntilCheck(GOAL).orElseThrow())
        .isEqualTo(paying);
  }

  @Test
  void comparesFilteredQueriesByTheirCentroidAlone() {
    queriesUntilCheck(GOAL);
    check(1);

    distance = Float.NaN;
    assertThat(queriesUntilCheck(GOAL)).isEmpty();
    center++;
    assertThat(queriesUntilCheck(GOAL)).hasValue(2 * FieldRecall.WINDOW);
  }

  @Test
  void noticesAChangeDuringACheck() {
    queriesUntilCheck(GOAL);
    center++;

    field.check(sample -> {
      for (int i = 0; i < FieldRecall.WINDOW; i++) {
        queriesUntilCheck(GOAL);
      }
      assertThat(field.observed(GOAL).widening()).isEqualTo(FieldRecall.PRECAUTION);
      return Map.of(GOAL, new ObservedRecall(1, Optional.empty(), false));
    });

    assertThat(field.observed(GOAL))
        .isEqualTo(new ObservedRecall(FieldRecall.PRECAUTION, Optional.empty()));
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.WINDOW);
  }

  @Test
  void takesThePrecautionWhenLongChecksHaveSpentTheBudget() {
    queriesUntilCheck(GOAL);
    field.check(sample -> {
      now.addAndGet(CheckBudget.MOST_UNPAID_TIME.toNanos());
      return Map.of(GOAL, new ObservedRecall(1, Optional.empty(), false));
    });

    center++;
    assertThat(queriesUntilCheck(GOAL)).isEmpty();
    assertThat(field.observed(GOAL))
        .isEqualTo(new ObservedRecall(FieldRecall.PRECAUTION, Optional.empty()));
  }

  @Test
  void downloadsOnlyWhatSearchesHavePaidFor() {
    downloads = true;
    int paying = FieldRecall.WINDOW * CheckBudget.QUERIES_PER_DOWNLOAD;
    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.WINDOW);
    check(1);
    center++;
    assertThat(queriesUntilCheck(GOAL)).hasValue(2 * FieldRecall.WINDOW);
    check(1);
    center++;

    assertThat(queriesUntilCheck(GOAL)).isEmpty();
    assertThat(queriesUntilCheck(GOAL)).hasValue(paying - MOST_QUERIES - 3 * FieldRecall.WINDOW);
  }

  @Test
  void confirmsAWideningThatCameNearToItsReference() {
    queriesUntilCheck(GOAL);
    check(2);
    queriesUntilCheck(GOAL);
    check(12);

    assertThat(queriesUntilCheck(GOAL)).hasValue(FieldRecall.QUERIES);
    check(18);
    assertThat(queriesUntilCheck(GOAL)).isEmpty();
  }

  private OptionalInt queriesUntilCheck(RecallGoal goal) {
    for (int count = 1; count <= MOST_QUERIES; count++) {
      float[] query = new float[64];
      for (int i = 0; i < query.length; i++) {
        query[i] = center + (float) random.nextGaussian();
      }
      float nearest = distance + (float) random.nextGaussian();
      if (field.record(List.of(DenseVector.of(query)), i -> nearest, goal, 0, downloads)) {
        return OptionalInt.of(count);
      }
    }
    return OptionalInt.empty();
  }

  private void failAfter(int searches) {
    field.check(sample -> {
      for (int i = 0; i < searches; i++) {
        field.countSearchOfCheck();
      }
      return Map.of();
    });
  }

  private void check(double widening) {
    field.check(sample -> {
      now.addAndGet(CHECK_NANOS);
      return Map.of(
          GOAL, new ObservedRecall(widening, Optional.of(new CheckedRecall(0.93, Instant.EPOCH))));
    });
  }
}
