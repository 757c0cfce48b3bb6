package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.cluster.shared.SharingFixture.awaitFormatVersion;
import static io.vicinal.cluster.shared.SharingFixture.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.SharedSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with real logs share the segments of a collection through a folder. */
class SharedSegmentsIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final String NAME = "notes";
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of(new Attribute("note", ScalarType.STRING)));

  private final Path folder;
  private final Path bucket;
  private final SegmentStore store;
  private final Map<String, FaultyStore> ways = new HashMap<>();
  private final Map<RecordId, VectorRecord> model = new TreeMap<>();
  private final AtomicLong skipped = new AtomicLong();
  private final List<TestCluster> started = new ArrayList<>();
  private Encryption encryption = Encryption.NONE;

  SharedSegmentsIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.bucket = Files.createDirectory(folder.resolve("bucket"));
    this.store = SegmentStore.of(bucket);
  }

  @AfterEach
  void stop() {
    started.forEach(TestCluster::close);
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

    ways.values().forEach(way -> way.before((verb, key) -> refuse()));
    write(0, 10, "replaced");
    NODES.forEach(node -> shard(node).flush());
    await().atMost(PATIENCE).until(() -> statistics(leader()).failingShards() == 1);
    for (String node : followers()) {
      awaitSkipping(
          Adopter.PATIENCE, () -> exchange(node).offers().size() == exchange(node).sealed().size());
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
  void aLeaderThatWakesUpAfterItsUploadPublishesNothingAndLeavesNoObject() {
    create();
    String former = leader();
    CompletableFuture<String> held = new CompletableFuture<>();
    CompletableFuture<Void> woken = new CompletableFuture<>();
    way(former)
        .before(
            (verb, key) -> {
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
          .until(
              () -> {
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
  void aDamagedOrLostObjectIsUploadedAgain() {
    create();
    followers().forEach(node -> way(node).before((verb, key) -> refuse()));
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
        ShardSharing.SWEEP, () -> !store.list(JobFolder.ALL).isEmpty() && isRestored(lost));
    awaitShared();
  }

  @Test
  void anUploadThatKeepsFailingLeavesNoGarbageAndHoldsUpNoPurge() {
    create();
    write(0, 10, "secret");
    shard(leader()).flush();
    awaitShared();
    AtomicLong attempts = new AtomicLong();
    for (FaultyStore way : ways.values()) {
      way.before(
          (verb, key) -> {
            if (verb.equals("put") && key.endsWith("/segment.json")) {
              attempts.incrementAndGet();
              refuse();
            }
          });
    }
    write(0, 10, "replaced");
    shard(leader()).flush();

    awaitSkipping(Adopter.PATIENCE, () -> attempts.get() >= 4);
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
    connect(absent);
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
    cluster().node("a").admin().shared().useNoStore();
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA, "team"), 1));

    setShared("true");
    notes("a").upsert(records(0, 10, "first"));
    notes("a").flush();

    await().atMost(PATIENCE).until(() -> statistics("a").failingShards() == 1);
    assertThat(Points.all(notes("a"))).isEqualTo(model);
  }

  @Test
  void aCollectionIsNotSharedInTheStoreOfAnotherCluster() {
    started.add(new TestCluster(folder, options(), 0, List.of("a")));
    new StoreOwner(store, Set.of(UUID.randomUUID())).claim();
    connect("a");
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
  void theFirstPurgeAfterARestartDeletesTheObjectsOfAFormerShard() {
    started.add(new TestCluster(folder, options(), 0, List.of("a")));
    connect("a");
    awaitFormatVersion(cluster().node("a"));
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA, "true"), 1));
    notes("a").upsert(records(0, 10, "secret"));
    notes("a").flush();
    await().atMost(PATIENCE).until(() -> !filesWith("secret", bucket).isEmpty());
    way("a").before((verb, key) -> refuse());
    cluster().node("a").dropCollectionPermanently(NAME);
    cluster().node("a").createCollection(new CollectionSpec(NAME, SCHEMA, 1));
    cluster().stop("a");
    cluster().start("a");
    FaultyStore down = new FaultyStore(store);
    down.before((verb, key) -> refuse());
    cluster().node("a").admin().shared().use(down, encryption);

    assertThatThrownBy(this::purge).hasMessageContaining("the store is down");
    down.before((verb, key) -> {});
    purge();

    assertThat(filesWith("secret", bucket)).isEmpty();
  }

  private void start() {
    started.add(new TestCluster(folder, options()));
    for (String node : NODES) {
      connect(node);
      awaitFormatVersion(cluster().node(node));
    }
  }

  private ShardedOptions options() {
    return ShardedOptions.within(MemoryBudget.ofHeap(1 << 30))
        .withThreads(1, 1)
        .withEncryption(encryption)
        .withClock(
            new TimeSource() {
              @Override
              public Instant instant() {
                return Instant.now();
              }

              @Override
              public long nanoTime() {
                return System.nanoTime() + skipped.get();
              }
            });
  }

  private void connect(String node) {
    ways.put(node, new FaultyStore(store));
    cluster().node(node).admin().shared().use(way(node), encryption);
  }

  private void create() {
    start();
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(SCHEMA, "true"), 1));
  }

  private void setShared(String value) {
    cluster().node("a").alterCollection(NAME, schema -> shared(schema, value));
  }

  private void alter(SchemaChange change) {
    cluster()
        .node("a")
        .alterCollection(NAME, schema -> SchemaChange.applyAll(schema, List.of(change)));
  }

  private void write(long from, long to, String note) {
    notes("a").upsert(records(from, to, note));
    NODES.forEach(node -> notes(node).awaitLatest());
  }

  private List<VectorRecord> records(long from, long to, String note) {
    List<VectorRecord> records =
        LongStream.range(from, to)
            .mapToObj(
                id ->
                    VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id, 1))
                        .withAttributes(Map.of("note", note)))
            .toList();
    records.forEach(record -> model.put(record.id(), record));
    return records;
  }

  private void purge() {
    cluster().node("a").admin().purges().purge(NAME, new Progress());
  }

  private static void refuse() {
    throw new VicinalException(ErrorCode.UNAVAILABLE, "the store is down");
  }

  /** Waits until all replicas have the segments of their ledgers, and the store has no others. */
  private void awaitShared() {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              if (NODES.stream().anyMatch(node -> statistics(node).failingShards() > 0)) {
                skipped.addAndGet(ShardSharing.RETRY.toNanos());
              }
              assertShared();
            });
    assertRecords();
  }

  private void assertShared() {
    Map<JobFolder, Long> referenced = new HashMap<>();
    for (String node : NODES) {
      for (LocalShard shard : shards(node)) {
        SegmentExchange exchange = shard.engine().maintenance().exchange();
        Set<UUID> live = new HashSet<>();
        for (SharedSegment segment : exchange.ledger().segments()) {
          live.add(segment.uuid());
          referenced.put(new JobFolder(shard.group(), segment.job()), (long) segment.files());
        }
        assertThat(exchange.sealed()).as(node).isNotEmpty().isEqualTo(live);
      }
    }
    assertThat(
            store.list(JobFolder.ALL).stream()
                .collect(
                    Collectors.groupingBy(
                        each -> JobFolder.ofKey(each.key()).orElseThrow(), Collectors.counting())))
        .isEqualTo(referenced);
    assertThat(store.unfinished(JobFolder.ALL)).isEmpty();
  }

  /** Lets some time pass on the nodes' clocks before each look at a condition. */
  private void awaitSkipping(Duration time, Callable<Boolean> condition) {
    await()
        .atMost(PATIENCE)
        .until(
            () -> {
              boolean isMet = condition.call();
              skipped.addAndGet(isMet ? 0 : time.toNanos());
              return isMet;
            });
  }

  private void assertRecords() {
    for (String node : NODES) {
      notes(node).awaitLatest();
      assertThat(Points.all(notes(node))).as(node).isEqualTo(model);
    }
  }

  private String rowsObject() {
    return rowsObjects().findFirst().orElseThrow();
  }

  private boolean isRestored(String lost) {
    return rowsObjects().anyMatch(key -> !key.equals(lost));
  }

  private Stream<String> rowsObjects() {
    return store.list(JobFolder.ALL).stream()
        .map(ObjectStore.Entry::key)
        .filter(key -> key.endsWith("/rows.arrow"));
  }

  /** The files below a folder that contain a text. Files may be deleted meanwhile. */
  private static List<String> filesWith(String text, Path below) {
    SegmentStore files = SegmentStore.of(below);
    return files.list("").stream()
        .map(ObjectStore.Entry::key)
        // Closing a file in which this process holds a lock would release the lock.
        .filter(key -> !key.endsWith("lock"))
        .filter(
            key ->
                files
                    .get(key)
                    .map(bytes -> StandardCharsets.ISO_8859_1.decode(bytes).toString())
                    .filter(content -> content.contains(text))
                    .isPresent())
        .toList();
  }

  private String leader() {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> NODES.stream().filter(node -> shard(node).isLeader()).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private List<String> followers() {
    String leader = leader();
    return NODES.stream().filter(node -> !node.equals(leader)).toList();
  }

  private SharedSegments.Statistics statistics(String node) {
    return cluster().node(node).admin().shared().statistics();
  }

  private FaultyStore way(String node) {
    return Objects.requireNonNull(ways.get(node));
  }

  private SegmentExchange exchange(String node) {
    return shard(node).engine().maintenance().exchange();
  }

  private LocalShard shard(String node) {
    return shards(node).get(0);
  }

  private List<LocalShard> shards(String node) {
    return SharingFixture.replicas(notes(node));
  }

  private ShardedCollection notes(String node) {
    return cluster().node(node).collection(NAME);
  }

  private TestCluster cluster() {
    return started.get(0);
  }
}
