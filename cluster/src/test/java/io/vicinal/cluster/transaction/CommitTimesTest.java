package io.vicinal.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.TransactionId;
import io.vicinal.core.transaction.Writers;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CommitTimesTest {
  @Test
  void aStalledWriterAgesWhileAnotherCommits() {
    CommitTimes times = new CommitTimes();
    Writers first =
        Writers.NONE
            .after(new TransactionId("stalled", 900), OptionalLong.empty())
            .after(new TransactionId("busy", 1), OptionalLong.empty());

    times.observe(first, 10);
    times.observe(first.after(new TransactionId("busy", 2), OptionalLong.empty()), 70);

    assertThat(times.since("stalled", 900, 100)).hasNanos(90);
    assertThat(times.since("busy", 2, 100)).hasNanos(30);
    assertThat(times.since("busy", 3, 100)).isZero();
    assertThat(times.since("new", 1, 100)).isZero();
  }
}
