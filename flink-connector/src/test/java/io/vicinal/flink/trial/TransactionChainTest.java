package io.vicinal.flink.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TransactionChainTest {
  private static final String LOG =
      """
      INFO transaction 1/a follows 0: 5 changes in 1 staged batches, checkpoint 1
      INFO transaction 1/a is committed
      INFO transaction 2/b follows 1/a: 9 changes in 2 staged batches, checkpoint 2
      INFO transaction 2/c follows 1/a: 3 changes in 1 staged batches, checkpoint 3
      INFO transaction 4/e follows 3/d: 8 changes in 1 staged batches, checkpoint 5
      """;

  @Test
  void leavesOutATransactionWhoseCheckpointFailed() {
    assertThat(details(2, "c", 8)).isEmpty();
  }

  @Test
  void findsAChangeTooManyOrTooFew() {
    assertThat(details(2, "c", 7)).containsExactly("the transactions have 8 changes; expected 7");
    assertThat(details(2, "c", 9)).containsExactly("the transactions have 8 changes; expected 9");
  }

  @Test
  void findsAChainThatBreaksOff() {
    assertThat(details(4, "e", 8))
        .containsExactly("the log lacks transaction 3/d", "1 transactions lead to 4; expected 4");
  }

  private static List<String> details(long number, String part, long changes) {
    CommitSummary last =
        new CommitSummary(number, Optional.empty(), Map.of("flink.first-part", part));
    return TransactionChain.endingAt(last, LOG.lines()).judge(changes).stream()
        .map(Finding::detail)
        .toList();
  }
}
