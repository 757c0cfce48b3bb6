package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLog;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogMaintenanceTest {
  private static final int MAX_BYTES = 20_000;
  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private final RootAllocator allocator = new RootAllocator();
  private final CollectionEngine engine =
      CollectionEngine.open(
          FaultyDirectory.create(),
          SchemaHistory.of(Points.SCHEMA),
          EngineOptions.singleThreaded(),
          allocator);
  private final ShardStateMachine machine =
      new ShardStateMachine(
          "points",
          engine,
          allocator,
          HighWaterMark.open(FaultyDirectory.create(), new UUID(0, 1)),
          leader -> {},
          ShardMode.REPLICATED);
  private final SimulatedReplicatedLog log =
      SimulatedReplicatedLogs.create().open(new UUID(0, 1), "points", machine);
  private final LogMaintenance maintenance =
      new LogMaintenance(
          "points",
          engine,
          log,
          machine::appliedBytes,
          TestShardedOptions.withReplayLimits(ShardedOptions.DEFAULT, MAX_BYTES, MAX_AGE),
          0);

  @AfterEach
  void close() {
    engine.close();
    allocator.close();
  }

  @Test
  void leavesYoungAndFewEntriesInTheLog() {
    delete(1);
    maintenance.run(MAX_AGE.toNanos() - 1);
    assertThat(log.entries()).isEqualTo(1);
    assertThat(engine.durableSequence()).isZero();
  }

  @Test
  void bringsOldEntriesToDiskAndTrimsTheLog() {
    delete(1);
    maintenance.run(MAX_AGE.toNanos() + 1);
    assertThat(engine.durable()).isEqualTo(engine.applied());
    assertThat(log.entries()).isZero();
    // From here on the next entry has its own time.
    maintenance.run(MAX_AGE.toNanos() + 2);
    delete(2);
    maintenance.run(2 * MAX_AGE.toNanos());
    assertThat(log.entries()).isEqualTo(1);
    maintenance.run(2 * MAX_AGE.toNanos() + 3);
    assertThat(log.entries()).isZero();
  }

  @Test
  void boundsALogOfDeletesThatNeverFillASegment() {
    int most = 0;
    for (int i = 0; i < 1000; i++) {
      delete(i);
      maintenance.run(i);
      most = Math.max(most, log.entries());
    }
    assertThat(most).isBetween(10, 200);
    assertThat(engine.reader().statistics().segments()).isLessThan(3);
  }

  /** They were taken for sealed, and a large write stayed in the log until it was old. */
  @Test
  void countsTheBytesOfAnEntryThatWasBeingAppliedDuringARun() {
    ShardedOptions options =
        TestShardedOptions.withReplayLimits(ShardedOptions.DEFAULT, MAX_BYTES, MAX_AGE);
    LogMaintenance early =
        new LogMaintenance("points", engine, log, () -> MAX_BYTES + 1, options, 0);
    early.run(1);
    delete(1);
    early.run(2);
    assertThat(log.entries()).isZero();
  }

  @Test
  void trimsTheLogAfterSomebodyElseSealed() {
    delete(1);
    engine.checkpoint();
    assertThat(log.entries()).isEqualTo(1);
    maintenance.run(1);
    assertThat(log.entries()).isZero();
  }

  /** It counted as done, and the log kept its entries until the next segment was sealed. */
  @Test
  void asksAgainWhenEntriesWereKeptForAnotherMember() {
    log.keepForOthers(true);
    delete(1);
    engine.checkpoint();
    maintenance.run(1);
    assertThat(log.entries()).isEqualTo(1);
    log.keepForOthers(false);
    maintenance.run(2);
    assertThat(log.entries()).isZero();
  }

  /** The shards after one whose upkeep failed had none. */
  @Test
  void leavesTheOtherShardsTheirTurnWhateverHappens() {
    List<Error> thrown = new ArrayList<>();
    LogMaintenance broken =
        new LogMaintenance(
            "points",
            engine,
            log,
            () -> {
              thrown.add(new OutOfMemoryError("no memory"));
              throw thrown.get(thrown.size() - 1);
            },
            ShardedOptions.DEFAULT,
            0);
    delete(1);
    broken.run(1);
    broken.run(2);
    assertThat(thrown).hasSize(2);
  }

  private void delete(long id) {
    try (VectorSchemaRoot batch =
        WriteBatches.of(Points.SCHEMA)
            .encode(List.of(new Mutation.Delete(RecordId.of(id))), allocator)) {
      LogEntry entry = LogEntry.of(EntryType.WRITE, BatchMessages.encode(batch));
      assertThat(log.submit(entry.encode())).isCompleted();
    }
  }
}
