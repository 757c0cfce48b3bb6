package io.vicinal.cluster;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.log.SimulatedReplicatedLog.Outcome;
import io.vicinal.cluster.log.SimulatedReplicatedLogs;
import io.vicinal.core.engine.EntryBatch;
import java.util.List;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What only transactions of several shards, or of very many writers, come to. */
class ShardedTransactionTest {
  private static final TransactionId FIRST = new TransactionId("loader", 1);
  private static final List<Mutation> CHANGES =
      Points.points(0, 20).stream().<Mutation>map(Mutation.Upsert::new).toList();

  private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private final ShardedDatabase database =
      SimulatedDatabase.open(ShardedOptions.DEFAULT.withThreads(1, 1), logs);

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void aTransactionThatOneShardHasIsCompletedWhenItIsSentAgain() {
    ShardedCollection points = database.createCollection(Points.spec(3));
    List<Mutation> part = partOf(0);
    try (VectorSchemaRoot batch =
        WriteBatches.of(Points.SCHEMA).encode(part, database.allocator())) {
      assertThat(points.parts().get(0).write(EntryBatch.of(FIRST, batch)).join().upserted())
          .isPositive();
    }
    assertThat(points.lastCommitted("loader")).isZero();

    WriteResult rest = points.commit(FIRST, CHANGES);

    assertThat(rest.replayed()).isFalse();
    assertThat(rest.upserted()).isEqualTo(CHANGES.size() - part.size());
    assertThat(points.lastCommitted("loader")).isEqualTo(1);
    assertThat(Points.all(points)).hasSize(CHANGES.size());
  }

  /** The others took the number, and dropped their parts of what came under it next. */
  @Test
  void aTransactionThatItsShardRefusesLeavesItsNumberOnNoOther() {
    ShardedCollection points = database.createCollection(Points.spec(3));
    logs.of(((Shard) points.parts().get(0)).group()).next(Outcome.REFUSED);

    Throwable refusal = catchThrowable(() -> points.commit(FIRST, partOf(0)));
    points.commit(FIRST, CHANGES);

    assertThat(Points.all(points)).hasSize(CHANGES.size());
    assertThat(refusal)
        .isInstanceOfSatisfying(
            VicinalException.class,
            e -> assertThat(e.code()).isNotEqualTo(ErrorCode.UNKNOWN_OUTCOME));
  }

  @Test
  void refusesOneWriterTooManyAndGoesOnWithTheOthers() {
    ShardedCollection points = database.createCollection(Points.spec(1));
    for (int i = 0; i < TransactionId.MAX_WRITERS; i++) {
      points.commit(new TransactionId("w" + i, 1), List.of());
    }

    assertRefused(ErrorCode.TOO_LARGE, () -> points.commit(FIRST, CHANGES), "'loader'", "4096");

    assertThat(Points.all(points)).isEmpty();
    assertThat(points.commit(new TransactionId("w0", 2), CHANGES).upserted()).isEqualTo(20);
  }

  private static List<Mutation> partOf(int shard) {
    return CHANGES.stream().filter(change -> Placement.shard(change.id(), 3) == shard).toList();
  }
}
