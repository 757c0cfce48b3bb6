package io.vicinal.cluster;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.memory.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Three nodes whose data directories are put back from copies of different ages. */
class RestoredVolumesIT {
  private static final List<String> NODES = List.of("a", "b", "c");

  private final Path folder;
  private final TestCluster cluster;
  private final Logger product = (Logger) LoggerFactory.getLogger("io.vicinal");
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  RestoredVolumesIT(@TempDir Path folder) {
    this.folder = folder;
    this.cluster =
        new TestCluster(
            folder,
            ShardedOptions.within(MemoryBudget.ofHeap(1 << 30))
                .withThreads(1, 1)
                .withEncryption(TestKeys.under(1)));
  }

  @BeforeEach
  void fill() {
    events.start();
    product.addAppender(events);
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 10));
    for (String node : NODES) {
      points(node).awaitLatest();
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.node(node).status().versions().agreed() == Feature.NEWEST_VERSION);
    }
  }

  @AfterEach
  void stop() {
    product.detachAppender(events);
    cluster.close();
  }

  @Test
  void theNewerNodeTakesCopiesOfShardAndCatalogAndSaysWhatItGaveUp() throws IOException {
    copyVolumes();
    long first = points("a").upsert(Points.points(100, 110)).sequenceNumber();
    points("a").delete(List.of(RecordId.of(3)));
    Staging staging = points("a").staging();
    StagedPart part = staging.stage(Points.upserts(200, 202, 0), Duration.ofHours(1));
    staging.commit(staging.claim("loader"), 7, List.of(part), CommitMode.APPEND);
    writeAndFlush();
    cluster.node("a").renameCollection("points", "renamed");
    restoreAllButA();

    cluster.start("b", "c");
    points("b").upsert(Points.points(10, 11));
    cluster.start("a");

    awaitCopyOn("a");
    points("a").upsert(Points.points(11, 12));
    assertAllHave(Points.points(0, 12));
    assertThat(logged("gave up the writes"))
        .singleElement()
        .asString()
        .contains("'points', shard 0", "entries " + first + " to");
    assertThat(String.join("\n", logged("'points', shard 0 is giving up")))
        .contains(
            "upserts and patches (20 in all): " + LongStream.range(100, 120).boxed().toList(),
            "deletes (1 in all): [3]",
            "staged changes (2 in all): [200, 201]",
            "[7 of writer \"loader\"]")
        .doesNotContain("cannot be listed");
    assertThat(logged("gave up the changes"))
        .singleElement()
        .asString()
        .contains("collection renamed");
  }

  @Test
  @Tag("slow") // It restarts the cluster several times.
  void aNodeWithLaterTermsIsNotElectedOverWritesMadeSinceTheRestore() throws IOException {
    copyVolumes();
    for (int i = 0; i < 4; i++) {
      cluster.close();
      cluster.start("a", "b", "c");
      writeAndFlush();
    }
    restoreAllButA();
    cluster.start("b", "c");
    points("b").upsert(Points.points(10, 11));
    cluster.close();

    CompletableFuture<Void> two =
        CompletableFuture.allOf(cluster.startLater("a"), cluster.startLater("b"));
    await().atMost(PATIENCE).until(() -> !logged("another history on node a").isEmpty());
    cluster.start("c");
    two.join();

    awaitCopyOn("a");
    assertAllHave(Points.points(0, 11));
  }

  @Test
  @Tag("slow") // It restarts the cluster.
  void aDamagedReplicaDoesNotCopyAHistoryThatContradictsItsLog() throws IOException {
    copyVolumes();
    for (int i = 0; i < 5; i++) {
      writeAndFlush();
    }
    restoreAllButA();
    cluster.start("b", "c");
    points("b").upsert(Points.points(10, 11));
    cluster.close();
    Files.move(files("b", "shard-0").get(0), folder.resolve("aside"));
    // Node a is the only source at first, and no leader tells it of its conflict.
    Path sound = files("c", "shard-0").get(0);
    Files.move(sound, folder.resolve("sound"));

    cluster.start("a", "b", "c");
    await()
        .atMost(PATIENCE)
        .until(() -> logged("contradicts the log").size() + logged("was damaged, and").size() > 0);
    assertThat(logged("was damaged, and")).isEmpty();
    cluster.stop("c");
    copy("sound", folder.relativize(sound).toString());
    cluster.start("c");

    awaitCopyOn("b");
    assertThat(logged("was damaged, and")).singleElement().asString().endsWith("from node c");
    awaitCopyOn("a");
    assertAllHave(Points.points(0, 11));
  }

  @Test
  @Tag("slow") // It restarts the cluster.
  void nothingIsGivenUpIfTheNewerNodeTakesPartInTheFirstElection() throws IOException {
    copyVolumes();
    points("a").upsert(Points.points(10, 20));
    restoreAllButA();

    cluster.start("a", "b");
    cluster.awaitCaughtUp("b");
    cluster.start("c");

    assertAllHave(Points.points(0, 20));
    assertThat(logged("another history")).isEmpty();
  }

  @Test
  @Tag("slow") // It restarts the cluster.
  void aNodeWithACollectionThatTheOthersNeverHadRefusesToStartAndKeepsIt() throws IOException {
    copyVolumes();
    cluster.node("a").createCollection(Points.spec(1).named("late")).upsert(Points.points(0, 5));
    restoreAllButA();
    List<Path> kept = files("a", "collection-.*");
    cluster.start("b", "c");

    assertThatThrownBy(() -> cluster.start("a"))
        .hasMessageContainingAll("[late]", "move the data directory of node 'a' aside");

    assertThat(kept).isNotEmpty().allMatch(Files::exists);
    cluster.loseDirectory("a");
    cluster.start("a");
    assertAllHave(Points.points(0, 10));
  }

  @Test
  @Tag("slow") // It restarts the cluster.
  void directoriesWithoutEpochsAreComparedByTheirTerms() throws IOException {
    copyVolumes();
    writeAndFlush();
    restoreAllButA();
    for (Path file : files("", "epochs.json")) {
      Files.delete(file);
    }
    cluster.start("b", "c");
    points("b").upsert(Points.points(10, 11));

    cluster.start("a");

    awaitCopyOn("a");
    assertAllHave(Points.points(0, 11));
  }

  @Test
  @Tag("slow") // It restarts the cluster twice.
  void aLostChangeIsReportedIfTheLastTermHasNoEpoch() throws IOException {
    copyVolumes();
    cluster.node("a").renameCollection("points", "renamed");
    Map<Path, byte[]> epochs = new HashMap<>();
    for (Path file : files("a", "epochs.json")) {
      epochs.put(file, Files.readAllBytes(file));
    }
    cluster.close();
    cluster.start("a", "b", "c");
    restoreAllButA();
    for (Map.Entry<Path, byte[]> file : epochs.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }

    // The restored nodes usually use the number of that term again.
    cluster.start("b", "c");
    cluster.start("a");

    assertThat(logged("gave up the changes"))
        .singleElement()
        .asString()
        .contains("collection renamed");
  }

  @Test
  @Tag("slow") // ReplicaComparisonTest compares replicas, and RepairIT runs the scrub.
  void theScrubReportsAReplicaWithOtherRecordsAndNoneThatIsOnlyBusy() throws IOException {
    NODES.forEach(cluster::awaitCaughtUp);
    ShardedCollection points = points("b");
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(
            () ->
                LongStream.range(0, 50)
                    .forEach(n -> points.upsert(List.of(Points.point(n % 10, n)))),
            TestCluster.THREADS);
    do {
      points("c").flush();
      assertThat(differences(cluster.leader())).isEmpty();
    } while (!writes.isDone());
    writes.join();

    writeOnlyTo("c", Points.point(99));
    points.upsert(Points.points(0, 10));

    String leader = cluster.leader();
    assertThat(differences(leader))
        .singleElement()
        .asString()
        .matches(".*10 records .* on \\[a, b], and 11 records .* on \\[c]");
    assertThat(cluster.node("c").status().damagedReplicas()).isEmpty();

    // The steps of the runbook.
    cluster.stop("c");
    await()
        .atMost(TestCluster.PATIENCE)
        .untilAsserted(() ->
            assertThat(cluster.node(cluster.leader()).scrub().run(Long.MAX_VALUE).unverified())
                .singleElement()
                .asString()
                .contains("c] to compare"));
    Files.move(files("c", "shard-0").get(0), folder.resolve("aside"));
    cluster.start("c");
    awaitCopyOn("c");
    await().atMost(TestCluster.PATIENCE).until(() -> differences(leader), List::isEmpty);
    assertAllHave(Points.points(0, 10));
  }

  /** Changes one replica at the position of an entry that has no effect of its own. */
  private void writeOnlyTo(String node, VectorRecord record) {
    long entry =
        shard(cluster.leader()).log().submit(FreezeEntries.noOp().encode()).join().sequenceNumber();
    shard(node).awaitApplied(entry);
    CollectionEngine engine = shard(node).engine();
    try (VectorSchemaRoot batch =
        WriteBatches.of(Points.SCHEMA)
            .encode(List.of(new Mutation.Upsert(record)), cluster.node(node).allocator())) {
      engine.apply(new LogPosition(engine.applied().term(), entry), List.of(EntryBatch.of(batch)));
    }
  }

  private List<String> differences(String node) {
    return cluster.node(node).scrub().run(Long.MAX_VALUE).differences();
  }

  private void writeAndFlush() {
    points("a").upsert(Points.points(110, 120));
    points("a").flush();
  }

  /** Copies the directories of the idle nodes b and c, anew if a file is renamed meanwhile. */
  private void copyVolumes() {
    for (String node : List.of("b", "c")) {
      await()
          .atMost(PATIENCE)
          .ignoreExceptionsMatching(
              e -> e instanceof IOException || e instanceof UncheckedIOException)
          .untilAsserted(() -> copy(node, node + "-copy"));
    }
  }

  private void restoreAllButA() throws IOException {
    cluster.close();
    copy("b-copy", "b");
    copy("c-copy", "c");
  }

  private void copy(String from, String to) throws IOException {
    cluster.loseDirectory(to);
    for (Path file : files(from, ".*")) {
      Files.copy(file, folder.resolve(to).resolve(folder.resolve(from).relativize(file)));
    }
  }

  private List<Path> files(String directory, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve(directory))) {
      return all.filter(each -> each.toString().replace('\\', '/').matches(".*/" + ending))
          .toList();
    }
  }

  private void awaitCopyOn(String node) {
    DatabaseStatus status = cluster.node(node).status();
    await()
        .atMost(PATIENCE)
        .until(() -> status.repairs() == 1 && status.damagedReplicas().isEmpty());
  }

  private void assertAllHave(List<VectorRecord> records) {
    for (String node : NODES) {
      points(node).awaitLatest();
      assertThat(Points.all(points(node)).values()).as(node).containsExactlyElementsOf(records);
    }
  }

  private List<String> logged(String words) {
    synchronized (events) {
      return events.list.stream()
          .map(ILoggingEvent::getFormattedMessage)
          .filter(each -> each.contains(words))
          .toList();
    }
  }

  private LocalShard shard(String node) {
    return (LocalShard) Layouts.shards(points(node)).get(0);
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }
}
