package io.vicinal.core.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LedgerTest {
  private static final TransactionId FIRST = new TransactionId("w", 1);
  private static final PartHeader PART =
      new PartHeader(new UUID(0, 1), Duration.ofHours(1), 1, 0, true);
  private static final List<UUID> IDS = List.of(PART.id());

  @Test
  void aPartThatIsBeingDiscardedCannotBeCommittedNorBroughtBackByALatePiece() {
    Ledger decided = new Step.Discard(IDS).against(holding(Ledger.NONE, PART)).ledger();
    Ledger applied = decided.applying(decided.unfinished().get(0)).finishing(1);

    assertThat(refusal(decided)).isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(applied.isIdle()).isTrue();
    assertThat(refusal(holding(applied, PART.continued()))).isEqualTo(ErrorCode.CONDITION_FAILED);
  }

  @Test
  void aReplayLeavesThePartsOfTheFirstTimeToTheirDecision() {
    Ledger decided = commit(holding(Ledger.NONE, PART)).ledger();

    assertThat(commit(decided).ledger()).isEqualTo(decided);
  }

  @Test
  void refusesACommitOfTooManyBytes() {
    PartHeader large =
        new PartHeader(PART.id(), PART.keepFor(), Staging.MAX_CHANGE_BYTES + 1, 0, true);

    assertThat(refusal(holding(Ledger.NONE, large))).isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void decidesNoMoreWhileTooMuchIsUnfinished() {
    Ledger ledger = holding(Ledger.NONE, PART);
    for (int i = 0; i <= Ruling.MAX_UNFINISHED; i++) {
      ledger = new Step.Discard(List.of(new UUID(1, i))).against(ledger).ledger();
    }

    assertThat(ledger.unfinished()).hasSize(Ruling.MAX_UNFINISHED);
    assertThat(refusal(ledger)).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void skipsNoDecision() {
    assertThat(
            catchThrowable(
                () -> Ledger.NONE.applying(new Decision(2, Decision.Action.APPEND, IDS))))
        .hasMessage("commit 2 after commit 0");
  }

  private static Ledger holding(Ledger ledger, PartHeader header) {
    return ledger.holding(new HeldPart(header, List.of()));
  }

  private static Ruling commit(Ledger ledger) {
    return new Step.Commit(FIRST, Writers.UNCLAIMED, CommitMode.APPEND, IDS).against(ledger);
  }

  private static ErrorCode refusal(Ledger ledger) {
    Ruling ruling = commit(ledger);
    assertThat(ruling.ledger()).isEqualTo(ledger);
    return Objects.requireNonNull(ruling.outcome().conflict()).code();
  }
}
