package io.vicinal.spark.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitSummary;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests both forms of a position, and the step from one to the other. */
final class SyncPositionTest {
  private static final long SNAPSHOT = 8_744_736_658_442_914_487L;

  @Test
  void readsWhatRelease020Packed() {
    SyncPosition position = SyncPosition.of(CommitSummary.of(7_658_442_914_487L));

    assertThat(position).isEqualTo(SyncPosition.packed(7, SNAPSHOT));
    assertThat(position.commit()).isEqualTo(7);
    assertThat(position.isAt(SNAPSHOT)).isTrue();
    assertThat(position.properties()).isEmpty();
  }

  @Test
  void keepsTheWholeIdInProperties() {
    SyncPosition position = SyncPosition.NONE.described(1, SNAPSHOT);

    assertThat(SyncPosition.of(new CommitSummary(1, Optional.empty(), position.properties())))
        .isEqualTo(position);
    assertThat(position.isAt(SNAPSHOT)).isTrue();
    assertThat(position.isAt(SNAPSHOT - 1_000_000_000_000L)).isFalse();
  }

  @Test
  void showsAnOlderConnectorNoVersionThatADeltaTableHas() {
    SyncPosition packed = SyncPosition.packed(7, 41);
    SyncPosition first = packed.described(8, 45);
    SyncPosition second = first.described(9, 46);

    assertThat(List.of(packed.number(), first.number(), second.number()))
        .isSorted()
        .doesNotHaveDuplicates();
    long seenAsVersion = SyncPosition.of(CommitSummary.of(second.number())).commitId();
    assertThat(DeltaCommits.isPlainVersion(seenAsVersion)).isTrue();
    assertThat(seenAsVersion).isGreaterThan(1_000_000_000L);
  }
}
