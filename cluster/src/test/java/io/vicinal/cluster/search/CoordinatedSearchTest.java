package io.vicinal.cluster.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.ShardReport;
import io.vicinal.api.StagedPart;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.Step;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Cache, choice of shards and time limits, on one node. */
class CoordinatedSearchTest {
  private static final int CACHE_BYTES = 64 << 10;
  private static final SearchRequest NEAR = near(0);

  private final ShardedDatabase database =
      SimulatedDatabase.open(
          SimulatedDatabase.OPTIONS.withSearchCache(CACHE_BYTES), SimulatedReplicatedLogs.create());
  private final ShardedCollection points = filled(0);

  private static SearchRequest near(float x) {
    return SearchRequest.nearest("v", DenseVector.of(x, 0), 3)
        .in(SearchMode.EXACT)
        .returning(Projection.ATTRIBUTES);
  }

  private ShardedCollection filled(int from) {
    ShardedCollection created = database.createCollection(Points.spec(2));
    created.upsert(Points.points(from, from + 400));
    return created.reading(ReadOptions.DEFAULT);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private static List<ShardOutcome> outcomes(SearchResult result) {
    return result.statistics().read().orElseThrow().shards().stream()
        .map(ShardReport::outcome)
        .toList();
  }

  private static List<VectorRecord> records(SearchResult result) {
    return result.neighbors().stream().map(Neighbor::record).toList();
  }

  private static SearchResult third(VectorCollection collection, SearchRequest request) {
    collection.search(request);
    collection.search(request);
    return collection.search(request);
  }

  @Test
  void keepsWhatComesAgainUntilItsShardIsWrittenTo() {
    SearchResult first = points.search(NEAR);
    assertThat(database.status().cacheUse().bytes()).isZero();
    SearchResult again = third(points, NEAR);
    assertThat(outcomes(again)).containsOnly(ShardOutcome.CACHED);
    assertThat(again.neighbors()).isEqualTo(first.neighbors());
    assertThat(again.statistics().distanceComputations()).isZero();
    assertThat(outcomes(points.reading(ReadOptions.DEFAULT.withoutCache()).search(NEAR)))
        .containsOnly(ShardOutcome.SEARCHED);
    SearchResult explained = points.search(NEAR.explain());
    assertThat(outcomes(explained)).containsOnly(ShardOutcome.CACHED);
    assertThat(explained.statistics().explanation().orElseThrow().segments()).hasSize(2);

    points.delete(List.of(RecordId.of(0)));
    SearchResult after = points.search(NEAR);
    assertThat(outcomes(after))
        .containsExactlyInAnyOrder(ShardOutcome.CACHED, ShardOutcome.SEARCHED);
    assertThat(records(after).get(0).id()).isEqualTo(RecordId.of(1));
  }

  @Test
  void anotherCollectionOfTheSameNameAndPositionHasItsOwnAnswers() {
    third(points, NEAR);
    database.dropCollection("points");
    assertThat(database.status().cacheUse().bytes()).isZero();
    assertThatThrownBy(() -> points.search(NEAR)).hasMessageContaining("dropped");

    assertThat(records(filled(1000).search(NEAR)).get(0).id()).isEqualTo(RecordId.of(1000));
  }

  @Test
  void snapshotsAndRestoredCollectionsHaveTheirOwnAnswers() {
    List<Neighbor> before = points.search(NEAR).neighbors();
    points.createSnapshot("before", Optional.empty());
    points.delete(List.of(RecordId.of(0)));
    assertThat(third(points, NEAR).neighbors()).isNotEqualTo(before);

    assertThat(third(database.collection("points@before"), NEAR).neighbors()).isEqualTo(before);
    assertThat(
            database
                .restoreCollection("points@before", "points", Existing.REPLACED)
                .search(NEAR)
                .neighbors())
        .isEqualTo(before);
  }

  @Test
  void showsEachWriteAtOnceWhileAnotherThreadFillsTheCache() {
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> other =
        CompletableFuture.runAsync(() -> {
          while (!done.get()) {
            points.search(NEAR);
          }
        });
    try {
      for (long n = 0; n < 100; n++) {
        points.upsert(List.of(Points.point(0, n)));
        for (int i = 0; i < 3; i++) {
          assertThat(records(points.search(NEAR)).get(0).attributes()).containsEntry("n", n);
        }
      }
    } finally {
      done.set(true);
      other.join();
    }
    assertThat(database.status().cacheUse().hits()).isPositive();
  }

  @Test
  void cachedAndPartialSearchesSeeTransactionsWhole() {
    SearchRequest all = NEAR.withK(6);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          for (long n = 1; n <= 30; n++) {
            commit(n);
          }
        });
    for (int i = 0; !writer.isDone(); i++) {
      ReadOptions options =
          i % 2 == 0 ? ReadOptions.DEFAULT : ReadOptions.DEFAULT.allowingPartial();
      // Six values before the first commit, and one after each.
      assertThat(
              records(points.reading(options).search(all)).stream()
                  .map(VectorRecord::attributes)
                  .distinct()
                  .count())
          .isIn(1L, 6L);
    }
    writer.join();
    assertThat(outcomes(third(points, NEAR))).containsOnly(ShardOutcome.CACHED);
    commit(31);
    assertThat(records(points.search(NEAR)))
        .map(VectorRecord::attributes)
        .containsOnly(Map.of("n", -31L));
  }

  @Test
  void aPartialSearchDoesNotLeaveOutAShardThatIsStillApplyingACommit() {
    List<Neighbor> before = points.search(NEAR).neighbors();
    StagedPart part = points.staging().stage(Points.upserts(0, 6, -1), Duration.ofHours(1));
    CommitDecision decision =
        new CommitDecision(1, CommitDecision.Action.APPEND, List.of(part.id()));
    Layouts.shards(points).get(0).writer().step(new Step.Apply(List.of(decision))).join();

    SearchResult result = points.reading(ReadOptions.DEFAULT.allowingPartial()).search(NEAR);

    assertThat(outcomes(result)).doesNotContain(ShardOutcome.MISSING);
    assertThat(result.neighbors()).isEqualTo(before);
  }

  @Test
  void whatWasLastHeardOfAMissingShardHidesNoCommitOfTheOthers() {
    commit(1);
    SearchCoordinator coordinator =
        new SearchCoordinator(
            points.spec(),
            Layouts.of(points).schemas().current(),
            List.of(Layouts.shards(points).get(0), lostBeforeAnyCommit()),
            Optional.empty(),
            Optional.of(ReadOptions.DEFAULT.allowingPartial()),
            Runnable::run);

    SearchResult result = coordinator.searchAll(List.of(NEAR)).get(0);

    assertThat(outcomes(result)).endsWith(ShardOutcome.MISSING);
    assertThat(records(result).get(0).attributes()).containsEntry("n", -1L);
  }

  /** A shard elsewhere, of which every call fails that needs a message. */
  private static ShardAccess lostBeforeAnyCommit() {
    return (ShardAccess)
        Proxy.newProxyInstance(
            ShardAccess.class.getClassLoader(),
            new Class<?>[] {ShardAccess.class},
            (shard, method, arguments) ->
                switch (method.getName()) {
                  case "reach" -> CompletableFuture.completedFuture(null);
                  case "commits" -> new CommitRange(0, 0, 0);
                  default -> throw CloseReason.CLOSED.error("shard 1");
                });
  }

  private void commit(long n) {
    points.commit(
        new TransactionId("writer", n),
        IntStream.range(0, 6)
            .<Mutation>mapToObj(id -> new Mutation.Upsert(Points.point(id, -n)))
            .toList());
  }

  @Test
  void staysWithinItsBytesAndKeepsNothingCheapOrLarge() {
    third(points, NEAR.where(FilterParser.parse("n < 50")));
    third(points, NEAR.withK(15));
    assertThat(database.status().cacheUse().bytes()).isZero();

    for (int x = 0; x < 50; x++) {
      third(points, near(x));
    }
    assertThat(database.status().cacheUse().bytes())
        .isBetween(CACHE_BYTES / 2L, (long) CACHE_BYTES);
    assertThat(database.status().cacheUse().evictions()).isPositive();
  }

  @Test
  void skipsOnlyShardsThatTheIdsOfAFilterRuleOut() {
    assertThat(outcomes(points.search(NEAR.where(FilterParser.parse("id = 7 AND n > 0")))))
        .containsExactlyInAnyOrder(ShardOutcome.SKIPPED, ShardOutcome.SEARCHED);
    Map.of(
            "id = 7",
            1,
            "id IN (1, 2, 3) OR id = 4",
            4,
            "id = 7 OR n < 50",
            6,
            "NOT id = 7",
            399,
            "id <= 7",
            8)
        .forEach((filter, count) ->
            assertThat(points.search(NEAR.withK(400).where(FilterParser.parse(filter))).neighbors())
                .as(filter)
                .hasSize(count));
  }

  /** Of each search, the second shard that is handed to a thread never gets one. */
  private SearchResult stalled(ReadOptions options, SearchRequest request) {
    AtomicInteger handed = new AtomicInteger();
    return new SearchCoordinator(
            points.spec(),
            Layouts.of(points).schemas().current(),
            Layouts.shards(points),
            Optional.empty(),
            Optional.of(options.withShardTimeout(Duration.ofMillis(1))),
            task -> {
              if (handed.incrementAndGet() != 2) {
                task.run();
              }
            })
        .searchAll(List.of(request))
        .get(0);
  }

  @Test
  void aShardThatTimesOutFailsTheSearchUnlessItMayBePartial() {
    assertThatThrownBy(() -> stalled(ReadOptions.DEFAULT, NEAR))
        .isInstanceOf(VicinalException.class)
        .hasMessage("collection 'points', shard 1 did not respond within 1 ms");

    ReadOptions partial = ReadOptions.DEFAULT.allowingPartial();
    for (SearchRequest request : List.of(NEAR, NEAR, NEAR, NEAR.groupBy("n", 2).explain())) {
      SearchResult result = stalled(partial, request);
      assertThat(result.statistics().read().orElseThrow().missing()).containsExactly(1);
      assertThat(records(result))
          .hasSize(3)
          .allMatch(record -> Placement.shard(record.id(), 2) == 0);
    }
    assertThat(records(points.search(NEAR)))
        .extracting(VectorRecord::id)
        .containsExactly(RecordId.of(0), RecordId.of(1), RecordId.of(2));
    assertThatThrownBy(() -> stalled(partial, NEAR.where(FilterParser.parse("nope = 1"))))
        .hasMessageContaining("nope");
  }
}
