package io.vicinal.cluster;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Existing;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.VectorRecord;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.replica.DamagedReplica;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.scrub.ScrubPass;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.memory.MemoryBudget;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes with a replica each of one shard, whose files are damaged. */
class RepairIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final String ROWS = "shard-0/segment-\\d+/rows.arrow";
  private static final String SNAPSHOT = "shard-0/snapshot-before.json";
  private static final String MANIFEST = "shard-0/manifest-\\d+.json";

  /** More than an election logs, and less than a write does. */
  private static final int ELECTION_BYTES = 500;

  private final Path folder;
  private final TestCluster cluster;
  private final Map<RecordId, VectorRecord> expected = new TreeMap<>();
  private String log = "";

  RepairIT(@TempDir Path folder) {
    this.folder = folder;
    this.cluster =
        new TestCluster(
            folder, ShardedOptions.within(MemoryBudget.ofHeap(1 << 30)).withThreads(1, 1));
  }

  @BeforeEach
  void fill() {
    ShardedCollection created = cluster.node("a").createCollection(Points.spec(1));
    log = ((LocalShard) Layouts.shards(created).get(0)).group() + "/current/";
    write("a");
    NODES.forEach(this::flush);
    write("b");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theScrubFindsAFlippedBitOnTheLeaderWhichIsRepairedWhileItsNodeAnswers() throws IOException {
    String node = cluster.leader();
    cluster.awaitCaughtUp(node);
    assertThat(scrub(node).damage()).isEmpty();
    Path rows = flip(file(node, ROWS));

    assertThat(scrub(node).damage()).singleElement().asString().contains(rows.toString());

    assertHasAll(node);
    assertThat(cluster.node(node).status().isCaughtUp()).isTrue();
    write(node);
    awaitRepair(node);
  }

  @Test
  @Tag("slow") // The test above repairs the leader once.
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void aHundredRepairsOfTheLeaderFinishUnderWrites() {
    expected.put(SteadyWriter.RECORD.id(), SteadyWriter.RECORD);
    try (SteadyWriter writer = new SteadyWriter(NODES.stream().map(cluster::node).toList())) {
      for (int repair = 0; repair < 100; repair++) {
        writer.awaitProgress();
        String node = cluster.leader();
        DatabaseStatus status = cluster.node(node).status();
        long before = status.repairs();
        // Compaction may have replaced the segment before the scrub reads it.
        await()
            .atMost(PATIENCE)
            .ignoreExceptionsMatching(
                gone -> gone instanceof NoSuchFileException || gone instanceof UncheckedIOException)
            .until(() -> {
              flip(file(node, ROWS));
              return !scrub(node).damage().isEmpty() || status.repairs() > before;
            });
        await()
            .atMost(PATIENCE)
            .until(() -> status.repairs() > before && status.damagedReplicas().isEmpty());
      }
    }
    NODES.forEach(this::assertHasAll);
  }

  @Test
  @Tag("slow")
  void anyFileThatIsDamagedOrDeletedAtAStartIsReplaced() throws IOException {
    for (String name : List.of(ROWS, MANIFEST, log + "log_.*", log + "raft-meta")) {
      for (boolean isDeleted : List.of(false, true)) {
        cluster.stop("c");
        Path file = name.endsWith("log_.*") ? logWithRecords("c") : file("c", name);
        if (isDeleted) {
          // With an older manifest left, the log might bring back all that is missing.
          for (Path each : name.equals(MANIFEST) ? files("c", name) : List.of(file)) {
            Files.delete(each);
          }
        } else {
          flip(file, name.endsWith("raft-meta") ? 1 : 40);
        }
        write("a");
        cluster.start("c");

        assertHasAll("c");
        awaitRepair("c");
        write("c");
        flush("c");
      }
    }
  }

  @Test
  @Tag("slow")
  void aDroppedCollectionIsRepairedAndComesBackWhole() throws IOException {
    await()
        .atMost(PATIENCE)
        .until(() -> cluster.node("a").status().versions().agreed() == Feature.NEWEST_VERSION);
    cluster.node("a").admin().retainDropped(Duration.ofHours(1));
    cluster.stop("c");
    // Without an answer of that node, the shard is fenced.
    cluster.node("a").dropCollection("points");
    flip(file("c", ROWS));

    cluster.start("c");
    scrub("c");
    await().atMost(PATIENCE).until(() -> cluster.node("c").status().repairs() == 1);

    cluster.node("c").undropCollection("points");
    write("c");
    NODES.forEach(this::assertHasAll);
  }

  @Test
  @Tag("slow")
  void damageThatNoReadMeetsIsRepairedToo() throws IOException {
    points("a").createSnapshot("before", Optional.empty());
    Map<RecordId, VectorRecord> before = Map.copyOf(expected);
    long repairs = 0;
    for (String name : List.of(SNAPSHOT, MANIFEST, "shard-0/log.json", log + "log_.*")) {
      write("a");
      assertHasAll("b");
      assertThat(scrub("b").damage()).isEmpty();
      Path file = flip(file("b", name), 40);

      assertThat(scrub("b").damage()).singleElement().asString().contains("" + file.getParent());
      long wanted = ++repairs;
      await().atMost(PATIENCE).until(() -> cluster.node("b").status().repairs() == wanted);
      awaitRepair("b");
    }
    assertThat(Points.all(cluster.node("b").collection("points@before"))).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void nothingIsDeletedWhileAllAreDamagedAndOneSoundReplicaRepairsTwo() throws IOException {
    NODES.forEach(this::assertHasAll);
    cluster.close();
    Map<Path, byte[]> damaged = new TreeMap<>();
    for (String node : NODES) {
      Path rows = flip(file(node, ROWS));
      damaged.put(rows, Files.readAllBytes(rows));
    }
    cluster.start("a", "b", "c");

    assertThatThrownBy(() -> points("a").upsert(Points.points(0, 1)))
        .hasMessageContaining("is damaged");

    cluster.close();
    damaged.forEach((file, bytes) -> assertThat(file).hasBinaryContent(bytes));
    flip(file("c", ROWS));
    cluster.start("a", "b", "c");
    awaitRepair("a");
    awaitRepair("b");
  }

  /** What {@link DamagedReplica#replace} has done when its node is killed, step by step. */
  enum RepairStep {
    COPY_BEGUN,
    COPY_COMPLETE,
    SET_ASIDE,
    LOG_DISTRUSTED,
    LOG_DELETED,
    COPY_IN_PLACE
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aRepairThatAKillHasCutShortIsCompletedAfterTheStart(RepairStep last) throws IOException {
    assertHasAll("c");
    cluster.stop("c");
    Path shard = file("c", "shard-0");
    for (RepairStep step : EnumSet.range(RepairStep.COPY_BEGUN, last)) {
      take(step, shard);
    }
    write("a");

    cluster.start("c");

    await()
        .atMost(PATIENCE)
        .ignoreException(UncheckedIOException.class)
        .until(() -> files("c", "(damaged|repair|lost-log)-0").isEmpty());
    await().atMost(PATIENCE).until(() -> cluster.node("c").status().damagedReplicas().isEmpty());
    assertThat(Layouts.shards(points("c"))).allMatch(LocalShard.class::isInstance);
    assertThat(scrub("c").damage()).isEmpty();
    // Only a replica that votes again lets this write through.
    cluster.stop("a");
    write("c");
    assertHasAll("c");
  }

  private void take(RepairStep step, Path shard) throws IOException {
    Path copy = shard.resolveSibling("repair-0");
    switch (step) {
      case COPY_BEGUN -> {
        for (Path each : files("c", "shard-0(/.*)?")) {
          Files.copy(each, copy.resolve(shard.relativize(each)));
        }
        flip(file("c", ROWS));
        Files.write(file("c", ROWS.replace("shard", "repair")), new byte[10]);
      }
      case COPY_COMPLETE -> {
        Path rows = flip(file("c", ROWS));
        Files.write(copy.resolve(shard.relativize(rows)), Files.readAllBytes(rows));
        flip(rows);
      }
      case SET_ASIDE -> Files.move(shard, shard.resolveSibling("damaged-0"));
      case LOG_DISTRUSTED -> Files.createFile(shard.resolveSibling("lost-log-0"));
      case LOG_DELETED ->
          FileSystemDirectory.open(folder.resolve("c/raft"))
              .deleteSubdirectory(log.substring(0, log.indexOf('/')));
      case COPY_IN_PLACE -> Files.move(copy, shard);
    }
  }

  /** Node b and the damaged log of c are the majority that has the last write. */
  @Test
  @Tag("slow")
  void aDamagedLogIsKeptWhileAnotherReplicaIsDown() throws IOException {
    cluster.stop("a");
    write("b");
    assertHasAll("c");
    cluster.close();
    Path entries = damageLog("c");
    byte[] damaged = Files.readAllBytes(entries);
    cluster.start("a", "c");

    assertThatThrownBy(() -> points("a").awaitLatest()).hasMessageContaining("points");
    assertThat(entries).hasBinaryContent(damaged);
    cluster.awaitCaughtUp("c");
    assertThat(cluster.node("c").status().areAllReplicasWorking()).isFalse();

    cluster.start("b");
    awaitRepair("c");
    await().atMost(PATIENCE).until(cluster.node("c").status()::areAllReplicasWorking);
    NODES.forEach(this::assertHasAll);
  }

  @Test
  @Tag("slow")
  void aDamagedLogIsNotReplacedFromAReplicaThatCannotReadASnapshot() throws IOException {
    points("a").createSnapshot("before", Optional.empty());
    NODES.forEach(this::assertHasAll);
    cluster.close();
    flip(file("a", SNAPSHOT), 40);
    damageLog("c");
    cluster.start("a", "b", "c");

    await().atMost(PATIENCE).until(() -> cluster.node("c").status().repairs() > 0);

    assertThat(files("c", SNAPSHOT)).hasSize(1);
  }

  @Test
  @Tag("slow")
  void latentDamageStaysKnownWhenNoSoundCopyComes() throws IOException {
    points("a").createSnapshot("before", Optional.empty());
    NODES.forEach(this::assertHasAll);
    for (String node : NODES) {
      flip(file(node, SNAPSHOT), 40);
    }
    cluster.close();
    cluster.start("a", "b", "c");
    NODES.forEach(cluster::awaitCaughtUp);
    Object first = Layouts.shards(points("b")).get(0);

    assertThat(scrub("b").damage()).hasSize(1);

    await()
        .atMost(PATIENCE)
        .until(
            () -> Layouts.shards(points("b")).get(0),
            now -> now instanceof LocalShard && !now.equals(first));
    assertThat(cluster.node("b").status().damagedReplicas()).hasSize(1);
    assertThat(cluster.node("b").status().repairs()).isZero();
  }

  @Test
  @Tag("slow")
  void aClusterBackupLeavesOutACollectionWhoseMajorityIsDamaged() throws IOException {
    cluster.node("a").createCollection(Points.spec(1).named("sound")).upsert(Points.points(0, 5));
    NODES.forEach(this::assertHasAll);
    cluster.close();
    damageLog("b");
    damageLog("c");
    cluster.start("a", "b", "c");

    try (BackupStore store =
        BackupStore.open(folder.resolve("backups"), Compression.NONE, Encryption.NONE)) {
      assertThatThrownBy(() -> cluster.node("a").clusterBackups(store).create("monday"))
          .hasMessageContaining("lacks the damaged collections [points], and has [sound]")
          .hasMessageContaining("2 of its 3 replicas are damaged");
    }
  }

  /** No repair withdraws the replica at once, since only the snapshot needs the damaged file. */
  @Test
  void aBackupPassesOverAReplicaWhoseSnapshotIsDamaged() throws IOException {
    points("a").createSnapshot("before", Optional.empty());
    Map<RecordId, VectorRecord> before = Map.copyOf(expected);
    assertHasAll("b");
    Path rows = file("b", ROWS);
    points("a").delete(List.copyOf(expected.keySet()));
    flush("b");
    flip(rows);

    try (BackupStore store =
        BackupStore.open(folder.resolve("backups"), Compression.NONE, Encryption.NONE)) {
      cluster.node("b").backUp("points@before", store);

      assertThat(
              Points.all(
                  cluster
                      .node("a")
                      .restoreBackup(
                          store, "points@before", "copy", RestoreOptions.of(Existing.KEPT))))
          .isEqualTo(before);
    }
  }

  private void awaitRepair(String node) throws IOException {
    DatabaseStatus status = cluster.node(node).status();
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          assertThat(status.damagedReplicas())
              .as(
                  "after %d repairs, with %d bytes free and the logs %s",
                  status.repairs(), folder.toFile().getUsableSpace(), status.logs())
              .isEmpty();
          assertThat(status.repairs()).isPositive();
        });
    assertHasAll(node);
    assertThat(Layouts.shards(points(node))).allMatch(LocalShard.class::isInstance);
    assertThat(scrub(node).damage()).isEmpty();
    assertThat(files(node, "(damaged|repair|lost-log)-0.*")).isEmpty();
  }

  private ScrubPass scrub(String node) {
    return cluster.node(node).scrub().run(Long.MAX_VALUE);
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  private void write(String node) {
    List<VectorRecord> more = Points.points(expected.size(), expected.size() + 50);
    points(node).upsert(more);
    more.forEach(each -> expected.put(each.id(), each));
  }

  private void flush(String node) {
    points(node).awaitLatest();
    points(node).flush();
  }

  private void assertHasAll(String node) {
    points(node).awaitLatest();
    assertThat(Points.all(points(node))).isEqualTo(expected);
  }

  /** The newest of a node's files whose path ends as a pattern says. */
  private Path file(String node, String pattern) throws IOException {
    return files(node, pattern).stream()
        .max(
            Comparator.comparingInt((Path each) -> each.toString().length())
                .thenComparing(each -> each))
        .orElseThrow();
  }

  private List<Path> files(String node, String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve(node))) {
      return all.filter(each -> each.toString().replace('\\', '/').matches(".*/" + pattern))
          .toList();
    }
  }

  /** The newest file with a write: an election's entry alone is shorter, and passes for torn. */
  private Path logWithRecords(String node) throws IOException {
    TreeMap<Long, Path> byFirstEntry = new TreeMap<>();
    for (Path each : files(node, log + "log_.*")) {
      byte[] bytes = Files.readAllBytes(each);
      if (IntStream.range(ELECTION_BYTES, bytes.length).anyMatch(at -> bytes[at] != 0)) {
        String first = each.getFileName().toString().replaceAll("\\D+(\\d+).*", "$1");
        byFirstEntry.put(Long.valueOf(first), each);
      }
    }
    return byFirstEntry.lastEntry().getValue();
  }

  /** In its oldest file: the newest may have just an election's entry, which passes for torn. */
  private Path damageLog(String node) throws IOException {
    List<Path> first = files(node, log + "log_(inprogress_0|0-\\d+)");
    assertThat(first).hasSize(1);
    return flip(first.get(0), 40);
  }

  private static Path flip(Path file) throws IOException {
    return flip(file, (int) Files.size(file) / 2);
  }

  /** In place, as a disk does it. */
  private static Path flip(Path file, int offset) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(offset);
      int value = open.read();
      open.seek(offset);
      open.write(value ^ 1);
    }
    return file;
  }
}
