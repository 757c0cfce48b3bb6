package io.vicinal.cluster.search.remote;

import io.vicinal.api.ReadOptions;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.search.FieldMatch;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.ResultMerge;
import io.vicinal.core.text.TextStatistics;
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
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Asks other nodes for the shards of a search, with one request to each of as few nodes as have
 * them all.
 *
 * <p>Shards of one node have their other replicas on different nodes. So if that node fails or is
 * slow, each shard is asked for alone, through its {@link ReplicaClient}.
 *
 * @param <R> the result of one query
 */
public final class RemoteSearch<R> {
  private final Function<List<RemoteTarget>, Request<R>> requests;
  private final RequestMeter meter = RequestMeter.current();
  private final TraceContext trace = TraceContext.current();
  private final Map<RemoteTarget, CompletableFuture<PeerResults<R>>> answers =
      new LinkedHashMap<>();

  /** Holds an encoded request of so many queries, and the decoder of its response. */
  private record Request<R>(
      ByteBuffer bytes, int queries, BiConsumer<ShardMessage, ResultMerge<R>> decoder) {
    PeerResults<R> results(List<RemoteTarget> targets, ReplicaClient.Answer answer) {
      return new PeerResults<>(targets, merge -> decoder.accept(answer.message(), merge));
    }
  }

  private RemoteSearch(Function<List<RemoteTarget>, Request<R>> requests) {
    this.requests = requests;
  }

  /**
   * Asks for the hits of some batches, and waits for nothing.
   *
   * @param targets at least one, all of one collection
   * @return the answer for each, which several may share
   */
  public static Map<RemoteTarget, CompletableFuture<PeerResults<Hits>>> nearest(
      List<RemoteTarget> targets, List<QueryBatch> batches, ReadOptions options) {
    RemoteTarget first = targets.get(0);
    batches.forEach(batch -> first.reader().checkFilter(batch.request().filter()));
    if (first.replicas().features().allows(Feature.BATCH_SEARCH)) {
      return new RemoteSearch<Hits>(some -> hitsRequest(some, batches)).ask(targets, options);
    }
    Map<RemoteTarget, CompletableFuture<PeerResults<Hits>>> answers = new LinkedHashMap<>();
    targets.forEach(
        each -> answers.put(each, QueryByQuery.ask(each, batchesOf(List.of(each), batches))));
    return answers;
  }

  /** Asks for the term statistics of some texts, in the way that {@link #nearest} asks for hits. */
  public static Map<RemoteTarget, CompletableFuture<PeerResults<TextStatistics>>> termStatistics(
      List<RemoteTarget> targets, List<FieldMatch> texts, ReadOptions options) {
    RemoteTarget any = targets.get(0);
    for (FieldMatch text : texts) {
      if (text.query().prefix() || text.query().fuzzy()) {
        any.replicas().features().require(Feature.TEXT_VARIANTS, "a prefix or fuzzy query");
      } else if (text.counted(any.reader().schema()).isPresent()) {
        any.replicas().features().require(Feature.TEXT_VARIANTS, "the statistics of a partition");
      }
    }
    return new RemoteSearch<TextStatistics>(some -> statisticsRequest(some, texts))
        .ask(targets, options);
  }

  private static Request<Hits> hitsRequest(List<RemoteTarget> targets, List<QueryBatch> batches) {
    Map<Integer, QueryBatch> asked = batchesOf(targets, batches);
    return new Request<>(
        PeerSearch.encode(targets, asked.values()),
        asked.values().stream().mapToInt(QueryBatch::size).sum(),
        (message, merge) -> PeerSearchResponse.decode(message, targets, asked, merge));
  }

  private static Request<TextStatistics> statisticsRequest(
      List<RemoteTarget> targets, List<FieldMatch> texts) {
    return new Request<>(
        PeerSearch.encodeStatistics(targets, texts),
        texts.size(),
        (message, merge) -> merge.add(0, PeerSearchResponse.decodeStatistics(message, targets)));
  }

  private Map<RemoteTarget, CompletableFuture<PeerResults<R>>> ask(
      List<RemoteTarget> targets, ReadOptions options) {
    if (options.shardTimeout().isPresent()) {
      // A slow shard must not take others with it.
      targets.forEach(each -> answers.put(each, askAlone(each, Set.of())));
    } else {
      askFewestNodes(new ArrayList<>(targets));
    }
    return answers;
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

  private CompletableFuture<PeerResults<R>> askAlone(RemoteTarget target, Set<String> passedOver) {
    Request<R> request = request(List.of(target));
    return trace
        .call(() -> target.replicas().search(request.bytes(), request.queries(), passedOver))
        .thenApply(answer -> request.results(List.of(target), answer));
  }

  private void askTogether(String node, List<RemoteTarget> targets) {
    Request<R> request = request(targets);
    CompletableFuture<Void> slow = new CompletableFuture<>();
    CompletableFuture<PeerResults<R>> together =
        targets
            .get(0)
            .replicas()
            .searchOn(
                node,
                request.bytes(),
                request.queries() * targets.size(),
                () -> slow.complete(null))
            .thenApply(answer -> request.results(targets, answer));
    for (RemoteTarget target : targets) {
      target.replicas().probeSuspects();
      answers.put(target, answer(target, node, together, slow));
    }
  }

  /**
   * A hedge counts only if it succeeds. After a failure, the node may still answer for this shard
   * alone.
   */
  private CompletableFuture<PeerResults<R>> answer(
      RemoteTarget target,
      String node,
      CompletableFuture<PeerResults<R>> together,
      CompletableFuture<Void> slow) {
    CompletableFuture<PeerResults<R>> hedge = new CompletableFuture<>();
    CompletableFuture<?> unused =
        slow.thenCompose(late -> askAlone(target, Set.of(node)))
            .thenAccept(hits -> {
              if (!together.isDone()) {
                target.replicas().overtaken(node);
              }
              hedge.complete(hits);
            });
    return together
        .applyToEither(hedge, hits -> hits)
        .exceptionallyCompose(failure ->
            ReplicaClient.isOfNode(FutureValue.cause(failure))
                ? askAlone(target, Set.of())
                : together);
  }

  private Request<R> request(List<RemoteTarget> targets) {
    Request<R> request = requests.apply(targets);
    meter.take(request.bytes().remaining());
    return request;
  }

  /** The batches that ask any of some shards, by the number of their first query. */
  private static Map<Integer, QueryBatch> batchesOf(
      List<RemoteTarget> targets, List<QueryBatch> batches) {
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
}
