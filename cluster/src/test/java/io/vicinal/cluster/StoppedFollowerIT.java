package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.replica.HighWaterMark;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.StoppedReplica;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.SmallDisk;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.SegmentDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Node c, which a full disk has stopped, trades its files for a smaller copy. */
class StoppedFollowerIT {
  /** Less than the reserve that the repair of a damaged replica needs. */
  private static final long ROOM = 64 << 20;

  private final Logger product = (Logger) LoggerFactory.getLogger("io.vicinal");
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();
  private Path folder;
  private SmallDisk disk;
  private TestCluster cluster;

  /** What node b says of its replica before it has applied any write. */
  private ByteBuffer laggingResponse;

  /** Responds in the place of node b, when that is asked whether its replica works. */
  private volatile @Nullable Peers standIn;

  private volatile boolean downloadsFail;

  @BeforeEach
  void stopTheFollowerAndShrinkTheShard(@TempDir Path temporary) {
    folder = temporary;
    events.start();
    product.addAppender(events);
    disk = new SmallDisk(FileSystemDirectory.open(folder.resolve("c")), 32 << 10);
    // Too little for the reserve, and so for leading, but enough for small entries.
    disk.leave(10 << 10);
    ShardedOptions options =
        ShardedOptions.within(MemoryBudget.ofHeap(256 << 20)).withThreads(1, 1);
    cluster =
        new TestCluster(
            folder,
            options,
            0,
            List.of(),
            (node, logs) -> node.equals("c") ? new FaultyPeers(logs) : logs);
    for (String node : List.of("a", "b", "c")) {
      cluster.later(node);
      cluster.tell(node, "a", "b", "c");
    }
    cluster.mount("c", disk);
    cluster.start("a", "b", "c");
    ShardedCollection points = cluster.node("a").createCollection(Points.spec(1));
    patiently().until(() -> !cluster.leader().equals("c"));
    laggingResponse = StoppedReplica.describeCopy(awaitReplica("b"));
    cluster.awaitCaughtUp("c");
    points.upsert(Points.points(0, 250));
    points.createSnapshot("old", Optional.empty());
    points("c").awaitLatest();

    disk.leave(4 << 10);
    points.delete(LongStream.range(10, 250).mapToObj(RecordId::of).toList());
    DiskShortageIT.awaitStopped(cluster.node("c"));
    assertThat(largeSegment("c", "shard-0")).exists();
    standIn = Peers.NONE;
    points.deleteSnapshot("old");
    patiently()
        .until(() -> {
          // Each manifest pushes out an older one, which keeps the large segment.
          points.delete(List.of(RecordId.of(0)));
          List.of("a", "b").forEach(node -> points(node).flush());
          return !hasLargeSegment("a") && !hasLargeSegment("b");
        });
  }

  @AfterEach
  void stop() {
    product.detachAppender(events);
    cluster.close();
  }

  @Test
  void itTradesItsFilesOnlyOnceNoPeerIsDownOrBehind() {
    assertKeepsFilesWith(Peers.NONE);
    assertKeepsFilesWith(
        (node, request) -> CompletableFuture.completedFuture(laggingResponse.duplicate()));

    awaitTrade();

    assertRecovers();
  }

  @Test
  @Tag("slow")
  void theCopyContinuesAfterARestart() {
    downloadsFail = true;
    awaitTrade();
    cluster.stop("c");
    assertThat(folder.resolve("c/collection-1/shard-0").resolve(HighWaterMark.FILE)).exists();

    downloadsFail = false;
    cluster.start("c");

    assertRecovers();
  }

  @Test
  @Tag("slow")
  void theCopyNeedsNoLeader() {
    downloadsFail = true;
    awaitTrade();

    cluster.stop(cluster.leader());
    downloadsFail = false;

    assertRecovers();
  }

  private void assertKeepsFilesWith(Peers peer) {
    AtomicInteger asked = new AtomicInteger();
    standIn =
        (node, request) -> {
          asked.incrementAndGet();
          return peer.ask(node, request);
        };
    // The second request shows that the follower has acted on the first response.
    patiently().until(() -> asked.get() >= 2 || !Files.exists(largeSegment("c", "shard-0")));
    assertThat(largeSegment("c", "shard-0")).exists();
  }

  private void awaitTrade() {
    standIn = null;
    patiently().until(() -> !hasLargeSegment("c"));
    // This disk does not count the files of shards.
    disk.leave(ROOM);
  }

  private void assertRecovers() {
    awaitReplica("c");
    ShardedCollection follower = points("c");
    patiently()
        .ignoreException(VicinalException.class)
        .untilAsserted(() -> {
          follower.upsert(Points.points(10, 11));
          follower.awaitLatest();
        });
    assertThat(Points.all(follower).values()).containsExactlyElementsOf(Points.points(1, 11));
    assertThat(follower.snapshots()).isEmpty();
    synchronized (events) {
      assertThat(events.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .anyMatch(line -> line.contains("had no state, and was replaced by a copy"))
          .noneMatch(line -> line.contains("was damaged") || line.contains("damaged file"));
    }
  }

  private LocalShard awaitReplica(String node) {
    return (LocalShard)
        patiently().until(() -> Layouts.shards(points(node)).get(0), LocalShard.class::isInstance);
  }

  /** Looks in the order in which a segment can move. */
  private boolean hasLargeSegment(String node) {
    return Stream.of("shard-0", "incoming-0", "repair-0", "damaged-0")
        .anyMatch(state -> Files.exists(largeSegment(node, state)));
  }

  private Path largeSegment(String node, String state) {
    return folder.resolve(Path.of(node, "collection-1", state, SegmentDescriptor.directory(1)));
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  private static ConditionFactory patiently() {
    return await().atMost(TestCluster.PATIENCE);
  }

  private final class FaultyPeers extends ForwardingLogs {
    FaultyPeers(ReplicatedLogs logs) {
      super(logs);
    }

    @Override
    public Peers peers() {
      Peers real = super.peers();
      return (node, request) -> {
        Kind kind = PeerRequest.decode(request.duplicate()).kind();
        Peers other = standIn;
        if (kind == Kind.REPLICA_WORKS && node.equals("b") && other != null) {
          return other.ask(node, request);
        }
        return (kind == Kind.READ_STATE && downloadsFail ? Peers.NONE : real).ask(node, request);
      };
    }
  }
}
