package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.cluster.collection.ShardOpener;
import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.ForwardingLog;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FaultyDirectory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ShardReadinessTest {

  private static final CatalogEntry COLLECTION =
      new CatalogEntry(1, new UUID(0, 1), new CollectionSpec("points", RandomChanges.SCHEMA, 1));

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final CompletableFuture<Void> replayed = new CompletableFuture<>();

  private final ReplicatedLogs logs =
      new ForwardingLogs(SimulatedReplicatedLogs.create()) {
        @Override
        public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
          return new ForwardingLog(super.open(group, machine)) {
            @Override
            public CompletableFuture<Void> ready() {
              return replayed;
            }
          };
        }
      };

  @Test
  void aLogThatIsReadyAfterItsShardWasClosedWritesNothing() {
    List<LogMember> members = List.of(new LogMember("a", "host", 1));
    DatabaseMemory memory = new DatabaseMemory("test", DatabaseMemory.newAllocator());
    ShardContext context =
        ShardContext.of(
            ShardMode.REPLICATED,
            new ShardContext.NodeDisk(disk, new DiskGuard(disk, "a", () -> 0, () -> 0)),
            ShardedOptions.DEFAULT,
            new Membership("test", "a", members, 0, "", Optional.empty()),
            memory,
            DatabaseThreads.none(),
            () -> Feature.NEWEST_VERSION);
    ShardOpener opening = new ShardOpener(disk, context, logs, (home, leader) -> {});
    opening.open(List.of(COLLECTION));
    Map<Integer, LocalShard> shards = Objects.requireNonNull(opening.opened().get(COLLECTION));
    LocalShard shard = Objects.requireNonNull(shards.get(0));
    shard.close();
    memory.release();

    replayed.complete(null);

    assertThat(disk.subdirectories()).doesNotContain(InitializedShards.DIRECTORY);
    assertThat(shard.ready()).isCompletedExceptionally();
  }
}
