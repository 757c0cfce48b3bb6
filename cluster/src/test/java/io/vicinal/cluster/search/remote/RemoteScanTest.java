package io.vicinal.cluster.search.remote;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Both ends of a scan, with a clock, timers and a network that the test drives. */
class RemoteScanTest {

  private final AtomicLong now = new AtomicLong();
  private final IdentityHashMap<CompletableFuture<Boolean>, Long> timers = new IdentityHashMap<>();
  private final AtomicBoolean connected = new AtomicBoolean(true);
  private final DatabaseMemory memory = new DatabaseMemory("test", new RootAllocator());
  private final Admission admission = new Admission(MemoryBudget.ofHeap(64 << 20));
  private final OpenScans scans = new OpenScans(admission, now::get);
  private final ShardRequestHandler answers =
      new ShardRequestHandler(memory, admission, scans, Runnable::run);
  private final RemoteScan scan =
      new RemoteScan(
          new ReplicaClient(
              new RemoteShardReads.Place("shard", new UUID(0, 0), List.of("a")),
              (node, request) -> CompletableFuture.completedFuture(request).thenApply(this::answer),
              new PeerLoads(now::get, this::timer)),
          new ReplicaClient.Answer("a", scans.begin(EndlessScan::new)),
          new VectorSchemaRoot(List.of()),
          memory.allocator());

  @AfterEach
  void close() {
    scan.close();
    memory.release();
  }

  @Test
  void aScanWhoseTurnComesAfterAnHourIsStillOpenThoughRenewalsWereLost() {
    for (int i = 0; i < 6; i++) {
      connected.set(false);
      passMinutes(5);
      connected.set(true);
      passMinutes(5);
    }

    assertThat(List.of(scan.loadNext(), scan.loadNext())).containsOnly(true);
  }

  @Test
  void bothNodesGiveUpAScanWhenTheyStayCutOff() {
    connected.set(false);
    passMinutes(11);
    connected.set(true);

    assertThat(timers.keySet()).allMatch(CompletableFuture::isDone);
    assertThat(scan.loadNext()).isTrue();
    assertRefused(ErrorCode.UNAVAILABLE, scan::loadNext, "not open any more");
  }

  @Test
  void aScanThatIsClosedHereIsNotRenewed() {
    scan.close();

    assertThat(timers.keySet()).hasSize(1).allMatch(CompletableFuture::isDone);
  }

  @Test
  void aScanThatHasEndedThereIsNotRenewedAgain() {
    scans.endAll();
    passMinutes(3);

    assertThat(timers.keySet()).hasSize(1).allMatch(CompletableFuture::isDone);
  }

  private void passMinutes(int minutes) {
    for (int i = 0; i < minutes; i++) {
      now.addAndGet(Duration.ofMinutes(1).toNanos());
      Map.copyOf(timers)
          .forEach((timer, due) -> {
            if (due <= now.get()) {
              timer.complete(true);
            }
          });
      answers.endAbandoned();
    }
  }

  private CompletableFuture<Boolean> timer(long nanos) {
    CompletableFuture<Boolean> timer = new CompletableFuture<>();
    timers.put(timer, now.get() + nanos);
    return timer;
  }

  private ByteBuffer answer(ByteBuffer request) {
    if (!connected.get()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "cut off");
    }
    return answers.answer(
        PeerRequest.decode(request).body(),
        entry -> {
          throw new AssertionError("an open scan needs no shard");
        });
  }
}
