package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Condition;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.shared.census.SweepSchedule;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.cluster.shared.store.StoreGeneration;
import io.vicinal.cluster.shared.version.SharedVersions;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster publishes versions, and another cluster continues them. */
class VersionsIT extends EvictingCluster {
  private static final int ROWS = 2400;

  VersionsIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Test
  void aPromotedClusterContinuesTheLatestVersionAndTheFormerOwnerChangesNothing()
      throws IOException {
    encryption = TestKeys.under(1);
    create(2);
    commit(1, 0, ROWS, "first");
    publish();
    commit(2, 0, 300, "second");
    notes("b").delete(List.of(RecordId.of(700)));
    model.remove(RecordId.of(700));
    publish();
    Map<RecordId, VectorRecord> published = new TreeMap<>(model);
    commit(3, 0, 10, "lost");
    ShardedDatabase other = startOther();
    assertThat(latest(other)).isEqualTo(published);

    assertThat(other.admin().promote(NAME).records()).isEqualTo(published.size());

    ShardedCollection promoted = other.collection(NAME);
    assertThat(promoted.lastCommitted("writer")).isEqualTo(2);
    await().atMost(PATIENCE).until(() -> other.admin().shared().statistics().evictedBytes() > 0);
    assertThat(Points.all(promoted)).isEqualTo(published);
    promoted.commit(new TransactionId("writer", 3), upserts(0, 10, "lost"));
    VersionFolder unused = other.admin().shared().versions().publish(NAME, Duration.ZERO);
    List<String> requests = new CopyOnWriteArrayList<>();
    ways.values().forEach(way -> way.before((verb, key) -> requests.add(verb + " " + key)));
    assertThatThrownBy(this::publish).hasMessageContaining("belongs to another cluster");
    assertThatThrownBy(this::purge).hasMessageContaining("belongs to another cluster");
    cluster().node("a").dropCollectionPermanently(NAME);
    assertThat(latest(other)).isEqualTo(model);
    assertThat(requests).isNotEmpty().allMatch(each -> each.matches("(get|list) .*"));
    assertThat(filesWith("second", bucket)).isEmpty();
  }

  @Test
  void aVersionKeepsItsSegmentsUntilItsLeaseEndsOrAPurgeComes() {
    create(1);
    write(0, 100, "secret");
    Map<RecordId, VectorRecord> first = new TreeMap<>(model);
    VersionFolder leased = versions("a").publish(NAME, Duration.ofHours(1));
    write(0, 100, "unleased");
    VersionFolder unleased = publish();
    write(0, 100, "last");
    publish();
    VersionFolder last = publish();

    assertThat(publish()).as("of an unchanged collection").isEqualTo(last);
    assertThat(keys(VersionFolder.ALL))
        .contains(leased.manifest())
        .doesNotContain(unleased.manifest());
    awaitSkipping(SweepSchedule.LONGEST, () -> filesWith("unleased", bucket).isEmpty());
    assertThat(records(cluster().node("b"), leased)).isEqualTo(first);

    purge();

    assertThat(filesWith("secret", bucket)).isEmpty();
    assertThat(latest(cluster().node("b"))).isEqualTo(model);
    cluster().node("a").renameCollection(NAME, "renamed");
    VersionFolder renamed = versions("a").publish("renamed", Duration.ZERO);
    awaitSkipping(SweepSchedule.LONGEST, () -> keys(VersionFolder.directory(NAME) + "/").isEmpty());
    assertThat(records(cluster().node("b"), renamed)).isEqualTo(model);
    cluster().node("a").dropCollectionPermanently("renamed");
    await()
        .atMost(PATIENCE)
        .until(() -> keys("").equals(Set.of("owner.json", StoreGeneration.KEY)));
  }

