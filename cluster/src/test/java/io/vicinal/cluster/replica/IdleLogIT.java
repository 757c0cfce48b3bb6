package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.cluster.raft.ratis.RatisReplicatedLogs;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real log with one maintenance and no database, whose own would trim it as well. */
class IdleLogIT {
  private static final LogGroup GROUP = LogGroup.ofOne(new UUID(0, 1), "points");

  private final RootAllocator allocator = new RootAllocator();
  private final CollectionEngine engine =
      CollectionEngine.open(
          FaultyDirectory.create(),
          SchemaHistory.of(Points.SCHEMA),
          EngineOptions.singleThreaded(),
          allocator);
  private final HighWaterMark mark = HighWaterMark.open(FaultyDirectory.create(), GROUP.id());
  private final ShardStateMachine machine =
      new ShardStateMachine("points", engine, allocator, mark, leader -> {}, ShardMode.REPLICATED);

  @AfterEach
  void close() {
    engine.close();
    allocator.close();
  }

  /** Trimming waited for the durable position to advance, which the no-op does not do. */
  @Test
  void freesTheLastFileOfAShardThatWasSealedAlreadyAndOpensAgain(@TempDir Path folder) {
    try (ReplicatedLogs logs = RatisReplicatedLogs.start(folder, "node", RatisOptions.DEFAULT)) {
      ReplicatedLog log = open(logs);
      LogMaintenance maintenance =
          new LogMaintenance(
              "points", engine, log, machine::appliedBytes, ShardedOptions.DEFAULT, 0);
      mark.begin(delete(log, 50_000), 0);
      engine.checkpoint();
      assertThat(log.storage().bytes()).isGreaterThan(400_000);

      AtomicLong now = new AtomicLong();
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> {
            maintenance.run(now.addAndGet(IdleLog.PAUSE.toNanos()));
            return log.storage().bytes() < 200_000 && log.status().applied() > sealed();
          });
      log.close();

      assertThat(delete(open(logs), 1)).isGreaterThan(sealed());
    }
  }

  private long sealed() {
    return engine.durableSequence();
  }

  private ReplicatedLog open(ReplicatedLogs logs) {
    ReplicatedLog log = logs.open(GROUP, machine);
    log.ready().join();
    return log;
  }

  private long delete(ReplicatedLog log, int count) {
    List<Mutation> deletes =
        LongStream.range(0, count)
            .<Mutation>mapToObj(id -> new Mutation.Delete(RecordId.of(id)))
            .toList();
    try (VectorSchemaRoot batch = WriteBatches.of(Points.SCHEMA).encode(deletes, allocator)) {
      LogEntry entry = LogEntry.of(EntryType.WRITE, BatchMessages.encode(batch));
      return log.submit(entry.encode()).join().sequenceNumber();
    }
  }
}
