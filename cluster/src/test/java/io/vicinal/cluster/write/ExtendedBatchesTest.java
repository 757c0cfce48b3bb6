package io.vicinal.cluster.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ForwardingLog;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an older release refuses the entries which it would misread, and no others. */
class ExtendedBatchesTest {
  private final List<EntryHeader> entries = new CopyOnWriteArrayList<>();
  private final ShardedDatabase database =
      SimulatedDatabase.open(
          FaultyDirectory.create(), SimulatedDatabase.OPTIONS, new WatchedLogs());

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void writesAndStagedMergesHaveTheNewVersion() {
    ShardedCollection points = database.createCollection(Points.spec(1));
    Staging staging = points.staging();

    points.write(List.of(new Mutation.Patch(Points.point(0, 1))));
    points.merge(List.of(Points.point(1, 1)));
    staging.stage(Points.upserts(5, 6, 1), Duration.ofHours(1));
    StagedPart part =
        staging.stage(List.of(new Mutation.Merge(Points.point(2, 1))), Duration.ofHours(1));
    staging.commit(staging.claim("loader"), 1, List.of(part), CommitMode.APPEND);

    assertThat(versions(EntryType.WRITE)).containsExactly(16, 16);
    assertThat(versions(EntryType.STAGE)).startsWith(9).endsWith(16);
    assertThat(Points.all(points)).hasSize(2);
  }

  private List<Integer> versions(EntryType type) {
    return entries.stream().filter(each -> each.type() == type).map(EntryHeader::version).toList();
  }

  private final class WatchedLogs extends ForwardingLogs {
    WatchedLogs() {
      super(SimulatedReplicatedLogs.create());
    }

    @Override
    public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
      return new ForwardingLog(super.open(group, machine)) {
        @Override
        public CompletableFuture<Applied> submit(ByteBuffer entry) {
          entries.add(EntryHeader.of(entry));
          return super.submit(entry);
        }
      };
    }
  }
}
