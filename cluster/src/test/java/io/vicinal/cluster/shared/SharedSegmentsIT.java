package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.cluster.shared.SharingFixture.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.census.SweepSchedule;
import io.vicinal.cluster.shared.replica.Adopter;
import io.vicinal.cluster.shared.replica.ShardSharing;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.shared.JobFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes share the segments of a collection that fits on their disks. */
class SharedSegmentsIT extends SharingCluster {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of(new Attribute("note", ScalarType.STRING)));

  SharedSegmentsIT(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Override
  CollectionSchema schema() {
    return SCHEMA;
  }

  @Override
  DenseVector vector(long id) {
    return DenseVector.of((float) id, 1);
  }

  @Test
  void anEncryptedCollectionConvertsOnlineAndFollowsMergesSchemasKeysAndItsDrop() {
    encryption = TestKeys.under(1);
    start();
    cluster().node("a").createCollection(new CollectionSpec(NAME, SCHEMA, 1));
    write(0, 20, "plain");
    NODES.forEach(node -> shard(node).flush());

    setShared("true");
    awaitShared();
    write(10, 30, "secret");
    notes("b").delete(List.of(RecordId.of(3)));
    model.remove(RecordId.of(3));
    alter(new SchemaChange.Add(List.of(), new Attribute("later", ScalarType.INT64)));
    write(30, 40, "secret");
    NODES.forEach(node -> cluster().node(node).admin().shared().changeKey(TestKeys.key(2)));
    shard(leader()).flush();
    awaitShared();
    for (int id = 40; id < 52; id++) {
      write(id, id + 1, "secret");
      shard(leader()).flush();
    }
    shard(leader()).compact();

    awaitShared();
    assertThat(exchange(leader()).ledger().segments()).hasSizeLessThan(12);
    assertThat(filesWith("secret", bucket)).isEmpty();
    cluster().node("b").dropCollectionPermanently(NAME);
    await().atMost(PATIENCE).until(() -> store.list(JobFolder.ALL).isEmpty());
  }

  @Test
  void whileTheStoreIsDownWritesGoOnAndAPurgeSaysWhyItWaits() {
    create();
    write(0, 10, "secret");
    write(10, 20, "kept");
    shard(leader()).flush();
    awaitShared();
    assertThat(filesWith("secret", bucket)).isNotEmpty();

    ways.values().forEach(way -> way.refuseAll());
    write(0, 10, "replaced");
    NODES.forEach(node -> shard(node).flush());
    await().atMost(PATIENCE).until(() -> statistics(leader()).failingShards() == 1);
    for (String node : followers()) {
      awaitSkipping(
          Adopter.TIMEOUT, () -> exchange(node).offers().size() == exchange(node).sealed().size());
    }
    assertThatThrownBy(this::purge).hasMessageContaining("the store is down");
    assertRecords();

    ways.values().forEach(way -> way.before((verb, key) -> {}));
    awaitSkipping(ShardSharing.RETRY, () -> statistics(leader()).failingShards() == 0);
    purge();
    assertThat(filesWith("secret", folder)).isEmpty();
    awaitShared();
  }

  @Test
  @Tag("slow") // ShardSimulationTest also stalls the leaders of shared collections.
  void aLeaderThatWakesUpAfterItsUploadPublishesNothingAndLeavesNoObject() {
    create();
    String former = leader();
    CompletableFuture<String> held = new CompletableFuture<>();
    CompletableFuture<Void> woken = new CompletableFuture<>();
    way(former)
        .before((verb, key) -> {
          if (verb.equals("put") && key.startsWith(JobFolder.ALL) && held.complete(key)) {
            woken.join();
          }
          assertThat(verb).isNotEqualTo("delete");
        });
    try {
      write(0, 20, "first");
      shard(former).flush();
      await().atMost(PATIENCE).until(held::isDone);
      UUID job = JobFolder.ofKey(held.join()).orElseThrow().job();
      await()
          .atMost(PATIENCE)
          .until(() -> {
            shard(former).log().resign();
            return !shard(former).isLeader();
          });
      write(5, 25, "second");
      shard(leader()).flush();
      await().atMost(PATIENCE).until(() -> !exchange(leader()).ledger().segments().isEmpty());

      woken.complete(null);

      awaitShared();
      assertThat(exchange(former).ledger().isLive(job)).isFalse();
    } finally {
      woken.complete(null);
    }
  }

  @Test
  @Tag("slow") // EvictionIT replaces a spoiled upload, and ShardSimulationTest harms objects.
  void aDamagedOrLostObjectIsUploadedAgain() {
    create();
    followers().forEach(node -> way(node).refuseAll());
    write(0, 20, "first");
    shard(leader()).flush();
    await().atMost(PATIENCE).until(() -> !exchange(leader()).ledger().segments().isEmpty());
    String rows = rowsObject();
    ByteBuffer damaged = store.get(rows).orElseThrow();
    store.put(rows, damaged.put(100, (byte) ~damaged.get(100)));

    followers().forEach(node -> way(node).before((verb, key) -> {}));
    awaitShared();
    assertThat(rowsObject()).isNotEqualTo(rows);

    String lost = rowsObject();
    store.delete(lost);
    awaitSkipping(
        SweepSchedule.LONGEST, () -> !store.list(JobFolder.ALL).isEmpty() && isRestored(lost));
    awaitShared();
  }

  @Test
  // whileTheStoreIsDownWritesGoOnAndAPurgeSaysWhyItWaits also has uploads that fail, and a purge.
  @Tag("slow")
  void anUploadThatKeepsFailingLeavesNoGarbageAndHoldsUpNoPurge() {
    create();
    write(0, 10, "secret");
    shard(leader()).flush();
    awaitShared();
    AtomicLong attempts = new AtomicLong();
    for (FaultyStore way : ways.values()) {
      way.before((verb, key) -> {
        if (verb.equals("put") && key.endsWith("/segment.json")) {
          attempts.incrementAndGet();
          throw FaultyStore.down();
        }
      });
    }
    write(0, 10, "replaced");
    shard(leader()).flush();

    awaitSkipping(Adopter.TIMEOUT, () -> attempts.get() >= 4);
    purge();

    assertThat(rowsObjects()).hasSizeLessThanOrEqualTo(2);
    assertThat(filesWith("secret", bucket)).isEmpty();
  }

  @Test
  @Tag("slow") // The tests above cover each step alone.
  void aRetainedCollectionGoesOnSharing() {
    create();
    write(0, 10, "first");
    NODES.forEach(node -> cluster().node(node).admin().retainDropped(Duration.ofDays(1)));
    List<LocalShard> replicas = NODES.stream().map(this::shard).toList();
    cluster().node("a").dropCollection(NAME);

    replicas.forEach(replica -> replica.engine().checkpoint());

    await().atMost(PATIENCE).until(() -> rowsObjects().findAny().isPresent());
    cluster().node("a").undropCollection(NAME);
    awaitShared();
  }

  @Test
  @Tag("slow") // The tests above cover each step alone.
  void sharingSurvivesRestartsAndASplitAndEndsWithAnEmptyStore() {
    create();
    write(0, 40, "first");
    shard(leader()).flush();
    awaitShared();
    String absent = followers().get(0);
    cluster().stop(absent);
    cluster().loseDirectory(absent);
    String present = NODES.stream().filter(node -> !node.equals(absent)).findAny().orElseThrow();
    notes(present).upsert(records(30, 60, "second"));
    notes(present).flush();
    cluster().start(absent);
    awaitShared();

    cluster().node("a").admin().split(NAME, 2);
    awaitShared();

    setShared("false");
    await().atMost(PATIENCE).until(() -> store.list(JobFolder.ALL).isEmpty());
    await().atMost(PATIENCE).until(() -> NODES.stream().noneMatch(n -> exchange(n).isInUse()));
    assertRecords();
  }

  @Test
  void aNodeWithoutAStoreKeepsAnyValueOfThePropertyAsEarlierReleasesDid() {
    started.add(new TestCluster(folder, options(), 0, List.of("a")));
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA, "team"), 1));

    setShared("true");
    notes("a").upsert(records(0, 10, "first"));
    notes("a").flush();

    await().atMost(PATIENCE).until(() -> statistics("a").failingShards() == 1);
    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  @Test
  void aCollectionIsNotSharedInTheStoreOfAnotherCluster() {
    new StoreOwner(store, Set.of(UUID.randomUUID())).claim();
    start(List.of("a"), 0);
    CollectionSpec spec = new CollectionSpec(NAME, shared(SCHEMA, "true"), 1);

    assertThatThrownBy(() -> cluster().node("a").createCollection(spec))
        .hasMessageContaining("another cluster");
    assertThatThrownBy(() -> cluster().node("a").stageCollection(spec, Duration.ofHours(1)))
        .hasMessageContaining("another cluster");
    cluster().node("a").createCollection(new CollectionSpec(NAME, SCHEMA, 1));
    assertThatThrownBy(() -> setShared("true")).hasMessageContaining("another cluster");
    assertThatThrownBy(() -> setShared("yes")).hasMessageContaining("expected true or false");
  }

  @Test
  @Tag("slow") // whileTheStoreIsDownWritesGoOnAndAPurgeSaysWhyItWaits also purges after an outage.
  void theFirstPurgeAfterARestartDeletesTheObjectsOfAFormerShard() {
    start(List.of("a"), 0);
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA, "true"), 1));
    notes("a").upsert(records(0, 10, "secret"));
    notes("a").flush();
    await().atMost(PATIENCE).until(() -> !filesWith("secret", bucket).isEmpty());
    way("a").refuseAll();
    cluster().node("a").dropCollectionPermanently(NAME);
    cluster().node("a").createCollection(new CollectionSpec(NAME, SCHEMA, 1));
    cluster().stop("a");
    cluster().start("a");

    assertThatThrownBy(this::purge).hasMessageContaining("the store is down");
    way("a").before((verb, key) -> {});
    purge();

    assertThat(filesWith("secret", bucket)).isEmpty();
  }
}
