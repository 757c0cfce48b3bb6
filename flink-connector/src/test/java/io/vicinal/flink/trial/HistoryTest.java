package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Change.delete;
import static io.vicinal.flink.trial.Change.upsert;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.flink.trial.Finding.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A trial is worth what its judge finds. */
final class HistoryTest {
  private static final History HISTORY =
      new History(
          List.of(
              List.of(upsert(1, 10), upsert(2, 20), upsert(1, 11), delete(2), upsert(3, 30)),
              List.of(upsert(7, 70), delete(7))));
  private static final Map<Long, Long> END = Map.of(1L, 11L, 3L, 30L);

  @Test
  void acceptsPrefixesThatGrowEachAtItsOwnPace() {
    assertThat(
            HISTORY.judge(
                List.of(Map.of(), Map.of(7L, 70L), Map.of(1L, 10L, 2L, 20L), Map.of(1L, 11L), END)))
        .isEmpty();
  }

  @Test
  void findsAKeyThatGoesBack() {
    assertThat(HISTORY.judge(List.of(Map.of(1L, 11L, 2L, 20L), Map.of(1L, 10L, 2L, 20L), END)))
        .containsExactly(new Finding(Kind.WENT_BACK, "scan 1, key 1: 10 after 11"));
  }

  @Test
  void findsADeletedKeyThatRisesAgain() {
    assertThat(HISTORY.judge(List.of(Map.of(7L, 70L), Map.of(), Map.of(7L, 70L), END)))
        .containsExactly(new Finding(Kind.ROSE_AGAIN, "scan 2, key 7: 70 after none"));
  }

  @Test
  void findsAChangeThatIsSeenWithoutOneBeforeIt() {
    assertThat(HISTORY.judge(List.of(Map.of(2L, 20L), Map.of(1L, 11L, 2L, 20L, 3L, 30L), END)))
        .extracting(Finding::kind)
        .containsExactly(Kind.NO_PREFIX, Kind.NO_PREFIX);
  }

  @Test
  void findsWhatIsMissingOrLeftInTheEnd() {
    assertThat(HISTORY.judge(List.of(Map.of(1L, 11L, 7L, 70L))))
        .containsExactly(
            new Finding(Kind.WRONG_END, "key 3: none; expected 30"),
            new Finding(Kind.WRONG_END, "key 7: 70; expected none"));
  }
}
