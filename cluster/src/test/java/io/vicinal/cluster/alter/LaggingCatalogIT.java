package io.vicinal.cluster.alter;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.testkit.Refusal.assertRefused;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.Step;
import io.vicinal.testkit.FullRunSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes whose shard is ahead of their catalog. */
class LaggingCatalogIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final int METADATA = 0;
  private static final int SHARD = 1;

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final Path folder;
  private final TestCluster cluster;
  private volatile Set<String> lagging = Set.of();
  private volatile EntryType held = EntryType.DROP_COLLECTION;

  /** Answers only the heartbeats of other nodes, so it keeps leading its logs. */
  private volatile String unreachable = "";

  /** Fails to apply the entries of the held type. */
  private volatile String breaking = "";

  /** Cannot open the shard. */
  private volatile String failing = "";

  LaggingCatalogIT(@TempDir Path folder) {
    this.folder = folder;
    this.cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS, 0, NODES, HeldCatalog::new);
  }

  @BeforeEach
  void fill() {
    for (String node : NODES) {
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.node(node).status().versions().agreed() == Feature.NEWEST_VERSION);
      cluster.node(node).admin().retainDropped(Duration.ofHours(1));
    }
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 3));
    NODES.forEach(node -> points(node).awaitLatest());
  }

  @AfterEach
  void stop() {
    release();
    cluster.close();
  }

  @Test
  void appliesAWriteOnlyOnceItKnowsItsSchema() {
    String follower = follower();
    ShardedCollection stale = points(follower);
    held = EntryType.ALTER_COLLECTION;
    lagging = Set.of(follower);

    VectorCollection points =
        catalogLeader().updateSchema("points", List.of(new SchemaChange.Rename("n", "m")));
    long written =
        points.upsert(List.of(Points.point(3).withAttributes(Map.of("m", 30L)))).sequenceNumber();
    await()
        .atMost(PATIENCE)
        .until(() -> cluster.node(follower).status().logs().get(SHARD).committed() >= written);
    assertThat(Points.all(stale)).hasSize(3);

    release();
    stale.awaitLatest();
    assertThat(Points.all(stale).values()).containsExactlyElementsOf(Points.points(0, 4));
    assertThat(stale.atSchema(1).count(Optional.of(FilterParser.parse("m >= 20")))).isEqualTo(2);
  }

  @Test
  @Tag("slow") // The drop waits for the lagging node, as in all that follow.
  void writesNothingToACollectionThatIsOnlyRetained() {
    String follower = follower();
    ShardedCollection stale = points(follower);
    lagging = Set.of(follower);

    catalogLeader().dropCollection("points");

    assertUnconfirmed(stale);
    ShardAccess shard = shard(follower);
    assertRefused(
        ErrorCode.SHARD_FROZEN,
        () -> FutureValue.of(shard.writer().step(new Step.Append(List.of()))));
    assertRefused(ErrorCode.SHARD_FROZEN, () -> shard.latest().run());
    release();
    assertThat(
            catalogLeader()
                .undropCollection("points")
                .get(List.of(RecordId.of(2), RecordId.of(3)), Projection.ALL))
        .containsExactly(Points.point(2));
  }

  @Test
  void aLeaderThatMissesTheDropAcknowledgesNothing() {
    assertLaggingLeaderAcknowledgesNothing(false);
  }

  @Test
  @Tag("slow")
  void aLeaderThatMissesTheReplacementAcknowledgesNothing() {
    assertLaggingLeaderAcknowledgesNothing(true);
  }

  @Test
  // aLeaderThatMissesTheDropAcknowledgesNothing has a leader that lags, and DroppedCollectionsTest
  // the undrop.
  @Tag("slow")
  void aWriteWaitsForALeaderThatMissesTheUndrop() {
    String behind = separateShardLeader();
    LocalShard shard = shard(behind);
    catalogLeader().dropCollection("points");
    await().atMost(PATIENCE).until(() -> cluster.node(behind).collectionNames().isEmpty());
    held = EntryType.RENAME_COLLECTION;
    lagging = Set.of(behind);

    ShardedCollection back =
        catalogLeader().undropCollection("points", OptionalLong.empty(), "back");
    CompletableFuture<?> write = CompletableFuture.runAsync(() -> back.upsert(Points.points(3, 4)));

    PeerRequest forwarded =
        new PeerRequest(PeerRequest.Kind.WRITE_ALL, shard.group(), ByteBuffer.allocate(0));
    assertRefused(ErrorCode.SHARD_FROZEN, () -> FutureValue.of(shard.answer(forwarded)));
    release();
    FutureValue.of(write);
    assertThat(Points.all(back).values()).containsExactlyElementsOf(Points.points(0, 4));
  }

  @ParameterizedTest
  @EnumSource(names = "ALTER_COLLECTION")
  @FullRunSource({"CREATE_COLLECTION", "RENAME_COLLECTION"})
  @Tag("slow") // It starts a cluster for each case, to check the error after a rare failure.
  void aChangeThatOnlyItsOwnNodeFailsToApplyIsNotReportedAsRefused(EntryType change) {
    ShardedDatabase sound = catalogLeader();
    held = change;
    breaking = follower();
    ShardedDatabase broken = cluster.node(breaking);

    assertRefused(
        ErrorCode.UNKNOWN_OUTCOME,
        () -> {
          switch (change) {
            case CREATE_COLLECTION -> broken.createCollection(Points.spec(1).named("green"));
            case RENAME_COLLECTION -> broken.renameCollection("points", "green");
            default -> broken.updateSchema("points", List.of(new SchemaChange.Rename("n", "m")));
          }
        },
        "need not be repeated, but node '" + breaking + "'");

    await()
        .atMost(PATIENCE)
        .until(() ->
            change == EntryType.ALTER_COLLECTION
                ? sound.collection("points").schemaId() == 1
                : sound.collectionNames().contains("green"));
  }

  private void assertLaggingLeaderAcknowledgesNothing(boolean replaces) {
    points("a").createSnapshot("monday", Optional.empty());
    // It would keep a split from freezing the shard.
    points("a").staging().stage(List.of(new Mutation.Upsert(Points.point(9))), Duration.ofHours(1));
    String behind = separateShardLeader();
    ShardedCollection stale = points(behind);
    held = replaces ? EntryType.CREATE_COLLECTION : EntryType.DROP_COLLECTION;
    lagging = Set.of(behind);

    if (replaces) {
      catalogLeader().restoreCollection("points@monday", "points", Existing.REPLACED);
    } else {
      catalogLeader().dropCollection("points");
    }

    CompletableFuture<?> write =
        CompletableFuture.runAsync(() -> stale.upsert(Points.points(3, 4)));
    assertFenced(shard(behind));
    // The leader gets the drop and the undrop at once.
    ShardedCollection back =
        catalogLeader().undropCollection("points", OptionalLong.empty(), "back");
    release();
    assertRefused(
        replaces ? ErrorCode.UNAVAILABLE : ErrorCode.UNKNOWN_COLLECTION,
        () -> FutureValue.of(write));
    back.upsert(Points.points(4, 5));
    assertThat(Points.all(back).values())
        .containsExactly(Points.point(0), Points.point(1), Points.point(2), Points.point(4));
  }

  @Test
  @Tag("slow")
  void aNodeThatCannotOpenTheCollectionFencesItToo() {
    String dropping = follower();
    failing = dropping;
    cluster.stop(dropping);
    cluster.start(dropping);
    cluster.node(dropping).admin().retainDropped(Duration.ofHours(1));
    assertThatThrownBy(() -> points(dropping)).hasMessageContaining("out of order");
    String behind = separateShardLeader();
    LocalShard shard = shard(behind);
    lagging = Set.of(behind);

    cluster.node(dropping).dropCollection("points");

    assertFenced(shard);
    release();
    await().atMost(PATIENCE).until(shard.frozen()::isThawed);
  }

  @Test
  @Tag("slow")
  void aDropThatCannotFenceAShardIsNoSuccess() {
    String behind = separateShardLeader();
    lagging = Set.of(behind);
    unreachable = behind;

    assertThatThrownBy(() -> catalogLeader().dropCollection("points"))
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME))
        .hasMessageContainingAll("'points'", "nodes [" + behind + "]", "shards [0]");

    assertUnconfirmed(points(behind));
    long first = catalogLeader().droppedCollections().get(0).id();

    // A later success for that name covers the earlier collection too.
    unreachable = "";
    catalogLeader().createCollection(Points.spec(1));
    catalogLeader().dropCollection("points");
    assertFenced(shard(behind));

    release();
    catalogLeader().undropCollection("points", OptionalLong.of(first), "points");
    ShardedCollection back = points(leader(METADATA));
    back.awaitLatest();
    assertThat(Points.all(back).values()).containsExactlyElementsOf(Points.points(0, 3));
  }

  @Test
  @Tag("slow")
  void aFencedShardIsRepairedAndDeleted() throws IOException {
    String damaged = follower();
    String behind =
        NODES.stream()
            .filter(not(Set.of(damaged, leader(METADATA))::contains))
            .findAny()
            .orElseThrow();
    shard(damaged).flush();
    lagging = Set.of(behind);
    catalogLeader().dropCollection("points");

    cluster.stop(damaged);
    try (Stream<Path> files = Files.walk(folder.resolve(damaged))) {
      Files.delete(files.filter(file -> file.endsWith("rows.arrow")).findAny().orElseThrow());
    }
    cluster.start(damaged);

    ShardedDatabase repaired = cluster.node(damaged);
    await()
        .atMost(PATIENCE)
        .until(() ->
            repaired.status().repairs() == 1 && repaired.status().damagedReplicas().isEmpty());
    assertThat(shard(behind).frozen().fences()).hasSize(1);
    repaired.deleteDroppedCollection("points", repaired.droppedCollections().get(0).id());
    release();
    await().atMost(PATIENCE).until(() -> NODES.stream().noneMatch(cluster::hasShardFiles));
  }

  /** The write was acknowledged, and went to the collection that had been renamed away. */
  @Test
  void aNodeThatMissesARenameAndItsRevocationOnlySearchesTheFormerCollection() {
    catalogLeader().createCollection(Points.spec(1).named("green"));
    String behind = follower();
    points(behind).awaitLatest();
    held = EntryType.RENAME_COLLECTION;
    lagging = Set.of(behind);
    unreachable = behind;
    catalogLeader().renameCollection("points", "old");
    catalogLeader().renameCollection("green", "points");

    assertOnlySearchesUntilReleased(behind);

    points(behind).upsert(Points.points(3, 4));
    assertThat(Points.all(points(behind)).values()).containsExactly(Points.point(3));
    assertThat(impatient(catalogLeader().collection("old"), PATIENCE).count(Optional.empty()))
        .isEqualTo(3);
  }

  @Test
  @Tag("slow") // The test of a missed rename checks the same lease on names.
  void aNodeThatMissesTheSwitchOfAnAliasOnlySearchesTheFormerCollection() {
    catalogLeader().createCollection(Points.spec(1).named("green"));
    catalogLeader().admin().aliases().set("live", "points");
    String behind = follower();
    Aliases aliases = cluster.node(behind).admin().aliases();
    assertThat(aliases.resolveLatest("live")).isEqualTo("points");
    points(behind).awaitLatest();
    held = EntryType.SET_ALIAS;
    lagging = Set.of(behind);
    catalogLeader().admin().aliases().set("live", "green");
    assertThat(aliases.resolve("live")).isEqualTo("points");

    assertOnlySearchesUntilReleased(behind);

    assertThat(aliases.resolve("live")).isEqualTo("green");
  }

  @Test
  @Tag("slow") // The test of a missed rename checks the same lease on names.
  void aNodeThatMissesTheDropOfAnExternalCollectionOnlySearchesIt() {
    ExternalEntry lake = new AttachmentEntry(new UUID(1, 2), "lake", "file:/lake");
    catalogLeader().externals().create(lake);
    String behind = follower();
    cluster.node(behind).admin().aliases().resolveLatest("lake");
    ExternalCollections stale = cluster.node(behind).externals();
    ReadOptions latest = ReadOptions.of(ReadLevel.LINEARIZABLE);
    stale.requireAtLevel(lake, latest);
    held = EntryType.DROP_EXTERNAL;
    lagging = Set.of(behind);

    catalogLeader().externals().drop("lake", () -> {});

    assertRefused(
        ErrorCode.UNAVAILABLE,
        () -> stale.requireAtLevel(lake, latest.withShardTimeout(Duration.ofMillis(200))),
        "Cannot confirm the name of collection 'lake'");
    stale.requireAtLevel(lake, ReadOptions.DEFAULT);
    stale.requireAtLevel(lake, ReadOptions.bounded(Duration.ofHours(1)));
    release();
    assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> stale.requireAtLevel(lake, latest));
  }

  private void assertOnlySearchesUntilReleased(String behind) {
    ShardedCollection stale = points(behind);
    assertThat(Points.all(stale)).hasSize(3);
    assertUnconfirmed(stale);
    assertThat(stale.reading(ReadOptions.bounded(Duration.ofHours(1))).count(Optional.empty()))
        .isEqualTo(3);
    release();
    for (ReadOptions fresh :
        List.of(ReadOptions.bounded(Duration.ofMillis(1)), ReadOptions.of(ReadLevel.LEADER))) {
      assertRefused(
          ErrorCode.UNAVAILABLE, () -> stale.reading(fresh).count(Optional.empty()), "was behind");
    }
    assertRefused(ErrorCode.UNAVAILABLE, () -> stale.upsert(Points.points(3, 4)), "had no effect");
  }

  private static void assertUnconfirmed(ShardedCollection stale) {
    ShardedCollection hurried = impatient(stale, Duration.ofMillis(200));
    String reason = "Cannot confirm the name";
    assertRefused(ErrorCode.UNAVAILABLE, () -> hurried.upsert(Points.points(3, 4)), reason);
    assertRefused(ErrorCode.UNAVAILABLE, hurried::staging, reason);
    assertRefused(ErrorCode.UNAVAILABLE, () -> hurried.count(Optional.empty()), reason);
    assertRefused(
        ErrorCode.UNAVAILABLE, () -> hurried.get(List.of(RecordId.of(1)), Projection.ALL), reason);
  }

  private static ShardedCollection impatient(ShardedCollection collection, Duration timeout) {
    return collection.reading(ReadOptions.of(ReadLevel.LINEARIZABLE).withShardTimeout(timeout));
  }

  @Test
  @Tag("slow")
  void aMajorityThatMissesADropWithoutRetentionAcknowledgesNothing() {
    String behind = separateShardLeader();
    lagging = Set.of(behind, follower());

    catalogLeader().dropCollectionPermanently("points");

    assertUnconfirmed(points(behind));
    release();
    await().atMost(PATIENCE).until(() -> NODES.stream().noneMatch(cluster::hasShardFiles));
  }

  private static void assertFenced(ShardAccess shard) {
    assertRefused(
        ErrorCode.SHARD_FROZEN,
        () -> FutureValue.of(shard.writer().step(new Step.Claim("loader"))));
    assertRefused(ErrorCode.SHARD_FROZEN, () -> shard.latest().run());
  }

  private void release() {
    unreachable = "";
    released.complete(null);
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  private LocalShard shard(String node) {
    return (LocalShard) Layouts.shards(points(node)).get(0);
  }

  private ShardedDatabase catalogLeader() {
    return cluster.node(leader(METADATA));
  }

  /** A node that leads neither log. */
  private String follower() {
    List<String> leaders = List.of(leader(METADATA), leader(SHARD));
    return NODES.stream().filter(not(leaders::contains)).findAny().orElseThrow();
  }

  /** The shard's leader, once that does not lead the metadata too. */
  private String separateShardLeader() {
    await()
        .atMost(PATIENCE)
        .until(() -> {
          boolean isSeparate = !leader(SHARD).equals(leader(METADATA));
          if (!isSeparate) {
            shard(leader(SHARD)).log().resign();
          }
          return isSeparate;
        });
    return leader(SHARD);
  }

  private String leader(int log) {
    ShardedDatabase any = cluster.node(failing.equals("a") ? "b" : "a");
    return await()
        .atMost(PATIENCE)
        .until(() -> any.status().logs().get(log).leader(), Optional::isPresent)
        .orElseThrow();
  }

  /** Keeps the lagging nodes from applying entries of one type until they are released. */
  private final class HeldCatalog extends ForwardingLogs {
    private final String node;

    HeldCatalog(String node, ReplicatedLogs logs) {
      super(logs);
      this.node = node;
    }

    @Override
    public void answer(PeerHandler handler) {
      super.answer(request -> {
        boolean isHeartbeat = PeerRequest.decode(request).kind() == PeerRequest.Kind.HEARTBEAT;
        return (node.equals(unreachable) && !isHeartbeat ? PeerHandler.NONE : handler)
            .answer(request);
      });
    }

    @Override
    public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
      if (node.equals(failing) && group.name().contains("points")) {
        throw new VicinalException(ErrorCode.STORAGE_FAILURE, "the disk is out of order");
      }
      return super.open(
          group,
          new ReplicatedStateMachine() {
            @Override
            public ByteBuffer apply(LogPosition position, ByteBuffer entry) {
              if (node.equals(breaking) && EntryHeader.of(entry).type() == held) {
                throw new VicinalException(ErrorCode.STORAGE_FAILURE, "the disk is out of order");
              }
              if (lagging.contains(node) && EntryHeader.of(entry).type() == held) {
                released.join();
              }
              return machine.apply(position, entry);
            }

            @Override
            public LogPosition applied() {
              return machine.applied();
            }

            @Override
            public LogPosition durable() {
              return machine.durable();
            }

            @Override
            public OptionalLong highWaterMark() {
              return machine.highWaterMark();
            }
          });
    }
  }
}
