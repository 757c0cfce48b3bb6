package io.vicinal.cluster.upgrade;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.peer.VersionMessage;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ForwardingLog;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.snapshot.ShardedSnapshots;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.KeyLimits;
import io.vicinal.core.access.Role;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.protocol.transaction.WriterSelection;
import io.vicinal.testkit.Pages;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of which one node knows no request that came after format version 8. */
class RollingUpgradeIT {
  private static final TransactionId DESCRIBED =
      new TransactionId("described", 1, Map.of("k", "v"));

  private final AtomicInteger largestEntry = new AtomicInteger();
  private volatile String old = "c";

  @Test
  void usesANewVersionWhenTheLastNodeHasItAndKeepsItWhileOneIsDown(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(
            folder,
            SimulatedDatabase.OPTIONS,
            0,
            List.of("a", "b", "c"),
            (node, logs) -> new MeasuredLogs(node.equals(old) ? new OldRelease(logs) : logs))) {
      ShardedDatabase database = cluster.node("a");
      ShardedCollection points = database.createCollection(Points.spec(2));
      points.upsert(Points.points(0, 10));
      assertThat(points.createSnapshot("mixed", Optional.empty()).records()).isEqualTo(10);
      assertThat(database.status().versions().agreed()).isEqualTo(8);
      assertThat(database.status().versions().nodes()).containsEntry("c", 8);
      assertRefused(
          ErrorCode.INVALID_ARGUMENT, () -> cut(points), "upgrade and start the nodes [c]");

      Aliases aliases = database.admin().aliases();
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> aliases.set("current", "points"),
          "needs format version 12");

