package io.vicinal.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShardNodesTest {
  private final ShardNodes present = ShardNodes.of(List.of("a", "b", "c"));

  @Test
  void goOverInStepsInWhichNobodyIsMissing() {
    ShardNodes moving = present.movingTo(List.of("b", "c", "d"));
    assertThat(moving)
        .isEqualTo(new ShardNodes(List.of("a", "b", "c"), List.of("d"), List.of("a")));
    assertThat(moving.members()).containsExactly("a", "b", "c", "d");
    assertThat(moving.isSwitched()).isFalse();
    ShardNodes switched = moving.switched();
    assertThat(switched.replicas()).containsExactly("b", "c", "d");
    assertThat(switched.members()).containsExactlyInAnyOrder("a", "b", "c", "d");
    assertThat(switched.isSwitched()).isTrue();
    assertThat(switched.isSettled()).isFalse();
    assertThat(switched.settled()).isEqualTo(ShardNodes.of(List.of("b", "c", "d")));
  }

  /** Whoever was to come may keep the log already. */
  @Test
  void areTakenBackWithThoseWhoWereToComeAsThoseWhoLeave() {
    ShardNodes back = present.movingTo(List.of("b", "c", "d")).movingTo(List.of("a", "b", "c"));
    assertThat(back).isEqualTo(new ShardNodes(List.of("a", "b", "c"), List.of(), List.of("d")));
    assertThat(back.isSwitched()).isTrue();
  }

  @Test
  void canBecomeMoreAndFewer() {
    ShardNodes more = present.movingTo(List.of("a", "b", "c", "d"));
    assertThat(more.leaving()).isEmpty();
    assertThat(more.switched().settled().replicas()).containsExactly("a", "b", "c", "d");
    ShardNodes fewer = present.movingTo(List.of("a", "b"));
    assertThat(fewer.isSwitched()).isFalse();
    assertThat(fewer.switched().replicas()).containsExactly("a", "b");
  }
}
