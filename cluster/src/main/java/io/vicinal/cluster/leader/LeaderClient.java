package io.vicinal.cluster.leader;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.admission.AbandonedRequestException;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leader of a log, which may be this node. It retries while there is no
 * leader, and when the node that it asked has lost the leadership; neither attempt had an effect.
 * Thread safe.
 */
public final class LeaderClient implements LeaderChannel {
  /** Longer than it takes the members to elect a leader once they notice that one is gone. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Longer than a leader tries to confirm that it is one. */
  private static final long READ_SECONDS = 3;

  /** Between looks at whether a leader that owes an answer is one still: about an election. */
  private static final long LOOK_SECONDS = 2;

  /**
   * Not on Java's common pool: an attempt on this node may seal a segment first, and Ratis has
   * followers append their entries there.
   */
  private static final Executor AGAIN =
      CompletableFuture.delayedExecutor(
          50, TimeUnit.MILLISECONDS, Executors.newCachedThreadPool(DatabaseThreads.named("retry")));

  private final LeaderLocator log;
  private final Peers peers;
  private final String self;
  private final Function<PeerRequest, CompletableFuture<Applied>> here;
  private volatile @Nullable Supplier<VicinalException> ended;

  /** A call that is tried until a deadline, in nanoseconds. */
  private record Call(
      PeerRequest request,
      CompletableFuture<Applied> result,
      long deadline,
      TraceContext trace,
      WriteCaller caller) {}

  /**
   * Calls of the leader of a log.
   *
   * @param peers the way to the others
   * @param self the name of this node
   * @param here does what is asked when this node leads
   */
  public LeaderClient(
      LeaderLocator log,
      Peers peers,
      String self,
      Function<PeerRequest, CompletableFuture<Applied>> here) {
    this.log = log;
    this.peers = peers;
    this.self = self;
    this.here = here;
  }

  @Override
  public CompletableFuture<Applied> call(PeerRequest request) {
    return ask(request).thenCompose(this::seenHere);
  }

  /**
   * Completes when everything is here that any member has acknowledged before the call.
   *
   * @param group of the log
   */
  public CompletableFuture<Void> latest(UUID group) {
    return catchUp(new PeerRequest(Kind.READ, group, ByteBuffer.allocate(0)));
  }

  /** The read levels of the log, with the barrier that there is for {@link #latest}. */
  public Freshness freshness(UUID group, ReadBarrier latest) {
    ReadBarrier unconfirmed =
        new ReadBarrier(() -> catchUp(new PeerRequest(Kind.READ, group, ByteBuffer.allocate(1))));
    return new Freshness(latest::pass, unconfirmed::pass, System::nanoTime);
  }

  private CompletableFuture<Void> catchUp(PeerRequest question) {
    return read(question)
        .thenAccept(last -> Freeze.requireAccepted(last, "the shard of log " + question.group()));
  }

  /** Completes with the leader's response, once the entry that it names is applied here. */
  public CompletableFuture<Applied> read(PeerRequest question) {
    return ask(question)
        .thenCompose(last -> log.applied(last.sequenceNumber()).thenApply(nothing -> last));
  }

  @Override
  public void end(Supplier<VicinalException> error) {
    ended = error;
  }

  private CompletableFuture<Applied> ask(PeerRequest request) {
    CompletableFuture<Applied> result = new CompletableFuture<>();
    WriteCaller caller = WriteCaller.of(request.kind());
    long deadline = System.nanoTime() + caller.leaderTimeout().toNanos();
    attempt(new Call(request, result, deadline, TraceContext.current(), caller));
    return result;
  }

  private void attempt(Call call) {
    Supplier<VicinalException> error = ended;
    if (error != null) {
      call.result().completeExceptionally(error.get());
      return;
    }
    if (call.caller().isGone()) {
      call.result().completeExceptionally(new AbandonedRequestException());
      return;
    }
    CompletableFuture<?> unused =
        ask(call)
            .whenComplete((applied, failure) -> {
              if (failure == null) {
                call.result().complete(applied);
                return;
              }
              Throwable cause = cause(call, failure);
              if (hadNoEffect(cause)) {
                AGAIN.execute(() -> call.trace().run(() -> retry(call, cause)));
              } else {
                call.result().completeExceptionally(cause);
              }
            });
  }

  /** Checks the deadline after the delay, during which this process may have been paused. */
  private void retry(Call call, Throwable lastFailure) {
    if (System.nanoTime() - call.deadline() < 0) {
      attempt(call);
    } else {
      call.result().completeExceptionally(lastFailure);
    }
  }

