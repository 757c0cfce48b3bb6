package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.cluster.shared.SharingFixture.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Expiry;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.recover.ClusterRecovery;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.replica.ShardSharing;
import io.vicinal.cluster.shared.store.StoreGeneration;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.SmallDisk;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.testkit.FullRunSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.arrow.memory.RootAllocator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes share a collection whose files do not fit into their caches. */
class EvictionIT extends EvictingCluster {
  private static final int ROWS = 3000;

  EvictionIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @ParameterizedTest
  @CsvSource("false")
  @FullRunSource("true") // VersionsIT also reads evicted records that are encrypted.
  void evictedRecordsAreSearchedChangedMergedAndPurged(boolean encrypted) {
    encryption = encrypted ? TestKeys.under(1) : Encryption.NONE;
    load();

    write(ROWS - 100, ROWS + 1500, "second");
    patch(0, 600, "patched");
    delete(1000, 1400);
    assertSearches();
    shard(leader()).flush();
    shard(leader()).compact();
    awaitEvicted();
    purge();

    awaitEvicted();
    assertSearches();
    assertThat(notes("b").statistics().deletedRows()).isZero();
  }

  @Test
  @Tag("slow") // It waits for the store in earnest.
  void whileTheStoreIsDownColdReadsFailAndWritesAndRestartsGoOn() {
    load();
    String node = followers().get(0);
    ways.values().forEach(way -> way.refuseAll());
    restart(node);

    write(0, 50, "replaced");
    delete(50, 100);
    assertThat(cluster().node(node).status().localRecords()).as("to warm up on").isEmpty();
    assertUnavailable(() -> search(node, 2000));
    assertUnavailable(() -> Points.all(notes(node)));
    assertUnavailable(() -> notes(node).write(List.of(patchOf(200, "refused"))));

    ways.values().forEach(way -> way.before((verb, key) -> {}));
    way(node).refuseAll();
    patch(300, 310, "awaited");
    way(node).before((verb, key) -> {});

    assertRecords();
    assertSearches();
    assertThat(cluster().node(node).status().damagedReplicas()).isEmpty();
  }

