package io.vicinal.cluster.search.remote;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.search.remote.RemoteShardReads.Place;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes that have a shard, one of which answers: the least busy first, the next when one
 * fails, and beside the first if a small question takes longer than 95 % of its kind (hedging, as
 * in Dean and Barroso, "The tail at scale", 2013). For questions that change nothing. Thread safe.
 *
 * <p>The percentile is that of the last 200 requests. A failed or slow node is tried last, and is
 * probed once a second until it responds.
 */
final class ReplicaClient {
  private final Place place;
  private final Peers peers;
  private final PeerLoads loads;
  private final Map<ShardRequest.Operation, Latencies> latencies = new ConcurrentHashMap<>();

  /** Of searches, by their number of queries, rounded down to a power of two. */
  private final Map<Integer, Latencies> searches = new ConcurrentHashMap<>();

  /** An answer, and the node that gave it. */
  record Answer(String node, ShardMessage message) {}

  ReplicaClient(Place place, Peers peers, PeerLoads loads) {
    this.place = place;
    this.peers = peers;
    this.loads = loads;
  }

  /** Asks any of them. */
  CompletableFuture<Answer> ask(ShardRequest call, ByteBuffer rest) {
    Latencies usual = latencies.computeIfAbsent(call.operation(), each -> new Latencies(1));
    List<String> order = loads.leastFirst(place.nodes());
    return new Attempts(request(call, rest), call.operation().isSmall(), usual, order).begin();
  }

  /** Sends any of them but some a {@link PeerSearch} of this shard. */
  CompletableFuture<Answer> search(ByteBuffer request, int queries, Set<String> passedOver) {
    List<String> order = loads.leastFirstForSearch(place.nodes());
    order.removeAll(passedOver);
    return new Attempts(request, true, ofSearches(queries), order).begin();
  }

  /**
   * Sends one of them a {@link PeerSearch} of this shard and others.
   *
   * @param queries summed over the shards
   * @param whenSlow runs if the node takes longer than usual
   */
  CompletableFuture<Answer> searchOn(
      String node, ByteBuffer request, int queries, Runnable whenSlow) {
    Latencies usual = ofSearches(queries);
    long start = loads.nanoTime();
    CompletableFuture<Answer> asked = ask(node, request);
    CompletableFuture<Boolean> timer = loads.timer(usual.p95Nanos());
    CompletableFuture<?> unused =
        timer.thenAccept(isLate -> {
          if (isLate) {
            whenSlow.run();
          }
        });
    return asked.whenComplete((answer, failure) -> {
      timer.complete(false);
      if (failure == null) {
        usual.add(loads.nanoTime() - start);
      }
    });
  }

  /** See {@link PeerLoads#overtaken}. */
  void overtaken(String node) {
    loads.overtaken(node);
  }

  private Latencies ofSearches(int queries) {
    return searches.computeIfAbsent(Integer.highestOneBit(queries), Latencies::new);
  }

  /** Those of the nodes that are not suspect, the least busy first. */
  List<String> healthyNodes() {
    return loads.leastFirstForSearch(place.nodes()).stream()
        .filter(node -> !loads.isSuspect(node))
        .toList();
  }

  boolean isOn(String node) {
    return place.nodes().contains(node);
  }

  UUID group() {
    return place.group();
  }

  /** Asks suspect nodes for something cheap; only the loads want to know whether they are back. */
  void probeSuspects() {
    for (String node : place.nodes()) {
      if (loads.claimProbe(node)) {
        CompletableFuture<?> unused =
            ask(
                node,
                ShardRequest.of(ShardRequest.Operation.STATISTICS, 0, Optional.empty(), null));
      }
    }
  }

