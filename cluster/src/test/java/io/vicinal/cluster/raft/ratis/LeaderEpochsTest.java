package io.vicinal.cluster.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.raft.ratis.LeaderEpochs.Epoch;
import io.vicinal.cluster.raft.ratis.LeaderEpochs.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderEpochsTest {
  private static final Epoch FIRST = new Epoch(1, new UUID(0, 1), LeaderEpochs.ORIGIN);
  private static final Epoch THIRD = new Epoch(3, new UUID(0, 3), entry(1, 10));
  private static final LeaderEpochs EPOCHS = LeaderEpochs.NONE.with(List.of(FIRST, THIRD));

  @Test
  void aHistoryLacksWhatFollowsTheEndOfATermAndTheTermsThatItSkips() {
    History history = EPOCHS.upTo(entry(3, 20));

    assertThat(List.of(entry(1, 1), entry(1, 10), entry(3, 11), entry(3, 20)))
        .noneMatch(history::lacks);
    assertThat(List.of(entry(1, 11), entry(2, 5), entry(3, 21), entry(4, 15)))
        .allMatch(history::lacks);
  }

  @Test
  void tellsApartEntriesWithTheSameTermAndIndex() {
    History own = EPOCHS.upTo(entry(3, 20));
    History other = EPOCHS.with(List.of(new Epoch(3, new UUID(9, 9), entry(1, 7)))).ofLeader(3);

    assertThat(other.lacks(entry(3, 20))).isFalse();
    assertThat(other.reusesTermOf(own)).isTrue();
    assertThat(own.forkFrom(other)).hasValue(8);
    assertThat(own.divergesFrom(other)).isTrue();
    assertThat(other.reusesTermOf(EPOCHS.upTo(entry(1, 7)))).isFalse();
  }

  @Test
  void anInferredEpochIsRecognizedByTheEntryBeforeItOnEitherSide() {
    History recorded = EPOCHS.upTo(entry(3, 13));
    History inferred = inferring(3, entry(1, 14)).upTo(entry(3, 15));

    assertThat(inferred.reusesTermOf(recorded)).isTrue();
    assertThat(recorded.reusesTermOf(inferred)).isTrue();
    assertThat(inferred.forkFrom(recorded)).hasValue(11);
    assertThat(inferring(3, entry(1, 10)).upTo(entry(3, 11)).reusesTermOf(recorded)).isFalse();
    // Raft itself replaces an entry of a term that the leader does not have.
    assertThat(inferring(2, entry(1, 14)).upTo(entry(2, 15)).reusesTermOf(recorded)).isFalse();
  }

  @Test
  void theForkIsFoundBelowAnInferredEpochThatLaterTermsFollow() {
    History own =
        inferring(3, entry(1, 14))
            .with(List.of(new Epoch(4, new UUID(0, 4), entry(3, 15))))
            .upTo(entry(4, 20));

    assertThat(own.forkFrom(EPOCHS.ofLeader(3))).hasValue(11);
  }

  @Test
  void anInferredEpochReplacesOnlyOneThatItContradicts() {
    Epoch contradicting = Epoch.inferred(3, entry(1, 14));

    assertThat(EPOCHS.with(List.of(Epoch.inferred(3, entry(1, 10)))).all()).contains(THIRD);
    assertThat(EPOCHS.with(List.of(contradicting)).all()).containsExactly(FIRST, contradicting);
    assertThat(inferring(3, entry(1, 10)).with(List.of(THIRD)).all()).contains(THIRD);
  }

  @Test
  void theForkIsUnknownIfOnlyOneSideHasTheEpochOfTheSharedTerm() {
    assertThat(LeaderEpochs.NONE.upTo(entry(3, 20)).forkFrom(EPOCHS.ofLeader(3))).isEmpty();
  }

  @Test
  void aTermThatAnEarlierReleaseHasLedIsNoConflict() {
    History leader = EPOCHS.with(List.of(new Epoch(6, new UUID(0, 6), entry(5, 40)))).ofLeader(6);

    assertThat(List.of(entry(3, 20), entry(4, 39), entry(5, 40))).noneMatch(leader::lacks);
    assertThat(List.of(entry(4, 40), entry(5, 41))).allMatch(leader::lacks);
    assertThat(leader.reusesTermOf(LeaderEpochs.NONE.upTo(entry(6, 50)))).isFalse();
  }

  @Test
  void historiesDivergeOnlyIfNeitherContinuesTheOther() {
    History own = EPOCHS.upTo(entry(3, 20));

    assertThat(List.of(entry(1, 10), entry(3, 15), entry(3, 25)))
        .map(EPOCHS::upTo)
        .noneMatch(own::divergesFrom);
    assertThat(List.of(entry(1, 11), entry(1, 25))).map(EPOCHS::upTo).allMatch(own::divergesFrom);
  }

  @Test
  void aStateContradictsAShorterLogThatKnowsAnotherLeaderOfItsTerm() {
    History state = EPOCHS.upTo(entry(3, 20));
    LeaderEpochs restored = EPOCHS.with(List.of(new Epoch(3, new UUID(1, 3), entry(1, 10))));

    assertThat(state.contradicts(restored, entry(1, 7))).isTrue();
    assertThat(state.contradicts(EPOCHS, entry(1, 7))).isFalse();
    assertThat(state.contradicts(EPOCHS, entry(1, 11))).isTrue();
  }

  @Test
  void theForkIsUnknownWithoutASharedTerm() {
    assertThat(LeaderEpochs.NONE.upTo(entry(2, 30)).forkFrom(EPOCHS.ofLeader(3))).isEmpty();
  }

  @Test
  void forgottenEpochsAreNoConflict() {
    LeaderEpochs many =
        EPOCHS.with(
            LongStream.range(4, 1000)
                .mapToObj(term -> new Epoch(term, new UUID(0, term), entry(term - 1, 10 * term)))
                .toList());

    assertThat(many.all()).hasSize(LeaderEpochs.MAX_EPOCHS);
    assertThat(many.ofLeader(999).lacks(entry(3, 20))).isFalse();
  }

  @Test
  void theFileKeepsThemAndIsWrittenAnewIfDamaged(@TempDir Path log) throws IOException {
    Files.writeString(log.resolve(EpochsFile.FILE), "{");

    EpochsFile file = EpochsFile.open(log);
    file.add(EPOCHS.all());
    file.awaitStored();

    assertThat(EpochsFile.open(log).epochs().all()).containsExactly(FIRST, THIRD);
  }

  private static LeaderEpochs inferring(long term, TermIndex previous) {
    return LeaderEpochs.NONE.with(List.of(FIRST, Epoch.inferred(term, previous)));
  }

  private static TermIndex entry(long term, long index) {
    return TermIndex.valueOf(term, index);
  }
}