  @Test
  // aVersionKeepsItsSegmentsUntilItsLeaseEndsOrAPurgeComes also has leases and versions that
  // expire.
  @Tag("slow")
  void versionsOfAClockThatWasAheadExpireAfterTheirLeases() {
    start(List.of("a"), 0);
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA), 1));
    clockShift = Duration.ofDays(365);
    notes("a").upsert(records(0, 10, "leased"));
    VersionFolder leased = versions("a").publish(NAME, Duration.ofHours(1));
    notes("a").upsert(records(0, 10, "unleased"));
    VersionFolder unleased = versions("a").publish(NAME, Duration.ZERO);

    clockShift = Duration.ZERO;
    VersionFolder present = versions("a").publish(NAME, Duration.ZERO);

    assertThat(present).isNotEqualTo(unleased);
    assertThat(published()).containsExactly(leased, present);
    for (int minutes = 20; minutes <= 80; minutes += 20) {
      clockShift = Duration.ofMinutes(minutes);
      notes("a").upsert(records(0, 10, "after " + minutes));
      present = versions("a").publish(NAME, Duration.ZERO);
    }
    assertThat(published()).contains(present).doesNotContain(leased);
  }

  @Test
  @Tag("slow") // It waits for three intervals, of at least a second each.
  void versionsAtAnIntervalHaveEachCommitWholeWithItsWritersPosition() throws IOException {
    times = new SharedLocation.VersionTimes(Duration.ofMillis(1), Duration.ofHours(1));
    create(3);
    long commits = 0;
    while (published().size() < 3) {
      commits++;
      commit(commits, 0, 30, "" + commits);
    }
    long last = commits;
    await().atMost(PATIENCE).until(() -> position(published().get(published().size() - 1)) == last);

    assertThat(published().stream().map(this::position).toList()).isSorted();
    for (VersionFolder version : published()) {
      Map<RecordId, VectorRecord> records = records(cluster().node("a"), version);
      assertThat(records.values().stream().map(each -> each.attributes().get("note")))
          .isEqualTo(Collections.nCopies(position(version) == 0 ? 0 : 30, "" + position(version)));
    }
  }

  @Test
  @Tag("slow") // The first test has the owner's side of this.
  void aLeaderThatWakesUpCannotReplaceALaterVersion() {
    create(1);
    write(0, 10, "first");
    String former = leader();
    CompletableFuture<String> paused = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    way(former)
        .before((verb, key) -> {
          if (verb.equals("put") && key.contains("/manifest-") && paused.complete(key)) {
            resumed.join();
          }
        });
    CompletableFuture<VersionFolder> late =
        CompletableFuture.supplyAsync(
            () -> versions(former).publish(NAME, Duration.ZERO), TestCluster.THREADS);
    paused.join();
    shard(former).log().transferLeadership(followers().get(0));
    await().atMost(PATIENCE).until(() -> !leader().equals(former));
    write(0, 10, "second");
    VersionFolder later = versions(leader()).publish(NAME, Duration.ZERO);

    resumed.complete(null);

    assertThat(late.join().id()).isLessThan(later.id());
    assertThat(latest(cluster().node(former))).isEqualTo(model);
  }

  @Test
  @Tag("slow") // SharedStoreTest reads versions with segments of former schemas.
  void aSplitAndAChangedSchemaReachThePromotedCollection() throws IOException {
    create(1);
    write(0, ROWS, "first");
    publish();
    cluster()
        .node("a")
        .updateSchema(NAME, schema -> List.of(new SchemaChange.Rename(List.of("note"), "text")));
    cluster().node("a").admin().split(NAME, 2);
    Map<RecordId, VectorRecord> expected = Points.all(notes("a"));
    publish();
    cluster().close();
    ShardedDatabase other = startOther();

    assertThat(latest(other)).isEqualTo(expected);
    other.admin().promote(NAME);

    assertThat(other.collection(NAME).spec().shards()).isEqualTo(2);
    assertThat(Points.all(other.collection(NAME))).isEqualTo(expected);
  }

  @Test
  @Tag("slow") // It waits for two clusters.
  void aNewOwnerKeepsTheVersionsThatItHasNotPromoted() throws IOException {
    create(1);
    write(0, 10, "first");
    cluster().node("a").createCollection(new CollectionSpec("more", shared(SCHEMA), 1));
    versions("a").publish("more", Duration.ZERO);
    publish();
    cluster().close();
    ShardedDatabase other = startOther();
    assertThatThrownBy(() -> other.admin().promote("typo")).hasMessageContaining("[more, notes]");
    assertThatThrownBy(() -> other.createCollection(new CollectionSpec("new", shared(SCHEMA), 1)))
        .hasMessageContaining("belongs to another cluster");

    other.admin().promote("more");
    other.admin().purges().purge("more", new Progress());
    other.createCollection(new CollectionSpec(NAME, shared(SCHEMA), 1));

    assertThatThrownBy(() -> other.admin().shared().versions().publish(NAME, Duration.ZERO))
        .hasMessageContaining("may be its last copy");
    assertThatThrownBy(() -> other.admin().promote(NAME))
        .hasMessageContaining("nothing is left to do");
    other.dropCollectionPermanently(NAME);
    other.admin().purges().purge("more", new Progress());
    other.admin().promote(NAME);
    assertThat(Points.all(other.collection(NAME))).isEqualTo(model);
  }

  @Test
  @Tag("slow") // The second test has a simple rename.
  void afterASwapOfNamesEachCollectionKeepsAVersionAndAPurgeFindsTheFormerOnes() {
    create(1);
    ShardedDatabase node = cluster().node("a");
    node.createCollection(new CollectionSpec("next", shared(SCHEMA), 1));
    VersionFolder next = versions("a").publish("next", Duration.ZERO);
    write(0, 10, "secret");
    versions("a").publish(NAME, Duration.ofHours(1));
    node.renameCollection(NAME, "old");
    node.renameCollection("next", NAME);
    node.collection("old").upsert(records(0, 10, "public"));

    node.admin().purges().purge("old", new Progress());
    assertThat(keys(VersionFolder.ALL)).contains(next.manifest());
    publish();
    node.admin().purges().purge("old", new Progress());

    assertThat(filesWith("secret", bucket)).isEmpty();
    assertThat(keys(VersionFolder.ALL)).doesNotContain(next.manifest());
  }

  @Test
  @Tag("slow") // It waits for two clusters.
  void aStandbyTakesNoStoreWithoutAnOwnerOrWithAnotherEncryption() throws IOException {
    create(1);
    write(0, 10, "first");
    publish();
    write(10, 20, "unpublished");
    shard(leader()).flush();
    awaitShared();
    cluster().close();
    store.delete("owner.json");
    Set<String> keys = keys("");
    encryption = TestKeys.under(1);
    ShardedDatabase other = startOther();

    assertThat(other.admin().shared().purgeOtherShards()).isTrue();
    assertThatThrownBy(() -> other.admin().promote(NAME)).hasMessageContaining("is not encrypted");
    assertThatThrownBy(() -> latest(other)).hasMessageContaining("is not encrypted");
    assertThat(keys("")).isEqualTo(keys);
  }

  @Test
  @Tag("slow") // It waits for two clusters.
  void aPromotedCollectionKnowsTheVersionsOfDeletedRecords() throws IOException {
    start();
    CollectionSchema versioned =
        new CollectionSchema(
                IdType.INT64, SCHEMA.vectorFields(), List.of(new Attribute("n", ScalarType.INT64)))
            .withVersionField("n");
    SchemaChange remembers =
        new SchemaChange.SetProperty("tombstone-retention", Optional.of("P7D"));
    cluster()
        .node("a")
        .createCollection(
            new CollectionSpec(
                NAME, shared(SchemaChange.applyAll(versioned, List.of(remembers))), 1));
    VectorRecord old =
        VectorRecord.of(RecordId.of(1), "v", vector(1)).withAttributes(Map.of("n", 1L));
    notes("a").upsert(List.of(old));
    notes("a").write(List.of(new Mutation.Delete(old.id(), Condition.NONE, OptionalLong.of(2))));
    publish();
    cluster().close();
    ShardedDatabase other = startOther();
    other.admin().promote(NAME);

    other.collection(NAME).upsert(List.of(old));

    assertThat(Points.all(other.collection(NAME))).isEmpty();
  }

  @Test
  @Tag("slow") // It starts a node three times.
  void aNodeOnAnOlderDiskDoesNotReplaceTheLatestVersion() {
    start(List.of("a"), 0);
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA), 1));
    notes("a").upsert(records(0, 10, "first"));
    cluster().stop("a");
    Map<String, ByteBuffer> older = new TreeMap<>();
    SegmentStore disk = SegmentStore.of(folder.resolve("a"));
    disk.list("").forEach(file -> older.put(file.key(), disk.get(file.key()).orElseThrow()));
    cluster().start("a");
    for (int id = 10; id < 30; id++) {
      notes("a").upsert(records(id, id + 1, "second"));
    }
    VersionFolder newer = versions("a").publish(NAME, Duration.ZERO);
    cluster().stop("a");
    disk.list("").forEach(file -> disk.delete(file.key()));
    older.forEach(disk::put);
    store.delete(StoreGeneration.KEY);
    cluster().start("a");

    assertThatThrownBy(() -> versions("a").publish(NAME, Duration.ZERO))
        .hasMessageContaining("has writes that these disks lack");
    assertThat(published()).containsExactly(newer);
    assertThat(latest(cluster().node("a"))).isEqualTo(model);
  }

  private static CollectionSchema shared(CollectionSchema schema) {
    return SharingFixture.shared(schema, "true");
  }

  private void create(int shards) {
    start();
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA), shards));
  }

  private ShardedDatabase startOther() throws IOException {
    ShardedDatabase other = startBeside(Files.createDirectory(folder.resolve("other")));
    SharingFixture.awaitFormatVersion(other);
    return other;
  }

  private List<Mutation> upserts(long from, long to, String note) {
    return records(from, to, note).stream().<Mutation>map(Mutation.Upsert::new).toList();
  }

  private void commit(long number, long from, long to, String note) {
    notes("a").commit(new TransactionId("writer", number), upserts(from, to, note));
  }

  private SharedVersions versions(String node) {
    return cluster().node(node).admin().shared().versions();
  }

  private VersionFolder publish() {
    return versions("c").publish(NAME, Duration.ZERO);
  }

  private Set<String> keys(String prefix) {
    return store.list(prefix).stream().map(ObjectStore.Entry::key).collect(Collectors.toSet());
  }

  /** The versions in the store, the oldest first. */
  private List<VersionFolder> published() {
    return keys(VersionFolder.ALL).stream()
        .filter(key -> key.contains("/manifest-"))
        .map(key -> VersionFolder.ofKey(key).orElseThrow())
        .sorted(Comparator.comparing(VersionFolder::id))
        .toList();
  }

  private long position(VersionFolder version) {
    String key = version.key(version.shard(0));
    return ShardVersion.decode(store.get(key).orElseThrow(), key)
        .manifest()
        .transactions()
        .writers()
        .listing()
        .number("writer");
  }

  private Map<RecordId, VectorRecord> latest(ShardedDatabase reader) {
    return records(reader, published().get(published().size() - 1));
  }

  private Map<RecordId, VectorRecord> records(ShardedDatabase reader, VersionFolder version) {
    return SharingFixture.records(reader, version, folder.resolve("pages"));
  }
}
