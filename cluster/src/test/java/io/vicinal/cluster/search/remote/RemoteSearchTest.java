package io.vicinal.cluster.search.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.search.ShardedReader;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.cluster.shard.ServedShard;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.search.ShardPlan;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryLimits;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Eight shards, of which the last four are asked for through messages, with timers that the test
 * fires. One thread builds the graphs, so they are the same in every run.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemoteSearchTest {
  private static final int SHARDS = 8;
  private static final int ROWS = 36_000;
  private static final int FAR = 1_000_000;
  private static final Map<Integer, List<String>> REPLICAS =
      Map.of(4, List.of("b", "c"), 5, List.of("b", "d"), 6, List.of("b", "e"), 7, List.of("f"));
  private static final SearchRequest NEAR =
      SearchRequest.nearest("v", DenseVector.of(0.25f, 0), 10);

  private final ShardedDatabase database =
      SimulatedDatabase.openStill(FaultyDirectory.create(), SimulatedReplicatedLogs.create());
  private final DatabaseMemory memory = new DatabaseMemory("test", new RootAllocator());
  private final ShardedCollection points =
      database.createCollection(
          new CollectionSpec(
              "points",
              new CollectionSchema(
                      IdType.INT64,
                      List.of(
                          new VectorField("v", 2, Metric.EUCLIDEAN, HnswParameters.of(8, 16, 64))),
                      Points.SCHEMA.attributes())
                  .withAttributes(List.of(new Attribute("body", ScalarType.STRING)))
                  .withTextField(TextField.of("body", TextAnalyzer.ENGLISH)),
              SHARDS));
  private final List<String> asked = new ArrayList<>();
  private final List<ByteBuffer> bodies = new ArrayList<>();
  private final Set<String> down = new HashSet<>();
  private boolean upgraded;
  private boolean hedgesAtOnce;
  private MemoryBudget budget = MemoryBudget.shared();

  /** Points on a line; far out, only those that one shard gets. */
  @BeforeAll
  void fill() {
    points.upsert(LongStream.range(0, ROWS).mapToObj(id -> Points.point(id, id / 7)).toList());
    points.upsert(crowd().mapToObj(Points::point).toList());
    points.upsert(LongStream.range(ROWS - 40, ROWS).mapToObj(RemoteSearchTest::note).toList());
    points.flush();
  }

  private static VectorRecord note(long id) {
    String body = "cat ".repeat((int) (id % 3)) + "dog ".repeat((int) (id % 5));
    return Points.point(id).withAttributes(Map.of("n", id / 7, "body", body));
  }

  private static LongStream crowd() {
    return LongStream.iterate(FAR, id -> id + 1)
        .filter(id -> Placement.shard(RecordId.of(id), SHARDS) == 5)
        .limit(10);
  }

  @BeforeEach
  void heal() {
    asked.clear();
    bodies.clear();
    down.clear();
    upgraded = true;
    hedgesAtOnce = false;
    budget = MemoryBudget.shared();
  }

  @AfterAll
  void close() {
    database.close();
    memory.release();
  }

  @Test
  void asksEachPeerOnceFor256Queries() {
    assertFindsAsOneNode(batch(NEAR, 256));
    assertThat(asked).containsExactly("b SEARCH", "f SEARCH");
  }

  @Test
  void scoresTextsByTheStatisticsOfAllShardsHoweverTheyAreAsked() {
    List<SearchRequest> requests = List.of(match("cat"), NEAR, match("cat dog"));
    assertFindsAsOneNode(requests);
    assertThat(asked).containsExactly("b SEARCH", "f SEARCH", "b SEARCH", "f SEARCH");

    for (ReadOptions options :
        List.of(
            ReadOptions.DEFAULT.allowingPartial(),
            ReadOptions.DEFAULT.withShardTimeout(Duration.ofMinutes(1)))) {
      assertThat(search(requests, options))
          .map(SearchResult::neighbors)
          .noneMatch(List::isEmpty)
          .isEqualTo(requests.stream().map(each -> points.search(each).neighbors()).toList());
    }
    hedgesAtOnce = true;
    assertFindsAsOneNode(requests);
  }

  @Test
  void asksForTermStatisticsInTheFormThatReleasedNodesKnow() {
    assertFindsAsOneNode(List.of(match("cat")));
    PeerSearch.Batch text =
        ShardMessage.decode(bodies.get(0)).as(PeerSearch.class).batches().get(0);
    assertThat(text).isEqualTo(new PeerSearch.Batch(text.search(), 1, 0, null, null, 1, null));
  }

  private static SearchRequest match(String text) {
    return SearchRequest.nearest("body", MatchQuery.of(text), 10);
  }

  @Test
  void tellsTheObservedRecallOnlyToAPeerThatKnowsIt() {
    OptionalDouble recall = OptionalDouble.of(0.9);
    SearchExplanation.Width width =
        new SearchExplanation.Width(
            OptionalInt.of(20),
            recall,
            SearchExplanation.Source.FIELD,
            recall,
            recall,
            Optional.of(Instant.EPOCH));
    SearchExplanation.Plan walk =
        new SearchExplanation.Plan(
            SearchExplanation.Way.GRAPH_WALK, List.of(), Optional.of(width), Optional.empty());
    SearchExplanation.Work work = new SearchExplanation.Work(1, 1, Duration.ZERO, Duration.ZERO);
    ShardPlan plan =
        new ShardPlan(0, "walk", List.of(new SearchExplanation.Segment(0, 1, 9, 9, walk, work)));

    assertThat(PeerSearchResponse.Plan.of(plan, ProtocolVersion.EXTENSIBLE).toPlan())
        .isEqualTo(plan);
    assertThat(Json.writeString(PeerSearchResponse.Plan.of(plan, ProtocolVersion.FIRST)))
        .contains("\"recall\"")
        .doesNotContain("observed");
    assertThat(Json.writeString(PeerSearchResponse.Plan.of(plan, ProtocolVersion.SCHEMA_IDS)))
        .contains("observedRecall")
        .doesNotContain("observedAt");
  }

  @Test
  void asksEachPeerOnceThoughEachQueryHasItsOwnFilter() {
    List<SearchRequest> requests =
        IntStream.range(0, 64)
            .mapToObj(i -> NEAR.where(FilterParser.parse((i % 2 == 0 ? "n = " : "id = ") + i)))
            .toList();
    List<SearchResult> found = search(requests, ReadOptions.DEFAULT);
    for (int i = 0; i < requests.size(); i++) {
      assertThat(ids(found.get(i)))
          .containsExactly(
              i % 2 == 0 ? LongStream.range(7L * i, 7L * i + 7).toArray() : new long[] {i});
    }
    assertThat(asked).containsExactly("b SEARCH", "f SEARCH");
  }

  @Test
  void asksAgainWhereOneShardHasAllNeighbors() {
    SearchRequest crowded = NEAR.withQuery(DenseVector.of(FAR, 0));
    // The third time, the shards answer from their caches.
    for (int time = 0; time < 3; time++) {
      asked.clear();
      List<SearchResult> found = search(List.of(NEAR, crowded), ReadOptions.DEFAULT);
      assertThat(ids(found.get(0))).containsExactly(LongStream.range(0, 10).toArray());
      assertThat(ids(found.get(1))).containsExactly(crowd().toArray());
      assertThat(asked).containsExactly("b SEARCH", "f SEARCH", "b SEARCH", "f SEARCH");
    }
  }

  @Test
  void answersEveryKindOfSearchBeforeAndAfterAnUpgrade() {
    SearchRequest exact = NEAR.in(SearchMode.EXACT);
    List<SearchRequest> kinds =
        Stream.of(
                exact.offset(3).within(5),
                exact.returning(Projection.ALL),
                exact.groupBy("n", 2),
                exact.mmr(0.3, 40),
                exact.explain())
            .flatMap(kind -> batch(kind, 3).stream())
            .toList();
    upgraded = false;
    assertFindsAsOneNode(kinds);
    assertThat(asked).allMatch(request -> request.endsWith("READ_SHARD"));
    upgraded = true;
    assertFindsAsOneNode(kinds);
  }

  @Test
  void turnsToTheOtherReplicaOfEachShardWhenTheirCommonNodeIsDown() {
    down.add("b");
    assertFindsAsOneNode(batch(NEAR, 8));
    assertThat(asked).containsExactly("b SEARCH", "c SEARCH", "d SEARCH", "e SEARCH", "f SEARCH");
  }

  @Test
  void countsAShardOnceThatAnswersAHedgeToo() {
    hedgesAtOnce = true;
    assertFindsAsOneNode(batch(NEAR, 8));
    assertThat(asked).startsWith("b SEARCH", "c SEARCH", "d SEARCH");
  }

  @Test
  void waitsForASlowNodeWhoseHedgesFailAndAsksItNoSecondTime() {
    hedgesAtOnce = true;
    down.addAll(List.of("c", "d", "e"));
    assertFindsAsOneNode(batch(NEAR, 8));
    assertThat(asked).containsOnlyOnce("b SEARCH");
  }

  @Test
  void leavesOutOnlyTheShardWithoutAReplica() {
    down.addAll(List.of("b", "d"));
    assertThatThrownBy(() -> search(List.of(NEAR), ReadOptions.DEFAULT))
        .hasMessageContaining("none of the nodes [b, d]");
    SearchResult partial = search(List.of(NEAR), ReadOptions.DEFAULT.allowingPartial()).get(0);
    assertThat(partial.statistics().read().orElseThrow().missing()).containsExactly(5);
    assertThat(ids(partial))
        .containsExactly(
            LongStream.range(0, ROWS)
                .filter(id -> Placement.shard(RecordId.of(id), SHARDS) != 5)
                .limit(10)
                .toArray());
  }

  @Test
  void aPeerWithoutMemoryRefusesABatchAndKeepsNothing() {
    budget = MemoryBudget.of(MemoryLimits.ofProcess());
    try (Reservation others =
        budget.charge(MemoryPart.REQUESTS, budget.limit(MemoryPart.REQUESTS) - (128 << 10))) {
      assertThatThrownBy(() -> search(batch(NEAR, 256), ReadOptions.DEFAULT))
          .isInstanceOfSatisfying(
              VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
      assertFindsAsOneNode(batch(NEAR, 2));
      assertThat(budget.used(MemoryPart.REQUESTS)).isEqualTo(others.bytes());
    }
  }

  private void assertFindsAsOneNode(List<SearchRequest> requests) {
    assertThat(search(requests, ReadOptions.DEFAULT))
        .map(SearchResult::neighbors)
        .isEqualTo(requests.stream().map(each -> points.search(each).neighbors()).toList());
  }

  private static List<SearchRequest> batch(SearchRequest request, int queries) {
    return IntStream.range(0, queries)
        .mapToObj(i -> request.withQuery(DenseVector.of(100 * i + 0.25f, 0)))
        .toList();
  }

  private static long[] ids(SearchResult result) {
    return result.neighbors().stream()
        .mapToLong(each -> ((RecordId.Int64) each.record().id()).value())
        .toArray();
  }

  private List<SearchResult> search(List<SearchRequest> requests, ReadOptions options) {
    PeerLoads loads =
        new PeerLoads(
            () -> 0,
            nanos ->
                hedgesAtOnce ? CompletableFuture.completedFuture(true) : new CompletableFuture<>());
    Peers network = new Network();
    List<ShardAccess> shards = new ArrayList<>(Layouts.shards(points));
    REPLICAS.forEach((shard, nodes) ->
        shards.set(
            shard,
            remote(
                new RemoteShardReads(
                    new RemoteShardReads.Place("shard " + shard, new UUID(0, shard), nodes),
                    Layouts.of(points).schemas().current(),
                    network,
                    loads,
                    memory,
                    () -> 0))));
    return new ShardedReader(
            points.spec(),
            Layouts.of(points).schemas().current(),
            shards,
            0,
            Optional.empty(),
            Optional.of(options),
            Runnable::run)
        .coordinator()
        .searchAll(requests);
  }

  private static ShardAccess remote(RemoteShardReads reads) {
    return (ShardAccess)
        Proxy.newProxyInstance(
            ShardAccess.class.getClassLoader(),
            new Class<?>[] {ShardAccess.class},
            (shard, method, arguments) ->
                switch (method.getName()) {
                  case "reach" -> CompletableFuture.completedFuture(null);
                  case "commits" -> reads.commits();
                  case "reader" -> reads.reader((ReadPoint) arguments[0]);
                  case "openSearcher" -> Optional.empty();
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  /** Answers on the thread that asks. With hedges, node b answers between c and d. */
  private final class Network implements Peers {
    private final ShardRequestHandler handler =
        new ShardRequestHandler(memory, budget, Runnable::run);
    private final List<Runnable> delayed = new ArrayList<>();

    @Override
    public CompletableFuture<ByteBuffer> ask(String node, ByteBuffer bytes) {
      PeerRequest request = PeerRequest.decode(bytes);
      asked.add(node + " " + request.kind());
      bodies.add(request.body().duplicate());
      if (node.equals("d")) {
        delayed.forEach(Runnable::run);
      }
      return down.contains(node)
          ? Peers.NONE.ask(node, bytes)
          : CompletableFuture.supplyAsync(
              () -> answer(request),
              hedgesAtOnce && node.equals("b") ? delayed::add : Runnable::run);
    }

    private ByteBuffer answer(PeerRequest request) {
      return request.kind() == PeerRequest.Kind.SEARCH
          ? handler.search(request.body(), (group, entry) -> shard(group))
          : handler.answer(request.body(), entry -> shard(request.group()));
    }

    private ServedShard shard(UUID group) {
      return (ServedShard) Layouts.shards(points).get((int) group.getLeastSignificantBits());
    }

    @Override
    public FeatureGate features() {
      return feature -> upgraded || feature.version() < Feature.BATCH_SEARCH.version();
    }
  }
}
