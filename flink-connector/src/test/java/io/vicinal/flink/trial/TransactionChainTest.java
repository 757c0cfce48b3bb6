package io.vicinal.flink.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TransactionChainTest {
  private static final String LOG =
      """
      INFO transaction 1000007 follows 0: 5 changes in 1 staged batches, checkpoint 1
      INFO transaction 1000007 is committed
      INFO transaction 2000001 follows 1000007: 9 changes in 2 staged batches, checkpoint 2
      INFO transaction 2000002 follows 1000007: 3 changes in 1 staged batches, checkpoint 3
      INFO transaction 4000004 follows 3000003: 8 changes in 1 staged batches, checkpoint 5
      """;

  @Test
  void leavesOutATransactionWhoseCheckpointFailed() {
    assertThat(details(2000002, 8)).isEmpty();
  }

  @Test
  void findsAChangeTooManyOrTooFew() {
    assertThat(details(2000002, 7)).containsExactly("the transactions have 8 changes; expected 7");
    assertThat(details(2000002, 9)).containsExactly("the transactions have 8 changes; expected 9");
  }

  @Test
  void findsAChainThatBreaksOff() {
    assertThat(details(4000004, 8))
        .containsExactly(
            "the log lacks transaction 3000003", "1 transactions lead to 4000004; expected 4");
  }

  private static List<String> details(long last, long changes) {
    return TransactionChain.endingAt(last, LOG.lines()).judge(changes).stream()
        .map(Finding::detail)
        .toList();
  }
}
