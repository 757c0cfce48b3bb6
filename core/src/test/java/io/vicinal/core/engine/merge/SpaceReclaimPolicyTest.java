package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.IdType;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.merge.SpaceReclaimPolicy.Step;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.TransactionState;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpaceReclaimPolicyTest {
  private static final long LARGE = SpaceReclaimPolicy.LARGE_GROWING_BYTES;
  private static final long PAUSE = SpaceReclaimPolicy.LOAD_ENDED.toNanos();

  private final SpaceReclaimPolicy policy = new SpaceReclaimPolicy();

  @Test
  void sealsALargeGrowingSegmentOnceItsWritesHaveEnded() {
    assertThat(next(1, LARGE, 0)).isEqualTo(Step.NOTHING);
    assertThat(next(2, LARGE, PAUSE)).isEqualTo(Step.NOTHING);
    assertThat(next(2, LARGE, 2 * PAUSE - 1)).isEqualTo(Step.NOTHING);
    assertThat(next(2, LARGE, 2 * PAUSE)).isEqualTo(Step.REWRITE);
    assertThat(next(2, LARGE, 3 * PAUSE)).as("after a failed seal").isEqualTo(Step.NOTHING);
  }

  @Test
  void leavesASmallOneOpen() {
    next(1, LARGE - 1, 0);
    assertThat(next(1, LARGE - 1, 100 * PAUSE)).isEqualTo(Step.NOTHING);
  }

  private Step next(long entry, long growingBytes, long now) {
    try (EngineView view =
        EngineView.of(
            new LogPosition(1, entry),
            TransactionState.NONE,
            SchemaHistory.of(EngineFixture.plain(IdType.INT64)).current(),
            List.of(),
            () -> {})) {
      return policy.next(view, 0, growingBytes, now);
    }
  }
}