  /** Asks one of them, which alone can tell. */
  CompletableFuture<Answer> ask(String node, ShardRequest call) {
    return ask(node, request(call, ShardMessage.NOTHING))
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(ofRead(FutureValue.cause(failure))));
  }

  /** A read whose answer was lost has changed nothing: its outcome is known. */
  private Throwable ofRead(Throwable cause) {
    return cause instanceof VicinalException known
            && known.category() == ErrorCategory.UNKNOWN_OUTCOME
        ? new VicinalException(
            ErrorCode.UNAVAILABLE,
            "a read of " + place.name() + " broke off: " + cause.getMessage(),
            cause)
        : cause;
  }

  /** See {@link PeerLoads#timer}. */
  CompletableFuture<Boolean> timer(long nanos) {
    return loads.timer(nanos);
  }

  private ByteBuffer request(ShardRequest call, ByteBuffer rest) {
    return new PeerRequest(Kind.READ_SHARD, place.group(), ShardMessage.of(call, rest).encode())
        .encode();
  }

  private CompletableFuture<Answer> ask(String node, ByteBuffer request) {
    CompletableFuture<ByteBuffer> answer = peers.ask(node, request);
    loads.asked(node);
    return answer
        .whenComplete((bytes, failure) ->
            loads.ended(node, failure != null && isOfNode(FutureValue.cause(failure))))
        .thenApply(bytes -> new Answer(node, ShardMessage.decode(bytes)));
  }

  private final class Attempts {
    private final ByteBuffer request;
    private final boolean isHedged;
    private final Latencies usual;
    private final TraceContext trace = TraceContext.current();
    private final long start = loads.nanoTime();
    private final List<String> order;
    private final CompletableFuture<Answer> result = new CompletableFuture<>();
    private int asked;
    private int failed;

    /** What a node said that has split the shard: it has the call repeated on the new ones. */
    private volatile @Nullable Throwable split;

    Attempts(ByteBuffer request, boolean isHedged, Latencies usual, List<String> order) {
      this.order = order;
      this.request = request;
      this.isHedged = isHedged;
      this.usual = usual;
    }

    CompletableFuture<Answer> begin() {
      if (order.isEmpty()) {
        result.completeExceptionally(
            new VicinalException(ErrorCode.UNAVAILABLE, "no other node has " + place.name()));
      }
      askNext();
      if (isHedged) {
        probeSuspects();
      }
      return result;
    }

    private void askNext() {
      String node;
      synchronized (this) {
        if (asked == order.size() || result.isDone()) {
          return;
        }
        node = order.get(asked++);
      }
      CompletableFuture<?> unused = trace.call(() -> ask(node, request)).whenComplete(this::take);
      if (isHedged) {
        // A question that is slow on two nodes is an expensive one, as a rule.
        hedgeAfter(
            node.equals(order.get(0))
                ? usual.p95Nanos()
                : Math.max(usual.p95Nanos(), usual.unknownNanos()));
      }
    }

    private void hedgeAfter(long nanos) {
      CompletableFuture<Boolean> timer = loads.timer(nanos);
      CompletableFuture<?> unusedHedge = timer.thenRun(this::askNext);
      CompletableFuture<?> unusedCancel =
          result.whenComplete((answer, failure) -> timer.complete(false));
    }

    private void take(@Nullable Answer answer, @Nullable Throwable failure) {
      if (answer != null) {
        if (!result.isDone()) {
          usual.add(loads.nanoTime() - start);
          order.subList(0, order.indexOf(answer.node())).forEach(loads::overtaken);
        }
        result.complete(answer);
        return;
      }
      Throwable cause = FutureValue.cause(failure == null ? new IllegalStateException() : failure);
      if (!isOfNode(cause)) {
        result.completeExceptionally(cause);
        return;
      }
      if (Freeze.isCauseOf(cause)) {
        split = cause;
      }
      boolean isLast;
      synchronized (this) {
        isLast = ++failed == order.size();
      }
      if (isLast) {
        result.completeExceptionally(unanswered(Objects.requireNonNullElse(split, cause)));
      } else {
        askNext();
      }
    }
  }

  private VicinalException unanswered(Throwable cause) {
    boolean isBusy =
        cause instanceof VicinalException known && known.code() == ErrorCode.OVERLOADED;
    return new VicinalException(
        isBusy ? ErrorCode.OVERLOADED : ErrorCode.UNAVAILABLE,
        "none of the nodes "
            + place.nodes()
            + " answers for "
            + place.name()
            + ": "
            + cause.getMessage(),
        cause);
  }

  /** Whether another node may well answer. Every replica refuses a deleted writer alike. */
  static boolean isOfNode(Throwable cause) {
    return !(cause instanceof VicinalException known)
        || (known.category() != ErrorCategory.USER && known.code() != ErrorCode.CONDITION_FAILED);
  }

  /** The features that every replica supports. */
  FeatureGate features() {
    return peers.features();
  }
}
