package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.RecordId;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.cluster.raft.ForwardingLog;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real logs in small files, of which none is kept for a member that lags. */
class LogTrimmingIT {
  private static final ShardedOptions SMALL =
      TestShardedOptions.withLog(
          ShardedOptions.DEFAULT.withThreads(1, 1), new RatisOptions(64 << 10, 64 << 10, 0));
  private static final Duration NEVER = Duration.ofDays(1);

  private final Path folder;
  private final Map<String, DetachableLog> metadata = new ConcurrentHashMap<>();

  LogTrimmingIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void aShardDeletesFilesOfItsLogForTheirBytes() {
    assertTrimsAShard(TestShardedOptions.withReplayLimits(SMALL, 1000, NEVER));
  }

  @Test
  void aShardDeletesFilesOfItsLogForTheirAge() {
    assertTrimsAShard(
        TestShardedOptions.withReplayLimits(SMALL, Long.MAX_VALUE, Duration.ofMillis(1)));
  }

  private void assertTrimsAShard(ShardedOptions options) {
    try (ShardedDatabase database = ShardedDatabase.open(folder, options)) {
      ShardedCollection points = database.createCollection(Points.spec(1));
      points.delete(LongStream.range(0, 10_000).mapToObj(RecordId::of).toList());

      awaitTrimmedBeyond(1, folder, ((LocalShard) Layouts.shards(points).get(0)).group());
    }
  }

  @Test
  @Tag("slow") // MetadataTrimmingTest trims that log, and CatalogTransferTest copies the catalog.
  void nodesThatLackTrimmedMetadataCopyTheCatalogAndFollowIt() {
    ShardedOptions options =
        TestShardedOptions.withReplayLimits(SMALL, 64 << 10, NEVER)
            .withEncryption(TestKeys.under(1));
    try (TestCluster cluster =
        new TestCluster(folder, options, 0, List.of("a", "b", "c"), this::detachable)) {
      lagsWhileItRuns(cluster);
      missesASplitAndANewNodeAndIsNeededForTheMajority(cluster);

      cluster.loseDirectory("b");
      cluster.tell("b", "a", "b", "c", "d");
      cluster.start("b");
      assertHasEverything(cluster, "b");
    }
  }

  private void lagsWhileItRuns(TestCluster cluster) {
    ShardedDatabase database = cluster.node("a");
    cluster.node("c").createCollection(Points.spec(1).named("dropped"));
    cluster.node("c").apiKeys().create("revoked", Role.ADMIN, List.of("*"));
    cluster.node("c").createCollection(Points.spec(1)).upsert(Points.points(0, 5));
    log("c").resign();
    log("c").close();
    database.dropCollection("dropped");
    database.collection("points").upsert(Points.points(0, 10));
    database.apiKeys().create("admin", Role.ADMIN, List.of("*"));
    database.apiKeys().revoke("revoked");
    database.admin().aliases().set("current", "points");
    trim(database, "a", "b");
    assertThat(cluster.node("c").collectionNames()).containsExactly("dropped", "points");

    log("c").isBack = true;

    await()
        .atMost(TestCluster.PATIENCE)
        .until(cluster.node("c")::collectionNames, List.of("points")::equals);
    assertHasEverything(cluster, "c");
  }

  private void missesASplitAndANewNodeAndIsNeededForTheMajority(TestCluster cluster) {
    cluster.stop("c");
    cluster.node("a").admin().split("points", 2);
    cluster.node("a").admin().addNode(cluster.later("d"));
    cluster.start("d");
    assertHasEverything(cluster, "d");
    await().atMost(TestCluster.PATIENCE).until(() -> log("a").members().contains("d"));
    trim(cluster.node("a"), "a", "d");
    cluster.close();

    cluster.start("a", "c", "d");

    assertHasEverything(cluster, "c");
    assertThat(cluster.node("c").collection("points").shards()).isEqualTo(2);
    assertThat(log("c").members()).containsExactlyInAnyOrder("a", "b", "c", "d");
  }

  private static void assertHasEverything(TestCluster cluster, String node) {
    cluster.awaitCaughtUp(node);
    ShardedDatabase database = cluster.node(node);
    assertThat(database.admin().aliases().resolve("current")).isEqualTo("points");
    assertThat(database.collectionNames()).containsExactly("points");
    assertThat(database.apiKeys().list())
        .extracting(ApiKey::name)
        .contains("admin")
        .doesNotContain("revoked");
    assertThat(database.status().nodes()).isEqualTo(cluster.node("a").status().nodes());
    assertThat(Points.all(database.collection("points"))).hasSize(10);
  }

  /** Fills a file of the log of the metadata, and waits until all earlier entries are gone. */
  private void trim(ShardedDatabase database, String... nodes) {
    long last = database.status().logs().get(0).committed();
    List<String> patterns = IntStream.range(0, 400).mapToObj(i -> "x".repeat(100) + i).toList();
    ApiKey filler = new ApiKey("filler", Role.READ, patterns, ApiKey.hashOf("x"), Instant.EPOCH);
    for (int i = 0; i < 2; i++) {
      database.apiKeys().restore(List.of(filler));
      database.apiKeys().revoke("filler");
    }
    for (String node : nodes) {
      awaitTrimmedBeyond(last, folder.resolve(node), log(node).group);
    }
  }

  private static void awaitTrimmedBeyond(long entry, Path home, UUID group) {
    Path files = home.resolve(DataDirectory.NODE_LOGS).resolve(group.toString()).resolve("current");
    await().atMost(TestCluster.PATIENCE).until(() -> firstEntry(files) > entry);
  }

  private static long firstEntry(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith("log_"))
          .mapToLong(name -> Long.parseLong(name.replaceAll("\\D+(\\d+).*", "$1")))
          .min()
          .orElse(0);
    }
  }

  private DetachableLog log(String node) {
    return Objects.requireNonNull(metadata.get(node));
  }

  private ReplicatedLogs detachable(String node, ReplicatedLogs logs) {
    return new ForwardingLogs(logs) {
      @Override
      public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
        DetachableLog log = new DetachableLog(super.open(group, machine), group.id());
        if (group.name().endsWith("metadata")) {
          metadata.put(node, log);
        }
        return log;
      }
    };
  }

  /** A log that a test closes, and then has its node open again as after a full disk. */
  private static final class DetachableLog extends ForwardingLog {
    final UUID group;
    volatile boolean isBack;

    DetachableLog(ReplicatedLog log, UUID group) {
      super(log);
      this.group = group;
    }

    @Override
    public boolean hasRoomAgain() {
      return isBack;
    }
  }
}
