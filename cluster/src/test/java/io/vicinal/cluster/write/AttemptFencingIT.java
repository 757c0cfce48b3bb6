package io.vicinal.cluster.write;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // AttemptFencingTest has fences that outlast restarts and splits.
class AttemptFencingIT {
  private static final WriteAttempt.Writer WRITER = WriteAttempt.Writer.alone(new UUID(1, 1));

  @Test
  void aFenceHoldsOnOtherNodesAndUnderAnotherLeader(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS)) {
      ShardedCollection first = cluster.node("a").createCollection(Points.spec(1));
      long late = epoch(first);
      ShardedCollection second =
          repeatedly().until(() -> cluster.node("b").collection("points"), Objects::nonNull);
      long retry = epoch(second);
      write(second, retry);
      assertRefused(ErrorCode.WRITER_REPLACED, () -> write(first, late));

      String leader = cluster.leader();
      cluster.stop(leader);
      ShardedCollection survivor = leader.equals("a") ? second : first;
      assertRefused(ErrorCode.WRITER_REPLACED, () -> write(survivor, late));
      repeatedly().untilAsserted(survivor::awaitLatest);
      assertThat(Points.census(survivor)).isEqualTo(Map.of(retry, 1L));
      assertThat(epoch(survivor)).isGreaterThan(retry);
    }
  }

  private static long epoch(ShardedCollection points) {
    return repeatedly()
        .until(() -> points.staging().nextWriterEpoch(), OptionalLong::isPresent)
        .getAsLong();
  }

  private static void write(ShardedCollection points, long epoch) {
    Optional<WriteAttempt> attempt = Optional.of(WriteAttempt.exclusive(WRITER, epoch));
    repeatedly()
        .until(
            () -> CurrentAttempt.call(attempt, () -> points.write(Points.upserts(0, 1, epoch))),
            Objects::nonNull);
  }

  /** A leader may change at any time. */
  private static ConditionFactory repeatedly() {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(TestCluster.PATIENCE)
        .ignoreExceptionsMatching(e ->
            e instanceof VicinalException known
                && (known.code() == ErrorCode.UNKNOWN_OUTCOME
                    || known.code() == ErrorCode.UNAVAILABLE));
  }
}
