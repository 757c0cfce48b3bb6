package io.vicinal.cluster.search.remote;

import io.vicinal.api.ReadOptions;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.search.QueryBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Asks other nodes for the shards of a search, with one request to each of as few nodes as have
 * them all.
 *
 * <p>Shards of one node have their other replicas on different nodes. So if that node fails or is
 * slow, each shard is asked for alone, through its {@link ReplicaClient}.
 */
public final class RemoteSearch {
  private final List<QueryBatch> batches;
  private final RequestMeter meter = RequestMeter.current();
  private final TraceContext trace = TraceContext.current();
  private final Map<RemoteTarget, CompletableFuture<PeerHits>> answers = new LinkedHashMap<>();

  private RemoteSearch(List<QueryBatch> batches) {
    this.batches = batches;
  }

  /**
   * Sends the requests, and waits for nothing.
   *
   * @param targets at least one, all of one collection
   * @return the answer for each, which several may share
   */
  public static Map<RemoteTarget, CompletableFuture<PeerHits>> ask(
      List<RemoteTarget> targets, List<QueryBatch> batches, ReadOptions options) {
    RemoteTarget first = targets.get(0);
    batches.forEach(batch -> first.reader().checkFilter(batch.request().filter()));
    RemoteSearch search = new RemoteSearch(batches);
    if (!first.replicas().features().allows(Feature.BATCH_SEARCH)) {
      targets.forEach(
          each ->
              search.answers.put(each, QueryByQuery.ask(each, search.batchesOf(List.of(each)))));
    } else if (options.shardTimeout().isPresent()) {
      // A slow shard must not take others with it.
      targets.forEach(each -> search.answers.put(each, search.askAlone(each, Set.of())));
    } else {
      search.askFewestNodes(new ArrayList<>(targets));
    }
    return search.answers;
  }

  /** A greedy set cover. */
  private void askFewestNodes(List<RemoteTarget> left) {
    while (!left.isEmpty()) {
      RemoteTarget first = left.get(0);
      Optional<String> node =
          left.size() == 1
              ? Optional.empty()
              : first.replicas().healthyNodes().stream()
                  .max(Comparator.comparingInt(each -> on(each, left).size()));
      List<RemoteTarget> together = node.map(chosen -> on(chosen, left)).orElse(List.of(first));
      if (together.size() == 1) {
        answers.put(first, askAlone(first, Set.of()));
      } else {
        askTogether(node.orElseThrow(), together);
      }
      left.removeAll(together);
    }
  }

  private static List<RemoteTarget> on(String node, List<RemoteTarget> targets) {
    return targets.stream().filter(each -> each.replicas().isOn(node)).toList();
  }

  private CompletableFuture<PeerHits> askAlone(RemoteTarget target, Set<String> passedOver) {
    Request request = request(List.of(target));
    return trace
        .call(() -> target.replicas().search(request.bytes(), request.queries(), passedOver))
        .thenApply(request::hits);
  }

  private void askTogether(String node, List<RemoteTarget> targets) {
    Request request = request(targets);
    CompletableFuture<Void> slow = new CompletableFuture<>();
    CompletableFuture<PeerHits> together =
        targets
            .get(0)
            .replicas()
            .searchOn(
                node,
                request.bytes(),
                request.queries() * targets.size(),
                () -> slow.complete(null))
            .thenApply(request::hits);
    for (RemoteTarget target : targets) {
      target.replicas().probeSuspects();
      answers.put(target, answer(target, node, together, slow));
    }
  }

  /**
   * A hedge counts only if it succeeds. After a failure, the node may still answer for this shard
   * alone.
   */
  private CompletableFuture<PeerHits> answer(
      RemoteTarget target,
      String node,
      CompletableFuture<PeerHits> together,
      CompletableFuture<Void> slow) {
    CompletableFuture<PeerHits> hedge = new CompletableFuture<>();
    CompletableFuture<?> unused =
        slow.thenCompose(late -> askAlone(target, Set.of(node)))
            .thenAccept(
                hits -> {
                  if (!together.isDone()) {
                    target.replicas().overtaken(node);
                  }
                  hedge.complete(hits);
                });
    return together
        .applyToEither(hedge, hits -> hits)
        .exceptionallyCompose(
            failure ->
                ReplicaClient.isOfNode(FutureValue.cause(failure))
                    ? askAlone(target, Set.of())
                    : together);
  }

  private Request request(List<RemoteTarget> targets) {
    Map<Integer, QueryBatch> asked = batchesOf(targets);
    ByteBuffer bytes = PeerSearch.encode(targets, asked.values());
    meter.take(bytes.remaining());
    return new Request(targets, asked, bytes);
  }

  /** The batches that ask any of some shards, by the number of their first query. */
  private Map<Integer, QueryBatch> batchesOf(List<RemoteTarget> targets) {
    Map<Integer, QueryBatch> asked = new TreeMap<>();
    int first = 0;
    for (QueryBatch batch : batches) {
      if (targets.stream().anyMatch(target -> batch.asks(target.number()))) {
        asked.put(first, batch);
      }
      first += batch.size();
    }
    return asked;
  }

  private record Request(
      List<RemoteTarget> targets, Map<Integer, QueryBatch> batches, ByteBuffer bytes) {
    int queries() {
      return batches.values().stream().mapToInt(QueryBatch::size).sum();
    }

    PeerHits hits(ReplicaClient.Answer answer) {
      return new PeerHits(
          targets, merge -> PeerSearchResponse.decode(answer.message(), targets, batches, merge));
    }
  }
}