  @Test
  @Tag("slow") // WriteThrottleTest paces writers, and SharedSegmentsIT has an outage.
  void anOutagePacesTheWritersOfANodeWithLittleRoomUntilTheUploadsHaveCaughtUp() {
    start(List.of("a"), 0);
    SmallDisk disk = new SmallDisk(FileSystemDirectory.open(folder.resolve("a")), 256 << 20);
    cluster().stop("a");
    cluster().mount("a", disk);
    cluster().start("a");
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(schema(), "true"), 1));
    assertThat(isPaced()).isFalse();

    way("a").refuseAll();
    shard("a").flush();
    awaitSkipping(ShardSharing.LONGEST_LAG, this::isPaced);
    Duration paused = statistics("a").writePauses();
    notes("a").delete(LongStream.range(ROWS, ROWS + 3000).mapToObj(RecordId::of).toList());
    assertThat(statistics("a").writePauses()).as("after deletes").isEqualTo(paused);
    way("a").before((verb, key) -> {});
    awaitSkipping(ShardSharing.RETRY, () -> !isPaced());

    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  /** The write is larger than a burst at the rate that a disk of 256 MiB allows. */
  private boolean isPaced() {
    Duration before = statistics("a").writePauses();
    notes("a").upsert(records(0, 1800, "note"));
    return !statistics("a").writePauses().equals(before);
  }

  @Test
  // SharedSegmentsIT.whileTheStoreIsDownWritesGoOnAndAPurgeSaysWhyItWaits has a store that refuses
  // requests.
  @Tag("slow")
  void uploadsAndVersionsGoOnWhileTheStoreDeniesDeletes() {
    start(List.of("a"), 0);
    loadAlone();
    await().atMost(PATIENCE).until(() -> isEvicted("a"));
    Set<JobFolder> first = storedFolders();
    way("a")
        .before((verb, key) -> {
          if (verb.equals("delete") && JobFolder.ofKey(key).isPresent()) {
            throw new VicinalException(ErrorCode.STORAGE_FAILURE, "access is denied");
          }
        });
    notes("a").upsert(records(0, ROWS, "second"));
    assertThatThrownBy(this::purge).hasMessageContaining("access is denied");

    notes("a").upsert(records(ROWS, ROWS + 10, "third"));
    shard("a").flush();
    await()
        .atMost(PATIENCE)
        .until(() -> exchange("a").ledger().uuids().containsAll(exchange("a").sealed()));
    cluster().node("a").admin().shared().versions().publish(NAME, Duration.ZERO);

    assertThat(storedFolders()).containsAll(first);
    way("a").before((verb, key) -> {});
    awaitSkipping(ShardSharing.RETRY, () -> Collections.disjoint(storedFolders(), first));
    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  @Test
  @Tag("slow") // CensusTest keeps a folder until its last reference is deleted.
  void aSnapshotAndACloneKeepTheirObjectsAndCopyNone() {
    load();
    Map<RecordId, VectorRecord> first = new TreeMap<>(model);
    Set<JobFolder> folders = storedFolders();
    long uploaded = uploadedBytes();
    notes("a").createSnapshot("first", Optional.empty());

    cluster().node("a").restoreCollection(NAME + "@first", "clone", Existing.KEPT);
    await().atMost(PATIENCE).until(() -> ledgerOf("clone").uuids().equals(ledgerOf(NAME).uuids()));
    assertThat(uploadedBytes()).isEqualTo(uploaded);
    write(0, ROWS, "second");
    shard(leader()).flush();
    purge();
    assertThat(storedFolders()).containsAll(folders);
    assertThat(Points.all(cluster().node("b").collection(NAME + "@first"))).isEqualTo(first);
    cluster().node("a").dropCollectionPermanently(NAME);

    await().atMost(PATIENCE).until(() -> storedFolders().equals(folders));
    assertThat(Points.all(cluster().node("c").collection("clone"))).isEqualTo(first);
    cluster().node("a").dropCollectionPermanently("clone");
    await().atMost(PATIENCE).until(() -> storedFolders().isEmpty());
  }

  @Test
  @Tag("slow") // CensusTest is the quick test.
  void aNodeThatIsDownKeepsItsObjectsAndAReplacedOneCopiesNoEvictableFile() {
    cacheBytes = OptionalLong.empty();
    create();
    write(0, ROWS, "first");
    shard(leader()).flush();
    awaitShared();
    await()
        .atMost(PATIENCE)
        .until(() -> NODES.stream().allMatch(n -> statistics(n).localBytes() > 0));
    // This trims the logs, so that the new replica needs a copy.
    purge();
    String node = followers().get(0);
    String leader = leader();
    cluster().stop(node);
    cluster().loseDirectory(node);

    cluster().start(node);
    cluster().awaitCaughtUp(node);

    await().atMost(PATIENCE).until(() -> statistics(node).evictedBytes() > 0);
    assertThat(statistics(node).localBytes()).isZero();
    assertSearches();
    await().atMost(PATIENCE).until(() -> statistics(node).evictedBytes() == 0);

    Set<JobFolder> folders = storedFolders();
    cluster().stop(node);
    notes(leader).upsert(records(0, ROWS, "second"));
    assertThatThrownBy(() -> cluster().node(leader).admin().purges().purge(NAME, new Progress()))
        .hasMessageContaining("until node '" + node + "' says");
    assertThat(storedFolders()).containsAll(folders);
    cluster().start(node);
    cluster().awaitCaughtUp(node);
    awaitShared();
    assertThat(storedFolders()).doesNotContainAnyElementsOf(folders);
  }

  @Test
  @Tag("slow") // It is a long form: a split, a backup and a restore on three nodes.
  void aSplitABackupAndTheEndOfSharingKeepEveryRecord() {
    load();
    cluster().node("a").admin().split(NAME, 2);
    assertRecords();
    notes("a").createSnapshot("all", Optional.empty());

    try (BackupStore backups =
        BackupStore.open(folder.resolve("backups"), Compression.NONE, encryption)) {
      cluster().node("a").backUp(NAME + "@all", backups);
      setShared("false");
      await().atMost(PATIENCE).until(() -> storedFolders().isEmpty());

      cluster()
          .node("a")
          .restoreBackup(backups, NAME + "@all", "back", RestoreOptions.of(Existing.KEPT));
    }
    assertRecords();
    assertThat(Points.all(cluster().node("b").collection(NAME + "@all"))).isEqualTo(model);
    assertThat(Points.all(cluster().node("b").collection("back"))).isEqualTo(model);
  }

  @Test
  void aDamagedObjectReplacesNoFileAndALostOneClosesNoReplica() {
    AtomicReference<String> spoiled = startAloneAndSpoilTheFirstUpload();
    await().atMost(PATIENCE).until(() -> isEvicted("a") && storedFolders().size() == 1);
    assertThat(rowsObject()).isNotEqualTo(spoiled.get());
    assertThat(Points.all(notes("a"))).isEqualTo(model);

    String key = rowsObject();
    ByteBuffer bytes = store.get(key).orElseThrow();
    notes("a").createSnapshot("kept", Optional.empty());
    store.delete(key);
    // What a later state has uploaded, before the node returned to an older disk.
    String later = new JobFolder(shard("a").group(), new UUID(0, 1)).key("rows.arrow");
    store.put(later, bytes.duplicate());
    restart("a");
    assertThatThrownBy(() -> Points.all(notes("a"))).hasMessageContainingAll(key, "put the object");
    assertThatThrownBy(() -> notes("a").verifySnapshot("kept")).hasMessageContaining(key);
    assertThatThrownBy(
            () -> cluster().node("a").restoreCollection(NAME + "@kept", NAME, Existing.REPLACED))
        .hasMessageContainingAll("rows.arrow", "put the object");
    assertThatThrownBy(this::purge).hasMessageContaining("deletes no object");
    assertThat(store.get(later)).isPresent();

    store.put(key, bytes);
    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  @Test
  void aNodeOnACopyOfTheOwnersDiskChangesNoObjectUntilItIsToldToTakeOver() throws IOException {
    start(List.of("a"), 0);
    loadAlone();
    await().atMost(PATIENCE).until(() -> isEvicted("a"));
    cluster().stop("a");
    Path home = folder.resolve("copy");
    SegmentStore disk = SegmentStore.of(folder.resolve("a"));
    SegmentStore copied = SegmentStore.of(Files.createDirectories(home.resolve("a")));
    disk.list("").forEach(file -> copied.put(file.key(), disk.get(file.key()).orElseThrow()));
    Set<JobFolder> early = storedFolders();
    Set<UUID> replaced = Set.of(UUID.randomUUID());
    Set<UUID> owners = new StoreOwner(store, replaced).read();
    owners.addAll(replaced);
    new StoreOwner(store, owners).claim();
    Optional<ByteBuffer> generation = store.get(StoreGeneration.KEY);
    cluster().start("a");
    awaitSkipping(
        StoreGeneration.INTERVAL, () -> !store.get(StoreGeneration.KEY).equals(generation));
    assertThat(filesWith("" + replaced.iterator().next(), bucket)).contains(StoreGeneration.KEY);
    VectorCollection later =
        cluster()
            .node("a")
            .createCollection(CollectionSpec.of("later", SharingFixture.shared(SCHEMA, "true")));
    later.upsert(records(0, 10, "first"));
    cluster().node("a").admin().shared().versions().publish("later", Duration.ZERO);
    cluster().close();
    Set<JobFolder> all = storedFolders();

    ShardedDatabase copy = startBeside(home);

    assertThat(Points.all(copy.collection(NAME))).isEqualTo(model);
    SharedSegments shared = copy.admin().shared();
    await().atMost(PATIENCE).until(() -> shared.statistics().evictedBytes() > 0);
    for (ThrowingCallable change :
        List.<ThrowingCallable>of(
            shared::purgeOtherShards, () -> shared.versions().publish(NAME, Duration.ZERO))) {
      assertThatThrownBy(change).hasMessageContaining("a later state of this cluster");
    }
    assertThat(storedFolders()).isEqualTo(all).hasSizeGreaterThan(early.size());
    store.delete(StoreGeneration.KEY);
    await()
        .atMost(PATIENCE)
        .until(() -> shared.purgeOtherShards() && storedFolders().equals(early));
  }

  @Test
  @Tag("slow") // anUnmountedVolumeIsAnOutageAndNoDamage also takes the store away.
  void aNodeWithEvictedFilesUploadsNothingToAnEmptyStoreInPlaceOfItsOwn() throws IOException {
    start(List.of("a"), 0);
    loadAlone();
    await().atMost(PATIENCE).until(() -> isEvicted("a"));
    Path away = Files.move(bucket, folder.resolve("away"));
    Files.createDirectory(bucket);
    // As a node of the same cluster without evicted files does.
    store.put(StoreOwner.KEY, SegmentStore.of(away).get(StoreOwner.KEY).orElseThrow());
    notes("a").upsert(records(ROWS, ROWS + 10, "later"));

    ThrowingCallable publish =
        () -> cluster().node("a").admin().shared().versions().publish(NAME, Duration.ZERO);
    assertThatThrownBy(publish)
        .hasMessageContaining("none of the files that this node has evicted");
    store.delete(StoreOwner.KEY);
    assertThatThrownBy(publish)
        .hasMessageContaining("none of the files that this node has evicted");
    assertThat(store.list("")).isEmpty();

    Files.move(away, bucket, StandardCopyOption.ATOMIC_MOVE);
    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  @Test
  void evictedTextsAreMatchedAndEvictedRecordsExpire() {
    start(List.of("a"), 0);
    loadAlone();
    alter(new SchemaChange.Add(List.of(), new Attribute("seen", ScalarType.TIMESTAMP)));
    alter(new SchemaChange.SetProperty("text.note.analyzer", Optional.of("standard")));
    List<VectorRecord> records = new ArrayList<>();
    for (int id = 0; id < ROWS; id++) {
      String words =
          IntStream.range(0, 40)
              .mapToObj(word -> "w" + word + "x" + records.size())
              .collect(Collectors.joining(" "));
      Instant seen = id % 2 == 0 ? Instant.EPOCH : Instant.now().truncatedTo(ChronoUnit.SECONDS);
      records.add(
          VectorRecord.of(RecordId.of(id), "v", vector(id))
              .withAttributes(Map.of("note", words + " group" + id / 4, "seen", seen)));
    }
    notes("a").upsert(records);
    notes("a").flush();
    shard("a").compact();
    await().atMost(PATIENCE).until(() -> isEvicted("a"));
    SearchRequest match = SearchRequest.nearest("note", MatchQuery.of("group3"), 10);

    assertThat(shard("a").engine().maintenance().copies().list())
        .anyMatch(copy -> copy.evicted().stream().anyMatch(file -> file.startsWith("note.")));
    assertThat(ids(notes("a").search(match))).containsExactlyInAnyOrder(12L, 13L, 14L, 15L);
    alter(
        new SchemaChange.SetProperty(Expiry.COLUMN, Optional.of("seen")),
        new SchemaChange.SetProperty(Expiry.AFTER, Optional.of("P30D")));
    awaitSkipping(Duration.ofSeconds(10), () -> notes("a").count(Optional.empty()) == ROWS / 2);
    assertThat(ids(notes("a").search(match))).containsExactlyInAnyOrder(13L, 15L);
  }

  private static List<Long> ids(SearchResult result) {
    return result.neighbors().stream()
        .map(each -> ((RecordId.Int64) each.record().id()).value())
        .toList();
  }

  @Test
  @Tag("slow") // RecoverCommandTest recovers a node that has no store.
  void aRecoveredNodeGoesOnWithTheObjectsOfItsCluster() {
    load();
    patch(0, 10, "patched");
    assertRecords();
    VersionFolder former =
        cluster().node("a").admin().shared().versions().publish(NAME, Duration.ofHours(1));
    cluster().close();

    try (ClusterRecovery recovery =
        ClusterRecovery.plan(List.of(folder.resolve("b")), folder.resolve("new"), options())) {
      assertThat(recovery.report()).anyMatch(line -> line.contains("owner.json"));
      recovery.run(Optional.of(store), loss -> assertThat(loss).isNull());
    }
    store.delete("owner.json");

    try (ShardedDatabase node =
        ShardedDatabase.open(
            folder.resolve("new"),
            options(),
            Membership.ALONE,
            new RootAllocator(),
            location("new"))) {
      SegmentExchange exchange =
          SharingFixture.replicas(node.collection(NAME)).get(0).engine().maintenance().exchange();
      await().atMost(PATIENCE).until(() -> exchange.ledger().uuids().equals(exchange.sealed()));
      node.admin().purges().purge(NAME, new Progress());
      assertThat(Points.all(node.collection(NAME))).isEqualTo(model);
      assertThat(store.get(former.manifest())).isEmpty();
      VersionFolder latest = node.admin().shared().versions().publish(NAME, Duration.ZERO);
      assertThat(SharingFixture.records(node, latest, folder.resolve("pages"))).isEqualTo(model);
    }
  }

  @Test
  @Tag("slow") // SharedSegmentsIT has these steps without eviction.
  void evictedRecordsSurviveANewKeyARollbackAndAnUndrop() {
    encryption = TestKeys.under(1);
    load();
    NODES.forEach(node -> cluster().node(node).admin().retainDropped(Duration.ofDays(1)));
    NODES.forEach(node -> cluster().node(node).admin().shared().changeKey(TestKeys.key(2)));
    write(ROWS, 2 * ROWS, "second key");
    shard(leader()).flush();
    awaitEvicted();
    Map<RecordId, VectorRecord> kept = new TreeMap<>(model);
    notes("a").createSnapshot("kept", Optional.empty());
    write(0, 2 * ROWS, "mistake");
    shard(leader()).flush();

    cluster().node("a").restoreCollection(NAME + "@kept", NAME, Existing.REPLACED);
    cluster().node("a").dropCollection(NAME);
    cluster().node("a").undropCollection(NAME);
    purge();

    NODES.forEach(node -> assertThat(Points.all(notes(node))).as(node).isEqualTo(kept));
  }

  @Test
  void anUnmountedVolumeIsAnOutageAndNoDamage() throws Exception {
    start(List.of("a"), 0);
    loadAlone();
    await().atMost(PATIENCE).until(() -> isEvicted("a"));
    notes("a").write(List.of(patchOf(7, "patched")));
    records(7, 8, "patched");

    Path away = Files.move(bucket, folder.resolve("away"));
    assertThatThrownBy(() -> Points.all(notes("a")))
        .hasMessageContaining("mount its volume")
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    Files.move(away, bucket);

    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  @Test
  @Tag("slow") // aDamagedObjectReplacesNoFileAndALostOneClosesNoReplica also spoils an upload.
  void aSpoiledUploadIsReplacedAlthoughNothingIsEvicted() {
    cacheBytes = OptionalLong.empty();
    AtomicReference<String> spoiled = startAloneAndSpoilTheFirstUpload();

    await().atMost(PATIENCE).until(() -> statistics("a").localBytes() > 0);

    String key = Objects.requireNonNull(spoiled.get());
    assertThat(shard("a").engine().maintenance().copies().list())
        .noneMatch(copy -> key.startsWith(copy.reference().folder().path()));
  }

  /** Loads one node, and returns the key of the spoiled object once there is one. */
  private AtomicReference<String> startAloneAndSpoilTheFirstUpload() {
    AtomicReference<String> spoiled = new AtomicReference<>();
    start(List.of("a"), 0);
    way("a")
        .before((verb, key) -> {
          if (verb.equals("get")
              && key.endsWith("/rows.arrow")
              && spoiled.compareAndSet(null, key)) {
            ByteBuffer bytes = store.get(key).orElseThrow();
            store.put(key, bytes.put(100_000, (byte) ~bytes.get(100_000)));
          }
        });
    loadAlone();
    return spoiled;
  }

  private void loadAlone() {
    cluster()
        .node("a")
        .createCollection(new CollectionSpec(NAME, SharingFixture.shared(SCHEMA, "true"), 1));
    notes("a").upsert(records(0, ROWS, "first"));
    notes("a").flush();
  }

  private void load() {
    create();
    write(0, ROWS, "first");
    shard(leader()).flush();
    awaitEvicted();
  }

  private void awaitEvicted() {
    awaitShared();
    await().atMost(PATIENCE).until(() -> NODES.stream().allMatch(this::isEvicted));
    assertRecords();
  }

  private boolean isEvicted(String node) {
    List<LocalCopies.Copy> copies = shard(node).engine().maintenance().copies().list();
    return copies.size() == exchange(node).sealed().size()
        && copies.stream().anyMatch(copy -> copy.evicted().contains("rows.arrow"))
        && copies.stream().allMatch(copy -> copy.evicted().equals(copy.reference().evictable()));
  }

  private void restart(String node) {
    cluster().stop(node);
    cluster().start(node);
    cluster().awaitCaughtUp(node);
  }

  private void patch(long from, long to, String note) {
    notes(leader()).write(LongStream.range(from, to).mapToObj(id -> patchOf(id, note)).toList());
    records(from, to, note);
  }

  private static Mutation patchOf(long id, String note) {
    return RecordPatch.setting(Map.of("note", note)).forRecord(RecordId.of(id));
  }

  private void delete(long from, long to) {
    List<RecordId> ids = LongStream.range(from, to).mapToObj(RecordId::of).toList();
    notes("b").delete(ids);
    ids.forEach(model::remove);
  }

  private void assertSearches() {
    for (String node : NODES) {
      notes(node).awaitLatest();
      for (long id = 5; id < ROWS; id += 330) {
        boolean isFound = search(node, id).neighbors().get(0).record().id().equals(RecordId.of(id));
        assertThat(isFound).as("%d on %s", id, node).isEqualTo(model.containsKey(RecordId.of(id)));
      }
    }
  }

  private SearchResult search(String node, long id) {
    return notes(node).search(SearchRequest.nearest("v", vector(id), 3));
  }

  private static void assertUnavailable(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining("the store is down")
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }

  private SharedLedger ledgerOf(String collection) {
    LocalShard replica = SharingFixture.replicas(cluster().node("a").collection(collection)).get(0);
    return replica.engine().maintenance().exchange().ledger();
  }

  private long uploadedBytes() {
    return NODES.stream().mapToLong(node -> statistics(node).uploadedBytes()).sum();
  }
}