      assertRefused(
          ErrorCode.INVALID_ARGUMENT, () -> points.staging().claim("writer"), "the nodes [c]");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> restoreNewerBackup(database),
          "backup 'points@newer' needs");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> points.deleteWhere(FilterParser.parse("n > 0")),
          "needs format version 15",
          "the nodes [c]");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> points.deleteWhere(FilterParser.parse("n > 0 AND n > 50 IS NOT TRUE")),
          "needs format version 16");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> points.merge(Points.points(0, 10)),
          "a merge",
          "needs format version 16");
      assertPurgesWait(database);
      assertCommitsHaveOnlyNumbers(points);
      assertDeletingWritersWaits(database);

      assertAttributesWait(database);
      assertKeyLimitsWait(database.apiKeys());
      assertDeletesHaveRoomForVectors(database);

      cluster.stop("c");
      old = "";
      cluster.start("c");
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> database.status().versions().agreed() == Feature.NEWEST_VERSION);
      cluster.awaitCaughtUp("c");
      cluster.stop("b");

      points.commit(DESCRIBED, List.of());
      assertThat(cluster.node("c").collection("points").lastCommit("described").properties())
          .isEqualTo(DESCRIBED.properties());
      aliases.set("current", "points");
      assertThat(cluster.node("c").admin().aliases().resolve("current")).isEqualTo("points");
      assertThat(cut(points).records()).isEqualTo(10);
      assertThat(Points.all(cluster.node("c").collection("points@mixed"))).hasSize(10);
    }
  }

  @Test
  @Tag("slow") // It commits 4,096 times on three nodes.
  void keepsTheLimitOfWritersUntilTheUpgradeAndARefusedCommitStaysRefused(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(
            folder,
            SimulatedDatabase.OPTIONS,
            0,
            List.of("a", "b", "c"),
            (node, logs) -> node.equals(old) ? new OldRelease(logs) : logs)) {
      ShardedCollection points = cluster.node("a").createCollection(Points.spec(1));
      for (int i = 0; i < TransactionId.MAX_WRITERS; i++) {
        points.commit(new TransactionId("w" + i, 1), List.of());
      }
      cluster.stop("c");
      cluster.awaitCaughtUp("a");
      TransactionId refused = new TransactionId("refused", 1);
      assertRefused(
          ErrorCode.TOO_LARGE, () -> points.commit(refused, Points.upserts(0, 9, 0)), "4096");

      old = "";
      cluster.start("c");
      for (String node : List.of("a", "b", "c")) {
        await()
            .atMost(TestCluster.PATIENCE)
            .until(() -> cluster.node(node).status().versions().agreed() == Feature.NEWEST_VERSION);
      }
      points.commit(new TransactionId("accepted", 1), Points.upserts(0, 3, 0));

      ShardedCollection upgraded = cluster.node("c").collection("points");
      assertThat(upgraded.lastCommitted("refused")).isZero();
      assertThat(Points.all(upgraded)).hasSize(3);
    }
  }

  @Test
  void addsColumnsAsTheLastReleaseDoesAndRefusesOtherChanges(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(
            folder,
            SimulatedDatabase.OPTIONS,
            0,
            List.of("a", "b", "c"),
            (node, logs) -> new Version15(logs))) {
      ShardedDatabase database = cluster.node("a");
      await().atMost(TestCluster.PATIENCE).until(() -> database.status().versions().agreed() == 15);
      ShardedCollection before = database.createCollection(Points.spec(1));
      before.upsert(Points.points(0, 3));

      VectorCollection points =
          database.updateSchema("points", List.of(new SchemaChange.Add(Points.TAGS.get(0))));
      points.upsert(List.of(Points.tagged(3)));

      assertThat(points.schemaId()).isZero();
      assertThat(Points.all(before).values()).hasSize(4).contains(Points.tagged(3));
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database.updateSchema("points", List.of(new SchemaChange.Drop("n"))),
          "needs format version 16");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database.renameCollection("points", "places"),
          "needs format version 16");
      assertCommitsHaveOnlyNumbers(before);
      assertDeletesHaveNoVersion(database);
      assertDocumentsAreNotReplaced(database);
      assertTextsAreNotIndexed(database);
      assertNoDropLosesWhatIsToBeRetained(database);
    }
  }

  @Test
  void pagesAndCountsTheShardsOfAnOldNode(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(
            folder,
            SimulatedDatabase.OPTIONS,
            1,
            List.of("a", "b", "c"),
            (node, logs) -> node.equals(old) ? new OldRelease(logs) : logs)) {
      ShardedCollection points = cluster.node("a").createCollection(Points.spec(3));
      points.upsert(Points.points(0, 30));

      assertThat(Pages.all(points, PageRequest.first(7))).isEqualTo(Points.points(0, 30));
      assertThat(points.count(Optional.of(FilterParser.parse("n >= 100")))).isEqualTo(20);
    }
  }

  /** Otherwise the old node would make that room when the delete can no longer be refused. */
  private void assertDeletesHaveRoomForVectors(ShardedDatabase database) {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("v", 1024, Metric.DOT)), List.of());
    ShardedCollection wide = database.createCollection(new CollectionSpec("wide", schema, 1));
    List<Mutation> deletes =
        IntStream.range(0, 100)
            .<Mutation>mapToObj(id -> new Mutation.Delete(RecordId.of(id)))
            .toList();

    wide.write(deletes);

    assertThat(largestEntry.get()).isGreaterThan(100 * 1024 * Float.BYTES);
  }

  /** The old node would take an expiring key for a permanent one. */
  private static void assertKeyLimitsWait(ApiKeys keys) {
    List<String> all = List.of(ApiKey.ALL);
    KeyLimits limits = KeyLimits.NONE.expiringIn(Duration.ofDays(1), Instant.now());
    keys.create("operator", Role.ADMIN, all);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> keys.create("guest", Role.READ, all, limits),
        "the nodes [c]");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> keys.rotate("operator", Duration.ZERO, same -> same),
        "the nodes [c]");
  }

  /** Neither the entry nor segments that lack attributes may reach the old node. */
  private static void assertAttributesWait(ShardedDatabase target) {
    String why = "needs format version 14";
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> target.addAttributes("points", Points.TAGS), why);
    try (ShardedDatabase source =
            SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());
        BackupStore store =
            BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      source.createCollection(Points.spec(1)).upsert(Points.points(0, 3));
      source.addAttributes("points", Points.TAGS).createSnapshot("wider", Optional.empty());
      source.backUp("points@wider", store);
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () ->
              target.restoreBackup(store, "points@wider", "copy", RestoreOptions.of(Existing.KEPT)),
          "needs format version 16");
    }
  }

  private static void restoreNewerBackup(ShardedDatabase target) {
    try (ShardedDatabase source =
            SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());
        BackupStore store =
            BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      source.createCollection(Points.spec(1)).staging().claim("writer");
      source.clusterBackups(store).create("newer");
      target.restoreBackup(store, "points@newer", "copy", RestoreOptions.of(Existing.KEPT));
    }
  }

  private static Snapshot cut(ShardedCollection points) {
    return ShardedSnapshots.createTogether(
            List.of(Layouts.of(points).snapshots()), "cut", Optional.empty())
        .get(0);
  }

  private final class MeasuredLogs extends ForwardingLogs {
    MeasuredLogs(ReplicatedLogs logs) {
      super(logs);
    }

    @Override
    public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
      return new ForwardingLog(super.open(group, machine)) {
        @Override
        public CompletableFuture<Applied> submit(ByteBuffer entry) {
          largestEntry.accumulateAndGet(entry.remaining(), Math::max);
          return super.submit(entry);
        }
      };
    }
  }

  private static final class OldRelease extends ForwardingLogs {
    OldRelease(ReplicatedLogs logs) {
      super(logs);
    }

    @Override
    public Peers peers() {
      return (node, request) -> (isNew(request) ? Peers.NONE : super.peers()).ask(node, request);
    }

    @Override
    public void answer(PeerHandler handler) {
      super.answer(request -> handler.answer(isNew(request) ? ByteBuffer.allocate(0) : request));
    }

    private static boolean isNew(ByteBuffer request) {
      return PeerRequest.decode(request).kind().compareTo(PeerRequest.Kind.COMMIT) > 0
          || Pattern.compile("(?i)\"(scan.?ordered|count)\"")
              .matcher(StandardCharsets.ISO_8859_1.decode(request.duplicate()))
              .find();
    }
  }

  /**
   * Has a node hear that the others support no later version than release 0.2.0 does. It hears that
   * both from their answers and from their questions.
   */
  private static final class Version15 extends ForwardingLogs {
    Version15(ReplicatedLogs logs) {
      super(logs);
    }

    @Override
    public Peers peers() {
      return (node, request) ->
          isVersions(request)
              ? super.peers().ask(node, loweredQuestion(request)).thenApply(Version15::lowered)
              : super.peers().ask(node, request);
    }

    private static ByteBuffer loweredQuestion(ByteBuffer request) {
      PeerRequest asked = PeerRequest.decode(request);
      return new PeerRequest(asked.kind(), asked.group(), lowered(asked.body())).encode();
    }

    private static boolean isVersions(ByteBuffer request) {
      return PeerRequest.decode(request).kind() == PeerRequest.Kind.VERSIONS;
    }

    private static ByteBuffer lowered(ByteBuffer message) {
      VersionMessage said = VersionMessage.decode(message);
      return new VersionMessage(said.node(), 15, said.promised(), said.agreed(), said.members())
          .encode();
    }
  }

  private static void assertDeletingWritersWaits(ShardedDatabase database) {
    database
        .createCollection(Points.spec(1).named("single"))
        .commit(new TransactionId("finished", 1), List.of());
    WriterSelection finished = new WriterSelection(List.of("finished"), List.of());
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.admin().deleteWriters("single", finished),
        "needs format version 17");
  }

  private static void assertCommitsHaveOnlyNumbers(ShardedCollection points) {
    assertThat(points.keepsCommitProperties()).isFalse();
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> points.commit(DESCRIBED, List.of()),
        "needs format version");
    assertThat(points.lastCommit("described")).isEqualTo(CommitSummary.NONE);
  }

  private static void assertDeletesHaveNoVersion(ShardedDatabase database) {
    CollectionSchema schema =
        Points.SCHEMA.withVersionField("n").withTombstoneRetention(Duration.ofDays(1));
    ShardedCollection versioned = database.createCollection(CollectionSpec.of("versioned", schema));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> versioned.write(List.of(Mutation.Delete.at(RecordId.of(1), 3))),
        "a delete with a version",
        "needs format version 16");
    database.dropCollection("versioned");
  }

  private static void assertPurgesWait(ShardedDatabase database) {
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.admin().purges().purge("points", new Progress()),
        "a purge",
        "needs format version 16");
  }

  private static void assertDocumentsAreNotReplaced(ShardedDatabase database) {
    CollectionSchema schema =
        CollectionSchema.ofTable(
                List.of(
                    new Attribute("doc", ScalarType.STRING),
                    new Attribute("chunk", ScalarType.INT32),
                    Points.SCHEMA.vectorFields().get(0)),
                List.of("doc", "chunk"))
            .withPartitionKey("doc");
    ShardedCollection chunks = database.createCollection(CollectionSpec.of("chunks", schema));
    List<Mutation> removal = List.of(Mutation.Replace.remove(schema.key().id(List.of("a", 0))));
    List<Runnable> writes =
        List.of(
            () -> chunks.write(removal),
            () -> chunks.commit(new TransactionId("writer", 1), removal),
            () -> chunks.staging().stage(removal, Duration.ofMinutes(1)));
    for (Runnable write : writes) {
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          write::run,
          "a replacement of a document",
          "needs format version 16");
    }
  }

  /** Without a text index, no write can have a MATCH in its guard. */
  private static void assertTextsAreNotIndexed(ShardedDatabase database) {
    CollectionSchema plain =
        Points.SCHEMA.withAttributes(List.of(new Attribute("body", ScalarType.STRING)));
    CollectionSchema indexed = plain.withTextField(TextField.of("body", TextAnalyzer.ENGLISH));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.createCollection(CollectionSpec.of("texts", indexed)),
        "needs format version 16");
    database.createCollection(CollectionSpec.of("texts", plain));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.alterCollection("texts", any -> indexed),
        "needs format version 16");
  }

  private static void assertNoDropLosesWhatIsToBeRetained(ShardedDatabase database) {
    database.collection("points").createSnapshot("kept", Optional.empty());
    database.restoreCollection("points@kept", "copy", Existing.KEPT);
    database.dropCollection("copy");
    database.admin().retainDropped(Duration.ofHours(1));

    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.dropCollection("points"),
        "data.drop-retention needs format version 16",
        "with purge");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.restoreCollection("points@kept", "points", Existing.REPLACED),
        "needs format version 16");
    database.dropCollectionPermanently("points");
    assertThat(database.collectionNames()).doesNotContain("points", "copy");
  }
}
