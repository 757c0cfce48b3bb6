package io.vicinal.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLog.Outcome;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.protocol.transaction.WriterSelection;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that a node refuses. */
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

  /** Shards that had their part before a crash would drop what came under its number next. */
  @Test
  void commitsOnSeveralShardsOnce() {
    ShardedCollection points = database.createCollection(Points.spec(3));

    assertThat(points.commit(FIRST, CHANGES).upserted()).isEqualTo(20);
    assertThat(points.commit(FIRST, Points.upserts(0, 30, 7)).replayed()).isTrue();

    assertThat(Points.all(points).values()).containsExactlyElementsOf(Points.points(0, 20));
    assertThat(points.lastCommitted("loader")).isOne();
    assertThat(Points.ledgers(points)).allMatch(TransactionState::isIdle);
  }

  @Test
  void aTransactionThatTheLogRefusesDoesNotUseUpItsNumber() {
    ShardedCollection points = database.createCollection(Points.spec(1));
    logs.of(((LocalShard) Layouts.shards(points).get(0)).group()).next(Outcome.REFUSED);

    Throwable refusal = catchThrowable(() -> points.commit(FIRST, CHANGES.subList(0, 3)));
    points.commit(FIRST, CHANGES);

    assertThat(Points.all(points)).hasSize(CHANGES.size());
    assertThat(refusal)
        .isInstanceOfSatisfying(
            VicinalException.class,
            e -> assertThat(e.code()).isNotEqualTo(ErrorCode.UNKNOWN_OUTCOME));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void raisesTheLimitOfWritersOnlyWhenItIsNear(boolean byClaims) {
    ShardedCollection points = database.createCollection(Points.spec(1));
    points.commit(FIRST, CHANGES);
    assertThat(Points.ledgers(points).get(0).writers().limit())
        .isEqualTo(TransactionId.MAX_WRITERS);

    for (int i = 0; i < TransactionId.MAX_WRITERS; i++) {
      if (byClaims) {
        points.staging().claim("w" + i);
      } else {
        points.commit(new TransactionId("w" + i, 1), List.of());
      }
    }

    assertThat(Points.ledgers(points).get(0).writers().limit()).isEqualTo(32_768);
    assertThat(
            database.admin().deleteWriters("points", new WriterSelection(List.of(), List.of("w"))))
        .hasSize(TransactionId.MAX_WRITERS);
    assertThat(Points.ledgers(points).get(0).writers().listing().names()).containsExactly("loader");
  }
}
