package io.vicinal.flink.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which positions are deleted when. */
final class PositionsTest {
  private final Positions positions = new Positions();

  @BeforeEach
  void makeFour() {
    positions.inherit(List.of("old"));
    List.of("a", "b", "c", "d").forEach(positions::add);
  }

  @Test
  void aCompletedCheckpointReleasesTheOwnBeforeItsSlowestSplit() {
    positions.checkpointFrom(1, List.of("d", "c"));
    assertThat(positions.completed(1)).containsExactly("a", "b");
    assertThat(positions.contains("old")).isFalse();
    assertThat(positions.after("c")).contains("d");
  }

  @Test
  void aCheckpointWhoseSplitsAreUnknownReleasesNothing() {
    positions.checkpointAnywhere(1);
    assertThat(positions.completed(1)).isEmpty();
  }

  @Test
  void whatACheckpointWithoutAnEndNeedsIsKeptForGood() {
    positions.checkpointFrom(1, List.of("c"));
    positions.add("e");
    positions.add("f");
    positions.checkpointFrom(2, List.of("d"));
    assertThat(positions.completed(2)).containsExactly("a", "b");
    positions.checkpointFrom(3, List.of("f"));
    assertThat(positions.completed(3)).containsExactly("e");
  }

  @Test
  void anAbortedCheckpointKeepsNothing() {
    positions.checkpointFrom(1, List.of("a"));
    positions.aborted(1);
    positions.checkpointFrom(2, List.of("d"));
    assertThat(positions.completed(2)).containsExactly("a", "b", "c");
  }
}
