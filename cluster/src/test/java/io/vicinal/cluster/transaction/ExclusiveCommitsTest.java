package io.vicinal.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.TransactionState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExclusiveCommitsTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void holderWhoseLockExpiresStartsAgainAndUndoesNoWrite() {
    try (ShardedDatabase database =
        SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create())) {
      ShardedCollection points = database.createCollection(Points.partitioned(2));
      // The value 1 is in the first shard, and 2 in the second.
      points.write(Points.upserts(0, 2, 1));
      List<Mutation> moves =
          LongStream.range(0, 2)
              .<Mutation>mapToObj(id -> new Mutation.Patch(Points.point(id, 2).only(Set.of("n"))))
              .toList();
      UUID part = points.staging().stage(moves, HOUR).id();
      AtomicInteger attempts = new AtomicInteger();
      Function<List<UUID>, Step.Request> late =
          parts -> {
            if (attempts.incrementAndGet() == 1) {
              assertThat(parts).as("patches, lock and displaced records").hasSize(3);
              points.staging().discard(List.of(new StagedPart(parts.get(1))));
              points.delete(List.of(RecordId.of(0)));
            }
            return new Step.Append(parts);
          };

      WriteResult result =
          new ExclusiveCommits(
                  () -> new CatalogEntry(1, points.uuid(), points.spec()),
                  new TwoPhaseCommit("points", Layouts.shards(points), 0))
              .commit(
                  new ExclusiveCommits.Request(CommitMode.APPEND, List.of(part), List.of(), late),
                  database.allocator());

      assertThat(attempts).hasValue(2);
      assertThat(result.upserted()).isEqualTo(1);
      assertThat(Points.all(points).values()).containsExactly(Points.point(1, 2));
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> Points.ledgers(points).stream().allMatch(TransactionState::isIdle));
    }
  }
}
