package io.vicinal.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.ForwardingLog;
import io.vicinal.cluster.raft.LogStorage;
import io.vicinal.cluster.raft.RecordingMachine;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MetadataTrimmingTest {
  private static final long DAY = Duration.ofDays(1).toNanos();

  private int agreed = Feature.NEWEST_VERSION;
  private long bytes = 1000;
  private boolean isLacked;
  private int trims;

  private final Peers peers =
      new Peers() {
        @Override
        public CompletableFuture<ByteBuffer> ask(String node, ByteBuffer request) {
          return Peers.NONE.ask(node, request);
        }

        @Override
        public FeatureGate features() {
          return feature -> feature.version() <= agreed;
        }
      };
  private final ReplicatedLog log =
      new ForwardingLog(
          SimulatedReplicatedLogs.create()
              .open(new UUID(0, 1), "metadata", RecordingMachine.create())) {
        @Override
        public LogStorage storage() {
          return new LogStorage("metadata", bytes, 0, 0, 0);
        }

        @Override
        public boolean trim() {
          trims++;
          return !isLacked;
        }
      };
  private final MetadataTrimming trimming =
      new MetadataTrimming(peers, 1000, Duration.ofMinutes(15), 0);

  private boolean trimsAt(long now) {
    int before = trims;
    trimming.run(log, now);
    return trims > before;
  }

  @Test
  void trimsOnceADay() {
    assertThat(trimsAt(DAY - 1)).isFalse();
    assertThat(trimsAt(DAY)).isTrue();
    assertThat(trimsAt(2 * DAY - 1)).isFalse();
  }

  @Test
  void trimsALogOfTooManyBytesAtOnce() {
    bytes++;
    assertThat(trimsAt(1)).isTrue();
  }

  @Test
  void asksAgainWhenEntriesWereKeptForAnotherMember() {
    isLacked = true;
    assertThat(trimsAt(DAY)).isTrue();
    assertThat(trimsAt(DAY + 1)).isTrue();
  }

  @Test
  void keepsEverythingWhileANodeCannotCopyACatalog() {
    agreed = 12;
    bytes++;
    assertThat(trimsAt(DAY)).isFalse();
  }
}
