package io.vicinal.examples.flinksearch;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.flink.runtime.state.StateSnapshotContextSynchronousImpl;
import org.junit.jupiter.api.Test;

/** For how long originals are remembered. */
final class RecentOriginalsTest {
  private final RecentOriginals recent = new RecentOriginals();

  private String originalOf(String id, float... embedding) {
    return recent.map(new Verdict(new Post(id, "boats", embedding), id)).original();
  }

  private void barrier(long checkpoint) {
    recent.snapshotState(new StateSnapshotContextSynchronousImpl(checkpoint, 0));
  }

  @Test
  void forgetsAnOriginalAtTheFirstBarrierAfterItsCheckpointIsComplete() {
    assertThat(originalOf("east", 1, 0)).isEqualTo("east");
    barrier(1);
    assertThat(originalOf("north", 0, 1)).isEqualTo("north");
    recent.notifyCheckpointComplete(1);
    assertThat(originalOf("searched before", 1, 0)).isEqualTo("east");

    barrier(2);
    assertThat(originalOf("searched after", 1, 0)).isEqualTo("searched after");
    assertThat(originalOf("north again", 0, 1)).isEqualTo("north");
  }

  @Test
  void forgetsNothingWhileCheckpointsFail() {
    assertThat(originalOf("east", 1, 0)).isEqualTo("east");
    barrier(1);
    barrier(2);
    barrier(3);
    assertThat(originalOf("east again", 1, 0)).isEqualTo("east");
  }
}