  private CompletableFuture<Applied> ask(Call call) {
    try {
      Optional<String> leader = log.leader();
      if (leader.isEmpty()) {
        return CompletableFuture.failedFuture(
            new VicinalException(ErrorCode.UNAVAILABLE, log.leaderless()));
      }
      String node = leader.get();
      CompletableFuture<Applied> answer =
          node.equals(self) ? askSelf(call.request()) : askOther(node, call.request());
      return answer.whenComplete((applied, failure) -> {
        if (failure != null && !isConflict(failure)) {
          log.misled(node);
        }
      });
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** A write can be queued behind a stalled disk, for which this node gives up its leadership. */
  private CompletableFuture<Applied> askSelf(PeerRequest request) {
    CompletableFuture<Applied> answer = here.apply(request);
    return switch (request.kind()) {
      case WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT, STEP ->
          unless(() -> !log.leader().equals(Optional.of(self)), self, answer);
      default -> answer;
    };
  }

  /** Only a leader finds out that a condition is not met. */
  private static boolean isConflict(Throwable failure) {
    return FutureValue.cause(failure) instanceof VicinalException known
        && known.category() == ErrorCategory.CONFLICT;
  }

  /**
   * Reads, writes and fences do not wait for a leader that is paused or cut off while the others
   * have elected the next: its connection would be given up after twenty seconds only. The rest may
   * rightly take long, also on a node that leads no more, so they wait until the node is silent.
   */
  private CompletableFuture<Applied> askOther(String node, PeerRequest request) {
    if (peers.isSilent(node)) {
      return CompletableFuture.failedFuture(
          new VicinalException(
              ErrorCode.UNAVAILABLE,
              "node %s does not respond to node %s; try another node".formatted(node, self)));
    }
    CompletableFuture<Applied> answer =
        peers.ask(node, request.encode()).thenApply(Applied::decode);
    return switch (request.kind()) {
      case READ, LEASE_NAMES, FENCE -> soon(node, answer);
      case WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT, STEP ->
          unless(() -> log.isDeposed(node) || peers.isSilent(node), node, answer);
      default -> unless(() -> peers.isSilent(node), node, answer);
    };
  }

  private static CompletableFuture<Applied> soon(String node, CompletableFuture<Applied> answer) {
    return answer
        .orTimeout(READ_SECONDS, TimeUnit.SECONDS)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                failure instanceof TimeoutException
                    ? new VicinalException(
                        ErrorCode.UNAVAILABLE,
                        "node " + node + " did not respond within " + READ_SECONDS + " s",
                        failure)
                    : failure));
  }

  /** Waits for a node's response, unless that node is given up first. */
  private static CompletableFuture<Applied> unless(
      BooleanSupplier isGivenUp, String node, CompletableFuture<Applied> answer) {
    return answer
        .handle((applied, failure) -> true)
        .completeOnTimeout(false, LOOK_SECONDS, TimeUnit.SECONDS)
        .thenCompose(isAnswered -> {
          if (isAnswered) {
            return answer;
          }
          if (isGivenUp.getAsBoolean()) {
            throw new VicinalException(
                ErrorCode.UNKNOWN_OUTCOME,
                "node "
                    + node
                    + " was sent a write, has not responded,"
                    + " and is unreachable or lost the leadership");
          }
          return unless(isGivenUp, node, answer);
        });
  }

  /**
   * Who wrote reads what was written, also from here. Where that does not come about the write is
   * durable all the same, and reads say what is wrong.
   */
  private CompletableFuture<Applied> seenHere(Applied applied) {
    return log.applied(applied.sequenceNumber())
        .copy()
        .completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((nothing, failure) -> applied);
  }

  /** What a call failed with. A read or a fence can be repeated, whatever became of it. */
  private static Throwable cause(Call call, Throwable failure) {
    Throwable cause = FutureValue.cause(failure);
    Kind kind = call.request().kind();
    return (kind == Kind.READ || kind == Kind.LEASE_NAMES || kind == Kind.FENCE)
            && cause instanceof VicinalException known
            && known.code() == ErrorCode.UNKNOWN_OUTCOME
        ? new VicinalException(ErrorCode.UNAVAILABLE, "" + known.getMessage(), known)
        : cause;
  }

  /** A leader that takes no more writes makes room for another. */
  private static boolean hadNoEffect(Throwable cause) {
    return cause instanceof VicinalException known
        && (known.code() == ErrorCode.UNAVAILABLE || known.code() == ErrorCode.READ_ONLY);
  }

  @Override
  public FeatureGate features() {
    return peers.features();
  }
}
