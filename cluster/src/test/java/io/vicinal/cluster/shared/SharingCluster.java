package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.cluster.shared.SharingFixture.awaitFormatVersion;
import static io.vicinal.cluster.shared.SharingFixture.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorRecord;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.replica.ShardSharing;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SharedSegment;
import java.io.IOException;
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
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Nodes with real logs that share the segments of one collection through a folder. */
abstract class SharingCluster {
  static final List<String> NODES = List.of("a", "b", "c");
  static final String NAME = "notes";

  final Path folder;
  final Path bucket;
  final SegmentStore store;
  final Map<String, FaultyStore> ways = new ConcurrentHashMap<>();
  final Map<RecordId, VectorRecord> model = new TreeMap<>();
  final AtomicLong skipped = new AtomicLong();
  final List<TestCluster> started = new ArrayList<>();
  volatile Duration clockShift = Duration.ZERO;
  Encryption encryption = Encryption.NONE;
  OptionalLong cacheBytes = OptionalLong.empty();
  SharedLocation.VersionTimes times = SharedLocation.VersionTimes.ON_REQUEST;

  SharingCluster(Path folder) throws IOException {
    this.folder = folder;
    this.bucket = Files.createDirectory(folder.resolve("bucket"));
    this.store = SegmentStore.of(bucket);
  }

  @AfterEach
  void stop() {
    started.forEach(TestCluster::close);
  }

  abstract CollectionSchema schema();

  abstract DenseVector vector(long id);

  void start() {
    start(NODES, 0);
  }

  void start(List<String> nodes, int replicas) {
    started.add(
        new TestCluster(folder, options(), replicas, nodes, (node, logs) -> logs, this::location));
    nodes.forEach(node -> awaitFormatVersion(cluster().node(node)));
  }

  /** Starts a standalone node beside the cluster, on the same store, with its files in home/a. */
  ShardedDatabase startBeside(Path home) {
    TestCluster other =
        new TestCluster(
            home,
            options(),
            0,
            List.of("a"),
            (node, logs) -> logs,
            node -> Optional.of(new SharedLocation(store, home.resolve(node), cacheBytes)));
    started.add(other);
    return other.node("a");
  }

  Optional<SharedLocation> location(String node) {
    FaultyStore way = ways.computeIfAbsent(node, any -> new FaultyStore(store));
    return Optional.of(new SharedLocation(way, folder.resolve(node), cacheBytes, times));
  }

  ShardedOptions options() {
    return ShardedOptions.within(MemoryBudget.ofHeap(1 << 30))
        .withThreads(1, 1)
        .withEncryption(encryption)
        .withClock(
            new TimeSource() {
              @Override
              public Instant instant() {
                return Instant.now().plus(clockShift);
              }

              @Override
              public long nanoTime() {
                return System.nanoTime() + skipped.get();
              }
            });
  }

  void create() {
    start();
    cluster().node("a").createCollection(new CollectionSpec(NAME, shared(schema(), "true"), 1));
  }

  void setShared(String value) {
    cluster().node("a").alterCollection(NAME, schema -> shared(schema, value));
  }

  void alter(SchemaChange... changes) {
    cluster()
        .node("a")
        .alterCollection(NAME, schema -> SchemaChange.applyAll(schema, List.of(changes)));
  }

  void write(long from, long to, String note) {
    notes("a").upsert(records(from, to, note));
    NODES.forEach(node -> notes(node).awaitLatest());
  }

  List<VectorRecord> records(long from, long to, String note) {
    List<VectorRecord> records =
        LongStream.range(from, to)
            .mapToObj(id ->
                VectorRecord.of(RecordId.of(id), "v", vector(id))
                    .withAttributes(Map.of("note", note)))
            .toList();
    records.forEach(record -> model.put(record.id(), record));
    return records;
  }

  void purge() {
    cluster().node("a").admin().purges().purge(NAME, new Progress());
  }

  /** Waits until all replicas have the segments of their ledgers, and the store has no others. */
  void awaitShared() {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          if (NODES.stream().anyMatch(node -> statistics(node).failingShards() > 0)) {
            skipped.addAndGet(ShardSharing.RETRY.toNanos());
          }
          assertShared();
        });
    assertRecords();
  }

  void assertShared() {
    Map<JobFolder, Long> referenced = new HashMap<>();
    for (String node : NODES) {
      for (LocalShard shard : shards(node)) {
        SegmentExchange exchange = shard.engine().maintenance().exchange();
        Set<UUID> live = new HashSet<>();
        for (SharedSegment segment : exchange.ledger().segments()) {
          live.add(segment.uuid());
          referenced.put(segment.folder(shard.group()), (long) segment.files());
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
  void awaitSkipping(Duration time, Callable<Boolean> condition) {
    await()
        .atMost(PATIENCE)
        .until(() -> {
          boolean isMet = condition.call();
          skipped.addAndGet(isMet ? 0 : time.toNanos());
          return isMet;
        });
  }

  void assertRecords() {
    for (String node : NODES) {
      notes(node).awaitLatest();
      assertThat(Points.all(notes(node))).as(node).isEqualTo(model);
    }
  }

  Set<JobFolder> storedFolders() {
    return store.list(JobFolder.ALL).stream()
        .map(each -> JobFolder.ofKey(each.key()).orElseThrow())
        .collect(Collectors.toSet());
  }

  String rowsObject() {
    return rowsObjects().findFirst().orElseThrow();
  }

  boolean isRestored(String lost) {
    return rowsObjects().anyMatch(key -> !key.equals(lost));
  }

  Stream<String> rowsObjects() {
    return store.list(JobFolder.ALL).stream()
        .map(ObjectStore.Entry::key)
        .filter(key -> key.endsWith("/rows.arrow"));
  }

  /** The files below a folder that contain a text. Files may be deleted meanwhile. */
  static List<String> filesWith(String text, Path below) {
    SegmentStore files = SegmentStore.of(below);
    return files.list("").stream()
        .map(ObjectStore.Entry::key)
        // Closing a file in which this process holds a lock would release the lock.
        .filter(key -> !key.endsWith("lock"))
        .filter(key ->
            files
                .get(key)
                .map(bytes -> StandardCharsets.ISO_8859_1.decode(bytes).toString())
                .filter(content -> content.contains(text))
                .isPresent())
        .toList();
  }

  String leader() {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> NODES.stream().filter(node -> shard(node).isLeader()).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  List<String> followers() {
    String leader = leader();
    return NODES.stream().filter(node -> !node.equals(leader)).toList();
  }

  SharedSegments.Statistics statistics(String node) {
    return cluster().node(node).admin().shared().statistics();
  }

  FaultyStore way(String node) {
    return Objects.requireNonNull(ways.get(node));
  }

  SegmentExchange exchange(String node) {
    return shard(node).engine().maintenance().exchange();
  }

  LocalShard shard(String node) {
    return shards(node).get(0);
  }

  List<LocalShard> shards(String node) {
    return SharingFixture.replicas(notes(node));
  }

  ShardedCollection notes(String node) {
    return cluster().node(node).collection(NAME);
  }

  TestCluster cluster() {
    return started.get(0);
  }
}
