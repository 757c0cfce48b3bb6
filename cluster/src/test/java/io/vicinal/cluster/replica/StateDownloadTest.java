package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.cluster.peer.OfferedState;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.SmallDisk;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ManifestStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies for a repair, from a node of a release that does not know repairs. */
class StateDownloadTest {
  private final StorageDirectory target;
  private final StorageDirectory replaced;
  private final List<Kind> answered = new ArrayList<>();

  StateDownloadTest(@TempDir Path folder) {
    this.target = FileSystemDirectory.open(folder.resolve("copy"));
    this.replaced = FileSystemDirectory.open(folder.resolve("shard"));
  }

  @ParameterizedTest
  @CsvSource({"true, needs " + (1L << 60) + " bytes, make room", "false, almost full, grow"})
  void aCopyThatWouldFillTheDiskIsRefusedBeforeItsFirstByte(
      boolean hasState, String cause, String remedy) {
    if (hasState) {
      replaced.writeAtomically(ManifestStore.name(1), ByteBuffer.allocate(1));
    }
    StateDownload download = offering(new OfferedState.File("segment-1", "rows.arrow", 1L << 60));

    assertThatThrownBy(() -> download.fetchApplied(target, replaced, ByteBuffer.allocate(0)))
        .hasMessageContainingAll(cause, remedy);
    assertThat(answered).containsExactly(Kind.OFFER_STATE, Kind.END_OFFER);
    assertThat(target.subdirectories()).isEmpty();
  }

  @Test
  void aSmallDiskTakesACopyWhileItWouldTakeAsManyNewBytes() {
    SmallDisk disk = new SmallDisk(target, 300 << 20);
    disk.leave(DiskLevels.of(disk).headroom() + 1000);

    StateDownload.requireRoom(disk, 1000);
    assertThatThrownBy(() -> StateDownload.requireRoom(disk, 1001))
        .hasMessageContaining("make room on that disk");
  }

  @Test
  void aCopyIsRefusedWhileItLacksASnapshotOfTheReplicaThatItReplaces() {
    replaced.writeAtomically("snapshot-monday.json", ByteBuffer.allocate(1));
    StateDownload download = offering(new OfferedState.File("", "snapshot-friday.json", 0));

    assertThatThrownBy(() -> download.fetchApplied(target, replaced, ByteBuffer.allocate(0)))
        .hasMessageContaining("lacks [snapshot-monday.json]");
    assertThat(answered).containsExactly(Kind.OFFER_STATE, Kind.END_OFFER);

    replaced.delete("snapshot-monday.json");
    download.fetchApplied(target, replaced, ByteBuffer.allocate(0));
    assertThat(target.list()).containsExactly("snapshot-friday.json");
  }

  private StateDownload offering(OfferedState.File file) {
    return new StateDownload(
        (node, bytes) -> {
          Kind kind = PeerRequest.decode(bytes).kind();
          if (kind == Kind.OFFER_APPLIED_STATE) {
            // No bytes are as unknown to this release as that kind is to a former one.
            return CompletableFuture.completedFuture(ByteBuffer.allocate(0))
                .thenApply(nothing -> PeerRequest.decode(nothing).body());
          }
          answered.add(kind);
          return CompletableFuture.completedFuture(
              new OfferedState(new UUID(3, 4), List.of(file)).encode());
        },
        "a",
        new UUID(1, 2));
  }
}
