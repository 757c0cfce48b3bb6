package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, each of which coordinates writes to shards that mostly others have. */
@Tag("slow") // PartitionKeyTest has the same model, and moves with their locks, on one node.
class PartitionKeyIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final int POINTS = 6;

  @Test
  void agreesWithAnExactDatabaseThroughAnyNode(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS, 1)) {
      Seed.ofRun()
          .run(random ->
              new PartitionModel(
                      () -> cluster.node(NODES.get(random.nextInt(3))), () -> {}, folder, random)
                  .run(PartitionModel.schema(ScalarType.STRING, "id"), 3, Set.of(), 5));
    }
  }

  @Test
  void concurrentMovesNeitherLoseAnUpdateNorDoubleARecord(@TempDir Path folder) {
    race(folder, 1, 4, cluster -> {});
  }

  @Test
  void norDoTheyDuringSnapshotsAndASplit(@TempDir Path folder) {
    race(
        folder,
        0,
        40,
        cluster -> {
          for (int i = 0; i < 3; i++) {
            cluster.node("a").collection("points").createSnapshot("s" + i, Optional.empty());
            assertThat(Points.all(cluster.node("a").collection("points@s" + i))).hasSize(POINTS);
          }
          cluster.node("a").admin().split("points", 6);
        });
  }

  /**
   * Two nodes move all points by patches. The third changes their vectors, by upserts that move
   * them too.
   */
  private static void race(Path folder, int replicas, int rounds, Consumer<TestCluster> meanwhile) {
    try (TestCluster cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS, replicas)) {
      cluster.node("a").createCollection(Points.partitioned(3)).write(Points.upserts(0, POINTS, 0));
      List<CompletableFuture<Void>> writers =
          NODES.stream()
              .map(node ->
                  CompletableFuture.runAsync(
                      () ->
                          write(
                              cluster.node(node).collection("points"), NODES.indexOf(node), rounds),
                      TestCluster.THREADS))
              .toList();
      meanwhile.accept(cluster);
      writers.forEach(CompletableFuture::join);
      ShardedDatabase reader = cluster.node("a");
      ShardedCollection points = reader.collection("points");
      assertThat(IntStream.range(0, points.shards()).boxed())
          .flatMap(shard -> PartitionModel.ids(reader, points, shard))
          .hasSize(POINTS)
          .doesNotHaveDuplicates();

      List<CompletableFuture<Boolean>> inserts =
          NODES.stream()
              .map(node ->
                  CompletableFuture.supplyAsync(
                      () ->
                          insertIfAbsent(
                              cluster.node(node).collection("points"), NODES.indexOf(node)),
                      TestCluster.THREADS))
              .toList();
      assertThat(inserts).map(CompletableFuture::join).containsOnlyOnce(true);
    }
  }

  private static void write(ShardedCollection points, int writer, int rounds) {
    List<RecordId> ids = LongStream.range(0, POINTS).mapToObj(RecordId::of).toList();
    for (int round = 1; round <= rounds; round++) {
      long tenant = 3L * round + writer;
      Map<String, DenseVector> vectors = Map.of("v", DenseVector.of(0, round));
      List<Mutation> changes =
          writer > 0
              ? PartitionKeyTest.moves(POINTS, tenant)
              : ids.stream()
                  .<Mutation>map(
                      id -> new Mutation.Upsert(new VectorRecord(id, vectors, Map.of("n", tenant))))
                  .toList();
      assertThat(retried(() -> points.write(changes)).upserted()).isEqualTo(POINTS);
      assertThat(retried(() -> Points.census(points)).values()).containsExactly((long) POINTS);
      assertThat(retried(() -> points.get(ids, Projection.ALL)))
          .hasSize(POINTS)
          .allMatch(record -> writer > 0 || record.vectors().equals(vectors));
    }
  }

  /** A split or an election may interrupt a call. */
  private static <T> T retried(Callable<T> call) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(TestCluster.PATIENCE)
        .ignoreExceptionsMatching(e ->
            e instanceof VicinalException known
                && Set.of(ErrorCode.UNAVAILABLE, ErrorCode.UNKNOWN_OUTCOME).contains(known.code()))
        .until(call, any -> true);
  }

  private static boolean insertIfAbsent(ShardedCollection points, long tenant) {
    try {
      points.write(List.of(new Mutation.Upsert(Points.point(POINTS, tenant), Condition.ABSENT)));
      return true;
    } catch (VicinalException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.CONDITION_FAILED);
      return false;
    }
  }
}
