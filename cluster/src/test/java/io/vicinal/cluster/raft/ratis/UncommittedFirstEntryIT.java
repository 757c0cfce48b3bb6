package io.vicinal.cluster.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first leader of a new log is deposed before its first entry reaches another member. */
@Tag("slow") // It waits for elections to bring about one rare interleaving.
class UncommittedFirstEntryIT {
  /** Ratis runs this hook on a follower, before it looks at an append. */
  private static final String APPEND_ARRIVES = "RaftServerImpl.appendEntries";

  private final List<Replica> replicas;
  private final CompletableFuture<String> firstLeader = new CompletableFuture<>();
  private final CompletableFuture<Void> healed = new CompletableFuture<>();
  private final AtomicInteger heartbeatsWithoutPosition = new AtomicInteger();

  UncommittedFirstEntryIT(@TempDir Path folder) throws IOException {
    replicas = Replica.three(folder);
  }

  @AfterEach
  void stop() {
    heal();
    replicas.forEach(Replica::stop);
  }

  @Test
  void theDeposedLeaderFollowsAlthoughHeartbeatsOvertakeTheEntries() {
    CodeInjectionForTesting.put(APPEND_ARRIVES, this::disturb);
    replicas.forEach(Replica::start);
    Replica.leader(replicas).submit("by the successor");
    int before = heartbeatsWithoutPosition.get();
    await().atMost(Replica.PATIENCE).until(() -> heartbeatsWithoutPosition.get() > before + 2);

    heal();

    for (Replica replica : replicas) {
      replica.awaitReady();
      assertThat(replica.machine.texts()).containsExactly("by the successor");
    }
  }

  /** Loses what the first leader sends, and delays the entries that are sent to it. */
  private boolean disturb(Object follower, Object leader, Object... arguments) {
    firstLeader.complete(leader.toString());
    if (firstLeader.join().equals(leader.toString())) {
      throw new IllegalStateException("the append is lost");
    }
    if (firstLeader.join().equals(follower.toString())) {
      AppendEntriesRequestProto append = (AppendEntriesRequestProto) arguments[1];
      if (append.getEntriesCount() > 0) {
        healed.join();
      } else if (!append.hasPreviousLog()) {
        heartbeatsWithoutPosition.incrementAndGet();
      }
    }
    return true;
  }

  private void heal() {
    CodeInjectionForTesting.remove(APPEND_ARRIVES);
    healed.complete(null);
  }
}
