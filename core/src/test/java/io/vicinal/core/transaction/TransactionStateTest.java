package io.vicinal.core.transaction;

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

class TransactionStateTest {
  private static final TransactionId FIRST = new TransactionId("w", 1);
  private static final StagedBatchHeader PART =
      new StagedBatchHeader(new UUID(0, 1), Duration.ofHours(1), 1, 0, true);
  private static final List<UUID> IDS = List.of(PART.id());

  @Test
  void aPartThatIsBeingDiscardedCannotBeCommittedNorBroughtBackByALatePiece() {
    TransactionState decided =
        new Step.Discard(IDS).against(holding(TransactionState.NONE, PART)).transactions();
    TransactionState applied = decided.applying(decided.unfinished().get(0)).finishing(1);

    assertThat(refusal(decided)).isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(applied.isIdle()).isTrue();
    assertThat(refusal(holding(applied, PART.continued()))).isEqualTo(ErrorCode.CONDITION_FAILED);
  }

  @Test
  void aReplayLeavesThePartsOfTheFirstTimeToTheirDecision() {
    TransactionState decided = commit(holding(TransactionState.NONE, PART)).transactions();

    assertThat(commit(decided).transactions()).isEqualTo(decided);
  }

  @Test
  void refusesACommitOfTooManyBytes() {
    StagedBatchHeader large =
        new StagedBatchHeader(PART.id(), PART.keepFor(), Staging.MAX_CHANGE_BYTES + 1, 0, true);

    assertThat(refusal(holding(TransactionState.NONE, large))).isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void decidesNoMoreWhileTooMuchIsUnfinished() {
    TransactionState transactions = holding(TransactionState.NONE, PART);
    for (int i = 0; i <= Transition.MAX_UNFINISHED; i++) {
      transactions = new Step.Discard(List.of(new UUID(1, i))).against(transactions).transactions();
    }

    assertThat(transactions.unfinished()).hasSize(Transition.MAX_UNFINISHED);
    assertThat(refusal(transactions)).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void skipsNoDecision() {
    assertThat(
            catchThrowable(() ->
                TransactionState.NONE.applying(
                    new CommitDecision(2, CommitDecision.Action.APPEND, IDS))))
        .hasMessage("commit 2 after commit 0");
  }

  private static TransactionState holding(TransactionState transactions, StagedBatchHeader header) {
    return transactions.holding(new HeldBatch(header, List.of()));
  }

  private static Transition commit(TransactionState transactions) {
    return new Step.Commit(FIRST, Writers.UNCLAIMED, CommitMode.APPEND, IDS).against(transactions);
  }

  private static ErrorCode refusal(TransactionState transactions) {
    Transition transition = commit(transactions);
    assertThat(transition.transactions()).isEqualTo(transactions);
    return Objects.requireNonNull(transition.outcome().conflict()).code();
  }
}
