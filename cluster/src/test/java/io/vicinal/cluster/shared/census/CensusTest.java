package io.vicinal.cluster.shared.census;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.shared.Excerpt;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CensusTest {
  private static final JobFolder FOLDER = new JobFolder(new UUID(0, 1), new UUID(0, 2));
  private static final String REFERENCE =
      new SegmentReference(new UUID(0, 3), FOLDER, new FileChecksum(0, 0), Excerpt.NONE).name();

  private final Node first = new Node();
  private final Node second = new Node();

  /** A node without replicas, at which something can happen just before it lists its disk. */
  private static final class Node implements Census.Member {
    private final FaultyDirectory files = FaultyDirectory.create();
    private final BackedDisk disk =
        new BackedDisk(
            files, Optional.empty(), ShardedOptions.within(MemoryBudget.ofHeap(1 << 30)));
    private final LocalCensus census = new LocalCensus(disk, List::of, group -> false);
    private Runnable beforeListing = () -> {};

    StorageDirectory segment() {
      return disk.directory().subdirectory("collection-1").subdirectory("segment-1");
    }

    @Override
    public Census.Listing list(Optional<Census.Purge> purge) {
      beforeListing.run();
      return census.list(purge);
    }

    @Override
    public Set<JobFolder> heldSince(FolderHolds.Mark mark) {
      return census.heldSince(mark);
    }
  }

  @Test
  void aFolderIsNeededUntilTheLastReferenceIsDeleted() {
    second.segment().create(REFERENCE).close();
    assertThat(take().needs(FOLDER)).isTrue();
    assertThat(take().delaysPurge(FOLDER)).isFalse();

    second.segment().delete(REFERENCE);

    assertThat(take().needs(FOLDER)).isFalse();
  }

  @Test
  void aReferenceThatMovesToANodeWhichHasAnsweredIsFound() {
    second.segment().create(REFERENCE).close();
    second.beforeListing =
        () -> {
          first.segment().create(REFERENCE).close();
          second.segment().delete(REFERENCE);
        };

    assertThat(take().needs(FOLDER)).isTrue();
  }

  @Test
  void aDeletedReferenceDoesNotComeBackAfterAPowerFailure() {
    first.segment().create(REFERENCE).close();
    first.segment().sync();
    first.disk.directory().subdirectory("collection-1").sync();
    first.disk.directory().sync();

    first.segment().delete(REFERENCE);

    for (FaultyDirectory.Unsynced unsynced : FaultyDirectory.Unsynced.values()) {
      FaultyDirectory after = first.files.afterPowerFailure(unsynced, 1);
      assertThat(after.subdirectory("collection-1").subdirectory("segment-1").list()).isEmpty();
    }
  }

  @Test
  void aReaderOfADeletedSegmentDelaysAPurge() {
    first.disk.holds().begin(FOLDER);

    assertThat(take().delaysPurge(FOLDER)).isTrue();
  }

  @Test
  void aNodeThatHasRestartedBetweenTheRoundsCannotTell() {
    FolderHolds.Mark mark = first.list(Optional.empty()).mark();

    assertThatThrownBy(() -> second.heldSince(mark)).hasMessageContaining("has restarted");
  }

  @Test
  void aReplicaThatLacksTheEntryOfAnUploadHoldsOnlyTheFoldersOfItsShard() {
    JobFolder other = new JobFolder(new UUID(0, 9), FOLDER.job());
    FolderUse use =
        new FolderUse(
            Set.of(), Set.of(), Set.of(), Set.of(new FolderUse.Replica(FOLDER.group(), 7)));

    assertThat(use.holdingUntil(8, List.of(FOLDER, other)).held()).containsExactly(FOLDER);
    assertThat(use.holdingUntil(7, List.of(FOLDER, other)).held()).isEmpty();
  }

  private FolderUse take() {
    return Census.among(List.of(first, second), Optional.empty());
  }
}
