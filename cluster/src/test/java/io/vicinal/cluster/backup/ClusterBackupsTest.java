package io.vicinal.cluster.backup;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.FederationMember;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.cluster.CountingWriter;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.ExternalEntries;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterBackupsTest {
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final BackupStore store = store(disk);
  private final ShardedDatabase source = database();
  private final ShardedDatabase target = database();
  private final ShardedCollection even = source.createCollection(Points.spec(2).named("even"));
  private final ShardedCollection odd = source.createCollection(Points.spec(1).named("odd"));

  @AfterEach
  void close() {
    source.close();
    target.close();
    store.close();
  }

  @Test
  void hasAllCollectionsAsOfOneInstantAndTheKeys() {
    source.apiKeys().create("ops", Role.ADMIN, List.of("*"));
    String app = source.apiKeys().create("app", Role.READ, List.of("odd"));
    target.apiKeys().create("ops", Role.ADMIN, List.of("*"));
    source.admin().aliases().set("current", "odd");
    FederationEntry world =
        new FederationEntry(
            new UUID(0, 1),
            odd.spec().named("world"),
            List.of(new FederationMember("east", "odd", Duration.ofSeconds(1))));
    source.externals().create(world);
    AttachmentEntry lake = new AttachmentEntry(new UUID(0, 2), "lake", "s3://bucket/lake");
    source.externals().create(lake);
    assertThat(EntryHeader.of(ExternalEntries.create(lake).encode()).version()).isEqualTo(16);
    long before;
    try (CountingWriter writer = CountingWriter.start(even, odd)) {
      before = writer.awaitMore();
      backUp(store);
    }

    assertThat(restore(Existing.KEPT)).containsExactly("ops");

    CountingWriter.assertWithoutGap(before, target.collection("even"), target.collection("odd"));
    assertThat(target.apiKeys().list()).extracting(ApiKey::sha256).contains(ApiKey.hashOf(app));
    assertThat(target.admin().aliases().resolve("current")).isEqualTo("odd");
    assertThat(target.externals().all()).containsExactly(world, lake);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> target.admin().split("lake", 2), "is attached from");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> target.admin().split("world", 2),
        "'world' is a federation");
    assertThat(even.snapshots()).isEmpty();
  }

  @Test
  void changesNothingWhenItsLastCollectionIsInTheWayOrDamaged() {
    odd.upsert(Points.points(0, 3));
    source.apiKeys().create("ops", Role.ADMIN, List.of("*"));
    backUp(store);
    target.createCollection(odd.spec());
    assertRefused(ErrorCode.COLLECTION_EXISTS, () -> restore(Existing.KEPT), "odd");
    backupsOfOdd()
        .subdirectory("monday")
        .subdirectory("shard-0")
        .subdirectory("segment-1")
        .overwrite(SegmentFiles.ROWS, new byte[1]);

    assertRefused(
        ErrorCode.DAMAGED_FILE,
        () -> restore(Existing.REPLACED),
        SegmentFiles.ROWS,
        "restore another backup");

    assertThat(target.collectionNames()).containsExactly("odd");
    assertThat(target.apiKeys().list()).isEmpty();
  }

  @Test
  void followsACollectionThatIsSplitDuringTheCopy() {
    odd.upsert(Points.points(0, 30));
    source.admin().aliases().set("current", "odd");
    disk.before(FaultyDirectory.Operation.RENAME, () -> source.admin().split("odd", 2));

    backUp(store);
    restore(Existing.KEPT);

    CountingWriter.assertWithoutGap(30, target.collection("odd"));
    assertThat(odd.snapshots()).isEmpty();
    assertThat(source.admin().aliases().resolve("current")).isEqualTo("odd");
  }

  @Test
  void doesNotPassForWholeWithoutAPart() {
    backUp(store);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> store.delete(SnapshotAddress.of("odd@monday")),
        "as a whole");
    backupsOfOdd().deleteSubdirectory("monday");

    assertRefused(
        ErrorCode.DAMAGED_FILE,
        () -> restore(Existing.KEPT),
        "odd@monday",
        "restore another backup");
    store.clusters().delete("monday");
    assertThat(store.list()).isEmpty();
  }

  @Test
  void isNoneAfterAPowerFailureUntilItIsComplete() {
    List<FaultyDirectory> crashed = new ArrayList<>();
    disk.before(
        FaultyDirectory.Operation.RENAME,
        () -> crashed.add(disk.afterPowerFailure(Unsynced.KEPT, 0)));
    backUp(store);

    assertThat(crashed).hasSizeGreaterThan(2);
    for (FaultyDirectory left : crashed) {
      try (BackupStore again = store(left)) {
        assertThat(again.clusters().names()).isEmpty();
      }
    }
    try (BackupStore again = store(disk.afterPowerFailure(Unsynced.DROPPED, 0))) {
      again.clusters().verify("monday");
    }
  }

  @Test
  void discardsWhatACrashLeftButNoNamesake() {
    List<FaultyDirectory> crashed = new ArrayList<>();
    disk.before(
        FaultyDirectory.Operation.RENAME,
        () -> crashed.add(disk.afterPowerFailure(Unsynced.KEPT, 0)));
    backUp(store);
    target.createCollection(odd.spec().named("other")).createSnapshot("monday", Optional.empty());

    // Before the document of the second part.
    try (BackupStore again = store(crashed.get(2))) {
      target.backUp("other@monday", again);
      assertThat(again.list()).hasSize(2);
      target.clusterBackups(again).discardUnfinished("monday");

      assertThat(again.list())
          .extracting(each -> "" + each.address())
          .containsExactly("other@monday");
      assertThat(again.clusters().unfinished()).isEmpty();
    }
  }

  private FaultyDirectory backupsOfOdd() {
    return disk.subdirectory("collections").subdirectory("odd");
  }

  private void backUp(BackupStore to) {
    source.clusterBackups(to).create("monday");
  }

  private List<String> restore(Existing existing) {
    return target
        .clusterBackups(store)
        .restore(
            store.clusters().find("monday"),
            RestoreOptions.of(existing),
            Optional.of(target.apiKeys()));
  }

  static BackupStore store(StorageDirectory directory) {
    return BackupStore.open(directory, Compression.NONE, Encryption.NONE);
  }

  private static ShardedDatabase database() {
    return SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());
  }
}
