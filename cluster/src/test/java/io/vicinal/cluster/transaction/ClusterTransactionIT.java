package io.vicinal.cluster.transaction;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Neighbor;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.protocol.transaction.WriterSelection;
import io.vicinal.protocol.transaction.WritersResponse;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions on four nodes, each of which lacks some of the shards. */
@Tag("slow") // ShardedStagingTest is the quick test; HostsIT or ChaosIT commits on a cluster.
class ClusterTransactionIT {
  private static final List<String> NODES = List.of("a", "b", "c", "d");
  private static final Executor THREADS = task -> new Thread(task).start();
  private static final long RECORDS = 40;
  private static final PartOwner OWNER = new PartOwner("bulk");

  @Test
  void readersSeeTransactionsWholeAndStagedSegmentsOutlastALostDisk(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS, 3, NODES)) {
      ShardedCollection points = cluster.node("a").createCollection(Points.spec(4));
      List<StagedPart> parts =
          Points.segments(points.spec(), 0, 100, -1, folder).stream()
              .map(segment ->
                  points.staging().ownedBy(OWNER).stageSegment(segment, Duration.ofHours(1)))
              .toList();
      points.commit(new TransactionId("first", 1), Points.upserts(0, RECORDS, 0));
      readWhileTwoWrite(
          NODES.stream().map(node -> cluster.node(node).collection("points")).toList());
      WriterSelection first = new WriterSelection(List.of("first"), List.of());
      repeated(() -> cluster.node("d").admin().deleteWriters("points", first));

      // The logs let go of the pieces, so that these have to come with the state.
      NODES.forEach(node -> cluster.node(node).collection("points").flush());
      cluster.stop("a");
      cluster.loseDirectory("a");
      cluster.start("a");
      cluster.awaitCaughtUp("a");
      for (String node : NODES) {
        assertThat(repeated(() -> cluster.node(node).collection("points").staging().partsOf(OWNER)))
            .as(node)
            .containsExactlyInAnyOrderElementsOf(parts);
      }
      ShardedCollection back = cluster.node("a").collection("points");
      WriterClaim claim = repeated(() -> back.staging().claim("bulk"));
      repeated(() -> back.staging().commit(claim, 1, parts, CommitMode.REPLACE));

      for (String node : NODES) {
        ShardedCollection each = cluster.node(node).collection("points");
        assertThat(each.lastCommitted("bulk")).isOne();
        assertRefused(
            ErrorCode.CONDITION_FAILED,
            () -> repeated(() -> each.lastCommitted("first")),
            "deleted");
        assertRefused(
            ErrorCode.WRITER_REPLACED,
            () ->
                repeated(() -> each.commit(new TransactionId("first", 1), Points.upserts(0, 9, 0))),
            "deleted");
        assertThat(repeated(() -> cluster.node(node).admin().writers("points")).writers())
            .usingRecursiveFieldByFieldElementComparatorIgnoringFields("idleMillis")
            .contains(new WritersResponse.Writer("bulk", 1, claim.epoch(), null, null));
        assertThat(Points.census(each)).as(node).isEqualTo(Map.of(-1L, 100L));
      }
    }
  }

  private static void readWhileTwoWrite(List<ShardedCollection> nodes) {
    nodes.forEach(ShardedCollection::awaitLatest);
    CompletableFuture<Void> writers =
        CompletableFuture.allOf(write(nodes.get(0), 100), write(nodes.get(1), 200));
    List<RecordId> ids = LongStream.range(0, RECORDS).<RecordId>mapToObj(RecordId::of).toList();
    SearchRequest everything =
        SearchRequest.nearest("v", DenseVector.of(0, 0), 100).returning(Projection.ALL);
    do {
      for (ShardedCollection node : nodes) {
        assertWhole(Points.all(node).values());
        assertWhole(node.get(ids, Projection.ALL));
        assertWhole(node.search(everything).neighbors().stream().map(Neighbor::record).toList());
      }
    } while (!writers.isDone());
    writers.join();
  }

  private static CompletableFuture<Void> write(ShardedCollection node, long first) {
    return CompletableFuture.runAsync(
        () ->
            LongStream.range(first, first + Sample.of(6, 15))
                .forEach(n ->
                    repeated(() ->
                        node.commit(
                            new TransactionId("w" + first, n), Points.upserts(0, RECORDS, n)))),
        THREADS);
  }

  /** A leader may change at any time. */
  private static <T> T repeated(Callable<T> call) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(TestCluster.PATIENCE)
        .ignoreExceptionsMatching(e ->
            e instanceof VicinalException known
                && (known.code() == ErrorCode.UNKNOWN_OUTCOME
                    || known.code() == ErrorCode.UNAVAILABLE))
        .until(call, Objects::nonNull);
  }

  private static void assertWhole(Collection<VectorRecord> records) {
    assertThat(Points.census(records)).hasSize(1).containsValue(RECORDS);
  }
}
