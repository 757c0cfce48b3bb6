package io.vicinal.cluster.recover;

import static io.vicinal.cluster.Points.points;
import static io.vicinal.cluster.Points.upserts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.membership.NodeFile;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.HighWaterMark;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardLayout;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.catalog.Splits;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ChecksummedJson;
import io.vicinal.core.manifest.ManifestStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovers from images of the nodes of one cluster, which were taken at several moments. */
@Tag("slow") // It starts a cluster; RecoverCommandTest is the quick test.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterRecoveryIT {

  private static final ShardedOptions OPTIONS = ShardedOptions.DEFAULT.withThreads(1, 1);
  private static final Duration KEEP = Duration.ofHours(1);
  private static final String POINTS = "points";

  private final Map<String, Path> images = new HashMap<>();
  private final Map<String, Map<RecordId, VectorRecord>> records = new HashMap<>();
  private final List<String> report = new ArrayList<>();
  private final List<StagedPart> prepared = new ArrayList<>();

  @BeforeAll
  void runCluster(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, OPTIONS)) {
      ShardedDatabase node = cluster.node("a");
      ShardedCollection points = node.createCollection(Points.spec(2));
      points.upsert(points(0, 40));
      points.createSnapshot("first", Optional.empty());
      points.delete(List.of(RecordId.of(3), RecordId.of(4)));
      capture(cluster, folder, "b", "written");

      Staging staging = points.staging();
      WriterClaim claim = staging.claim("job");
      List<StagedPart> parts = new ArrayList<>(List.of(staging.stage(upserts(30, 60, 1), KEEP)));
      Points.segments(points.spec(), 100, 120, 2, folder.resolve("segments"))
          .forEach(segment -> parts.add(staging.stageSegment(segment, KEEP)));
      capture(cluster, folder, "c", "staged");
      staging.commit(claim, 7, parts, CommitMode.APPEND);
      capture(cluster, folder, "c", "committed");

      node.addAttributes(POINTS, Points.TAGS)
          .upsert(
              List.of(Points.point(200).withAttributes(Map.of("n", 5L, "tags", List.of("new")))));
      node.collection(POINTS).upsert(points(201, 220));
      prepared.add(node.collection(POINTS).staging().stage(upserts(300, 320, 3), KEEP));
      capture(cluster, folder, "c", "last");

      node.collection(POINTS).staging().discard(prepared);
      capture(cluster, folder, "c", "unsplit");
      node.admin().split(POINTS, 4);
      capture(cluster, folder, "c", "split");
      node.admin().retainDropped(KEEP);
      node.dropCollection(POINTS);
      assertThat(cluster.node("c").droppedCollections()).hasSize(1);
      images.put("dropped", Images.copy(folder.resolve("c"), folder.resolve("images/dropped")));
    }
  }

  private void capture(TestCluster cluster, Path folder, String node, String name) {
    Map<RecordId, VectorRecord> acknowledged = Points.all(latest(cluster.node("a")));
    await()
        .atMost(TestCluster.PATIENCE)
        .ignoreExceptionsInstanceOf(VicinalException.class)
        .until(() -> Points.all(latest(cluster.node(node))).equals(acknowledged));
    records.put(name, acknowledged);
    images.put(name, Images.copy(folder.resolve(node), folder.resolve("images/" + name)));
  }

  private static ShardedCollection latest(ShardedDatabase node) {
    ShardedCollection points = node.collection(POINTS);
    ShardAccess.awaitLatest(Layouts.shards(points));
    return points;
  }

  @Test
  void takesTheMostAdvancedSurvivorOfEachShardAndChangesNone(@TempDir Path folder)
      throws IOException {
    Path one = copy("last", folder.resolve("one"));
    Path other = copy("last", folder.resolve("other"));
    Images.rewind(one, image("staged"), POINTS, 0);
    Images.rewind(other, image("written"), POINTS, 1);
    List<Map<Path, String>> before = List.of(Images.fingerprint(one), Images.fingerprint(other));

    try (ShardedDatabase node = recover(folder, image("written"), one, other)) {
      ShardedCollection points = node.collection(POINTS);
      assertThat(Points.all(points)).isEqualTo(records.get("last"));
      assertThat(Points.all(node.collection("points@first"))).hasSize(40);
      assertThat(points.lastCommitted("job")).isEqualTo(7);
      points.staging().commit(points.staging().claim("job"), 8, prepared, CommitMode.APPEND);
      points.upsert(points(400, 420));
    }
    try (ShardedDatabase restarted = ShardedDatabase.open(folder.resolve("new"), OPTIONS)) {
      assertThat(Points.all(restarted.collection(POINTS)))
          .hasSize(Objects.requireNonNull(records.get("last")).size() + 40);
    }
    assertThat(List.of(Images.fingerprint(one), Images.fingerprint(other))).isEqualTo(before);
    assertReported("later writes that only [a] had are missing", "1 staged batches can still");
    assertThat(report).noneMatch(line -> line.contains("MISSING"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void completesACommitThatOneShardHasOnlyStaged(int lagging, @TempDir Path folder) {
    Path survivor = copy("committed", folder.resolve("c"));
    Images.rewind(survivor, image("staged"), POINTS, lagging);

    try (ShardedDatabase node = recover(folder, survivor)) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("committed"));
      assertTakesACommit(node);
    }
    assertReported("shard " + lagging + ": 1 commits are completed", "its writers' positions");
  }

  @Test
  void leavesOutASegmentWhoseEndIsLost(@TempDir Path folder) throws IOException {
    Path survivor = copy("committed", folder.resolve("c"));
    Images.rewind(survivor, image("staged"), POINTS, 1);
    List<Path> logs = Images.files(Images.log(survivor, POINTS, 1));
    Path log =
        logs.stream().filter(file -> file.toString().contains("inprog")).findAny().orElseThrow();
    byte[] bytes = Files.readAllBytes(log);
    int lastFile = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("segment.json");
    Files.write(log, Arrays.copyOf(bytes, lastFile));

    try (ShardedDatabase node = recover(folder, survivor)) {
      Map<Long, Long> census = Points.census(node.collection(POINTS));
      assertThat(census).containsEntry(1L, 30L);
      assertThat(census.get(2L)).isBetween(1L, 19L);
      assertTakesACommit(node);
    }
    assertReported("torn write", "is MISSING: its end or its schema is lost");
  }

  @Test
  void keepsAndNamesADroppedCollection(@TempDir Path folder) {
    try (ShardedDatabase node = recover(folder, image("dropped"))) {
      assertThat(node.collectionNames()).isEmpty();
      assertThat(Points.all(node.undropCollection(POINTS))).isEqualTo(records.get("split"));
    }
    assertReported("collection 'points~dropped~");
  }

  @Test
  void discardsSegmentsThatWereNotCommitted(@TempDir Path folder) {
    try (ShardedDatabase node = recover(folder, image("staged"))) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("staged"));
      assertThat(Points.ledgers(node.collection(POINTS)))
          .allMatch(each -> each.parts().size() == 1);
    }
    assertReported("2 staged segments are discarded");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void namesAShardThatNoSurvivorHas(int lost, @TempDir Path folder) throws IOException {
    Path survivor = copy("last", folder.resolve("c"));
    Images.delete(Images.shard(survivor, POINTS, lost));
    Images.delete(Images.log(survivor, POINTS, lost));
    Map<RecordId, VectorRecord> left = new HashMap<>(records.get("last"));
    left.keySet().removeIf(id -> Placement.shard(id, 2) == lost);

    try (ShardedDatabase node = recover(folder, survivor)) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(left);
      assertTakesACommit(node);
    }
    assertReported(
        "shard " + lost + ": MISSING", "snapshot 'first' is MISSING", "1 of them missing");
  }

  @Test
  void continuesAnOlderReplicaWithTheLogOfADamagedOne(@TempDir Path folder) throws IOException {
    Path survivor = copy("last", folder.resolve("c"));
    for (Path file : Images.files(Images.shard(survivor, POINTS, 0))) {
      if (file.endsWith("rows.arrow")) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
      }
    }

    try (ShardedDatabase node = recover(folder, survivor, image("written"))) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("last"));
    }
    assertReported("a damaged replica is not used");
  }

  @Test
  void namesTheEntriesThatOnlyTheMarkOfALostLogKnows(@TempDir Path folder) throws IOException {
    Path survivor = copy("last", folder.resolve("c"));
    StorageDirectory shard = FileSystemDirectory.open(Images.shard(survivor, POINTS, 0));
    long end = ManifestStore.open(shard, 2).current().position().sequenceNumber();
    Images.delete(Images.log(survivor, POINTS, 0));

    mark(shard, end + 3);
    recover(folder.resolve("ahead"), survivor).close();
    assertReported("shard 0: entries %d to %d are MISSING".formatted(end + 1, end + 3));

    mark(shard, end);
    recover(folder.resolve("trailing"), survivor).close();
    assertReported("shard 0: entries after " + end + " may be MISSING");
    assertThat(Files.getPosixFilePermissions(folder.resolve("trailing/new")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  private static void mark(StorageDirectory shard, long entry) {
    ChecksummedJson.write(
        shard,
        HighWaterMark.FILE,
        ChecksummedJson.create().put("formatVersion", 1).put("settled", entry));
  }

  @Test
  void appliesTheRestOfTheCatalogsLog(@TempDir Path folder) throws IOException {
    Path survivor = copy("last", folder.resolve("c"));
    Files.write(
        survivor.resolve(Catalog.FILE), Files.readAllBytes(image("staged").resolve(Catalog.FILE)));

    try (ShardedDatabase node = recover(folder, survivor)) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("last"));
    }
  }

  @Test
  void splitsTheFormerShardsOfASurvivorThatHasOnlyHeardOfTheSplit(@TempDir Path folder) {
    Path survivor = copy("unsplit", folder.resolve("c"));
    String metadata = "raft/" + NodeFile.read(FileSystemDirectory.openReadOnly(survivor)).cluster();
    Images.copy(image("split").resolve(metadata), survivor.resolve(metadata));

    try (ShardedDatabase node = recover(folder, survivor)) {
      ShardedCollection points = node.collection(POINTS);
      assertThat(points.spec().shards()).isEqualTo(4);
      assertThat(Points.all(points)).isEqualTo(records.get("split"));
      assertThat(points.get(List.copyOf(Points.all(points).keySet()), Projection.ALL))
          .hasSize(Points.all(points).size());
      assertThat(Points.all(node.collection("points@first"))).hasSize(40);
      assertTakesACommit(node);
    }
    assertReported("shard 3: is split off the former shard 1");
  }

  @Test
  void cancelsASplitAndTakesAReplicaThatWasOnlyJoining(@TempDir Path folder) {
    Path survivor = copy("last", folder.resolve("c"));
    CatalogEntry entry = Images.entry(survivor, POINTS);
    ShardNodes moving = new ShardNodes(List.of("a", "b", "d"), List.of("c"), List.of("d"));
    Splits pending = entry.splits().withPending(Optional.of(new ShardLayout(UUID.randomUUID(), 4)));
    Catalog catalog = Catalog.open(FileSystemDirectory.open(survivor));
    catalog.replace(
        entry.naming(List.of("a", "b", "c")).with(1, moving).with(pending), catalog.position());

    try (ShardedDatabase node = recover(folder, survivor)) {
      assertThat(node.admin().pendingSplits()).isEmpty();
      assertThat(node.collection(POINTS).spec().shards()).isEqualTo(2);
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("last"));
      assertTakesACommit(node);
    }
    assertReported("is cancelled", "only [a, b, d] had");
  }

  @Test
  void stopsAtTheFirstWriteWhoseSchemaIsLost(@TempDir Path folder) {
    Path survivor = copy("committed", folder.resolve("c"));
    for (int shard = 0; shard < 2; shard++) {
      Images.copy(Images.log(image("last"), POINTS, shard), Images.log(survivor, POINTS, shard));
    }

    try (ShardedDatabase node = recover(folder, survivor)) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("committed"));
    }
    assertReported("MISSING: they need a schema that no catalog has");
  }

  @Test
  void prefersTheShardsAfterASplit(@TempDir Path folder) {
    try (ShardedDatabase node = recover(folder, image("written"), image("split"))) {
      assertThat(Points.all(node.collection(POINTS))).isEqualTo(records.get("split"));
      assertThat(node.collection(POINTS).lastCommitted("job")).isEqualTo(7);
    }
    assertThat(report).noneMatch(line -> line.contains("MISSING"));
  }

  @Test
  void aRecoveryThatStopsAtAnyStepLeavesNothingThatOpens(@TempDir Path folder) {
    int steps = 0;
    for (boolean isDone = false; !isDone; steps++) {
      Path target = folder.resolve("new-" + steps);
      try (ClusterRecovery recovery =
          ClusterRecovery.plan(List.of(image("last")), target, OPTIONS)) {
        recovery.run(
            new Stopping(FileSystemDirectory.open(target), new AtomicInteger(steps)), report::add);
        isDone = true;
      } catch (VicinalException e) {
        assertThat(e).hasStackTraceContaining(Stopping.MESSAGE);
        if (steps > 0) {
          assertThatThrownBy(() -> ShardedDatabase.open(target, OPTIONS))
              .hasMessageContaining("unfinished recovery");
        }
      }
    }
    assertThat(steps).isGreaterThan(10);
  }

  /** Creates and deletes no more files at the top, and no more directories, after so many. */
  private static final class Stopping extends ForwardingDirectory {
    static final String MESSAGE = "the process has stopped";

    private final AtomicInteger left;

    Stopping(StorageDirectory directory, AtomicInteger left) {
      super(directory);
      this.left = left;
    }

    private void step() {
      if (left.getAndDecrement() <= 0) {
        throw new VicinalException(ErrorCode.STORAGE_FAILURE, MESSAGE);
      }
    }

    @Override
    public AppendableFile create(String file) {
      step();
      return super.create(file);
    }

    @Override
    public void delete(String file) {
      step();
      super.delete(file);
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      step();
      return directory.subdirectory(name);
    }
  }

  @Test
  void readsTheLogsOfAnEncryptedClusterAndRefusesAnotherOfTheSameName(@TempDir Path folder) {
    ShardedOptions encrypted = OPTIONS.withEncryption(TestKeys.under(1));
    Path survivor = folder.resolve("survivor");
    try (TestCluster cluster = new TestCluster(folder.resolve("encrypted"), encrypted)) {
      cluster.node("a").createCollection(Points.spec(2)).upsert(points(0, 20));
      cluster.node("b").collection(POINTS).upsert(points(20, 30));
      assertThat(Points.all(latest(cluster.node("b")))).hasSize(30);
      await().ignoreExceptions().until(() -> Points.all(latest(cluster.node("c"))).size() == 30);
      Images.copy(folder.resolve("encrypted/c"), survivor);
    }
    try (ShardedDatabase node = recover(encrypted, folder, survivor)) {
      assertThat(Points.all(node.collection(POINTS)).values())
          .containsExactlyElementsOf(points(0, 30));
    }
    assertThatThrownBy(() -> ShardedDatabase.open(folder.resolve("new"), OPTIONS))
        .hasMessageContaining("is encrypted");

    new TestCluster(folder.resolve("twin"), OPTIONS).close();
    List<Path> mixed = List.of(image("last"), folder.resolve("twin/a"));
    assertThatThrownBy(() -> ClusterRecovery.plan(mixed, folder.resolve("mixed"), OPTIONS))
        .hasMessageContaining("are of different clusters");
  }

  private static void assertTakesACommit(ShardedDatabase node) {
    Staging staging = node.collection(POINTS).staging();
    List<StagedPart> parts = List.of(staging.stage(upserts(500, 520, -1), KEEP));
    staging.commit(staging.claim("later"), 1, parts, CommitMode.APPEND);
    assertThat(Points.census(node.collection(POINTS))).containsEntry(-1L, 20L);
  }

  private void assertReported(String... texts) {
    assertThat(String.join("\n", report)).contains(texts);
  }

  private Path image(String name) {
    return Objects.requireNonNull(images.get(name));
  }

  private Path copy(String name, Path to) {
    return Images.copy(image(name), to);
  }

  private ShardedDatabase recover(Path folder, Path... survivors) {
    return recover(OPTIONS, folder, survivors);
  }

  private ShardedDatabase recover(ShardedOptions options, Path folder, Path... survivors) {
    Path target = folder.resolve("new");
    report.clear();
    try (ClusterRecovery recovery = ClusterRecovery.plan(List.of(survivors), target, options)) {
      report.addAll(recovery.report());
      assertThat(target).doesNotExist();
      recovery.run(report::add);
    }
    return ShardedDatabase.open(target, options);
  }
}
