package io.vicinal.cluster.search.remote;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Two replicas, with a clock, timers and a network that the test drives. */
class ReplicaClientTest {
  private static final long MILLISECOND = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final Deque<Question> questions = new ArrayDeque<>();
  private final Deque<Hedge> hedges = new ArrayDeque<>();
  private final List<TraceContext> traces = new ArrayList<>();
  private final ReplicaClient calls =
      new ReplicaClient(
          new RemoteShardReads.Place("shard", new UUID(0, 0), List.of("a", "b")),
          (node, request) -> {
            traces.add(TraceContext.current());
            questions.add(new Question(node, new CompletableFuture<>()));
            return questions.getLast().reply();
          },
          new PeerLoads(
              now::get,
              nanos -> {
                hedges.add(new Hedge(nanos, new CompletableFuture<>()));
                return hedges.getLast().timer();
              }));

  private record Hedge(long nanos, CompletableFuture<Boolean> timer) {}

  private record Question(String node, CompletableFuture<ByteBuffer> reply) {
    void answer() {
      reply.complete(ShardMessage.of(new ShardResponse.Count(0), ShardMessage.NOTHING).encode());
    }
  }

  private CompletableFuture<String> ask() {
    return calls
        .ask(
            ShardRequest.of(ShardRequest.Operation.NEAREST, 0, Optional.empty(), null),
            ShardMessage.NOTHING)
        .thenApply(ReplicaClient.Answer::node);
  }

  private String answeredAfter(long millis) {
    CompletableFuture<String> node = ask();
    now.addAndGet(millis * MILLISECOND);
    questions.remove().answer();
    return node.join();
  }

  @Test
  void aHedgeHasTheTraceOfItsRequest() {
    TraceContext trace = TraceContext.NONE.withRequestId("hedged");
    CompletableFuture<String> answer = trace.call(this::ask);

    hedges.getLast().timer().complete(true);

    assertThat(answer).isNotDone();
    assertThat(traces).containsExactly(trace, trace);
  }

  @Test
  void hedgesAfterTheNinetyFifthPercentile() {
    for (int millis = 1; millis <= 100; millis++) {
      answeredAfter(millis);
    }
    assertThat(questions).isEmpty();
    assertThat(hedges).allMatch(hedge -> hedge.timer().isDone());

    assertThat(ask()).isNotDone();
    assertThat(hedges.getLast().nanos()).isEqualTo(95 * MILLISECOND);
    hedges.getLast().timer().complete(true);
    assertThat(questions).extracting(Question::node).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aPausedNodeIsPassedOverEvenWhenTheOtherIsBusier() {
    CompletableFuture<String> first = ask();
    Question paused = questions.remove();
    hedges.getLast().timer().complete(true);
    questions.remove().answer();
    assertThat(first).isCompletedWithValue("b");

    now.addAndGet(5000 * MILLISECOND);
    for (int i = 0; i < 5; i++) {
      assertThat(ask()).isNotDone();
    }
    assertThat(questions).extracting(Question::node).containsOnly("b");

    paused.answer();
    assertThat(ask()).isNotDone();
    assertThat(questions.getLast().node()).isEqualTo("a");
  }

  @Test
  void aNodeThatIsDownIsProbedBesideAnotherUntilItIsBack() {
    CompletableFuture<String> first = ask();
    questions
        .remove()
        .reply()
        .completeExceptionally(new VicinalException(ErrorCode.UNAVAILABLE, "refused"));
    questions.remove().answer();
    assertThat(first).isCompletedWithValue("b");
    assertThat(List.of(answeredAfter(1), answeredAfter(1000))).containsOnly("b");
    assertThat(questions).isEmpty();

    assertThat(answeredAfter(1)).isEqualTo("b");
    questions.remove().answer();
    assertThat(List.of(answeredAfter(1), answeredAfter(1))).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void idleNodesTakeLongTurnsAtSearchesAndABusyOneLosesItsTurn() {
    for (String node : List.of("a", "b")) {
      for (int i = 0; i < PeerLoads.SEARCHES_PER_TURN; i++) {
        CompletableFuture<String> answer = search();
        questions.remove().answer();
        assertThat(answer).isCompletedWithValue(node);
      }
    }

    assertThat(List.of(search(), search())).noneMatch(CompletableFuture::isDone);
    assertThat(questions).extracting(Question::node).containsExactly("a", "b");
  }

  private CompletableFuture<String> search() {
    return calls.search(ShardMessage.NOTHING, 1, Set.of()).thenApply(ReplicaClient.Answer::node);
  }

  @Test
  void aNodeThatIsDownDoesNotHideThatTheShardWasSplit() {
    CompletableFuture<Boolean> isRepeated =
        ask().handle((node, failure) -> Freeze.isCauseOf(FutureValue.cause(failure)));

    questions.remove().reply().completeExceptionally(CloseReason.SPLIT.error("shard"));
    questions.remove().reply().completeExceptionally(CloseReason.CLOSED.error("shard"));

    assertThat(isRepeated).isCompletedWithValue(true);
  }

  @Test
  void aScanWhoseNodeGoesAwayIsUnavailableAndNotOfUnknownOutcome() {
    CompletableFuture<?> next =
        calls.ask("a", ShardRequest.of(ShardRequest.Operation.NEXT, 0, Optional.empty(), null));

    questions
        .remove()
        .reply()
        .completeExceptionally(new VicinalException(ErrorCode.UNKNOWN_OUTCOME, "closed"));

    assertRefused(ErrorCode.UNAVAILABLE, () -> FutureValue.of(next));
  }
}
